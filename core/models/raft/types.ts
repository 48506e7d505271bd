import { byReference, type Flavored } from "../../kernel/index.js";

/** Id of a member; 0 means none. A safe integer, to which etcd's 64-bit ids are mapped. */
export type RaftId = Flavored<number, "raft id">;
export type Term = Flavored<number, "term">;
/** Position in the replicated log, from 1. */
export type LogIndex = Flavored<number, "log index">;

/** No member: unknown leader, no vote, no transfer. */
export const NONE: RaftId = 0;
/** Target of `MsgStorageAppend`: the thread that writes to disk. etcd's MaxUint64. */
export const APPEND_THREAD: RaftId = -1;
/** Target of `MsgStorageApply`: the thread that applies committed entries. etcd's MaxUint64-1. */
export const APPLY_THREAD: RaftId = -2;
/** No limit for a size or a count, where etcd uses `math.MaxUint64`. */
export const NO_LIMIT = Number.MAX_SAFE_INTEGER;

/** Whether an id means one of the member's own storage threads. */
export function isLocalTarget(id: RaftId): boolean {
  return id === APPEND_THREAD || id === APPLY_THREAD;
}

/** Role of a member in its group. */
export type Role = "follower" | "candidate" | "leader" | "pre-candidate";

/** What a member must have on disk for a restart, besides its log. */
export interface HardState {
  readonly term: Term;
  readonly vote: RaftId;
  readonly commit: LogIndex;
}

/** State that need not survive a restart. */
export interface SoftState {
  readonly lead: RaftId;
  readonly role: Role;
}

/** The configuration in a snapshot. Lists made by this package are ascending. */
export interface ConfState {
  readonly voters: readonly RaftId[];
  /** The outgoing half of a joint configuration; empty when the configuration is not joint. */
  readonly votersOutgoing: readonly RaftId[];
  readonly learners: readonly RaftId[];
  /** Voters of the outgoing half that become learners once the joint configuration is left. */
  readonly learnersNext: readonly RaftId[];
  /** Whether the leader leaves the joint configuration by itself. */
  readonly autoLeave: boolean;
}

export const EMPTY_HARD_STATE: HardState = byReference({ term: 0, vote: NONE, commit: 0 }, "vote");

export const EMPTY_CONF_STATE: ConfState = {
  voters: [],
  votersOutgoing: [],
  learners: [],
  learnersNext: [],
  autoLeave: false,
};

/** Whether this is the hard state of a new member. */
export function isEmptyHardState(state: HardState): boolean {
  return state.term === 0 && state.vote === NONE && state.commit === 0;
}

/** The same type with writable fields, for values that are still being built. */
export type Mutable<T> = { -readonly [K in keyof T]: T[K] };
