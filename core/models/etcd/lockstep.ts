/**
 * What rounds of Raft leave behind on a member whose group is healthy, without their messages. A simulator decides when that
 * outcome is certain. Each function leaves a state that Raft could have left, so Raft can take over at any time.
 */
import type { Micros } from "../../kernel/index.js";
import { append, type Entry, hasReady, lastIndex, type RaftId } from "../raft/index.js";
import { applyData, applyEntry } from "./apply/index.js";
import { runDueTasks } from "./due.js";
import { endInPanic, settle } from "./member.js";
import { beginSnapshot } from "./ready.js";
import {
  type EtcdOut,
  type EtcdState,
  type Running,
  recordContact,
  SILENCE_MAX,
  submit,
} from "./server/index.js";
import { type LogData, logDataBytes, sync, write } from "./storage/index.js";
import { isNothingToExpire } from "./v2store/index.js";

/** Whether Raft has nothing to do on a member, and it is not about to leave or to hand over. */
export function isAtRest({ node, saving, stopping, stopsAt, transfer }: Running): boolean {
  return (
    saving === null &&
    stopping === undefined &&
    stopsAt === null &&
    transfer === null &&
    lastIndex(node.log) === node.log.committed
  );
}

/** Whether a member is a voter that has all of its leader's log, on disk and applied, and the leader knows that. */
export function isLevelWith(run: Running, leader: Running): boolean {
  const { node } = run;
  const last = lastIndex(leader.node.log);
  const progress = leader.node.tracker.progress.find(({ id }) => id === run.id);
  return (
    run.ready &&
    isAtRest(run) &&
    run.reads.current === null &&
    node.term === leader.node.term &&
    node.lead === leader.id &&
    node.leadTransferee === 0 &&
    node.log.applied === last &&
    run.stores.applied.index === last &&
    progress?.match === last &&
    progress.state === "replicate" &&
    !progress.isLearner &&
    !hasReady(node)
  );
}

/** From now on the member's proposals wait in `run.inStep`, from where the simulator takes them. */
export function enterStep(run: Running): void {
  run.inStep = [];
}

/**
 * The member has heard from all of `group` until now.
 *
 * @param elapsed - for a leader, the ticks since it last checked its quorum. Lockstep has not counted them
 */
export function leaveStep(
  run: Running,
  group: readonly RaftId[],
  now: Micros,
  elapsed: number,
): void {
  for (const id of group) if (id !== run.id) recordContact(run, id, now);
  run.inStep = undefined;
  if (run.node.role === "leader") run.node.electionElapsed = elapsed;
}

export function nextEntry({ node }: Running, data: LogData): Entry<LogData> {
  const [term, index] = [node.term, node.log.committed + 1];
  return {
    term,
    index,
    typePresent: false,
    payloadBytes: logDataBytes(data),
    type: "EntryNormal",
    data,
  };
}

/** Puts the entry on the member's disk, and commits and applies it. All of `group` must do so at the same time. */
export function commitInStep(
  state: EtcdState,
  run: Running,
  entry: Entry<LogData>,
  group: readonly RaftId[],
  now: Micros,
  out: EtcdOut,
): void {
  const { node } = run;
  const { log } = node;
  const { index } = entry;
  const entries = [entry];
  const hardState = { term: node.term, vote: node.vote, commit: index };
  write(state.disk, { kind: "entries", entries });
  sync(state.disk, write(state.disk, { kind: "hard-state", hardState }));
  append(log.storage, entries);
  log.unstable.offset = log.unstable.offsetInProgress = index + 1;
  log.committed = log.applying = log.applied = index;
  node.reportedHardState = hardState;
  if (node.role === "leader")
    for (const peer of node.tracker.progress) {
      if (!group.includes(peer.id)) continue;
      peer.match = peer.sentCommit = index;
      peer.next = index + 1;
    }
  try {
    applyEntry(state, run, entry, now, out);
    beginSnapshot(state, run, out);
    settle(state, run, now, out);
  } catch (error) {
    endInPanic(state, error, out);
  }
}

/** Whether a proposal only looks for expired keys, and would find none. */
export function isIdleExpiry({ stores: { v2 } }: Running, data: LogData): boolean {
  return data.kind === "v2-sync" && isNothingToExpire(v2.expiry, v2.root, data.cutoff, data.spared);
}

export const isQuorumRead = (data: LogData): boolean =>
  data.kind === "v2" && data.command.op === "get";

/** Answers a quorum read of the member's own client. All members are level, so it needs no entry. */
export function readInStep(
  state: EtcdState,
  run: Running,
  data: LogData,
  now: Micros,
  out: EtcdOut,
): void {
  applyData(state, run, data, run.node.log.committed, now, out);
  settle(state, run, now, out);
}

/** Notes the heartbeats that `group` would have exchanged, and looks at the member's deadlines. */
export function tickInStep(
  state: EtcdState,
  run: Running,
  group: readonly RaftId[],
  now: Micros,
  out: EtcdOut,
): void {
  for (const id of group) if (id !== run.id) recordContact(run, id, now);
  for (const peer of run.node.tracker.progress) peer.recentActive = group.includes(peer.id);
  run.node.electionElapsed = 0;
  run.linkHeartbeatAt = now + SILENCE_MAX / 5;
  runDueTasks(state, run, now, out);
  settle(state, run, now, out);
}

/** Hands Raft a proposal that the group had not committed when it left the lockstep. */
export function proposeAgain(
  state: EtcdState,
  run: Running,
  data: LogData,
  now: Micros,
  out: EtcdOut,
): void {
  submit(run, data, out);
  settle(state, run, now, out);
}
