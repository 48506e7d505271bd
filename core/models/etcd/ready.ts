import type { Bytes, Micros } from "../../kernel/index.js";
import {
  advance,
  append,
  applySnapshot,
  compact,
  confStateOf,
  createSnapshot,
  type Entry,
  type HardState,
  hasReady,
  type LogIndex,
  type Ready,
  ready,
} from "../raft/index.js";
import { answerRound, applyEntry, confirmRound, failReadsOfOldLeader } from "./apply/index.js";
import { enableTokens } from "./auth/index.js";
import { demoteLessor } from "./lease/index.js";
import type { EtcdState, Running } from "./server/index.js";
import {
  bareAnswer,
  type EtcdOut,
  isVoteResponse,
  nameOf,
  reply,
  roleOf,
  sendMessages,
  submitUnsent,
} from "./server/index.js";
import type { LogData } from "./storage/index.js";
import {
  applierFor,
  type DiskRecord,
  imageOfStores,
  raftIdOf,
  recordBytes,
  restoreStores,
  type StoreImage,
  sync,
  write,
} from "./storage/index.js";
import { catchUpWatches } from "./watch/index.js";

type EtcdReady = Ready<LogData, StoreImage>;

/**
 * Processes Readys until raft has no more, or until a write must reach the disk first. The order is that of
 * etcd (etcdserver/raft.go): a leader sends messages while it writes, other members send them after the
 * write, and entries are applied only once they are on disk.
 */
export function pump(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  reportRole(run, now, out);
  while (run.saving === null && hasReady(run.node)) {
    const { lead } = run.node.reportedSoftState;
    const rd = ready(run.node, out.facts);
    const newLead = rd.softState?.lead ?? lead;
    if (newLead !== lead && newLead !== 0) failReadsOfOldLeader(run, now, out);
    processReady(state, run, rd, now, out);
    reportRole(run, now, out);
  }
  // The lessor learns that the lead is lost with the next Ready, as in etcd, and there is none while one is
  // being written.
  const { lessor } = run.stores;
  if (lessor.primary && run.saving === null && run.node.role !== "leader") demoteLessor(lessor);
}

function processReady(
  state: EtcdState,
  run: Running,
  rd: EtcdReady,
  now: Micros,
  out: EtcdOut,
): void {
  for (const { context, index } of rd.readStates) confirmRound(run, context, index);
  const { bugs } = state.config;
  const leads = run.node.role === "leader";
  if (leads) sendMessages(run, rd.messages, now, out);
  else if (bugs.voteNotPersisted) sendMessages(run, rd.messages.filter(isVoteResponse), now, out);

  const mustSync = rd.mustSync || rd.snapshot !== null;
  const bytes = save(state, rd);
  if (bytes > 0 && mustSync) {
    const token = state.disk.written;
    out.effects.push({ kind: "fsync", token, bytes });
    if (!bugs.ackBeforeSync) {
      run.saving = { token, ready: rd, sent: leads, since: now };
      const head = rd.entries[0];
      applyCommitted(state, run, rd, head === undefined ? null : head.index, now, out);
      return;
    }
  } else if (bytes > 0) {
    out.effects.push({ kind: "disk-write", bytes });
  }
  finish(state, run, rd, leads, now, out);
}

/** Writes a Ready to disk. The snapshot comes first, because the entries build on it. */
function save(state: EtcdState, rd: EtcdReady): Bytes {
  let bytes = 0;
  if (rd.snapshot !== null) bytes += put(state, { kind: "snapshot", snapshot: rd.snapshot });
  if (rd.entries.length > 0) bytes += put(state, { kind: "entries", entries: rd.entries });
  if (rd.hardState !== null) {
    const hardState = writtenHardState(state, rd.hardState);
    bytes += put(state, { kind: "hard-state", hardState });
  }
  return bytes;
}

function put(state: EtcdState, record: DiskRecord): Bytes {
  write(state.disk, record);
  return recordBytes(record);
}

function writtenHardState(state: EtcdState, hardState: HardState): HardState {
  return state.config.bugs.voteNotPersisted ? { ...hardState, vote: 0 } : hardState;
}

