import type { Sink } from "../../kernel/index.js";
import { raftPanic } from "./errors.js";
import type { RaftFact } from "./facts.js";
import type { Message } from "./message.js";
import type { RawNode } from "./node.js";
import { traceSend } from "./trace.js";
import { type Mutable, NONE } from "./types.js";

/**
 * Queues a message. Granted votes and acknowledged appends wait until the state they depend on is on disk;
 * other messages may be sent at once.
 */
export function send<D, S>(
  node: RawNode<D, S>,
  message: Mutable<Message<D, S>>,
  facts: Sink<RaftFact>,
): void {
  if (message.from === NONE) message.from = node.id;
  switch (message.type) {
    case "MsgVote":
    case "MsgPreVote":
    case "MsgVoteResp":
    case "MsgPreVoteResp":
      if (message.term === 0) raftPanic(`term should be set when sending ${message.type}`);
      break;
    default:
      if (message.term !== 0) {
        raftPanic(`term should not be set when sending ${message.type} (was ${message.term})`);
      }
      // Forwarded proposals and reads have no term, like the leader's own.
      if (message.type !== "MsgProp" && message.type !== "MsgReadIndex") message.term = node.term;
  }
  switch (message.type) {
    case "MsgAppResp":
    case "MsgVoteResp":
    case "MsgPreVoteResp":
      // A list literal reserves space for one item, a push to an empty list for many.
      if (node.messagesAfterAppend.length === 0) node.messagesAfterAppend = [message];
      else node.messagesAfterAppend.push(message);
      break;
    default:
      if (message.to === node.id) {
        raftPanic(`message should not be self-addressed when sending ${message.type}`);
      }
      if (node.messages.length === 0) node.messages = [message];
      else node.messages.push(message);
  }
  if (node.config.trace) traceSend(node, message, facts);
}
