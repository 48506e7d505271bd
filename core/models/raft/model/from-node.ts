import { firstIndex } from "../log.js";
import type { RawNode } from "../node.js";
import type { Progress } from "../progress.js";
import { confStateOf } from "../tracker.js";
import type { Afterwards, Model, Peer } from "./state.js";

/** A model of the member as it is now. */
export function modelOf<D, S>(node: RawNode<D, S>): Model<D, S> {
  const { log, tracker, readOnly, reportedHardState } = node;
  const { storage, unstable } = log;
  const stored = unstable.snapshot === null ? storage.entries : [];
  const first = firstIndex(log);
  const model: Model<D, S> = {
    settings: node.config,
    id: node.id,
    term: node.term,
    vote: node.vote,
    lead: node.lead,
    role: node.role,
    base: unstable.snapshot ?? { index: storage.compactedIndex, term: storage.compactedTerm },
    entries: [...stored.slice(0, Math.max(0, unstable.offset - first)), ...unstable.entries],
    changedFrom: Number.POSITIVE_INFINITY,
    committed: log.committed,
    applied: log.applied,
    written: unstable.offset - 1,
    writing: unstable.offsetInProgress - 1,
    restored: unstable.snapshot,
    isRestoreWriting: unstable.snapshotInProgress,
    offered: null,
    config: confStateOf(tracker.config),
    peers: new Map(tracker.progress.map((progress) => [progress.id, peerOf(progress)])),
    votes: new Map(tracker.votes),
    reads: [...readOnly.unconfirmed],
    readsConfirmed: readOnly.confirmed,
    readAcks: new Map(readOnly.acks),
    earlyReads: [...node.pendingReads],
    answers: [...node.readStates],
    transferee: node.leadTransferee,
    changeUpTo: node.pendingConfIndex,
    ticks: node.electionElapsed,
    ticksSinceHeartbeat: node.heartbeatElapsed,
    timeout: node.randomizedElectionTimeout,
    generator: { ...node.generator },
    outbox: [...node.messages],
    promises: [...node.messagesAfterAppend],
    afterwards: afterwardsOf(node),
    reported: { ...reportedHardState, ...node.reportedSoftState },
  };
  readStorage(model, node);
  return model;
}

function peerOf(progress: Progress): Peer {
  const { match, next, sentCommit, state, pendingSnapshot, recentActive, inflights } = progress;
  const { start, count, indexes } = inflights;
  const inflight = Array.from(
    { length: count },
    (_, i) => indexes[(start + i) % indexes.length] ?? 0,
  );
  return {
    match,
    next,
    sentCommit,
    state,
    paused: progress.msgAppFlowPaused,
    snapshot: pendingSnapshot,
    active: recentActive,
    inflight,
  };
}

/** What the member does when its present work is complete. */
function afterwardsOf<D, S>(node: RawNode<D, S>): Afterwards<D, S> | null {
  const steps = node.stepsOnAdvance;
  if (steps.length === 0) return null;
  const write = steps.find(({ type }) => type === "MsgStorageAppendResp");
  const apply = steps.find(({ type }) => type === "MsgStorageApplyResp");
  const hasEntries = write !== undefined && write.index > 0;
  return {
    own: steps.filter(({ from }) => from === node.id),
    written: hasEntries ? { index: write.index, term: write.logTerm, during: write.term } : null,
    restored: write?.snapshot?.index ?? null,
    applied: apply?.entries.at(-1)?.index ?? null,
  };
}

/**
 * Follows what the application does with the log on its disk: it removes old entries, and provides the snapshot for
 * members that lack them.
 */
export function readStorage<D, S>(model: Model<D, S>, { log }: RawNode<D, S>): void {
  const { compactedIndex, compactedTerm, offered, snapshot } = log.storage;
  const gone = compactedIndex - model.base.index;
  if (gone > 0) {
    model.entries.splice(0, gone);
    model.base = { index: compactedIndex, term: compactedTerm };
  }
  if (offered === "temporarily-unavailable") model.offered = null;
  else model.offered = offered ?? snapshot;
}
