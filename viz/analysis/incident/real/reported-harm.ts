/** Whether any line of real logs says that a problem did harm. */
import { SECOND } from "../../../../core/kernel/index.js";
import { fieldsOf, textOf } from "../../../../core/view/index.js";
import { facts, type LoggedFact, type Span, type Timeline } from "../../timeline/index.js";

/** What a line may report, and the words by which it does. The worst comes first. */
const HARMS = {
  "a lost quorum":
    /\b(?:no|lost|without|contact|reach) (?:a |the )?(?:quorum|majority)\b|\bquorum (?:is |was )?(?:lost|not (?:met|reached))/i,
  "failed requests":
    /\b(?:request|query|transaction)s? (?:error|failed)|\b(?:GET|POST|PUT|PATCH|DELETE) \S+ (?:HTTP\S+ )?5\d\d\b/i,
  "that there was no leader": /\bno (?:\w+ )?(?:leader|primary)\b/i,
};

interface ReportedHarm {
  readonly what: string;
  readonly fact: LoggedFact;
}

/**
 * The kinds of harm that are first reported during a time, the worst first. Lines that came before it are not its effect.
 *
 * @param absent - their lines are skipped. A node that is cut off has no quorum, but the others may
 */
export function reportedHarms(
  timeline: Timeline,
  { from, to }: Span,
  absent: readonly string[],
): ReportedHarm[] {
  const lines = [...facts(timeline, ["log.complaint", "log.changed"])].filter(
    ({ at, host }) => at >= from - SECOND && at <= (to ?? at) + SECOND && !absent.includes(host),
  );
  return Object.entries(HARMS).flatMap(([what, words]) => {
    const fact = lines.find(({ data }) =>
      ["text", "original"].some((field) => words.test(textOf(fieldsOf(data.source), field))),
    );
    return fact === undefined ? [] : [{ what, fact }];
  });
}
