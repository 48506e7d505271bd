import { changesOf } from "../conf-change.js";
import { confChangeOf, type Entry, refusedChangeEntry } from "../entry.js";
import type { StepError } from "../errors.js";
import type { Message } from "../message.js";
import { lastIndexOf, lastPossibleMatch } from "./log.js";
import { answerConfirmedReads, resumeEarlyReads } from "./reads.js";
import {
  appendOwnEntries,
  commitByQuorum,
  probe,
  probeAfter,
  replicateBy,
  replicateTo,
  replicateToAll,
} from "./replication.js";
import { type Model, type Peer, send } from "./state.js";

/**
 * Appends what clients propose, unless the leader was removed or hands its lead over. Membership changes come one at a
 * time: while one may be pending, an empty entry takes the place of another.
 */
export function receiveProposal<D, S>(
  model: Model<D, S>,
  proposed: readonly Entry<D>[],
): StepError | null {
  if (!model.peers.has(model.id) || model.transferee !== 0) return "proposal-dropped";
  const entries = proposed.map((entry, i) => {
    const change = confChangeOf(entry);
    if (change === null) return entry;
    const isJoint = model.config.votersOutgoing.length > 0;
    const leaves = changesOf(change).length === 0;
    if (model.changeUpTo > model.applied || isJoint !== leaves) return refusedChangeEntry<D>();
    model.changeUpTo = lastIndexOf(model) + i + 1;
    return entry;
  });
  appendOwnEntries(model, entries);
  replicateToAll(model);
  return null;
}

/** The member lacks the entry before an append, so the leader goes back to where the logs may match. */
export function receiveRefusal<D, S>(
  model: Model<D, S>,
  peer: Peer,
  { from, index, rejectHint, logTerm }: Message<D, S>,
): void {
  peer.active = true;
  if (peer.state === "replicate") {
    // An answer from before the last acknowledgement is outdated.
    if (index <= peer.match) return;
    probe(peer);
  } else {
    // One append at a time is sent, so the answer to another one is outdated.
    if (index !== peer.next - 1) return;
    const hint = logTerm > 0 ? lastPossibleMatch(model, rejectHint, logTerm).index : rejectHint;
    probeAfter(peer, Math.max(Math.min(index - 1, hint), peer.match));
    peer.paused = false;
  }
  replicateTo(model, from, true);
}

/** The member has the leader's log up to an index on its disk. A quorum of these commits it. */
export function receiveAcknowledgement<D, S>(
  model: Model<D, S>,
  peer: Peer,
  { from, index }: Message<D, S>,
): void {
  peer.active = true;
  const isNews = index > peer.match;
  if (!isNews && !(index === peer.match && peer.state === "probe")) return;
  if (isNews) {
    peer.match = index;
    peer.next = Math.max(peer.next, index + 1);
    peer.paused = false;
  }
  const hasCaughtUp = peer.state === "snapshot" && peer.match >= model.base.index;
  if (peer.state === "probe" || hasCaughtUp) {
    replicateBy(peer, "replicate");
    peer.next = peer.match + 1;
  } else if (peer.state === "replicate") {
    peer.inflight = peer.inflight.filter((last) => last > index);
  }
  if (commitByQuorum(model)) {
    resumeEarlyReads(model);
    replicateToAll(model);
  } else if (from !== model.id && mayTellCommit(model, peer)) {
    replicateTo(model, from, true);
  }
  if (from !== model.id) while (replicateTo(model, from, false));
  if (from === model.transferee && peer.match === lastIndexOf(model)) {
    send(model, "MsgTimeoutNow", from);
  }
}

/** Whether the member could commit more if it knew the leader's commit index. */
function mayTellCommit<D, S>(model: Model<D, S>, peer: Peer): boolean {
  return model.committed > peer.sentCommit && peer.sentCommit < peer.next - 1;
}

/** A member that answers gets what it lacks, and confirms the reads that waited when the heartbeat was sent. */
export function receiveHeartbeatAnswer<D, S>(
  model: Model<D, S>,
  peer: Peer,
  { from, readPosition }: Message<D, S>,
): void {
  peer.active = true;
  peer.paused = false;
  if (peer.match < lastIndexOf(model) || peer.state === "probe") replicateTo(model, from, true);
  if (readPosition === 0) return;
  model.readAcks.set(from, Math.max(model.readAcks.get(from) ?? 0, readPosition));
  answerConfirmedReads(model);
}

/** A snapshot has arrived or was lost. What follows waits for the next answer of the member. */
export function receiveSnapshotStatus(peer: Peer, isLost: boolean): void {
  if (peer.state !== "snapshot") return;
  if (isLost) peer.snapshot = 0;
  probe(peer);
  peer.paused = true;
}

/**
 * Hands the lead over to a voter, once it has all entries (thesis, section 3.10). Another request replaces the first
 * one. After an election timeout the leader gives up.
 */
export function receiveTransfer<D, S>(model: Model<D, S>, to: number): void {
  if (model.config.learners.includes(to) || model.transferee === to) return;
  model.transferee = 0;
  if (to === model.id) return;
  model.transferee = to;
  model.ticks = 0;
  if (model.peers.get(to)?.match === lastIndexOf(model)) send(model, "MsgTimeoutNow", to);
  else replicateTo(model, to, true);
}
