import { alwaysByReference, type Bytes } from "../../kernel/index.js";
import { raftPanic } from "./errors.js";
import {
  addInflight,
  createInflights,
  type Inflights,
  inflightsFull,
  resetInflights,
} from "./inflights.js";
import type { LogIndex, RaftId } from "./types.js";

/**
 * How a leader replicates to a peer. `probe` sends one append per heartbeat to find where the logs match,
 * `replicate` sends ahead of acknowledgements, `snapshot` waits until a snapshot has arrived.
 */
export type ProgressState = "probe" | "replicate" | "snapshot";

/** What a leader knows about a peer's log (etcd's tracker.Progress). */
export interface Progress {
  readonly id: RaftId;
  /** Highest index that is known to match. Always below `next`. */
  match: LogIndex;
  /** The next index to send. Entries between `match` and `next` are in flight. */
  next: LogIndex;
  /** Highest commit index sent to the peer. */
  sentCommit: LogIndex;
  state: ProgressState;
  /** Index of the snapshot in flight; 0 in other states. */
  pendingSnapshot: LogIndex;
  /** Whether the peer has sent a message since the last quorum check. Always true for the leader itself. */
  recentActive: boolean;
  /** Nothing more is sent until the peer answers an append or a heartbeat. */
  msgAppFlowPaused: boolean;
  inflights: Inflights;
  isLearner: boolean;
}

/** A peer's progress at the time of a fact. */
export interface ProgressView {
  readonly state: ProgressState;
  readonly match: LogIndex;
  readonly next: LogIndex;
  readonly learner: boolean;
  readonly paused: boolean;
  readonly pendingSnapshot: LogIndex;
  readonly recentActive: boolean;
  readonly inflight: number;
  readonly inflightFull: boolean;
}

export function createProgress(
  id: RaftId,
  next: LogIndex,
  isLearner: boolean,
  maxInflight: number,
  maxInflightBytes: Bytes,
): Progress {
  return {
    id,
    match: 0,
    next,
    sentCommit: 0,
    state: "probe",
    pendingSnapshot: 0,
    recentActive: false,
    msgAppFlowPaused: false,
    inflights: createInflights(maxInflight, maxInflightBytes),
    isLearner,
  };
}

alwaysByReference(createProgress(0, 1, false, 1, 0), "id");

/** A copy that shares nothing with the original. */
export function copyProgress(progress: Progress): Progress {
  const { inflights } = progress;
  return {
    id: progress.id,
    match: progress.match,
    next: progress.next,
    sentCommit: progress.sentCommit,
    state: progress.state,
    pendingSnapshot: progress.pendingSnapshot,
    recentActive: progress.recentActive,
    msgAppFlowPaused: progress.msgAppFlowPaused,
    inflights: {
      start: inflights.start,
      count: inflights.count,
      bytes: inflights.bytes,
      size: inflights.size,
      maxBytes: inflights.maxBytes,
      indexes: [...inflights.indexes],
      sizes: [...inflights.sizes],
    },
    isLearner: progress.isLearner,
  };
}

function resetState(progress: Progress, state: ProgressState): void {
  progress.msgAppFlowPaused = false;
  progress.pendingSnapshot = 0;
  progress.state = state;
  resetInflights(progress.inflights);
}

/** Probes from the last matching index, or from the snapshot that was in flight. */
export function becomeProbe(progress: Progress): void {
  const snapshot = progress.state === "snapshot" ? progress.pendingSnapshot : 0;
  resetState(progress, "probe");
  progress.next = Math.max(progress.match + 1, snapshot + 1);
  progress.sentCommit = Math.min(progress.sentCommit, progress.next - 1);
}

export function becomeReplicate(progress: Progress): void {
  resetState(progress, "replicate");
  progress.next = progress.match + 1;
}

export function becomeSnapshot(progress: Progress, index: LogIndex): void {
  resetState(progress, "snapshot");
  progress.pendingSnapshot = index;
  progress.next = index + 1;
  progress.sentCommit = index;
}

/** Records that an append of `entries` entries was sent from `next`. */
export function sentEntries(progress: Progress, entries: number, bytes: Bytes): void {
  switch (progress.state) {
    case "replicate":
      if (entries > 0) {
        progress.next += entries;
        addInflight(progress.inflights, progress.next - 1, bytes);
      }
      // An append that fills the window, or is sent although it is full, serves as a probe.
      progress.msgAppFlowPaused = inflightsFull(progress.inflights);
      return;
    case "probe":
      if (entries > 0) progress.msgAppFlowPaused = true;
      return;
    case "snapshot":
      raftPanic("sending append in unhandled state StateSnapshot");
  }
}

/** Whether sending `commit` can still advance the peer's commit index. */
export function canBumpCommit(progress: Progress, commit: LogIndex): boolean {
  return commit > progress.sentCommit && progress.sentCommit < progress.next - 1;
}

/** Records an acknowledged index; false if it is not new. */
export function maybeUpdate(progress: Progress, index: LogIndex): boolean {
  if (index <= progress.match) return false;
  progress.match = index;
  if (progress.next <= index) progress.next = index + 1;
  progress.msgAppFlowPaused = false;
  return true;
}

/**
 * Records that the peer rejected an append at `rejected`, with its hint where the logs may match; false if
 * the rejection is outdated.
 */
export function maybeDecrease(progress: Progress, rejected: LogIndex, hint: LogIndex): boolean {
  if (progress.state === "replicate") {
    if (rejected <= progress.match) return false;
    progress.next = progress.match + 1;
    progress.sentCommit = Math.min(progress.sentCommit, progress.next - 1);
    return true;
  }
  // In other states appends are sent one at a time, so any other index is outdated.
  if (progress.next - 1 !== rejected) return false;
  progress.next = Math.max(Math.min(rejected, hint + 1), progress.match + 1);
  progress.sentCommit = Math.min(progress.sentCommit, progress.next - 1);
  progress.msgAppFlowPaused = false;
  return true;
}

/** Whether no append may be sent now. */
export function isPaused(progress: Progress): boolean {
  return progress.state === "snapshot" || progress.msgAppFlowPaused;
}

/** The current progress, for a fact or a status. */
export function progressView(progress: Progress): ProgressView {
  return {
    state: progress.state,
    match: progress.match,
    next: progress.next,
    learner: progress.isLearner,
    paused: isPaused(progress),
    pendingSnapshot: progress.pendingSnapshot,
    recentActive: progress.recentActive,
    inflight: progress.inflights.count,
    inflightFull: inflightsFull(progress.inflights),
  };
}
