import type { Micros } from "../../../core/kernel/index.js";
import {
  type Fields,
  type FoldRecord,
  factOfRecording,
  factSentence,
  fieldsOf,
  type LoggedKind,
  printable,
  type TypedFact,
  typedFact,
} from "../../../core/view/index.js";
import type { Timeline } from "./timeline.js";

/** A fact of a log. If its kind is known, `fields` has what readers use of it, with types. */
export type LoggedFact<Kind extends LoggedKind = LoggedKind> = TypedFact<Kind, Logged>;

interface Logged {
  /** Index of its record. */
  readonly index: number;
  readonly seq: number;
  readonly host: string;
  readonly at: Micros;
  /** As the log has it, for output and for facts of any kind. */
  readonly data: Fields;
}

/** Narrows a search. */
export interface Scope {
  /** Index of the last record that is read, in the direction of the search. */
  readonly until?: number;
  /** Only facts in records of this host. The data of the others is not read. */
  readonly host?: string;
}

/** Records of real hosts. Some say the same as a fact of a run. */
export const OBSERVED = ["observed.put", "observed.delete", "link.up", "link.down"];

/** Returns the facts of some kinds from a record on, in order. They have the types of these kinds, if the compiler knows them. */
export function facts<Kind extends LoggedKind>(
  timeline: Timeline,
  kinds: readonly Kind[],
  from?: number,
  scope?: Scope,
): Generator<LoggedFact<Kind>>;
export function facts(
  timeline: Timeline,
  kinds: readonly string[],
  from?: number,
  scope?: Scope,
): Generator<LoggedFact>;
export function facts(
  timeline: Timeline,
  kinds: readonly string[],
  from = 0,
  scope: Scope = {},
): Generator<LoggedFact> {
  return search(timeline, kinds, from, 1, scope);
}

/** Returns the facts of some kinds up to a record, the last one first. */
export function factsBack<Kind extends LoggedKind>(
  timeline: Timeline,
  kinds: readonly Kind[],
  from: number,
  scope?: Scope,
): Generator<LoggedFact<Kind>>;
export function factsBack(
  timeline: Timeline,
  kinds: readonly string[],
  from: number,
  scope?: Scope,
): Generator<LoggedFact>;
export function factsBack(
  timeline: Timeline,
  kinds: readonly string[],
  from: number,
  scope: Scope = {},
): Generator<LoggedFact> {
  return search(timeline, kinds, from, -1, scope);
}

function* search(
  timeline: Timeline,
  kinds: readonly string[],
  from: number,
  direction: 1 | -1,
  { host, until }: Scope,
): Generator<LoggedFact> {
  if (kinds.length === 0) return;
  const { store } = timeline;
  const ids = new Set(
    [...kinds, ...OBSERVED].map((kind) => store.kindId(kind)).filter((id) => id >= 0),
  );
  const hostId = host === undefined ? null : store.hostId(host);
  const next = (index: number) => store.ofKinds(ids, index, direction);
  for (let i = next(from - direction); i >= 0; i = next(i)) {
    if (until !== undefined && (i - until) * direction > 0) return;
    // A key of etcd is not recorded under the host that it is about.
    if (hostId !== null && store.hostIdAt(i) !== hostId && !OBSERVED.includes(store.kind(i)))
      continue;
    const fact = factAt(timeline, i);
    if (kinds.includes(fact.kind) && (host === undefined || fact.host === host)) yield fact;
  }
}

/** Whether a fact is of one of some kinds. */
export function isFact<Kind extends LoggedKind>(
  fact: LoggedFact,
  kinds: readonly Kind[],
): fact is LoggedFact<Kind> {
  return kinds.some((kind) => kind === fact.kind);
}

/** A table with a function for each of some kinds, which gets the facts of its kind. */
export type ByKind<Result, More extends unknown[] = []> = {
  readonly [Kind in LoggedKind]?: (fact: LoggedFact<Kind>, ...more: More) => Result;
};

export const kindsIn = (table: { readonly [Kind in LoggedKind]?: unknown }): LoggedKind[] =>
  Object.keys(table) as LoggedKind[];

/** Calls the function that a table has for a fact of one of its kinds. */
export function byKind<Result, More extends unknown[], Kind extends LoggedKind>(
  table: ByKind<Result, More>,
  fact: LoggedFact<Kind> & { readonly kind: Kind },
  ...more: More
): Result | undefined {
  const kind: Kind = fact.kind;
  return table[kind]?.(fact, ...more);
}

/** Returns the first of some facts for which a condition holds; null if it holds for none. */
export function findFact<Fact>(among: Iterable<Fact>, isIt: (fact: Fact) => boolean): Fact | null {
  for (const fact of among) if (isIt(fact)) return fact;
  return null;
}

/** Returns the last fact of some kinds up to a record for which a condition holds; null if it holds for none. */
export function lastFact<Kind extends LoggedKind>(
  timeline: Timeline,
  kinds: readonly Kind[],
  from: number,
  isIt: (fact: LoggedFact<Kind>) => boolean,
): LoggedFact<Kind> | null {
  return findFact(factsBack(timeline, kinds, from), isIt);
}

/** Returns a record as a fact. A record of real hosts becomes the fact that a run would have for it. */
export function factAt({ store, names }: Timeline, index: number): LoggedFact {
  const record: FoldRecord = {
    seq: store.seq(index),
    at: store.at(index),
    host: store.host(index),
    type: store.type(index),
    kind: store.kind(index),
    data: store.data(index),
  };
  const { seq, at, host, kind, data } = factOfRecording(record, names) ?? record;
  return { index, seq, host, at, ...typedFact({ kind, data }), data: fieldsOf(data) };
}

/** Like `factAt`, but null if the record is of another kind. */
export function factOfKind<Kind extends LoggedKind>(
  timeline: Timeline,
  index: number,
  kind: Kind,
): LoggedFact<Kind> | null {
  const fact = factAt(timeline, index);
  return isFact(fact, [kind]) ? fact : null;
}

/** What happened, as a sentence in the past tense. */
export function phraseOf(timeline: Timeline, fact: LoggedFact): string {
  const { kind, host, data } = fact;
  const { names, plugins } = timeline;
  const sentence = plugins.sentence(kind, host, data, names) ?? factSentence(fact, names);
  return kind.startsWith("raft.") ? withNames(timeline, sentence) : sentence;
}

const RAFT_ID = /\b\d{9,16}\b/g;

/** A text without control characters, in which members and machines have the names of their hosts. */
export function withNames(timeline: Timeline, text: string): string {
  return printable(timeline.names.inText(text.replace(RAFT_ID, (id) => timeline.memberName(id))));
}

/** Sorts the moments of a story, and drops those that are missing. Of two about one record, the later one counts. */
export function inLogOrder<Moment extends { readonly seq: number }>(
  moments: readonly (Moment | null)[],
): Moment[] {
  const distinct = new Map<number, Moment>();
  for (const moment of moments) if (moment !== null) distinct.set(moment.seq, moment);
  return [...distinct.values()].sort((left, right) => left.seq - right.seq);
}
