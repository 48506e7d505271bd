import type { Sink } from "../../kernel/index.js";
import { type ConfChange, changesOf } from "./conf-change.js";
import { becomeFollower } from "./election.js";
import { confChangeOf, type Entry, refusedChangeEntry } from "./entry.js";
import { raftPanic, type StepError } from "./errors.js";
import type { ConfChangeRefusal, RaftFact } from "./facts.js";
import { freeInflights } from "./inflights.js";
import { findConflictByTerm, firstIndex, lastIndex } from "./log.js";
import { blankMessage, type Message } from "./message.js";
import type { RawNode } from "./node.js";
import {
  becomeProbe,
  becomeReplicate,
  canBumpCommit,
  maybeDecrease,
  maybeUpdate,
  type Progress,
  progressView,
} from "./progress.js";
import { acknowledgeReads } from "./read-only.js";
import { answerConfirmedReads, handleRead, releasePendingReads } from "./reads.js";
import {
  appendOwn,
  broadcastAppend,
  maybeCommit,
  maybeSendAppend,
  sendAppend,
} from "./replication.js";
import { send } from "./send.js";
import { traceChangeConf } from "./trace.js";
import { confStateOf, findProgress, quorumActive } from "./tracker.js";
import { NONE } from "./types.js";

/** Handles a message of the current term on a leader. */
export function stepLeader<D, S>(
  node: RawNode<D, S>,
  message: Message<D, S>,
  facts: Sink<RaftFact>,
): StepError | null {
  switch (message.type) {
    case "MsgProp":
      return proposeOnLeader(node, message.entries, facts);
    case "MsgReadIndex":
      handleRead(node, message, facts);
      return null;
    case "MsgForgetLeader":
      return null;
    default:
  }
  const peer = findProgress(node.tracker, message.from);
  if (peer === undefined) {
    facts.push({ kind: "raft.progress-unknown", from: message.from });
    return null;
  }
  switch (message.type) {
    case "MsgAppResp":
      peer.recentActive = true;
      if (message.reject) handleRejection(node, peer, message, facts);
      else handleAcknowledgement(node, peer, message, facts);
      return null;
    case "MsgHeartbeatResp":
      handleHeartbeatResponse(node, peer, message, facts);
      return null;
    case "MsgSnapStatus":
      handleSnapshotStatus(peer, message.reject, facts);
      return null;
    case "MsgUnreachable":
      // An append that was sent ahead of its acknowledgement is probably lost.
      if (peer.state === "replicate") becomeProbe(peer);
      facts.push({ kind: "raft.peer-unreachable", peer: peer.id, progress: progressView(peer) });
      return null;
    case "MsgTransferLeader":
      startTransfer(node, peer, facts);
      return null;
    default:
      return null;
  }
}

/** Steps down if the leader has received no message from a quorum since the last check. */
export function checkQuorum<D, S>(node: RawNode<D, S>, facts: Sink<RaftFact>): void {
  if (!quorumActive(node.tracker)) {
    facts.push({ kind: "raft.quorum-lost" });
    becomeFollower(node, node.term, NONE, facts);
  }
  for (const peer of node.tracker.progress) {
    if (peer.id !== node.id) peer.recentActive = false;
  }
}

/** Appends proposals to the leader's log and replicates them. */
export function proposeOnLeader<D, S>(
  node: RawNode<D, S>,
  entries: readonly Entry<D>[],
  facts: Sink<RaftFact>,
): StepError | null {
  if (entries.length === 0) raftPanic(`${node.id.toString(16)} stepped empty MsgProp`);
  // A leader that was removed accepts no proposals.
  if (findProgress(node.tracker, node.id) === undefined) return "proposal-dropped";
  if (node.leadTransferee !== NONE) {
    facts.push({
      kind: "raft.proposal-dropped-in-transfer",
      term: node.term,
      transferee: node.leadTransferee,
    });
    return "proposal-dropped";
  }
  let accepted = entries;
  let copy: Entry<D>[] | null = null;
  for (let i = 0; i < entries.length; i++) {
    const entry = entries[i];
    if (entry === undefined || entry.type === "EntryNormal") continue;
    if (admitConfChange(node, entry, i, facts)) continue;
    copy ??= [...entries];
    copy[i] = refusedChangeEntry();
    accepted = copy;
  }
  if (!appendOwn(node, accepted, facts)) return "proposal-dropped";
  broadcastAppend(node, facts);
  return null;
}

/** Whether a conf change may be appended now; at most one may be pending. */
function admitConfChange<D, S>(
  node: RawNode<D, S>,
  entry: Entry<D>,
  position: number,
  facts: Sink<RaftFact>,
): boolean {
  const change = confChangeOf(entry);
  if (change === null) return true;
  const reason = refusalOf(node, change);
  if (reason !== null && !node.config.disableConfChangeValidation) {
    facts.push({
      kind: "raft.conf-change-refused",
      change: entry.type === "EntryNormal" ? null : entry.data,
      config: confStateOf(node.tracker.config),
      reason,
    });
    return false;
  }
  node.pendingConfIndex = lastIndex(node.log) + position + 1;
  if (node.config.trace) traceChangeConf(node, change, facts);
  return true;
}

