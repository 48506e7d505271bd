import { type NodeIndex, without } from "../kernel/index.js";
import type { ClientReply, EtcdCall, EtcdCancel, EtcdReply } from "../models/etcd/index.js";
import { armTimer, type HostStep } from "./context.js";
import { isEtcdHung } from "./hang.js";
import { packetBytes } from "./packet.js";
import type { EtcdOwner } from "./state.js";
import { failsHandshake } from "./trouble.js";

/**
 * The host's local clients of etcd: daemons and etcdctl. If the host
 * runs a member, they use it. If it runs a proxy, they use the members that the proxy knows, and
 * switch to the next one after a failure. Otherwise their connections are refused.
 */

/** Sends the request of a local client. */
export function callEtcd(step: HostStep, owner: EtcdOwner, call: EtcdCall): void {
  const { host } = step;
  const { id, request, timeout } = call;
  const node = chooseNode(step, owner);
  const isServed = node === host.config.index && host.etcd !== null;
  if (
    node === null ||
    failsHandshake(step, "client") ||
    (isServed && failsHandshake(step, "server"))
  ) {
    reply(step, owner, id, { ok: false, unreachable: "refused" });
    return;
  }
  const number = host.nextCall++;
  host.calls.set(number, { owner, id, node });
  if (node === host.config.index) {
    host.clients.set(number, { node, call: number });
    const stimulus = { kind: "client-request", id: number, from: "", request } as const;
    step.inbox.push({ to: "etcd", stimulus });
  } else {
    const packet = { kind: "etcd-request", call: number, request } as const;
    step.out.effects.push({ kind: "send", to: node, packet, bytes: packetBytes(packet) });
  }
  if (timeout !== null && timeout > 0) step.called.push({ call: number, timeout });
}

/** Arms the timeouts of calls that were made in this step and not answered within it. */
export function armCallTimers(step: HostStep): void {
  for (const { call, timeout } of step.called) {
    if (!step.host.calls.has(call)) continue;
    armTimer(step, "host", { kind: "arm-timer", timer: callTimer(call), delay: timeout });
  }
}

/**
 * Cancels the timeout of a call. A call that is answered within the step that made it has none yet.
 */
function disarmCallTimer(step: HostStep, number: number): void {
  for (const { call } of step.called) if (call === number) return;
  armTimer(step, "host", { kind: "cancel-timer", timer: callTimer(number) });
}

/** Cancels a call. A reply that arrives later is ignored. */
export function cancelEtcd(step: HostStep, owner: EtcdOwner, cancel: EtcdCancel): void {
  for (const [number, call] of step.host.calls) {
    if (call.owner === owner && call.id === cancel.id) {
      dropCall(step, number);
      return;
    }
  }
}

/** Delivers the reply to call `number`, from the local member or from another host. */
export function etcdAnswered(step: HostStep, number: number, answer: ClientReply): void {
  const call = step.host.calls.get(number);
  if (call === undefined || !isEtcdReply(answer)) return;
  step.host.calls = without(step.host.calls, number);
  disarmCallTimer(step, number);
  // A proxy avoids a member that refuses connections for a while.
  if ("unreachable" in answer && call.node !== step.host.config.index) step.host.endpoint++;
  reply(step, call.owner, call.id, answer);
}

/** Handles the timeout of a call. */
export function etcdTimedOut(step: HostStep, number: number): void {
  const call = step.host.calls.get(number);
  if (call === undefined) return;
  dropCall(step, number);
  if (call.node !== step.host.config.index) step.host.endpoint++;
  reply(step, call.owner, call.id, { ok: false, unreachable: "timeout" });
}

/** Closes the connections of local clients after the etcd process has ended. */
export function etcdClosed(step: HostStep): void {
  const { host } = step;
  for (const [number, call] of [...host.calls]) {
    const isRemote = host.etcd !== null || endpointsOf(step, call.owner).length > 0;
    if (call.node !== host.config.index && isRemote) continue;
    etcdAnswered(step, number, { ok: false, unreachable: "closed" });
  }
}

