import type { MessageType } from "./message.js";
import type { LogIndex, RaftId, Role, Term } from "./types.js";

/** An event of a member, with the member's state at that time. */
export interface TraceEvent {
  readonly name: TraceEventName;
  readonly id: RaftId;
  readonly term: Term;
  readonly vote: RaftId;
  readonly commit: LogIndex;
  readonly role: Role;
  readonly lastIndex: LogIndex;
  /** Voters of both halves of the configuration. */
  readonly incoming: readonly RaftId[];
  readonly outgoing: readonly RaftId[];
  readonly message: TraceMessage | null;
  readonly properties: TraceProperties | null;
}

/**
 * The events that etcd's TLA+ specification follows (etcd-io/raft tla/Traceetcdraft.tla), named as in
 * state_trace.go. Of its nineteen, `SendSnapshot` and `ReceiveSnapshot` are never emitted, because snapshots
 * are logged as appends. Pre-votes are not logged, because the specification has none.
 */
export type TraceEventName =
  | "InitState"
  | "BecomeCandidate"
  | "BecomeFollower"
  | "BecomeLeader"
  | "Commit"
  | "Replicate"
  | "ChangeConf"
  | "ApplyConfChange"
  | "Ready"
  | "SendAppendEntriesRequest"
  | "ReceiveAppendEntriesRequest"
  | "SendAppendEntriesResponse"
  | "ReceiveAppendEntriesResponse"
  | "SendRequestVoteRequest"
  | "ReceiveRequestVoteRequest"
  | "SendRequestVoteResponse"
  | "ReceiveRequestVoteResponse";

/** A message in a trace. `entries` is their number; for a snapshot, its index. */
export interface TraceMessage {
  readonly type: MessageType;
  readonly term: Term;
  readonly from: RaftId;
  readonly to: RaftId;
  readonly entries: number;
  readonly logTerm: Term;
  readonly index: LogIndex;
  readonly commit: LogIndex;
  readonly vote: RaftId;
  readonly reject: boolean;
  readonly rejectHint: LogIndex;
}

/** Additional data: the progress of a sender of appends, or the changed configuration. */
export type TraceProperties =
  | { readonly kind: "progress"; readonly match: LogIndex; readonly next: LogIndex }
  | { readonly kind: "proposed"; readonly changes: readonly TraceChange[] }
  | { readonly kind: "applied"; readonly voters: readonly RaftId[] };

export interface TraceChange {
  readonly nodeId: RaftId;
  readonly action: "AddNewServer" | "RemoveServer" | "AddLearner";
}
