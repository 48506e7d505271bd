import { alwaysByReference } from "../../kernel/index.js";
import type { Entry, Snapshot } from "./entry.js";
import { type LogIndex, type Mutable, NONE, type RaftId, type Term } from "./types.js";

/** The message types of raftpb. */
export type MessageType =
  | "MsgHup"
  | "MsgBeat"
  | "MsgProp"
  | "MsgApp"
  | "MsgAppResp"
  | "MsgVote"
  | "MsgVoteResp"
  | "MsgSnap"
  | "MsgHeartbeat"
  | "MsgHeartbeatResp"
  | "MsgUnreachable"
  | "MsgSnapStatus"
  | "MsgCheckQuorum"
  | "MsgTransferLeader"
  | "MsgTimeoutNow"
  | "MsgReadIndex"
  | "MsgReadIndexResp"
  | "MsgPreVote"
  | "MsgPreVoteResp"
  | "MsgStorageAppend"
  | "MsgStorageAppendResp"
  | "MsgStorageApply"
  | "MsgStorageApplyResp"
  | "MsgForgetLeader";

/**
 * A message between members, or between a member and its storage. As in raftpb there is one record for all
 * types; fields that a type does not use are 0, false, null or empty. Immutable once sent.
 */
export interface Message<D, S> {
  readonly type: MessageType;
  readonly to: RaftId;
  readonly from: RaftId;
  /** 0 for a local message, whose term is not checked. */
  readonly term: Term;
  /** Term of the entry at `index`; in a rejecting `MsgAppResp`, of the entry at `rejectHint`. */
  readonly logTerm: Term;
  readonly index: LogIndex;
  readonly commit: LogIndex;
  readonly vote: RaftId;
  readonly reject: boolean;
  readonly rejectHint: LogIndex;
  readonly entries: readonly Entry<D>[];
  readonly snapshot: Snapshot<S> | null;
  /** In heartbeats and their answers: the number of the last read that this round confirms; 0 for none. */
  readonly readPosition: number;
  /** In `MsgVote`: the leader requested this election, so leases are ignored. */
  readonly campaignTransfer: boolean;
  /** Messages to deliver once a `MsgStorageAppend` or `MsgStorageApply` is done. */
  readonly responses: readonly Message<D, S>[];
}

const NO_ITEMS: readonly never[] = [];

/** The empty list of messages. It is never extended; the first message creates a new list. */
export const NO_MESSAGES: never[] = [];

/** An empty message. All messages start here, so that they have one shape. */
export function blankMessage<D, S>(type: MessageType, to: RaftId): Mutable<Message<D, S>> {
  return {
    type,
    to,
    from: NONE,
    term: 0,
    logTerm: 0,
    index: 0,
    commit: 0,
    vote: NONE,
    reject: false,
    rejectHint: 0,
    entries: NO_ITEMS,
    snapshot: null,
    readPosition: 0,
    campaignTransfer: false,
    responses: NO_ITEMS,
  };
}

alwaysByReference(blankMessage("MsgApp", NONE), "to", "from", "vote");

/** The message as forwarded to another member. */
export function passedOn<D, S>(message: Message<D, S>, to: RaftId): Mutable<Message<D, S>> {
  const { type, from, term, logTerm, index, commit, vote, reject, rejectHint } = message;
  const { entries, snapshot, readPosition, campaignTransfer, responses } = message;
  return {
    type,
    to,
    from,
    term,
    logTerm,
    index,
    commit,
    vote,
    reject,
    rejectHint,
    entries,
    snapshot,
    readPosition,
    campaignTransfer,
    responses,
  };
}

/** Whether only the member's own runtime or storage may send messages of this type. */
export function isLocalMessage(type: MessageType): boolean {
  switch (type) {
    case "MsgHup":
    case "MsgBeat":
    case "MsgUnreachable":
    case "MsgSnapStatus":
    case "MsgCheckQuorum":
    case "MsgStorageAppend":
    case "MsgStorageAppendResp":
    case "MsgStorageApply":
    case "MsgStorageApplyResp":
      return true;
    default:
      return false;
  }
}

/** Whether a message type is a response. Responses count only from members of the configuration. */
export function isResponseMessage(type: MessageType): boolean {
  switch (type) {
    case "MsgHeartbeatResp":
    case "MsgAppResp":
    case "MsgVoteResp":
    case "MsgUnreachable":
    case "MsgReadIndexResp":
    case "MsgPreVoteResp":
    case "MsgStorageAppendResp":
    case "MsgStorageApplyResp":
      return true;
    default:
      return false;
  }
}
