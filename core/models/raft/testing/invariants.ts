import type { Entry } from "../entry.js";
import { lastIndex } from "../log.js";
import type { RawNode } from "../node.js";
import type { Progress } from "../progress.js";
import { type MemoryStorage, storageLastIndex } from "../storage.js";
import type { TrackerConfig } from "../tracker.js";
import type { LogIndex, RaftId, Term } from "../types.js";

/**
 * Invariants of a group. The first eight are those of etcd's TLA+ specification (etcd-io/raft
 * tla/etcdraft.tla): LogInv, MoreThanOneLeaderInv, ElectionSafetyInv, LogMatchingInv, QuorumLogInv,
 * MoreUpToDateCorrectInv, LeaderCompletenessInv and CommittedIsDurableInv. The ninth is a stronger
 * QuorumLogInv, and the next two are what commitments and changes of membership rely on. `checkInvariants`
 * checks these in a state. The last two, from the Raft paper, concern the past of a group; `GroupHistory`
 * checks them.
 */
const GROUP_INVARIANTS = {
  "committed-logs-agree": "entries that two members have committed at one index have the same term",
  "one-leader-per-term": "no two members lead in one term at the same time",
  "leader-holds-its-term": "a leader has all entries of its term that any member has",
  "log-matching": "logs that have an entry with the same index and term are equal up to it",
  "quorum-holds-committed": "every quorum has a member with all committed entries",
  "electable-holds-committed": "a member that lacks a committed entry cannot be elected",
  "leader-completeness": "a leader has all entries that were committed before its term",
  "leader-committed-is-durable":
    "a leader that is not writing has all its committed entries on disk",
  "committed-is-durable": "committed entries are on disk at a quorum",
  "acknowledged-is-durable":
    "entries that a leader counts as acknowledged by a member are on that member's disk",
  "one-change-at-a-time":
    "a leader accepts a membership change only once the one before is applied",
  "election-safety": "at most one leader in a term, ever",
  "state-machine-safety": "members apply the same entry at an index",
} as const;

export type InvariantName = keyof typeof GROUP_INVARIANTS;

/** A member as an observer of the whole group sees it. */
export interface Replica<D, S> {
  readonly id: RaftId;
  /** null while the member is down. */
  readonly node: RawNode<D, S> | null;
  /** What the member would find on its disk after a restart. */
  readonly durable: MemoryStorage<D, S>;
  /** Whether the entries of a Ready are being written to its disk. */
  readonly writing: boolean;
}

/** An invariant that does not hold, and the members concerned. */
export interface Violation {
  readonly invariant: InvariantName;
  readonly members: readonly RaftId[];
  readonly index: LogIndex;
  readonly term: Term;
  readonly detail: string;
}

export interface InvariantOptions<D> {
  /**
   * Whether two entries with the same index and term are equal. By default their type and size are compared.
   */
  readonly sameEntry?: (left: Entry<D>, right: Entry<D>) => boolean;
  /** The only member that has changed since the last check. Pairs of other members are skipped. */
  readonly changed?: RaftId;
  /**
   * How many of the last common entries of two logs to compare; default all. If every state is checked, a
   * difference shows near the end of the logs before it moves further back.
   */
  readonly depth?: number;
}

/**
 * Checks the invariants of a state, and returns those that don't hold. The eight of TLA+ are worded so that
 * they hold for etcd's implementation in all states, not only in those of a small model:
 *
 * - Leader completeness concerns leaders whose term is at least that of the member that considers
 *   the entry committed. A deposed leader that has not noticed may lack it.
 * - An up-to-date log has what is committed (MoreUpToDateCorrectInv) if it is up to date for a
 *   quorum. A single follower may know more to be committed than its log proves, and then the log of
 *   a deposed leader may look newer but lack the entry.
 * - A leader has what it committed on disk (CommittedIsDurableInv) unless it is writing, because
 *   etcd's leader sends while it writes, and a quorum of others may finish first. (In 24 runs of two
 *   scenarios with 1.66 million steps, the original wording failed after 12 steps, in 9 runs; never
 *   while the leader was not writing.) etcd applies nothing that it has not written.
 * - Statements about quorums begin with the first entry that a leader commits, because what
 *   `bootstrap` writes counts as committed before any member has it on disk.
 * - A configuration counts only if the member has applied everything it has committed, because etcd
 *   changes configurations when they are applied.
 *
 * Raft guarantees nothing if a disk loses what was synced. A member that returns with its id and an empty
 * disk breaks the statements about quorums; leave it out if it was removed before. The cost grows with the
 * length of the logs.
 */
