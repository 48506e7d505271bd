import type { Micros } from "../../../core/kernel/index.js";
import { EXCERPT_LINES, type LoggedKind, printable, textOf } from "../../../core/view/index.js";
import { facts, isFact, type LoggedFact, type Timeline } from "../../timeline/index.js";
import { cached } from "../cached.js";
import { readingOf } from "./imported.js";

/** Whether somebody picked these lines. An error that would be noise in a whole journal is then what they ask about. */
export function isExcerpt(timeline: Timeline): boolean {
  return (readingOf(timeline)?.lines ?? Number.POSITIVE_INFINITY) <= EXCERPT_LINES;
}

/** A field of a fact as text for a sentence. */
export const said = (fact: LoggedFact | null | undefined, field: string): string =>
  printable(textOf(fact?.data ?? {}, field));

/** The facts of one host and some kinds, read once. Each fact of a burst asks for its neighbours. */
const listsOf = cached(() => new Map<string, LoggedFact[]>());

/** Most neighbours on each side of a fact. */
const AROUND_MAX = 500;

/** The facts of some kinds on the host of a fact, from `before` it to `after` it. The nearest earlier one is first. */
export function around<Kind extends LoggedKind>(
  timeline: Timeline,
  { host, at, index }: LoggedFact,
  kinds: readonly Kind[],
  before: Micros,
  after: Micros = 0,
): LoggedFact<Kind>[] {
  const lists = listsOf(timeline);
  const key = [host, ...kinds].join(" ");
  const all = lists.get(key) ?? [...facts(timeline, kinds, 0, { host })];
  lists.set(key, all);
  const next = countWhile(all, (fact) => fact.index <= index);
  const first = Math.max(
    countWhile(all, (fact) => fact.at < at - before),
    next - AROUND_MAX,
  );
  const end = Math.min(
    countWhile(all, (fact) => fact.at <= at + after),
    next + AROUND_MAX,
  );
  const near = all.slice(first, next).reverse().concat(all.slice(next, end));
  return near.filter((fact) => isFact(fact, kinds));
}

/** Counts the facts at the beginning of a list for which a condition holds. It must hold for none of the later ones. */
function countWhile(all: readonly LoggedFact[], holds: (fact: LoggedFact) => boolean): number {
  let [low, high] = [0, all.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const fact = all[middle];
    if (fact !== undefined && holds(fact)) low = middle + 1;
    else high = middle;
  }
  return low;
}
