import type { Generator } from "../../../kernel/index.js";
import type { ResolvedConfig } from "../config.js";
import type { Entry, Snapshot } from "../entry.js";
import type { Message } from "../message.js";
import type { ConfState, HardState, LogIndex, RaftId, Role, SoftState, Term } from "../types.js";

/** What a leader knows about one member, itself included. */
export interface Peer {
  /** The member has the leader's log up to here. */
  match: LogIndex;
  /** The next entry to send. */
  next: LogIndex;
  /** The highest commit index sent to the member. */
  sentCommit: LogIndex;
  state: "probe" | "replicate" | "snapshot";
  /** Nothing is sent until the member answers. */
  paused: boolean;
  /** The snapshot that is on its way; 0 if there is none. */
  snapshot: LogIndex;
  /** The member has sent something since the last check of the quorum. */
  active: boolean;
  /** The last index of each append that was not acknowledged yet. */
  inflight: LogIndex[];
}

/** A read that waits until a quorum has confirmed the leader. */
export interface WaitingRead<D, S> {
  readonly request: Message<D, S>;
  readonly index: LogIndex;
}

/**
 * What a member must be like by the rules of Raft. One list holds the whole log, whether it is on disk or not, and
 * nothing is done for speed.
 */
export interface Model<D, S> {
  readonly settings: ResolvedConfig;
  readonly id: RaftId;
  term: Term;
  vote: RaftId;
  lead: RaftId;
  role: Role;

  /** The last entry that is no longer in the log, which a snapshot covers. */
  base: { readonly index: LogIndex; readonly term: Term };
  entries: Entry<D>[];
  /** The lowest index that the current call has changed. */
  changedFrom: LogIndex;
  committed: LogIndex;
  applied: LogIndex;
  /** The log is on disk up to `written`, and was given to the disk up to `writing`. */
  written: LogIndex;
  writing: LogIndex;
  /** A leader's snapshot that is not on disk yet. */
  restored: Snapshot<S> | null;
  isRestoreWriting: boolean;
  /** The snapshot for members that are too far behind; null if there is none now. */
  offered: Snapshot<S> | null;

  config: ConfState;
  /** By ascending id. */
  peers: Map<RaftId, Peer>;
  /** The first answer of each member to the current campaign. */
  votes: Map<RaftId, boolean>;

  reads: WaitingRead<D, S>[];
  /** How many reads of this term were confirmed, and up to which one each member has confirmed the leader. */
  readsConfirmed: number;
  readAcks: Map<RaftId, number>;
  /** Reads from before the leader's first commit. */
  earlyReads: Message<D, S>[];
  /** Reads that may be served: the index to wait for, and the value that identifies the read. */
  answers: { readonly index: LogIndex; readonly context: D | null }[];

  transferee: RaftId;
  /** Up to here, the leader's log may contain a membership change that is not applied. */
  changeUpTo: LogIndex;

  /** Ticks since a message from the leader, or since the leader last checked its quorum. */
  ticks: number;
  ticksSinceHeartbeat: number;
  timeout: number;
  readonly generator: Generator;

  /** Messages for other members, and those that wait until everything is on disk. */
  outbox: Message<D, S>[];
  promises: Message<D, S>[];
  /** What the member does once its last work is complete. */
  afterwards: Afterwards<D, S> | null;
  /** What the last work reported. */
  reported: SoftState & HardState;
}

/** What follows when the work of a `Ready` is complete. */
export interface Afterwards<D, S> {
  /** Votes and acknowledgements for itself. */
  readonly own: readonly Message<D, S>[];
  /** The end of the log that is then on disk, and the term in which it was written. */
  readonly written: { readonly index: LogIndex; readonly term: Term; readonly during: Term } | null;
  readonly restored: LogIndex | null;
  readonly applied: LogIndex | null;
}

/** The fields that a message needs besides its type and receiver. */
export type Fields<D, S> = Partial<Omit<Message<D, S>, "type" | "to">>;

/** Sends a message. Votes and acknowledgements are promises, which must be on disk first. */
export function send<D, S>(
  model: Model<D, S>,
  type: Message<D, S>["type"],
  to: RaftId,
  fields: Fields<D, S> = {},
): void {
  const hasTerm = type !== "MsgProp" && type !== "MsgReadIndex";
  const message: Message<D, S> = {
    type,
    to,
    from: model.id,
    term: hasTerm ? model.term : 0,
    logTerm: 0,
    index: 0,
    commit: 0,
    vote: 0,
    reject: false,
    rejectHint: 0,
    entries: [],
    snapshot: null,
    readPosition: 0,
    campaignTransfer: false,
    responses: [],
    ...fields,
  };
  const isPromise = type === "MsgAppResp" || type === "MsgVoteResp" || type === "MsgPreVoteResp";
  (isPromise ? model.promises : model.outbox).push(message);
}