export function checkInvariants<D, S>(
  replicas: readonly Replica<D, S>[],
  options: InvariantOptions<D> = {},
): Violation[] {
  const violations: Violation[] = [];
  const { changed, sameEntry = sameShape, depth = Number.POSITIVE_INFINITY } = options;
  const logs = replicas.map((replica) => viewOf(replica));
  for (const [i, left] of logs.entries()) {
    checkAlone(left, logs, violations);
    for (const right of logs.slice(i + 1)) {
      if (changed !== undefined && left.id !== changed && right.id !== changed) continue;
      checkPair(left, right, sameEntry, depth, violations);
    }
  }
  return violations;
}

/** Consecutive entries after one of which only index and term are known, because it was compacted. */
interface Stretch<D> {
  readonly compacted: LogIndex;
  readonly compactedTerm: Term;
  readonly entries: readonly Entry<D>[];
}

/** A complete log, on disk and in memory. */
interface LogView<D> extends Stretch<D> {
  readonly id: RaftId;
  readonly term: Term;
  readonly leads: boolean;
  readonly writing: boolean;
  /**
   * The configuration at `committed`; null if the member has not applied everything up to there, or is down.
   * Later entries may have been committed by voters that it does not know yet.
   */
  readonly config: TrackerConfig | null;
  /** `unstable[i]` has index `offset + i`, and takes precedence over `entries`. */
  readonly unstable: readonly Entry<D>[];
  readonly offset: LogIndex;
  readonly last: LogIndex;
  readonly committed: LogIndex;
  readonly applied: LogIndex;
  readonly durable: Stretch<D>;
  /** What a leader knows of all members; empty on others. */
  readonly progress: readonly Progress[];
}

const NO_ENTRIES: readonly never[] = [];

function viewOf<D, S>({ id, node, durable, writing }: Replica<D, S>): LogView<D> {
  const onDisk = stretchOf(durable);
  if (node === null) {
    const { hardState, compactedIndex } = durable;
    const last = storageLastIndex(durable);
    return {
      compacted: onDisk.compacted,
      compactedTerm: onDisk.compactedTerm,
      entries: onDisk.entries,
      id,
      term: hardState.term,
      leads: false,
      writing: false,
      config: null,
      unstable: NO_ENTRIES,
      offset: last + 1,
      last,
      committed: Math.min(Math.max(hardState.commit, compactedIndex), last),
      applied: last,
      durable: onDisk,
      progress: NO_ENTRIES,
    };
  }
  const { log } = node;
  const { storage, unstable } = log;
  const { snapshot } = unstable;
  // While a snapshot is not on disk yet, the entries below it in storage no longer count.
  return {
    compacted: snapshot === null ? storage.compactedIndex : snapshot.index,
    compactedTerm: snapshot === null ? storage.compactedTerm : snapshot.term,
    entries: snapshot === null ? storage.entries : NO_ENTRIES,
    id,
    term: node.term,
    leads: node.role === "leader",
    writing,
    config: log.applied === log.committed ? node.tracker.config : null,
    unstable: unstable.entries,
    offset: unstable.offset,
    last: lastIndex(log),
    committed: log.committed,
    applied: log.applied,
    durable: onDisk,
    progress: node.role === "leader" ? node.tracker.progress : NO_ENTRIES,
  };
}

function stretchOf<D, S>(storage: MemoryStorage<D, S>): Stretch<D> {
  const { compactedIndex, compactedTerm, entries } = storage;
  return { compacted: compactedIndex, compactedTerm, entries };
}

function entryAt<D>(log: LogView<D>, index: LogIndex): Entry<D> | null {
  if (index >= log.offset) {
    const entry = log.unstable[index - log.offset];
    if (entry !== undefined) return entry;
  }
  return index > log.compacted ? (log.entries[index - log.compacted - 1] ?? null) : null;
}

function termAt<D>(log: LogView<D>, index: LogIndex): Term | null {
  return index === log.compacted ? log.compactedTerm : (entryAt(log, index)?.term ?? null);
}

function sameShape<D>(left: Entry<D>, right: Entry<D>): boolean {
  return left.type === right.type && left.payloadBytes === right.payloadBytes;
}

/** Whether the log has the entry, or had it before it was compacted. */
function holds<D>(log: LogView<D>, index: LogIndex, term: Term): boolean {
  return index < log.compacted || termAt(log, index) === term;
}

function holdsDurably<D>({ durable }: LogView<D>, index: LogIndex, term: Term): boolean {
  const { compacted, compactedTerm, entries } = durable;
  if (index <= compacted) return index < compacted || compactedTerm === term;
  return entries[index - compacted - 1]?.term === term;
}

