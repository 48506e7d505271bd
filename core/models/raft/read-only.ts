import type { Message } from "./message.js";
import { jointCommitted } from "./quorum.js";
import type { TrackerConfig } from "./tracker.js";
import type { LogIndex, RaftId } from "./types.js";

/** A read that may be served once `index` is applied. */
export interface ReadState<D> {
  readonly index: LogIndex;
  /** The value with which the application identifies the read. */
  readonly context: D | null;
}

/** A read that waits until a quorum has confirmed the leader. */
export interface UnconfirmedRead<D, S> {
  readonly request: Message<D, S>;
  /** The leader's commit index when it received the request. */
  readonly index: LogIndex;
}

/**
 * Reads that a leader received in its term, numbered from 1. Heartbeats carry the number of the last one. The
 * answer of a voter acknowledges all reads up to the number in it, so one round confirms many reads (raft 3.7
 * read_only.go).
 */
export interface ReadOnlyQueue<D, S> {
  acks: Map<RaftId, number>;
  unconfirmed: UnconfirmedRead<D, S>[];
  confirmed: number;
}

export function createReadOnlyQueue<D, S>(): ReadOnlyQueue<D, S> {
  return { acks: new Map(), unconfirmed: [], confirmed: 0 };
}

/** The number of the last waiting read, for the next heartbeat; 0 if none waits. */
export function readPosition<D, S>(queue: ReadOnlyQueue<D, S>): number {
  const { length } = queue.unconfirmed;
  return length === 0 ? 0 : queue.confirmed + length;
}

export function acknowledgeReads<D, S>(
  queue: ReadOnlyQueue<D, S>,
  from: RaftId,
  position: number,
): void {
  if (position === 0) return;
  queue.acks.set(from, Math.max(queue.acks.get(from) ?? 0, position));
}

/** Removes and returns the reads that a quorum has confirmed. */
export function confirmReads<D, S>(
  queue: ReadOnlyQueue<D, S>,
  config: TrackerConfig,
): UnconfirmedRead<D, S>[] {
  const acked = (id: RaftId): number | null => queue.acks.get(id) ?? null;
  const confirmed = jointCommitted(config.incoming, config.outgoing, acked);
  if (confirmed <= queue.confirmed) return [];
  const reads = queue.unconfirmed.splice(0, confirmed - queue.confirmed);
  queue.confirmed = confirmed;
  return reads;
}
