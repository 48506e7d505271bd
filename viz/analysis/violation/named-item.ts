/** The harm behind a failed `eventually` is old, so the last steps of its run are about other work. This finds those about its item. */
import { daemonStepOf } from "../../../core/view/index.js";
import { facts, type LoggedFact, type Timeline } from "../timeline/index.js";

/** How an item got stuck shows in its first steps, and what the copies still try in its last ones. */
const FIRST_MAX = 10;
const LAST_MAX = 2;

/** Such as `tpc-1/7`, `order:42` or `apple`. */
const WORD = /[\p{L}\p{N}]+(?:[-_/.:#@][\p{L}\p{N}]+)*/gu;

/**
 * The first and last steps and facts of daemons about the item that a property's error names; empty if it names none. An item is a
 * word of the error that is a whole value in a message, a request or a fact. Of several, it is the one that came into the run last,
 * because words such as "prepared" are there from its beginning.
 */
export function factsAboutItem(timeline: Timeline, error: string, until: number): LoggedFact[] {
  const words = new Set(error.match(WORD));
  for (const { name } of timeline.latest.hosts) words.delete(name);
  const found = new Map<string, LoggedFact[]>();
  for (const fact of facts(timeline, ["host.daemon-stepped", "host.daemon-said"], 0, { until }))
    for (const word of words.intersection(new Set(valuesIn(contentOf(fact), words))))
      found.getOrInsert(word, []).push(fact);
  const all = [...found.values()].at(-1) ?? [];
  return [...all.slice(0, FIRST_MAX), ...all.slice(FIRST_MAX).slice(-LAST_MAX)];
}

function contentOf({ kind, data }: LoggedFact): unknown {
  if (kind === "host.daemon-said") return data.value;
  const { stimulus, effects } = daemonStepOf(data);
  return [stimulus.message, stimulus.request, effects.map(({ message }) => message)];
}

/** The field `kind` names a type of messages, and no item. A number in an error may be a count, unless its field is an id, or is named too. */
function valuesIn(content: unknown, words: ReadonlySet<string>, field = ""): string[] {
  if (typeof content === "string") return field === "kind" ? [] : [content];
  if (typeof content === "number")
    return /(?:^i|_i|I)d$/.test(field) || words.has(field) ? [String(content)] : [];
  if (typeof content !== "object" || content === null) return [];
  return Object.entries(content).flatMap(([key, value]) =>
    valuesIn(value, words, Array.isArray(content) ? field : key),
  );
}
