/** Why a step was refused; etcd's texts are in `STEP_ERROR_TEXT`. */
export type StepError = "proposal-dropped" | "local-message" | "peer-not-found";

export const STEP_ERROR_TEXT: Readonly<Record<StepError, string>> = {
  "proposal-dropped": "raft proposal dropped",
  "local-message": "raft: cannot step raft local message",
  "peer-not-found": "raft: cannot step as peer not found",
};

/** Why the storage could not return or change something. */
export type StorageError =
  "compacted" | "unavailable" | "snapshot-out-of-date" | "snapshot-temporarily-unavailable";

export const STORAGE_ERROR_TEXT: Readonly<Record<StorageError, string>> = {
  compacted: "requested index is unavailable due to compaction",
  unavailable: "requested entry at index is unavailable",
  "snapshot-out-of-date": "requested index is older than the existing snapshot",
  "snapshot-temporarily-unavailable": "snapshot is temporarily unavailable",
};

/**
 * Thrown where etcd's library panics, with its text, because an invariant of the algorithm is broken. A world
 * that models a process treats it as a crash.
 */
export class RaftPanic extends Error {
  override readonly name = "RaftPanic";
}

/** Stops the member, like Go's `panic`. */
export function raftPanic(text: string): never {
  throw new RaftPanic(text);
}