function refusalOf<D, S>(node: RawNode<D, S>, change: ConfChange<D>): ConfChangeRefusal | null {
  const { pendingConfIndex, log, tracker } = node;
  if (pendingConfIndex > log.applied) {
    return { check: "pending", pendingIndex: pendingConfIndex, applied: log.applied };
  }
  const joint = tracker.config.outgoing.length > 0;
  const wantsOut = changesOf(change).length === 0;
  if (joint && !wantsOut) return { check: "already-joint" };
  return !joint && wantsOut ? { check: "not-joint" } : null;
}

/**
 * Handles an append that the peer rejected because it lacks the entry before. The peer's hint and the
 * leader's own terms limit where the logs can match: no index at which the leader's term exceeds the hint's
 * can.
 */
function handleRejection<D, S>(
  node: RawNode<D, S>,
  peer: Progress,
  message: Message<D, S>,
  facts: Sink<RaftFact>,
): void {
  const { index, rejectHint, logTerm, from } = message;
  facts.push({
    kind: "raft.append-rejected",
    from,
    index,
    hintIndex: rejectHint,
    hintTerm: logTerm,
  });
  const guess = logTerm > 0 ? findConflictByTerm(node.log, rejectHint, logTerm).index : rejectHint;
  if (!maybeDecrease(peer, index, guess)) return;
  facts.push({ kind: "raft.progress-decreased", peer: from, progress: progressView(peer) });
  if (peer.state === "replicate") becomeProbe(peer);
  sendAppend(node, peer, facts);
}

function handleAcknowledgement<D, S>(
  node: RawNode<D, S>,
  peer: Progress,
  message: Message<D, S>,
  facts: Sink<RaftFact>,
): void {
  const { index, from } = message;
  // Even an answer without news ends probing, because it shows where the logs match.
  const updated = maybeUpdate(peer, index);
  if (!updated && !(peer.match === index && peer.state === "probe")) return;
  switch (peer.state) {
    case "probe":
      becomeReplicate(peer);
      break;
    case "snapshot":
      // Any snapshot that lets replication continue is sufficient, not only the one that was sent.
      if (peer.match + 1 >= firstIndex(node.log)) {
        facts.push({ kind: "raft.snapshot-recovered", peer: from, progress: progressView(peer) });
        becomeProbe(peer);
        becomeReplicate(peer);
      }
      break;
    case "replicate":
      freeInflights(peer.inflights, index);
      break;
  }
  if (maybeCommit(node, facts)) {
    releasePendingReads(node, facts);
    broadcastAppend(node, facts);
  } else if (node.id !== from && canBumpCommit(peer, node.log.committed)) {
    sendAppend(node, peer, facts);
  }
  if (node.id !== from) {
    // There may be space for more than one append now.
    while (maybeSendAppend(node, peer, false, facts));
  }
  if (from === node.leadTransferee && peer.match === lastIndex(node.log)) {
    facts.push({ kind: "raft.timeout-now-sent", to: from, after: "catch-up" });
    send(node, blankMessage("MsgTimeoutNow", from), facts);
  }
}

function handleHeartbeatResponse<D, S>(
  node: RawNode<D, S>,
  peer: Progress,
  message: Message<D, S>,
  facts: Sink<RaftFact>,
): void {
  peer.recentActive = true;
  peer.msgAppFlowPaused = false;
  // A probed peer gets an append even if it is up to date, because its answer ends probing.
  if (peer.match < lastIndex(node.log) || peer.state === "probe") sendAppend(node, peer, facts);
  if (node.config.readOnlyOption !== "safe" || message.readPosition === 0) return;
  acknowledgeReads(node.readOnly, message.from, message.readPosition);
  answerConfirmedReads(node, facts);
}

/** Handles the application's report about a snapshot. The peer's next answer decides what is sent next. */
function handleSnapshotStatus(peer: Progress, failed: boolean, facts: Sink<RaftFact>): void {
  if (peer.state !== "snapshot") return;
  // Probing must not start from a snapshot that failed.
  if (failed) peer.pendingSnapshot = 0;
  becomeProbe(peer);
  facts.push({
    kind: "raft.snapshot-reported",
    peer: peer.id,
    succeeded: !failed,
    progress: progressView(peer),
  });
  peer.msgAppFlowPaused = true;
}

/**
 * Transfers the lead to `peer` (thesis 3.10): at once if its log is complete, otherwise once it has caught
 * up.
 */
function startTransfer<D, S>(node: RawNode<D, S>, peer: Progress, facts: Sink<RaftFact>): void {
  const transferee = peer.id;
  const { term, leadTransferee: previous } = node;
  if (peer.isLearner) {
    facts.push({ kind: "raft.transfer-to-learner-ignored", transferee });
    return;
  }
  if (previous !== NONE) {
    if (previous === transferee) {
      facts.push({ kind: "raft.transfer-repeated", term, transferee });
      return;
    }
    node.leadTransferee = NONE;
    facts.push({ kind: "raft.transfer-aborted", term, transferee: previous });
  }
  if (transferee === node.id) {
    facts.push({ kind: "raft.transfer-to-self-ignored" });
    return;
  }
  facts.push({ kind: "raft.transfer-started", term, transferee });
  // The transfer fails after one election timeout.
  node.electionElapsed = 0;
  node.leadTransferee = transferee;
  if (peer.match === lastIndex(node.log)) {
    send(node, blankMessage("MsgTimeoutNow", transferee), facts);
    facts.push({ kind: "raft.timeout-now-sent", to: transferee, after: "request" });
  } else {
    sendAppend(node, peer, facts);
  }
}
