import type { Bytes, Generator } from "../../kernel/index.js";
import { nextBelow } from "../../kernel/index.js";
import type { ResolvedConfig } from "./config.js";
import { lastIndex, type RaftLog } from "./log.js";
import type { Message } from "./message.js";
import { createProgress } from "./progress.js";
import { createReadOnlyQueue, type ReadOnlyQueue, type ReadState } from "./read-only.js";
import { findProgress, type ProgressTracker } from "./tracker.js";
import {
  type HardState,
  type LogIndex,
  NONE,
  type RaftId,
  type Role,
  type SoftState,
  type Term,
} from "./types.js";

/**
 * A member of a raft group: its state, its storage and what the last Ready reported (etcd's raft.raft and
 * raft.RawNode in one). Plain data, which all functions change in place.
 *
 * @typeParam D - content of entries; immutable values
 * @typeParam S - content of snapshots; immutable values
 */
export interface RawNode<D, S> {
  readonly config: ResolvedConfig;
  readonly id: RaftId;
  term: Term;
  vote: RaftId;
  lead: RaftId;
  role: Role;
  isLearner: boolean;
  log: RaftLog<D, S>;
  tracker: ProgressTracker;
  /** Messages that may be sent at once. */
  messages: Message<D, S>[];
  /** Messages that may be sent only after everything unstable is on disk. */
  messagesAfterAppend: Message<D, S>[];
  readStates: ReadState<D>[];
  readOnly: ReadOnlyQueue<D, S>;
  /** Reads that a new leader received before it committed an entry of its term. */
  pendingReads: Message<D, S>[];
  leadTransferee: RaftId;
  /** A conf change may be pending up to this index. No other is accepted until it is applied. */
  pendingConfIndex: LogIndex;
  /** Estimated payload of the leader's uncommitted entries; never too high. */
  uncommittedSize: Bytes;
  /** Ticks since a follower received a message from its leader, or since a leader checked its quorum. */
  electionElapsed: number;
  heartbeatElapsed: number;
  /** In [electionTick, 2 × electionTick - 1]; drawn again whenever role or term change. */
  randomizedElectionTimeout: number;
  generator: Generator;
  /** Soft and hard state in the last Ready. */
  reportedSoftState: SoftState;
  reportedHardState: HardState;
  /** Messages that `advance` steps, in order. */
  stepsOnAdvance: Message<D, S>[];
}

export function hardStateOf<D, S>(node: RawNode<D, S>): HardState {
  return { term: node.term, vote: node.vote, commit: node.log.committed };
}

/** Whether the member may become leader: it is a voter, and no snapshot is pending. */
export function promotable<D, S>(node: RawNode<D, S>): boolean {
  const own = findProgress(node.tracker, node.id);
  return own !== undefined && !own.isLearner && node.log.unstable.snapshot === null;
}

/** Resets everything that belongs to a role, and the vote if the term is new. */
export function reset<D, S>(node: RawNode<D, S>, term: Term): void {
  if (node.term !== term) {
    node.term = term;
    node.vote = NONE;
  }
  node.lead = NONE;
  node.electionElapsed = 0;
  node.heartbeatElapsed = 0;
  resetRandomizedElectionTimeout(node);
  node.leadTransferee = NONE;
  const { tracker } = node;
  if (tracker.votes.size > 0) tracker.votes.clear();
  const last = lastIndex(node.log);
  const { progress, maxInflight, maxInflightBytes } = tracker;
  for (let i = 0; i < progress.length; i++) {
    const peer = progress[i];
    if (peer === undefined) continue;
    const fresh = createProgress(peer.id, last + 1, peer.isLearner, maxInflight, maxInflightBytes);
    if (peer.id === node.id) fresh.match = last;
    progress[i] = fresh;
  }
  node.pendingConfIndex = 0;
  node.uncommittedSize = 0;
  node.readOnly = createReadOnlyQueue();
}

function resetRandomizedElectionTimeout<D, S>(node: RawNode<D, S>): void {
  const { electionTick } = node.config;
  node.randomizedElectionTimeout = electionTick + nextBelow(node.generator, electionTick);
}