/** Completes a Ready that is on disk. */
function finish(
  state: EtcdState,
  run: Running,
  rd: EtcdReady,
  sent: boolean,
  now: Micros,
  out: EtcdOut,
): void {
  const { storage } = run.node.log;
  if (rd.snapshot !== null) {
    applySnapshot(storage, rd.snapshot);
    restore(state, run, rd.snapshot.data, rd.snapshot.index, now, out);
  }
  append(storage, rd.entries);
  applyCommitted(state, run, rd, null, now, out);
  if (!sent) {
    const { voteNotPersisted } = state.config.bugs;
    const messages = voteNotPersisted
      ? rd.messages.filter((message) => !isVoteResponse(message))
      : rd.messages;
    sendMessages(run, messages, now, out);
  }
  advance(run.node, out.facts);
  beginSnapshot(state, run, out);
}

/** Applies the committed entries of a Ready whose index is below `before` (null: all). */
function applyCommitted(
  state: EtcdState,
  run: Running,
  rd: EtcdReady,
  before: LogIndex | null,
  now: Micros,
  out: EtcdOut,
): void {
  const entries: readonly Entry<LogData>[] = rd.committedEntries;
  for (let i = 0; i < entries.length; i++) {
    const entry = entries[i];
    if (entry === undefined || entry.index <= run.stores.applied.index) continue;
    if (before !== null && entry.index >= before) break;
    applyEntry(state, run, entry, now, out);
  }
  answerRound(state, run, now, out);
}

/** Replaces the stores with the leader's snapshot. */
function restore(
  state: EtcdState,
  run: Running,
  image: StoreImage | null,
  index: LogIndex,
  now: Micros,
  out: EtcdOut,
): void {
  if (image === null) return;
  restoreStores(run.stores, image);
  run.snapshotIndex = index;
  run.removed = new Set(image.membership.removed.map(raftIdOf));
  run.applier = applierFor(run.stores.alarms);
  if (run.stores.auth.enabled) enableTokens(run.tokens, now);
  out.facts.push({ kind: "etcd.restored", index, from: nameOf(run, run.node.lead) });
  catchUpWatches(run);
  answerRound(state, run, now, out);
}

/** Begins a snapshot every `snapshotCount` applied entries, so that the log can be compacted. */
export function beginSnapshot(state: EtcdState, run: Running, out: EtcdOut): void {
  const { snapshotCount, catchUpEntries } = state.config;
  const index = run.stores.applied.index;
  if (index - run.snapshotIndex <= snapshotCount || run.snapshotting !== null) return;
  const { storage, committed } = run.node.log;
  if (index > committed) return;
  const confState = confStateOf(run.node.tracker.config);
  if (createSnapshot(storage, index, confState, imageOfStores(run.stores)) !== null) return;
  run.snapshotIndex = index;
  const record: DiskRecord = { kind: "snapshot", snapshot: storage.snapshot };
  const token = write(state.disk, record);
  out.effects.push({ kind: "fsync", token, bytes: recordBytes(record) });
  run.snapshotting = { token, compactTo: index - catchUpEntries };
}

/** Completes what waited for the disk: everything up to record `token` is durable. */
export function diskSynced(
  state: EtcdState,
  run: Running,
  token: number,
  now: Micros,
  out: EtcdOut,
): void {
  sync(state.disk, token);
  const { snapshotting, saving } = run;
  if (snapshotting !== null && snapshotting.token <= token) {
    run.snapshotting = null;
    const { storage } = run.node.log;
    out.facts.push({ kind: "etcd.snapshot", index: run.snapshotIndex });
    if (snapshotting.compactTo > storage.compactedIndex) compact(storage, snapshotting.compactTo);
  }
  if (saving !== null && saving.token <= token) {
    run.saving = null;
    finish(state, run, saving.ready, saving.sent, now, out);
  }
}

/** Reports a change of role, term or leader, and does what etcd does when the leader changes. */
function reportRole(run: Running, now: Micros, out: EtcdOut): void {
  const { node } = run;
  const role = roleOf(run);
  if (run.reportedRole === role && run.reportedTerm === node.term && run.reportedLead === node.lead)
    return;
  if (role === "leader" && run.reportedRole !== "leader") run.electedAt = now;
  const newLead = node.lead !== run.reportedLead;
  run.reportedRole = role;
  run.reportedTerm = node.term;
  run.reportedLead = node.lead;
  out.facts.push({ kind: "etcd.role", role, term: node.term, lead: nameOf(run, node.lead) });
  if (!newLead || node.lead === 0) return;
  run.stats.leaderSince = now;
  const { transfer } = run;
  if (transfer !== null && node.lead === transfer.target) {
    run.transfer = null;
    reply(transfer.caller, bareAnswer({ op: "move-leader" }), true, out);
  }
  submitUnsent(run, out);
}
