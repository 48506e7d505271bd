/**
 * Connects a running member with its peers, clients and disk. `host.member` outlives the process, because it is the data directory
 * too, so it takes steps only while `etcd.serving`. `host.clients` has each call until its last reply, so that a process that ends can
 * close them all.
 */

import { type NodeIndex, unreachable, without } from "../kernel/index.js";
import {
  type ClientReply,
  type EtcdEffect,
  type EtcdFact,
  type EtcdStimulus,
  etcd,
} from "../models/etcd/index.js";
import { armTimer, type HostStep } from "./context.js";
import { notifyReady } from "./etcd-container.js";
import { peerPacket, refusesPeer, v2Refusal } from "./etcd-listeners.js";
import { lastRaftId, nodeOfPeer, noteRemovedPeer } from "./etcd-peers.js";
import { withRequestBugs } from "./etcdbugs.js";
import { etcdAnswered } from "./etcdlink.js";
import { isEtcdHung } from "./hang.js";
import { MemberOutput } from "./member-output.js";
import { type Packet, packetBytes } from "./packet.js";
import { failsHandshake } from "./trouble.js";
import { failOnDisk } from "./trouble-etcd.js";

export function stepMember(step: HostStep, stimulus: EtcdStimulus): void {
  const { host } = step;
  if (host.member === null || host.etcd === null || !host.etcd.serving) return;
  if (stimulus.kind === "client-request") {
    const refusal = v2Refusal(step, stimulus.request);
    if (refusal !== null) {
      answerClient(step, stimulus.id, refusal, true);
      return;
    }
  }
  const output = new MemberOutput();
  etcd.step(host.member, stimulus, step.now - (host.slept ?? 0), output);
  passOn(step, output);
}

/** Completes a sync of the member's disk. If it has failed, the writes that were not yet synced are lost. */
export function syncMember(step: HostStep, synced: EtcdStimulus & { kind: "disk-synced" }): void {
  const { etcd, daemons, troubles } = step.host;
  const daemon =
    troubles !== undefined && etcd?.serving === true ? daemons.get(etcd.pid) : undefined;
  const hasFailed = daemon !== undefined && failOnDisk(step, daemon);
  stepMember(step, hasFailed ? { kind: "crash", surviving: 0 } : synced);
}

/** Passes the output of the member's step on to the other machines of the host, and to the world. */
export function passOn(step: HostStep, { facts, first, rest }: MemberOutput): void {
  for (let i = 0; i < facts.length; i++) noteFact(step, facts[i] as EtcdFact);
  if (first !== null) performMember(step, first);
  if (rest === null) return;
  for (let i = 0; i < rest.length; i++) performMember(step, rest[i] as EtcdEffect);
}

/** Delivers a message from another member. */
export function receivePeer(
  step: HostStep,
  from: NodeIndex,
  packet: Packet & { kind: "peer" },
): void {
  if (refusesPeer(step.host, packet)) return;
  noteRemovedPeer(step.host, from, packet.from);
  stepMember(step, { kind: "peer-message", from: packet.from, message: packet.message });
}

/** Delivers a request from another host or an operator to the local member. */
export function receiveClient(
  step: HostStep,
  from: NodeIndex,
  packet: Packet & { kind: "etcd-request" | "etcd-cancel" | "etcd-message" | "etcd-flow" },
): void {
  const { host } = step;
  if (packet.kind !== "etcd-request") {
    for (const [id, client] of host.clients) {
      if (client.node !== from || client.call !== packet.call) continue;
      if (packet.kind === "etcd-message") {
        stepMember(step, { kind: "client-message", id, message: packet.message });
        return;
      }
      if (packet.kind === "etcd-flow") {
        stepMember(step, { kind: "client-flow", id, blocked: packet.blocked });
        return;
      }
      host.clients.delete(id);
      stepMember(step, { kind: "client-cancel", id });
      return;
    }
    return;
  }
  if (isEtcdHung(host)) return;
  if (host.etcd === null || !host.etcd.serving || failsHandshake(step, "server")) {
    answerRemote(step, from, packet.call, { ok: false, unreachable: "refused" });
    return;
  }
  const id = host.nextCall++;
  host.clients.set(id, { node: from, call: packet.call });
  const request = withRequestBugs(host.config.etcd.bugs, packet.request);
  const { token, requireLeader } = packet;
  stepMember(step, { kind: "client-request", id, from: "", request, token, requireLeader });
}

function noteFact(step: HostStep, fact: EtcdFact): void {
  const { host } = step;
  step.out.facts.push(fact);
  switch (fact.kind) {
    case "etcd.ready":
      if (host.etcd !== null) notifyReady(step, host.etcd.pid);
      return;
    case "etcd.role":
      if (fact.lead !== "" && host.locksmith !== null) {
        step.inbox.push({ to: "locksmith", stimulus: { kind: "healthy" } });
      }
      return;
    default:
      return;
  }
}

function performMember(step: HostStep, effect: EtcdEffect): void {
  const { host, out } = step;
  switch (effect.kind) {
    case "send": {
      if (host.member === null) return;
      const node = nodeOfPeer(host, effect.to);
      if (node === null) return;
      const packet = peerPacket(host, host.member.run?.id ?? lastRaftId(host), effect.message);
      out.effects.push({ kind: "send", to: node, packet, bytes: effect.sizeBytes });
      return;
    }
    case "fsync":
      out.effects.push(effect);
      return;
    case "disk-write":
      return;
    case "client-reply":
      answerClient(step, effect.id, effect.reply, effect.last);
      return;
    case "exit": {
      if (host.etcd === null) return;
      const { code, signal } = effect;
      step.inbox.push({ to: "exit", pid: host.etcd.pid, code, ...(signal && { signal }) });
      return;
    }
    case "arm-timer":
    case "cancel-timer":
      armTimer(step, "etcd", effect);
      return;
    default:
      unreachable(effect);
  }
}

function answerClient(step: HostStep, id: number, reply: ClientReply, last: boolean): void {
  const { host } = step;
  const client = host.clients.get(id);
  if (client === undefined) return;
  if (last) host.clients = without(host.clients, id);
  if (client.node === host.config.index) etcdAnswered(step, client.call, reply);
  else answerRemote(step, client.node, client.call, reply);
}

export function answerRemote(
  step: HostStep,
  node: NodeIndex,
  call: number,
  reply: ClientReply,
): void {
  const packet = { kind: "etcd-response", call, reply } as const;
  step.out.effects.push({ kind: "send", to: node, packet, bytes: packetBytes(packet) });
}
