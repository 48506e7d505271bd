import type { Ready } from "../batch.js";
import type { Entry } from "../entry.js";
import type { Message } from "../message.js";
import type { RawNode } from "../node.js";
import type { Progress } from "../progress.js";
import type { LogIndex, RaftId } from "../types.js";
import { lastIndexOf } from "./log.js";
import type { Difference, ModelRule } from "./rules.js";
import type { Model, Peer } from "./state.js";

/**
 * Compares the state of a member with what the rules say.
 *
 * @param sameConfig - whether the configurations are those that were equal before
 */
export function differenceInState<D, S>(
  model: Model<D, S>,
  node: RawNode<D, S>,
  sameConfig: boolean,
): Difference | null {
  return (
    differenceInElection(model, node) ??
    differenceInLog(model, node) ??
    (sameConfig ? null : differenceInConfig(model, node)) ??
    (node.role === "leader" ? differenceInLead(model, node) : null)
  );
}

function different(rule: ModelRule, what: string, is: unknown, rules: unknown): Difference {
  return { rule, detail: `${what} is ${String(is)}, but the rules say ${String(rules)}` };
}

function differenceInElection<D, S>(model: Model<D, S>, node: RawNode<D, S>): Difference | null {
  const rule = "raft-election-rules";
  if (node.role !== model.role) return different(rule, "its role", node.role, model.role);
  if (node.term !== model.term) return different(rule, "its term", node.term, model.term);
  if (node.vote !== model.vote) return different(rule, "its vote", node.vote, model.vote);
  if (node.lead !== model.lead) return different(rule, "its leader", node.lead, model.lead);
  const ticks = node.electionElapsed;
  if (ticks !== model.ticks) {
    return different("raft-timing-rules", "its time without a leader", ticks, model.ticks);
  }
  const timeout = node.randomizedElectionTimeout;
  if (timeout !== model.timeout) {
    return different("raft-timing-rules", "its election timeout", timeout, model.timeout);
  }
  return null;
}

function differenceInLog<D, S>(model: Model<D, S>, { log }: RawNode<D, S>): Difference | null {
  const { committed, applied, unstable, storage } = log;
  const rule = "raft-log-rules";
  const end = unstable.offset + unstable.entries.length - 1;
  const last = lastIndexOf(model);
  if (end !== last) return different(rule, "the end of its log", end, last);
  const at = (index: LogIndex): Entry<D> | undefined =>
    index >= unstable.offset
      ? unstable.entries[index - unstable.offset]
      : storage.entries[index - storage.compactedIndex - 1];
  for (let index = Math.min(model.changedFrom, last); index <= last; index++) {
    const expected = model.entries[index - model.base.index - 1];
    const found = at(index);
    if (expected === undefined || (found !== undefined && isSameEntry(found, expected))) continue;
    const detail = `entry ${index} is of term ${found?.term ?? 0}, or has other data than it should`;
    return { rule, detail };
  }
  if (committed !== model.committed) {
    return different("raft-commit-rules", "its commit index", committed, model.committed);
  }
  if (applied !== model.applied) {
    return different("raft-work-rules", "its applied index", applied, model.applied);
  }
  const written = unstable.offset - 1;
  return written === model.written
    ? null
    : different("raft-work-rules", "the end of its log on disk", written, model.written);
}

function differenceInConfig<D, S>(model: Model<D, S>, node: RawNode<D, S>): Difference | null {
  const { incoming, outgoing, learners, learnersNext, autoLeave } = node.tracker.config;
  const { config } = model;
  const isSame =
    isSameList(incoming, config.voters) &&
    isSameList(outgoing, config.votersOutgoing) &&
    isSameList(learners, config.learners) &&
    isSameList(learnersNext, config.learnersNext) &&
    autoLeave === config.autoLeave &&
    node.isLearner === config.learners.includes(node.id);
  if (isSame) return null;
  const detail = `it has the voters ${incoming.join(", ")}, but the rules say ${config.voters.join(", ")}, or other learners`;
  return { rule: "raft-membership-rules", detail };
}

function differenceInLead<D, S>(model: Model<D, S>, node: RawNode<D, S>): Difference | null {
  const { progress } = node.tracker;
  if (progress.length !== model.peers.size) {
    return different("raft-membership-rules", "its peers", progress.length, model.peers.size);
  }
  for (const one of progress) {
    const difference = differenceInPeer(one, model.peers.get(one.id));
    if (difference !== null) return difference;
  }
  const { leadTransferee: transferee, pendingConfIndex: changeUpTo } = node;
  if (transferee !== model.transferee) {
    return different("raft-transfer-rules", "its next leader", transferee, model.transferee);
  }
  if (changeUpTo !== model.changeUpTo) {
    const what = "the last membership change that may be pending";
    return different("raft-membership-rules", what, changeUpTo, model.changeUpTo);
  }
  const waiting = node.readOnly.unconfirmed.length;
  if (waiting !== model.reads.length || node.pendingReads.length !== model.earlyReads.length) {
    const expected = model.reads.length + model.earlyReads.length;
    const found = waiting + node.pendingReads.length;
    return different("raft-read-rules", "the number of waiting reads", found, expected);
  }
  return null;
}

