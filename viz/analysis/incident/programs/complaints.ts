import { textOf } from "../../../../core/view/index.js";
import type { LoggedFact } from "../../timeline/index.js";
import { whoOf } from "./clause.js";

/** Earlier lines also name files that were read without trouble. */
const LAST_LINES = 3;

/** The error of a process that has ended, or the one of its last lines, that names a file; null if none does. */
export function complaintAbout(
  facts: readonly LoggedFact[],
  end: LoggedFact,
  file: string,
): string | null {
  const own = facts.filter((fact) => fact.index < end.index && whoOf(fact) === whoOf(end));
  const lines = own
    .slice(own.findLastIndex(({ kind }) => kind === "program.started") + 1)
    .filter(({ kind }) => kind === "program.printed")
    .slice(-LAST_LINES)
    .map(({ data }) => textOf(data, "text"));
  const namesIt = (text: string): boolean =>
    file !== "" && text.split(/[^\w.+-]|\.(?!\w)/).includes(file);
  return [...lines, textOf(end.data, "error")].findLast(namesIt) ?? null;
}
