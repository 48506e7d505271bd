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
 * Entries and snapshots carry any immutable values. `checkInvariants` and `GroupHistory` check a whole group.
 */
export type { Ready } from "./batch.js";
export { RAFT_BUGS, type RaftBug } from "./bugs.js";
export { type Changed, enterJoint, leaveJoint, simpleChange } from "./changer.js";
export {
  type ConfChange,
  type ConfChangeSingle,
  type ConfChangeTransition,
  type ConfChangeType,
  type ConfChangeV1,
  type ConfChangeV2,
  changesOf,
  confChangeSize,
  entersJoint,
  leavesJoint,
} from "./conf-change.js";
export {
  type RaftConfig,
  type ReadOnlyOption,
  type ResolvedConfig,
  resolveConfig,
} from "./config.js";
export {
  type ConfChangeEntryV1,
  type ConfChangeEntryV2,
  confChangeEntry,
  confChangeOf,
  EMPTY_SNAPSHOT,
  type Entry,
  entrySize,
  type NormalEntry,
  placedEntry,
  proposedEntry,
  type Snapshot,
} from "./entry.js";
export {
  RaftPanic,
  STEP_ERROR_TEXT,
  STORAGE_ERROR_TEXT,
  type StepError,
  type StorageError,
} from "./errors.js";
export type { ConfChangeRefusal, LogEnd, RaftFact } from "./facts.js";
export { type AppliedPosition, GroupHistory, type PastViolation } from "./invariant-history.js";
export {
  checkInvariants,
  type InvariantName,
  type InvariantOptions,
  RAFT_INVARIANTS,
  type Replica,
  type Violation,
} from "./invariants.js";
export { entriesFrom, firstIndex, lastIndex, lastTerm, type RaftLog, termAt } from "./log.js";
export { isLocalMessage, isResponseMessage, type Message, type MessageType } from "./message.js";
export { judgeNode, MODEL_RULES, type ModelRule, type NodeJudge } from "./model/index.js";
export type { RawNode } from "./node.js";
export { type NodeObserver, observeNode, observingWithin } from "./observer.js";
export { type Progress, type ProgressState, type ProgressView, progressView } from "./progress.js";
export { isIdle, receiveQuietly, tickQuietly } from "./quiet.js";
export {
  type AckedIndex,
  INFINITE_INDEX,
  jointCommitted,
  jointVote,
  majorityCommitted,
  majorityVote,
  nthHighest,
  type VoteOf,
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
export type { ReadState } from "./read-only.js";
export { hasReady, ready } from "./ready.js";
export { type BasicStatus, basicStatus, type Status, status } from "./status.js";
export {
  append,
  applySnapshot,
  compact,
  createMemoryStorage,
  createSnapshot,
  type MemoryStorage,
  setHardState,
  storageEntries,
  storageFirstIndex,
  storageLastIndex,
  storageSnapshot,
  storageTerm,
} from "./storage.js";
export { traceJson } from "./trace.js";
export type { TraceEvent, TraceEventName } from "./trace-event.js";
export { confStateOf, createTracker, type ProgressTracker, type TrackerConfig } from "./tracker.js";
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
  type Mutable,
  NO_LIMIT,
  NONE,
  type RaftId,
  type Role,
  type SoftState,
  type Term,
} from "./types.js";
export { RAFT_DETAILS, raftDetailOf } from "./violation-details.js";
