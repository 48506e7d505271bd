import type { Sink } from "../../kernel/index.js";
import type { Ready } from "./batch.js";
import { type Entry, entriesSize, type Snapshot } from "./entry.js";
import { raftPanic } from "./errors.js";
import type { RaftFact } from "./facts.js";
import {
  acceptApplying,
  hasNextCommittedEntries,
  hasNextUnstableEntries,
  hasNextUnstableSnapshot,
  lastIndex,
  lastTerm,
  nextCommittedEntries,
  nextUnstableEntries,
} from "./log.js";
import { blankMessage, type Message, NO_MESSAGES } from "./message.js";
import { hardStateOf, type RawNode } from "./node.js";
import { trace } from "./trace.js";
import { APPEND_THREAD, APPLY_THREAD, type HardState, isEmptyHardState } from "./types.js";
import { acceptInProgress } from "./unstable.js";

const NO_READS: readonly never[] = [];

/** Whether `ready` has work to return. Costs a few comparisons. */
export function hasReady<D, S>(node: RawNode<D, S>): boolean {
  if (node.messages.length > 0 || node.messagesAfterAppend.length > 0) return true;
  const { log, reportedSoftState, reportedHardState } = node;
  if (reportedSoftState.lead !== node.lead || reportedSoftState.role !== node.role) return true;
  if (!sameHardState(node, reportedHardState) && !isEmptyHardState(hardStateOf(node))) return true;
  if (hasNextUnstableSnapshot(log) || hasNextUnstableEntries(log)) return true;
  if (hasNextCommittedEntries(log, !node.config.asyncStorageWrites)) return true;
  return node.readStates.length > 0;
}

function sameHardState<D, S>(node: RawNode<D, S>, told: HardState): boolean {
  return told.commit === node.log.committed && told.term === node.term && told.vote === node.vote;
}

/** Returns all current work. Without async storage writes, call `advance` before the next `ready`. */
export function ready<D, S>(node: RawNode<D, S>, facts: Sink<RaftFact>): Ready<D, S> {
  const { log, reportedSoftState, reportedHardState } = node;
  const async = node.config.asyncStorageWrites;
  const entries = nextUnstableEntries(log);
  const committedEntries = nextCommittedEntries(log, !async);
  const softChanged = reportedSoftState.lead !== node.lead || reportedSoftState.role !== node.role;
  const hardChanged = !sameHardState(node, reportedHardState);
  const result = {
    softState: softChanged ? { lead: node.lead, role: node.role } : null,
    hardState: hardChanged ? hardStateOf(node) : null,
    readStates: node.readStates.length === 0 ? NO_READS : node.readStates,
    entries,
    snapshot: hasNextUnstableSnapshot(log) ? log.unstable.snapshot : null,
    committedEntries,
    messages: node.messages.length === 0 ? messageList(node, async) : node.messages,
    mustSync:
      entries.length > 0 ||
      reportedHardState.vote !== node.vote ||
      reportedHardState.term !== node.term,
  };
  if (async) queueStorageMessages(node, result);
  else queueAfterAppend(node, result);
  accept(node, result);
  if (node.config.trace) trace(node, "Ready", facts);
  return result;
}

/**
 * The list of messages of a Ready that has none that may be sent at once. If all messages that wait for the
 * disk are for other members, as on every follower, their list is used directly.
 */
function messageList<D, S>(node: RawNode<D, S>, async: boolean): Message<D, S>[] {
  const promises = node.messagesAfterAppend;
  if (async || promises.length === 0) return [];
  for (let i = 0; i < promises.length; i++) if (promises[i]?.to === node.id) return [];
  node.messagesAfterAppend = NO_MESSAGES;
  return promises;
}

