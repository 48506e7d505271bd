import { fieldsOf, listOf, numberOf } from "../../../../core/view/index.js";
import type { LoggedFact } from "../../timeline/index.js";
import type { Story, StoryLine, StoryStep } from "../problems/problem.js";
import { sourceOf } from "./imported.js";

/** The lines that a process wrote last, if the fact is the failure of its unit. */
export function lastLinesOf(fact: LoggedFact): StoryLine[] {
  return listOf(fact.data, "lastLines")
    .map(fieldsOf)
    .flatMap((quote) => {
      const source = sourceOf({ data: { source: quote } });
      const at = Math.max(0, fact.at - numberOf(quote, "before"));
      return source ? [{ ...source, host: fact.host, count: 1, from: at, to: at }] : [];
    });
}

/** Adds the last lines of the first failed process of a story to its quotes, except those that it shows already. */
export function withLastLines(
  lines: readonly StoryLine[],
  facts: readonly LoggedFact[],
  steps: readonly StoryStep[],
): StoryLine[] {
  const shown = [...lines, ...steps.flatMap(({ source }) => source ?? [])];
  const last = facts.map(lastLinesOf).find(({ length }) => length > 0) ?? [];
  const isNew = ({ file, line }: StoryLine): boolean =>
    !shown.some((other) => other.file === file && other.line === line);
  return [...lines, ...last.filter(isNew)];
}

/** Longest quote below a step. The kernel's line on a kill for lack of memory fits. */
export const QUOTE_MAX = 240;

/** The quotes of a story that say more than those of its steps, because they are other lines, longer or repeated. */
export function linesBesideSteps({
  lines = [],
  steps,
}: Pick<Story, "lines" | "steps">): StoryLine[] {
  return lines.filter(
    ({ count, file, line, text }) =>
      count > 1 ||
      text.length > QUOTE_MAX ||
      !steps.some(({ source }) => source?.file === file && source.line === line),
  );
}