/** Checks the committed entries of one member, and which members have them. */
function checkAlone<D>(
  log: LogView<D>,
  logs: readonly LogView<D>[],
  violations: Violation[],
): void {
  const { id, committed: index, config, durable } = log;
  const term = termAt(log, index) ?? 0;
  const written = durable.compacted + durable.entries.length;
  if (log.leads && !log.writing && written < index) {
    const detail = `leader ${id} has committed entry ${index}, but its disk ends at ${written}`;
    violations.push({
      invariant: "leader-committed-is-durable",
      members: [id],
      index,
      term,
      detail,
    });
  }
  if (log.leads) {
    checkAcknowledged(log, logs, violations);
    checkPendingChanges(log, violations);
  }
  if (config === null || index === 0 || isFounding(log, term)) return;
  const lacking = idsWithout(logs, holds, index, term);
  if (containsQuorum(config, lacking)) {
    const detail = `${id} has committed entry ${index}, but ${lacking.join(", ")} lack it and are a quorum`;
    violations.push({ invariant: "quorum-holds-committed", members: lacking, index, term, detail });
  }
  const unwritten = idsWithout(logs, holdsDurably, index, term);
  if (containsQuorum(config, unwritten)) {
    const detail = `${id} has committed entry ${index}, which is not on disk at ${unwritten.join(", ")}`;
    violations.push({ invariant: "committed-is-durable", members: unwritten, index, term, detail });
  }
  // A member without the entry that could win an election.
  for (const candidate of lacking.length === 0 ? NO_LOGS : logs) {
    if (holds(candidate, index, term)) continue;
    const supporters = logs.filter((voter) => upToDate(candidate, voter)).map(({ id }) => id);
    if (!containsQuorum(config, supporters)) continue;
    const detail = `${candidate.id} lacks entry ${index}, which ${id} has committed, but could be elected`;
    const members = [candidate.id, id];
    violations.push({ invariant: "electable-holds-committed", members, index, term, detail });
  }
}

/** A new leader may inherit several changes, but must not add one while any is pending. */
function checkPendingChanges<D>(log: LogView<D>, violations: Violation[]): void {
  let pending: LogIndex = 0;
  for (let index = log.applied + 1; index <= log.last; index++) {
    const entry = entryAt(log, index);
    if (entry === null || entry.type === "EntryNormal") continue;
    if (pending > 0 && entry.term === log.term) {
      const { id, term } = log;
      const detail = `leader ${id} accepted the membership change ${index} while ${pending} was pending`;
      violations.push({ invariant: "one-change-at-a-time", members: [id], index, term, detail });
      return;
    }
    pending = index;
  }
}

/** A member of a later term may have replaced what it once acknowledged. */
function checkAcknowledged<D>(
  leader: LogView<D>,
  logs: readonly LogView<D>[],
  violations: Violation[],
): void {
  for (const { id, match } of leader.progress) {
    const peer = match === 0 ? undefined : logs.find((log) => log.id === id);
    if (peer === undefined || peer.term > leader.term) continue;
    const term = termAt(leader, match) ?? 0;
    const isKnown = match >= leader.compacted && match <= leader.last;
    if (match < leader.compacted || (isKnown && holdsDurably(peer, match, term))) continue;
    const detail = `leader ${leader.id} counts entry ${match} as acknowledged by ${id}, whose disk lacks it`;
    const members = [leader.id, id];
    violations.push({ invariant: "acknowledged-is-durable", members, index: match, term, detail });
  }
}

/**
 * Whether the log has committed only the initial members of its group. `bootstrap` writes them in term 1, and
 * the first leader has a later term.
 */
function isFounding<D>(log: LogView<D>, term: Term): boolean {
  const first = entryAt(log, 1);
  return term === 1 && first !== null && first.type === "EntryConfChange" && first.term === 1;
}

const NO_LOGS: readonly never[] = [];

function idsWithout<D>(
  logs: readonly LogView<D>[],
  has: (log: LogView<D>, index: LogIndex, term: Term) => boolean,
  index: LogIndex,
  term: Term,
): RaftId[] {
  const ids: RaftId[] = [];
  for (const log of logs) if (!has(log, index, term)) ids.push(log.id);
  return ids;
}

/** Whether `voter` would accept the candidate's log. */
function upToDate<D>(candidate: LogView<D>, voter: LogView<D>): boolean {
  const term = termAt(candidate, candidate.last) ?? 0;
  const own = termAt(voter, voter.last) ?? 0;
  return term > own || (term === own && candidate.last >= voter.last);
}

