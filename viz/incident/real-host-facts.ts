import type { Micros } from "../../core/kernel/index.js";
import { EXCERPT_LINES, printable, textOf } from "../../core/view/index.js";
import { facts, factsBack, type LoggedFact, type Timeline } from "../timeline/index.js";
import { readingOf } from "./imported.js";

/** Whether somebody picked these lines. An error that would be noise in a whole journal is then what they ask about. */
export function isExcerpt(timeline: Timeline): boolean {
  return (readingOf(timeline)?.lines ?? Number.POSITIVE_INFINITY) <= EXCERPT_LINES;
}

/** A field of a fact as text for a sentence. */
export const said = (fact: LoggedFact | null | undefined, field: string): string =>
  printable(textOf(fact?.data ?? {}, field));

/** The facts of some kinds on the host of a fact, from `before` it to `after` it. The nearest earlier one is first. */
export function around(
  timeline: Timeline,
  { host, at, index }: LoggedFact,
  kinds: readonly string[],
  before: Micros,
  after: Micros = 0,
): LoggedFact[] {
  const [first, last] = [at - before - 1, at + after].map((time) => timeline.seekTime(time));
  return [
    ...factsBack(timeline, kinds, index, { host, until: Math.max(0, first ?? 0) }),
    ...facts(timeline, kinds, index + 1, { host, until: last ?? index }),
  ].filter((fact) => fact.at >= at - before);
}
