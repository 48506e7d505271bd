import { type Entry, entrySize } from "../entry.js";
import type { LogIndex, RaftId } from "../types.js";
import { entriesOf, lastIndexOf, termOf, writeEntries } from "./log.js";
import { reachedByQuorum } from "./quorum.js";
import { type Model, type Peer, send } from "./state.js";

/** A new peer, whose log is probed from `next` on. */
export function newPeer(next: LogIndex): Peer {
  return {
    match: 0,
    next,
    sentCommit: 0,
    state: "probe",
    paused: false,
    snapshot: 0,
    active: false,
    inflight: [],
  };
}

/** Changes how a leader replicates to a member. What is in flight no longer counts. */
export function replicateBy(peer: Peer, state: Peer["state"]): void {
  peer.state = state;
  peer.paused = false;
  peer.snapshot = 0;
  peer.inflight = [];
}

/** Probes where a member's log matches, from what it is known to have. */
export function probe(peer: Peer): void {
  const from = Math.max(peer.match, peer.snapshot);
  replicateBy(peer, "probe");
  probeAfter(peer, from);
}

export function probeAfter(peer: Peer, index: LogIndex): void {
  peer.next = index + 1;
  peer.sentCommit = Math.min(peer.sentCommit, index);
}

/** As many of the entries as fit a message, but at least one. */
export function fitting<D>(entries: readonly Entry<D>[], bytesMax: number): readonly Entry<D>[] {
  let bytes = 0;
  const end = entries.findIndex((entry) => {
    bytes += entrySize(entry);
    return bytes > bytesMax;
  });
  return end < 0 ? entries : entries.slice(0, Math.max(end, 1));
}

/**
 * Sends a member what it lacks: the next entries, or a snapshot if the log no longer has them. A member gets one
 * message at a time while it is probed, and a window of them otherwise. An empty append tells it the commit index.
 */
export function replicateTo<D, S>(model: Model<D, S>, id: RaftId, evenIfEmpty: boolean): boolean {
  const peer = model.peers.get(id);
  if (peer === undefined || peer.paused || peer.state === "snapshot") return false;
  const before = peer.next - 1;
  const logTerm = termOf(model, before);
  if (logTerm === null) return sendSnapshot(model, id, peer);
  const isFull = peer.inflight.length >= model.settings.maxInflightMsgs;
  const entries =
    peer.state === "replicate" && isFull
      ? []
      : fitting(entriesOf(model, peer.next, lastIndexOf(model)), model.settings.maxSizePerMsg);
  if (entries.length === 0 && !evenIfEmpty) return false;
  send(model, "MsgApp", id, { index: before, logTerm, entries, commit: model.committed });
  peer.sentCommit = model.committed;
  if (peer.state === "probe") {
    if (entries.length > 0) peer.paused = true;
    return true;
  }
  peer.next += entries.length;
  if (entries.length > 0) peer.inflight.push(peer.next - 1);
  peer.paused = peer.inflight.length >= model.settings.maxInflightMsgs;
  return true;
}

/** A member that does not answer gets no snapshot. */
function sendSnapshot<D, S>(model: Model<D, S>, id: RaftId, peer: Peer): boolean {
  const { offered } = model;
  if (!peer.active || offered === null) return false;
  replicateBy(peer, "snapshot");
  peer.snapshot = offered.index;
  peer.next = offered.index + 1;
  peer.sentCommit = offered.index;
  send(model, "MsgSnap", id, { snapshot: offered });
  return true;
}

/** Sends every other member what it lacks, and the commit index. */
export function replicateToAll<D, S>(model: Model<D, S>): void {
  for (const id of model.peers.keys()) if (id !== model.id) replicateTo(model, id, true);
}

/** A heartbeat commits nothing that the member may lack. It also confirms the reads that wait. */
export function sendHeartbeats<D, S>(model: Model<D, S>): void {
  const readPosition = model.reads.length === 0 ? 0 : model.readsConfirmed + model.reads.length;
  for (const [id, peer] of model.peers) {
    if (id === model.id) continue;
    const commit = Math.min(peer.match, model.committed);
    send(model, "MsgHeartbeat", id, { commit, readPosition });
    peer.sentCommit = commit;
  }
}

/**
 * Commits what a quorum has on disk, if it is of the leader's own term, with everything before it (section 5.4.2 of
 * the Raft paper).
 */
export function commitByQuorum<D, S>(model: Model<D, S>): boolean {
  // In a pair `[id, match]` V8 stores the index as a floating-point number. That spreads to all log indexes, and slows
  // later runs down.
  const matches = new Map<RaftId, LogIndex>();
  for (const [id, { match }] of model.peers) matches.set(id, match);
  const index = reachedByQuorum(model.config, matches);
  if (index <= model.committed || termOf(model, index) !== model.term) return false;
  model.committed = index;
  return true;
}

/** Appends a leader's own entries. They count for it once they are on disk. */
export function appendOwnEntries<D, S>(model: Model<D, S>, entries: readonly Entry<D>[]): void {
  const last = lastIndexOf(model);
  const { term } = model;
  writeEntries(
    model,
    entries.map((entry, i) => ({ ...entry, term, index: last + 1 + i })),
  );
  send(model, "MsgAppResp", model.id, { index: lastIndexOf(model) });
}