/** Whether `ids` could elect a leader and commit entries. */
function containsQuorum(config: TrackerConfig, ids: readonly RaftId[]): boolean {
  const majority = (voters: readonly RaftId[]) =>
    voters.filter((voter) => ids.includes(voter)).length * 2 > voters.length;
  if (ids.length === 0 || config.incoming.length === 0) return false;
  return majority(config.incoming) && (config.outgoing.length === 0 || majority(config.outgoing));
}

function checkPair<D>(
  left: LogView<D>,
  right: LogView<D>,
  sameEntry: (left: Entry<D>, right: Entry<D>) => boolean,
  depth: number,
  violations: Violation[],
): void {
  const members = [left.id, right.id];
  if (left.leads && right.leads && left.term === right.term) {
    const { term } = left;
    const detail = `both lead in term ${term}`;
    violations.push({ invariant: "one-leader-per-term", members, index: 0, term, detail });
  }
  const index = Math.min(left.committed, right.committed);
  const term = termAt(left, index);
  const other = termAt(right, index);
  if (term !== null && other !== null && term !== other) {
    const detail = `committed in term ${term} and in term ${other}`;
    violations.push({ invariant: "committed-logs-agree", members, index, term, detail });
  }
  const mismatch = firstMismatch(left, right, sameEntry, depth);
  if (mismatch !== null) {
    const { index, above } = mismatch;
    const term = termAt(left, index) ?? 0;
    const detail = `same term at ${above}, different entries at ${index}`;
    violations.push({ invariant: "log-matching", members, index, term, detail });
  }
  if (left.leads) checkLeader(left, right, violations);
  if (right.leads) checkLeader(right, left, violations);
}

/** Checks that a leader has all entries of its term, and everything that `other` considers committed. */
function checkLeader<D>(leader: LogView<D>, other: LogView<D>, violations: Violation[]): void {
  const members = [leader.id, other.id];
  const last = lastOfTerm(other, leader.term);
  if (last > leader.last) {
    const { id, term } = leader;
    const detail = `${other.id} has entry ${last} of term ${term}, but the leader ${id} of this term lacks it`;
    const invariant = "leader-holds-its-term";
    violations.push({ invariant, members, index: last, term, detail });
  }
  if (leader.term < other.term) return;
  const index = other.committed;
  const term = termAt(other, index);
  if (term === null || holds(leader, index, term)) return;
  const detail = `leader ${leader.id} lacks entry ${index} of term ${term}, which ${other.id} has committed`;
  violations.push({ invariant: "leader-completeness", members, index, term, detail });
}

/** The highest index at which two logs differ, below an index with equal terms. */
function firstMismatch<D>(
  left: LogView<D>,
  right: LogView<D>,
  sameEntry: (left: Entry<D>, right: Entry<D>) => boolean,
  depth: number,
): { index: LogIndex; above: LogIndex } | null {
  const last = Math.min(left.last, right.last);
  const lowest = Math.max(left.compacted, right.compacted, last - depth);
  let above: LogIndex | null = null;
  for (let index = last; index >= lowest; index--) {
    const same = sameDownTo(left, right, index, lowest);
    if (same < index) {
      above ??= index;
      index = same + 1;
      continue;
    }
    if (termAt(left, index) !== termAt(right, index)) {
      if (above !== null) return { index, above };
      continue;
    }
    above ??= index;
    const [a, b] = [entryAt(left, index), entryAt(right, index)];
    if (a !== null && b !== null && !sameEntry(a, b)) return { index, above };
  }
  return null;
}

/**
 * Members in one process share the objects of entries, and most entries are in `entries`. Compares objects
 * from `index` down to `lowest`, and returns the index at which they first differ.
 */
function sameDownTo<D>(
  left: LogView<D>,
  right: LogView<D>,
  index: LogIndex,
  lowest: LogIndex,
): LogIndex {
  if (index >= left.offset || index >= right.offset) return index;
  const [one, other] = [left.entries, right.entries];
  let i = index - left.compacted - 1;
  const apart = left.compacted - right.compacted;
  const end = Math.max(0, -apart, lowest - left.compacted - 1);
  while (i >= end && one[i] !== undefined && one[i] === other[i + apart]) i--;
  return i + left.compacted + 1;
}

/** The last index of `term` in a log, or 0. Terms never decrease along a log. */
function lastOfTerm<D>(log: LogView<D>, term: Term): LogIndex {
  for (let index = log.last; index > log.compacted; index--) {
    const own = termAt(log, index) ?? 0;
    if (own === term) return index;
    if (own < term) return 0;
  }
  return 0;
}
