/**
 * A line without a line break is logged only when its process ends, however long ago it was printed. These functions keep
 * such a line from passing for the process's last words.
 */
import { type Fields, textOf } from "../../../../core/view/index.js";
import type { LoggedFact } from "../../timeline/index.js";
import { shortened, whoOf } from "./clause.js";

export const COMPLAINT = /error|fail|corrupt|invalid|skip|ignor|panic|fatal/i;

/** Whether the data of `program.ended` says that the process had no chance to print anything. */
export const isKill = ({ reason, signal }: Fields): boolean =>
  reason === "signal" ? signal === "SIGKILL" : reason !== "exit" && reason !== "error";

/**
 * Drops the lines that were logged only because their process was killed. Before a strike or an exit, a line may be new, so
 * there it is dropped only if a kill has shown the same text to be unfinished.
 */
export function withoutLeftovers(facts: readonly LoggedFact[]): LoggedFact[] {
  const keyOf = (fact: LoggedFact): string => `${whoOf(fact)} ${textOf(fact.data, "text")}`;
  const unfinished = new Set<string>();
  const atAnEnd = new Set<LoggedFact>();
  let [end, isFlush]: [LoggedFact | null, boolean] = [null, false];
  for (const fact of facts.toReversed()) {
    if (fact.kind === "program.ended") [end, isFlush] = [fact, isKill(fact.data)];
    else if (fact.kind !== "program.printed") isFlush = false;
    else if (end?.at === fact.at && whoOf(end) === whoOf(fact)) {
      atAnEnd.add(fact);
      if (isFlush) unfinished.add(keyOf(fact));
    }
  }
  return facts.filter((fact) => !atAnEnd.has(fact) || !unfinished.has(keyOf(fact)));
}

/** A verdict in a log quotes the line that was logged last before an exit. This puts the process's last words in its place. */
export function withLastWords(
  detail: string,
  facts: readonly LoggedFact[],
  blamed: readonly LoggedFact[],
): string {
  const end = blamed.findLast(({ kind }) => kind === "program.ended");
  const words = end === undefined ? "" : lastWordsOf(facts, end);
  const logged = facts.findLast(
    (fact) => fact.kind === "program.printed" && end?.at === fact.at && whoOf(end) === whoOf(fact),
  );
  if (words === "" || logged === undefined) return detail;
  const quoted = textOf(logged.data, "text").trim();
  if (quoted === words.trim()) return detail;
  return detail.replace(`after "${quoted}"`, () => `after "${shortened(words, 140)}"`);
}

/** The last line of a process that has exited; "" if it has printed none. */
export function lastWordsOf(facts: readonly LoggedFact[], end: LoggedFact): string {
  const own = facts.filter((fact) => fact.index < end.index && whoOf(fact) === whoOf(end));
  const lines = own
    .slice(own.findLastIndex(({ kind }) => kind === "program.started") + 1)
    .filter(({ kind }) => kind === "program.printed");
  const [last, before] = [lines.at(-1), lines.at(-2)];
  if (last === undefined) return "";
  // The order of two streams is not known at the exit, so the line that looks more like an error counts.
  const isOrderUnknown =
    before !== undefined && last.at === end.at && before.data.stream !== last.data.stream;
  const weight = ({ data }: LoggedFact): number =>
    (COMPLAINT.test(textOf(data, "text")) ? 2 : 0) + (data.stream === "err" ? 1 : 0);
  return textOf((isOrderUnknown && weight(before) > weight(last) ? before : last).data, "text");
}
