/**
 * Finds a cluster through a discovery token. `etcd.discovery` exists only until the search ends, so late replies are ignored. Each
 * request has a timer, because packets can be lost. `etcd.discoveryWatch` keeps the one request that is then sent again.
 */

import { type Micros, SECOND, unreachable } from "../kernel/index.js";
import {
  type DiscoveryEffect,
  type DiscoveryReply,
  type DiscoveryRequest,
  type DiscoveryStimulus,
  discoveryClient,
} from "../models/discovery/index.js";
import { type InitialMember, memberIdOf } from "../models/etcd/index.js";
import { armTimer, type HostStep } from "./context.js";
import { bootstrap, runProxy } from "./etcd-bootstrap.js";
import { noteNotListening } from "./etcd-listeners.js";
import { groupPeers, ownMember } from "./etcd-peers.js";
import { packetBytes } from "./packet.js";

export function stepDiscovery(step: HostStep, stimulus: DiscoveryStimulus): void {
  const discovery = step.host.etcd?.discovery ?? null;
  if (discovery === null) return;
  const effects: DiscoveryEffect[] = [];
  discoveryClient.step(discovery, stimulus, step.now, { facts: step.out.facts, effects });
  for (const effect of effects) performDiscovery(step, effect);
}

export function discoveryAnswered(step: HostStep, id: number, reply: DiscoveryReply): void {
  armTimer(step, "host", { kind: "cancel-timer", timer: `discovery:${id}` });
  const { etcd } = step.host;
  if (etcd?.discoveryWatch?.id === id) etcd.discoveryWatch = null;
  stepDiscovery(step, { kind: "discovery-reply", id, reply });
}

/**
 * Handles a discovery request without a reply. A call with a timeout fails. A watch is sent again,
 * as TCP would retransmit it.
 */
export function discoverySilent(step: HostStep, id: number): void {
  const watch = step.host.etcd?.discoveryWatch ?? null;
  if (watch?.id === id) sendDiscovery(step, id, watch.request, DISCOVERY_RESEND);
  else discoveryAnswered(step, id, { ok: false, unreachable: "timeout" });
}

/** Packets model what TCP carries, so a lost watch request is sent again after this time. */
const DISCOVERY_RESEND = 15 * SECOND;

/** Starts discovery. A proxy only reads the member list; a new member registers itself. */
export function discover(step: HostStep, url: string, observer: boolean): void {
  const { host } = step;
  if (host.etcd === null) return;
  const me = ownMember(step.host);
  host.etcd.discovery = discoveryClient.create({
    url,
    memberId: memberIdOf(me.peerUrls, url, null),
    name: me.name,
    peerUrls: me.peerUrls,
    observer,
  });
  stepDiscovery(step, { kind: "start" });
}

function performDiscovery(step: HostStep, effect: DiscoveryEffect): void {
  const { host } = step;
  switch (effect.kind) {
    case "discovery-call": {
      if (host.config.discoveryNode === null) {
        const reply = { ok: false, unreachable: "refused" } as const;
        step.inbox.push({
          to: "discovery",
          stimulus: { kind: "discovery-reply", id: effect.id, reply },
        });
        return;
      }
      const { id, request, timeout } = effect;
      if (timeout === null && host.etcd !== null) host.etcd.discoveryWatch = { id, request };
      sendDiscovery(step, id, request, timeout ?? DISCOVERY_RESEND);
      return;
    }
    case "joined":
      discovered(step, groupPeers(effect.initialCluster));
      return;
    case "failed":
      discoveryFailed(step, effect.error);
      return;
    case "arm-timer":
    case "cancel-timer":
      armTimer(step, "discovery", effect);
      return;
    default:
      unreachable(effect);
  }
}

function discovered(step: HostStep, members: readonly InitialMember[]): void {
  const { etcd } = step.host;
  if (etcd === null) return;
  const observer = etcd.discovery?.observer === true;
  etcd.discovery = null;
  if (!observer && members.length > 1) noteNotListening(step);
  if (observer) runProxy(step, members);
  else bootstrap(step, members, etcd.environment.ETCD_DISCOVERY);
}

function sendDiscovery(step: HostStep, id: number, request: DiscoveryRequest, delay: Micros): void {
  const node = step.host.config.discoveryNode;
  if (node === null) return;
  const packet = { kind: "discovery-request", id, request } as const;
  step.out.effects.push({ kind: "send", to: node, packet, bytes: packetBytes(packet) });
  armTimer(step, "host", { kind: "arm-timer", timer: `discovery:${id}`, delay });
}

/**
 * Handles a failed discovery. If the cluster is full, the latecomer becomes a proxy, as with
 * `discovery-fallback=proxy`, and reads the member list once more. Any other error ends etcd.
 */
function discoveryFailed(step: HostStep, error: string): void {
  const { host } = step;
  const { etcd } = host;
  if (etcd === null) return;
  etcd.discovery = null;
  if (error === "full-cluster" && etcd.environment.ETCD_DISCOVERY_FALLBACK !== "exit") {
    discover(step, etcd.environment.ETCD_DISCOVERY ?? "", true);
    return;
  }
  step.inbox.push({ to: "exit", pid: etcd.pid, code: 1 });
}
