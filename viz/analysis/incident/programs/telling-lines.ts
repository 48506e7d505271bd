import type { Micros } from "../../../../core/kernel/index.js";
import { textOf } from "../../../../core/view/index.js";
import type { LoggedFact } from "../../timeline/index.js";
import { COMPLAINT } from "./last-words.js";

/** What servers say when another one takes the writes, and when they give up data. */
const TOPICS: readonly RegExp[] = [
  /\b(?:tak(?:es?|ing)|took) over|switch.master|\bpromot(?:ed|ing) |\b(?:bec[ao]m\w+|elected|now|new|entering) (?:the |as )?(?:leader|primary|master)\b|^leader\b/i,
  /\bflushing old|full re?sync|truncat|roll(?:ing|ed)? ?back|discard|\bdropp(?:ed|ing)|overwrit|conflict|(?:install|restor|appl)\w+ .*snapshot/i,
];

/** A line that a host prints more often is routine. */
const RARE_MAX = 4;
const LINES_MAX = 4;

const lineOf = ({ data }: LoggedFact): string => textOf(data, "text");
const formOf = (fact: LoggedFact): string => lineOf(fact).replace(/\S*\d\S*/g, "");

/** The few printed lines of a time that most likely say what the servers did about a fault. */
export function tellingLines(
  facts: readonly LoggedFact[],
  from: Micros,
  until: Micros,
): LoggedFact[] {
  const printed = facts.filter(({ kind }) => kind === "program.printed");
  const known = new Set(printed.filter(({ at }) => at < from).map(formOf));
  const within = printed.filter(({ at }) => at >= from && at <= until);
  const counts = new Map<string, number>();
  for (const fact of within)
    counts.set(fact.host + formOf(fact), (counts.get(fact.host + formOf(fact)) ?? 0) + 1);
  const rare = within.filter((fact) => (counts.get(fact.host + formOf(fact)) ?? 0) <= RARE_MAX);
  const novel = rare.filter((fact) => !known.has(formOf(fact)));
  const [failovers = [], removals = []] = TOPICS.map((topic) =>
    within.filter((fact) => topic.test(lineOf(fact))),
  );
  const chosen = [
    ...failovers.slice(0, 1),
    ...removals.filter((fact) => rare.includes(fact)).slice(-2),
    ...novel.filter((fact) => COMPLAINT.test(lineOf(fact)) && failovers.length === 0).slice(0, 2),
    // Of a quiet server, each line counts.
    ...([within, novel].find(({ length }) => length <= LINES_MAX) ?? []),
  ];
  return [...new Set(chosen)].slice(0, LINES_MAX).sort((a, b) => a.index - b.index);
}