function differenceInPeer(progress: Progress, peer: Peer | undefined): Difference | null {
  if (peer !== undefined && isSamePeer(progress, peer)) return null;
  const { id, match, next, state, pendingSnapshot: snapshot, recentActive: active } = progress;
  const view = { match, next, state, snapshot, paused: progress.msgAppFlowPaused, active };
  const inflight = progress.inflights.count;
  const found = JSON.stringify({ ...view, inflight });
  const expected = JSON.stringify({ ...peer, inflight: peer?.inflight.length });
  const detail = `what it knows about ${id.toString(16)} is ${found}, but the rules say ${expected}`;
  return { rule: "raft-replication-rules", detail };
}

/** Compared on every heartbeat, so nothing is built here. */
function isSamePeer(progress: Progress, peer: Peer): boolean {
  return (
    progress.match === peer.match &&
    progress.next === peer.next &&
    progress.state === peer.state &&
    progress.pendingSnapshot === peer.snapshot &&
    progress.msgAppFlowPaused === peer.paused &&
    progress.recentActive === peer.active &&
    progress.inflights.count === peer.inflight.length
  );
}

/** Compares the messages that a member sends, in order, with those that it should send. */
export function differenceInMessage<D, S>(
  expected: readonly Message<D, S>[],
  sent: readonly Message<D, S>[],
): Difference | null {
  const count = Math.max(expected.length, sent.length);
  for (let i = 0; i < count; i++) {
    const [one, other] = [sent[i], expected[i]];
    if (one !== undefined && other !== undefined && isSameMessage(one, other)) continue;
    const detail = `it sent ${describe(one)}, but the rules say ${describe(other)}`;
    return { rule: "raft-message-rules", detail };
  }
  return null;
}

/** Compares the work that a member gives to its application with what it should be. */
export function differenceInReady<D, S>(
  expected: Ready<D, S>,
  ready: Ready<D, S>,
): Difference | null {
  const isSame =
    ready.softState?.lead === expected.softState?.lead &&
    ready.softState?.role === expected.softState?.role &&
    ready.hardState?.term === expected.hardState?.term &&
    ready.hardState?.vote === expected.hardState?.vote &&
    ready.hardState?.commit === expected.hardState?.commit &&
    ready.mustSync === expected.mustSync &&
    ready.snapshot?.index === expected.snapshot?.index &&
    isSameLog(ready.entries, expected.entries) &&
    isSameLog(ready.committedEntries, expected.committedEntries);
  if (!isSame) {
    const detail = `the member's work is ${summary(ready)}, but the rules say ${summary(expected)}`;
    return { rule: "raft-work-rules", detail };
  }
  const reads = ready.readStates;
  const isSameReads =
    reads.length === expected.readStates.length &&
    reads.every(({ index, context }, i) => {
      const other = expected.readStates[i];
      return index === other?.index && context === other.context;
    });
  if (!isSameReads) {
    const found = reads.map(({ index }) => index).join(", ");
    const rules = expected.readStates.map(({ index }) => index).join(", ");
    return different("raft-read-rules", "the index of reads", found, rules);
  }
  return differenceInMessage(expected.messages, ready.messages);
}

function summary<D, S>(ready: Ready<D, S>): string {
  const { entries, committedEntries, hardState, mustSync, snapshot } = ready;
  const parts = [
    `${entries.length} entries to write`,
    `${committedEntries.length} to apply`,
    ...(snapshot === null ? [] : [`snapshot ${snapshot.index}`]),
    ...(hardState === null ? [] : [`term ${hardState.term}`, `commit ${hardState.commit}`]),
    mustSync ? "synced" : "not synced",
  ];
  return parts.join(", ");
}

function isSameMessage<D, S>(one: Message<D, S>, other: Message<D, S>): boolean {
  return (
    one.type === other.type &&
    one.to === other.to &&
    one.from === other.from &&
    one.term === other.term &&
    one.logTerm === other.logTerm &&
    one.index === other.index &&
    one.commit === other.commit &&
    one.reject === other.reject &&
    one.rejectHint === other.rejectHint &&
    one.readPosition === other.readPosition &&
    one.campaignTransfer === other.campaignTransfer &&
    one.snapshot?.index === other.snapshot?.index &&
    isSameLog(one.entries, other.entries)
  );
}

function describe<D, S>(message: Message<D, S> | undefined): string {
  if (message === undefined) return "nothing";
  const { type, to, term, index, commit, reject, entries } = message;
  const fields = [`to ${to.toString(16)}`, `term ${term}`, `index ${index}`, `commit ${commit}`];
  if (reject) fields.push(`a refusal with hint ${message.rejectHint}`);
  if (entries.length > 0) fields.push(`${entries.length} entries`);
  return `${type} (${fields.join(", ")})`;
}

function isSameLog<D>(left: readonly Entry<D>[], right: readonly Entry<D>[]): boolean {
  if (left.length !== right.length) return false;
  return left.every((entry, i) => {
    const other = right[i];
    return other !== undefined && isSameEntry(entry, other);
  });
}

function isSameEntry<D>(left: Entry<D>, right: Entry<D>): boolean {
  return (
    left === right ||
    (left.term === right.term &&
      left.index === right.index &&
      left.type === right.type &&
      left.data === right.data)
  );
}

function isSameList(left: readonly RaftId[], right: readonly RaftId[]): boolean {
  return left.length === right.length && left.every((id, i) => id === right[i]);
}
