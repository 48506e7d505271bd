/**
 * The orderly stop after SIGTERM, in the order of etcd 3.5 (embed/etcd.go, Close; etcdserver/server.go, Stop): refuse
 * new requests, finish those in progress, hand over leadership, close the connections to peers.
 *
 * Watches end with the process here. etcd waits for them too, up to its request timeout, and goes on leading meanwhile.
 */
import type { Micros } from "../../kernel/index.js";
import { type RaftId, transferLeader } from "../raft/index.js";
import {
  activeSince,
  type EtcdOut,
  type EtcdState,
  nameOf,
  type Running,
  requestTimeout,
  type Stopping,
} from "./server/index.js";
import { raftIdOf } from "./storage/index.js";

/** Timer with which a stopping member looks whether it can go on. */
export const STOP_TIMER = "etcd-stop";

/** Begins the stop. Returns whether the process can end at once. */
export function beginStop(state: EtcdState, run: Running, now: Micros, out: EtcdOut): boolean {
  if (run.stopping !== undefined) return false;
  // etcd installs its signal handler once it is ready.
  if (!run.ready) return true;
  run.stopping = { successor: 0, deadline: now + requestTimeout(state) };
  return continueStop(state, run, run.stopping, now, out);
}

/** Takes the next step of the stop, once every heartbeat interval. Returns whether the process can end. */
export function continueStop(
  state: EtcdState,
  run: Running,
  { successor, deadline }: Stopping,
  now: Micros,
  out: EtcdOut,
): boolean {
  if (successor !== 0) {
    if (run.node.lead === successor || now >= deadline) return true;
  } else if (isDrained(run) || now >= deadline) {
    if (!handOver(state, run, now, out)) return true;
  }
  out.effects.push({ kind: "arm-timer", timer: STOP_TIMER, delay: state.config.tick });
  return false;
}

/** Whether no client waits for the reply to a single request. */
export function isDrained({ requests, reads, waiting, leaseCalls }: Running): boolean {
  const pending = [
    ...requests.values(),
    ...(reads.current?.waiting ?? []),
    ...reads.next,
    ...waiting,
    ...leaseCalls.own.values(),
    ...leaseCalls.passed.values(),
  ];
  return pending.every(({ caller }) => caller === null || caller.peer !== 0);
}

/** Asks a successor to take over. Returns false if this member does not lead, or has no successor. */
function handOver(state: EtcdState, run: Running, now: Micros, out: EtcdOut): boolean {
  if (run.node.role !== "leader" || state.config.profile.stopsWithoutHandover === true)
    return false;
  const successor = longestConnected(run, now);
  if (successor === 0) return false;
  run.stopping = { successor, deadline: now + requestTimeout(state) };
  out.facts.push({ kind: "etcd.handover", to: nameOf(run, successor) });
  transferLeader(run.node, successor, out.facts);
  return true;
}

/** The voter with the oldest connection, however far its log is behind; 0 if none is connected. */
function longestConnected(run: Running, now: Micros): RaftId {
  let longest = 0;
  let oldest = Number.POSITIVE_INFINITY;
  for (const { id, learner } of run.stores.membership.members.values()) {
    const since = learner ? null : activeSince(run, raftIdOf(id), now);
    if (since === null || since >= oldest) continue;
    longest = raftIdOf(id);
    oldest = since;
  }
  return longest;
}

/** Closes the connections to all peers, which notice it at once. */
export function closeLinks(run: Running, out: EtcdOut): void {
  for (const id of run.stores.membership.members.keys()) {
    const to = raftIdOf(id);
    if (to === run.id) continue;
    out.effects.push({ kind: "send", to, message: { type: "link-closed" }, sizeBytes: 32 });
  }
}
