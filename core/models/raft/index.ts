/**
 * The Raft algorithm as a pure library, a port of etcd-io/raft 3.7: elections with pre-vote and leases, replication,
 * snapshots, learners, joint configurations and linearizable reads. It has no clock, network or disk.
 *
 * ```ts
 * const node = createRawNode<string, string>(
 *   { id: 1, electionTick: 10, heartbeatTick: 1, maxSizePerMsg: NO_LIMIT, maxInflightMsgs: 256 },
 *   createMemoryStorage(), generator, facts,
 * );
 * bootstrap(node, [{ id: 1, context: "", contextBytes: 0 }], facts);
 * while (hasReady(node)) {
 *   const { entries, messages, committedEntries } = ready(node, facts);
 *   append(node.log.storage, entries); // to disk, then send `messages`, apply `committedEntries`
 *   advance(node, facts);
 * }
 * ```
 *
 * Call `tick` at regular intervals, `step` for every message received, `propose` for a write, `readIndex` for a read.
 * Entries and snapshots carry any immutable values. `GroupHistory` checks a whole group.
 */
export type { Ready } from "./batch.js";
export { type Changed, enterJoint, leaveJoint, simpleChange } from "./changer.js";
export type { ConfChange, ConfChangeType, ConfChangeV1 } from "./conf-change.js";
export { type ConfChangeSingle, type ConfChangeTransition, changesOf } from "./conf-change.js";
export type { RaftConfig } from "./config.js";
export {
  confChangeEntry,
  confChangeOf,
  EMPTY_SNAPSHOT,
  type Entry,
  entrySize,
  placedEntry,
  proposedEntry,
  type Snapshot,
} from "./entry.js";
export { RaftPanic, STEP_ERROR_TEXT, STORAGE_ERROR_TEXT, type StepError } from "./errors.js";
export type { ConfChangeRefusal, RaftFact } from "./facts.js";
export { GroupHistory, type PastViolation, RAFT_INVARIANTS } from "./invariant-history.js";
export { firstIndex, lastIndex, type RaftLog, termAt } from "./log.js";
export type { Message } from "./message.js";
export type { RawNode } from "./node.js";
export type { Progress } from "./progress.js";
export { type ProgressState, type ProgressView, progressView } from "./progress.js";
export { isIdle, receiveQuietly, tickQuietly } from "./quiet.js";
export {
  INFINITE_INDEX,
  jointCommitted,
  jointVote,
  majorityCommitted,
  majorityVote,
  type VoteResult,
} from "./quorum.js";
export {
  advance,
  applyConfChange,
  bootstrap,
  campaign,
  createRawNode,
  forgetLeader,
  type Peer,
  propose,
  proposeConfChange,
  proposeEntries,
  readIndex,
  reportSnapshot,
  reportUnreachable,
  step,
  tick,
  transferLeader,
} from "./rawnode.js";
export { hasReady, ready } from "./ready.js";
export {
  append,
  applySnapshot,
  compact,
  createMemoryStorage,
  createSnapshot,
  type MemoryStorage,
  setHardState,
  storageFirstIndex,
} from "./storage.js";
export { traceJson } from "./trace.js";
export type { TraceEvent } from "./trace-event.js";
export { confStateOf, createTracker } from "./tracker.js";
export {
  APPEND_THREAD,
  APPLY_THREAD,
  type ConfState,
  EMPTY_CONF_STATE,
  EMPTY_HARD_STATE,
  type HardState,
  isEmptyHardState,
  isLocalTarget,
  type LogIndex,
  NO_LIMIT,
  NONE,
  type RaftId,
  type Role,
  type Term,
} from "./types.js";
export { RAFT_DETAILS, raftDetailOf } from "./violation-details.js";