/** Cancels all calls of a local client that has ended. */
export function clientGone(step: HostStep, owner: EtcdOwner): void {
  for (const [number, call] of [...step.host.calls]) {
    if (call.owner === owner) dropCall(step, number);
  }
}

/** Returns the call number in a timer's name, or null for other timers. */
export function callOfTimer(timer: string): number | null {
  return timer.startsWith(CALL) ? Number(timer.slice(CALL.length)) : null;
}

const CALL = "call:";
const callTimer = (number: number): string => `${CALL}${number}`;

const NO_NODES: readonly NodeIndex[] = [];

/**
 * Returns the other hosts that a client's settings name as its etcd servers. Empty if there are
 * none, or if one of them is the client's own host.
 */
function endpointsOf(step: HostStep, owner: EtcdOwner): readonly NodeIndex[] {
  const { fleet } = step.host;
  if (owner !== "fleet" || fleet === null) return readEndpoints(step, owner);
  let nodes = fleetEndpoints.get(fleet);
  if (nodes === undefined) {
    nodes = readEndpoints(step, owner);
    fleetEndpoints.set(fleet, nodes);
  }
  return nodes;
}

/** The servers of each fleetd, which makes most calls. The environment of a process never changes. */
const fleetEndpoints = new WeakMap<object, readonly NodeIndex[]>();

/** The names and addresses in a client's list of etcd servers. */
function namedServers({ host, table }: HostStep, owner: EtcdOwner): string[] {
  const { name, endpoints: variable } = table.byAddress.get(owner) ?? {};
  if (variable === undefined) return [];
  const urls = host.daemons.values().find((each) => each.name === name)?.environment[variable];
  return urls
    ? urls.split(",").map((url) => /^https?:\/\/([^:/]+)/.exec(url.trim())?.[1] ?? "")
    : [];
}

function readEndpoints(step: HostStep, owner: EtcdOwner): readonly NodeIndex[] {
  const { directory, index } = step.host.config;
  const nodes = namedServers(step, owner).map((name) => directory[name]);
  const known = nodes.filter((node) => node !== undefined);
  return known.length < nodes.length || known.includes(index) ? NO_NODES : known;
}

const OWN_HOST = /^(?:|localhost|127\..*|0\.0\.0\.0|\[)$/;

/** A server that no host is, if the client therefore reaches none. Where the host has an etcd, that stands for it. */
export function unknownServerOf(step: HostStep, owner: EtcdOwner): string | undefined {
  const { etcd, member, config } = step.host;
  if (etcd !== null || member !== null) return undefined;
  return namedServers(step, owner).find(
    (name) => config.directory[name] === undefined && !OWN_HOST.test(name),
  );
}

function chooseNode(step: HostStep, owner: EtcdOwner): NodeIndex | null {
  const { etcd, config, endpoint } = step.host;
  const endpoints = endpointsOf(step, owner);
  if (endpoints.length > 0) return endpoints[endpoint % endpoints.length] ?? null;
  if (etcd === null) return isEtcdHung(step.host) ? config.index : null;
  if (etcd.serving) return config.index;
  const members = etcd.proxyFor;
  if (members === null || members.length === 0) return null;
  return members[endpoint % members.length] ?? null;
}

function dropCall(step: HostStep, number: number): void {
  const { host } = step;
  const call = host.calls.get(number);
  if (call === undefined) return;
  host.calls.delete(number);
  disarmCallTimer(step, number);
  if (call.node === host.config.index) {
    if (!host.clients.delete(number)) return;
    step.inbox.push({ to: "etcd", stimulus: { kind: "client-cancel", id: number } });
  } else {
    const packet = { kind: "etcd-cancel", call: number } as const;
    step.out.effects.push({ kind: "send", to: call.node, packet, bytes: packetBytes(packet) });
  }
}

function reply(step: HostStep, owner: EtcdOwner, id: number, answer: EtcdReply): void {
  step.inbox.push({ to: owner, stimulus: { kind: "etcd-reply", id, reply: answer } });
}

/** Whether this is the reply to a v2 request. Local clients make no other requests. */
export function isEtcdReply(reply: ClientReply): reply is EtcdReply {
  return "node" in reply || "errorCode" in reply || "unreachable" in reply;
}