/** Queues messages for the storage threads: what to write and apply, and what to deliver afterwards. */
function queueStorageMessages<D, S>(
  node: RawNode<D, S>,
  {
    entries,
    hardState,
    snapshot,
    committedEntries,
    messages,
  }: Ready<D, S> & { messages: Message<D, S>[] },
): void {
  const promises = node.messagesAfterAppend;
  if (entries.length > 0 || hardState !== null || snapshot !== null || promises.length > 0) {
    const message = blankMessage<D, S>("MsgStorageAppend", APPEND_THREAD);
    message.from = node.id;
    message.entries = entries;
    if (hardState !== null) {
      message.term = hardState.term;
      message.vote = hardState.vote;
      message.commit = hardState.commit;
    }
    message.snapshot = snapshot;
    // The response about the entries comes last, because the leader's own acknowledgement looks up their
    // terms while they are still unstable.
    const written = storageAppendResponse(node, snapshot);
    message.responses = written === null ? [...promises] : [...promises, written];
    messages.push(message);
  }
  if (committedEntries.length > 0) {
    const message = blankMessage<D, S>("MsgStorageApply", APPLY_THREAD);
    message.from = node.id;
    message.entries = committedEntries;
    message.responses = [storageApplyResponse(node, committedEntries)];
    messages.push(message);
  }
}

/**
 * Queues the messages that wait for the disk: those to other members for this Ready, those to the member
 * itself for `advance`.
 */
function queueAfterAppend<D, S>(
  node: RawNode<D, S>,
  { snapshot, committedEntries, messages }: Ready<D, S> & { messages: Message<D, S>[] },
): void {
  if (node.stepsOnAdvance.length > 0) {
    raftPanic("two accepted Ready structs without call to Advance");
  }
  const promises = node.messagesAfterAppend;
  for (let i = 0; i < promises.length; i++) {
    const message = promises[i];
    if (message === undefined) continue;
    if (message.to === node.id) stepOnAdvance(node, message);
    else messages.push(message);
  }
  const written = storageAppendResponse(node, snapshot);
  if (written !== null) stepOnAdvance(node, written);
  if (committedEntries.length > 0) {
    stepOnAdvance(node, storageApplyResponse(node, committedEntries));
  }
}

function stepOnAdvance<D, S>(node: RawNode<D, S>, message: Message<D, S>): void {
  // A list literal reserves space for one item, a push to an empty list for many.
  if (node.stepsOnAdvance.length === 0) node.stepsOnAdvance = [message];
  else node.stepsOnAdvance.push(message);
}

/**
 * The message that confirms that everything returned so far is on disk, or null. It names the end of the
 * whole unstable log, not of this Ready's entries, because a response of an earlier term is ignored and a
 * later one must replace it (see the ABA problem in etcd's newStorageAppendResp).
 */
function storageAppendResponse<D, S>(
  node: RawNode<D, S>,
  snapshot: Snapshot<S> | null,
): Message<D, S> | null {
  const unstable = node.log.unstable.entries.length > 0;
  if (!unstable && snapshot === null) return null;
  const message = blankMessage<D, S>("MsgStorageAppendResp", node.id);
  message.from = APPEND_THREAD;
  message.term = node.term;
  if (unstable) {
    message.index = lastIndex(node.log);
    message.logTerm = lastTerm(node.log);
  }
  message.snapshot = snapshot;
  return message;
}

function storageApplyResponse<D, S>(
  node: RawNode<D, S>,
  entries: readonly Entry<D>[],
): Message<D, S> {
  const message = blankMessage<D, S>("MsgStorageApplyResp", node.id);
  message.from = APPLY_THREAD;
  message.entries = entries;
  return message;
}

/** Records what a Ready has returned. */
function accept<D, S>(node: RawNode<D, S>, handed: Ready<D, S>): void {
  if (handed.softState !== null) node.reportedSoftState = handed.softState;
  if (handed.hardState !== null) node.reportedHardState = handed.hardState;
  if (handed.readStates.length > 0) node.readStates = [];
  if (node.messages.length > 0) node.messages = NO_MESSAGES;
  if (node.messagesAfterAppend.length > 0) node.messagesAfterAppend = NO_MESSAGES;
  acceptInProgress(node.log.unstable);
  const { committedEntries } = handed;
  // Reading item -1 of an empty list would take the engine longer than the rest of this function.
  if (committedEntries.length === 0) return;
  const last = committedEntries[committedEntries.length - 1];
  if (last !== undefined) {
    const size = entriesSize(committedEntries);
    acceptApplying(node.log, last.index, size, !node.config.asyncStorageWrites);
  }
}
