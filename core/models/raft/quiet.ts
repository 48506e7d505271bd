import { freeInflights } from "./inflights.js";
import { lastIndex } from "./log.js";
import { blankMessage, type Message, NO_MESSAGES } from "./message.js";
import type { RawNode } from "./node.js";
import { canBumpCommit, type Progress } from "./progress.js";
import { hasReady } from "./ready.js";
import { broadcastHeartbeat } from "./replication.js";
import { committedIndex, findProgress } from "./tracker.js";
import { type LogIndex, NONE } from "./types.js";

/**
 * Most events of an idle group are ticks, heartbeats and their answers. They change only counters and queue at most
 * messages. The functions below handle them with the result of `tick` or `step`, `ready` and `advance`, and return
 * the messages to send. They return null, with nothing changed, for all other events.
 */

/**
 * Advances the clock by a tick that at most sends heartbeats: no election, no check of the quorum.
 *
 * @param isWriting - whether the application writes a Ready, and so takes no other one now
 * @param wasQuiet - whether the last call for this member was a quiet one too, which saves the search for work
 */
export function tickQuietly<D, S>(
  node: RawNode<D, S>,
  isWriting: boolean,
  wasQuiet = false,
): readonly Message<D, S>[] | null {
  if (!wasQuiet && !isIdle(node, isWriting)) return null;
  const elapsed = node.electionElapsed + 1;
  if (node.role !== "leader") {
    if (elapsed >= node.randomizedElectionTimeout) return null;
    node.electionElapsed = elapsed;
  } else {
    if (isWriting || elapsed >= node.config.electionTick) return null;
    node.electionElapsed = elapsed;
    node.heartbeatElapsed++;
    if (node.heartbeatElapsed >= node.config.heartbeatTick) {
      node.heartbeatElapsed = 0;
      broadcastHeartbeat(node, NO_FACTS);
    }
  }
  return isWriting || node.messages.length === 0 ? NO_MESSAGES : takeMessages(node);
}

/** Handles a heartbeat or an acknowledgement that has no news for the member. The flags are as for a tick. */
export function receiveQuietly<D, S>(
  node: RawNode<D, S>,
  message: Message<D, S>,
  isWriting: boolean,
  wasQuiet = false,
): readonly Message<D, S>[] | null {
  if (message.term !== node.term || !(wasQuiet || isIdle(node, isWriting))) return null;
  switch (message.type) {
    case "MsgHeartbeat": {
      const isKnown = message.from === node.lead && message.commit <= node.log.committed;
      if (node.role !== "follower" || !isKnown || isWriting) return null;
      node.electionElapsed = 0;
      const response = blankMessage<D, S>("MsgHeartbeatResp", message.from);
      response.from = node.id;
      response.term = node.term;
      response.readPosition = message.readPosition;
      return [response];
    }
    case "MsgHeartbeatResp":
    case "MsgAppResp": {
      if (node.role !== "leader" || message.reject || message.readPosition !== 0) return null;
      const peer = findProgress(node.tracker, message.from);
      if (peer === undefined || peer.state !== "replicate") return null;
      if (message.type === "MsgAppResp") {
        if (message.index > peer.match && !acknowledgeQuietly(node, peer, message.index)) {
          return null;
        }
      } else {
        // A peer that lacks entries would get them again.
        if (lastIndex(node.log) > peer.match) return null;
        peer.msgAppFlowPaused = false;
      }
      peer.recentActive = true;
      return NO_MESSAGES;
    }
    default:
      return null;
  }
}

/**
 * Records that a peer has the entries up to `index`. False, with nothing changed, if that commits an entry or makes the
 * leader send something.
 */
function acknowledgeQuietly<D, S>(node: RawNode<D, S>, peer: Progress, index: LogIndex): boolean {
  const { log, tracker } = node;
  const mayGetMore = peer.next <= lastIndex(log) || canBumpCommit(peer, log.committed);
  if (mayGetMore || node.leadTransferee !== NONE) return false;
  const before = peer.match;
  peer.match = index;
  if (index > log.committed && committedIndex(tracker) > log.committed) {
    peer.match = before;
    return false;
  }
  peer.msgAppFlowPaused = false;
  freeInflights(peer.inflights, index);
  return true;
}

/** Heartbeats and their answers report no facts, unless the member is traced. */
const NO_FACTS = { push: (): void => {} };

/** Whether the member has no work that the application would take now. */
export function isIdle<D, S>(node: RawNode<D, S>, isWriting: boolean): boolean {
  const { trace, asyncStorageWrites } = node.config;
  if (trace || asyncStorageWrites) return false;
  return isWriting || !hasReady(node);
}

/** Removes and returns the messages that a quiet event has queued. */
function takeMessages<D, S>(node: RawNode<D, S>): readonly Message<D, S>[] {
  const { messages } = node;
  node.messages = NO_MESSAGES;
  return messages;
}
