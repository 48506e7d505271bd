import { SECOND } from "../../../../core/kernel/index.js";
import { factsBack, phraseOf } from "../../timeline/index.js";
import type { Rule } from "./question.js";
import { seenCause } from "./root-cause.js";
import { type Sign, signOf } from "./sign.js";

/** A line that a table of messages names as a cause is a problem by itself. */
export const OWN_SIGN: Sign = signOf("log.problem", ({ fields }) =>
  fields.isHint ? null : { cause: fields.cause },
);

/** How long before a failure such a line may explain it. */
const BEFORE_MAX = 10 * SECOND;

/** It also explains the failure of its own program's unit right after it. */
export const byOwnCause: Rule = (timeline, { host, name, from }) => {
  // The program's own time is finer than the whole seconds of a journal.
  const end = timeline.seekTime(from + SECOND - 1);
  const until = timeline.seekTime(from - BEFORE_MAX) + 1;
  for (const fact of factsBack(timeline, ["log.problem"], end, { host, until })) {
    if (fact.fields.isHint) continue;
    const stem = name.replace(/[@.].*/, "");
    if (fact.fields.unit !== name && fact.fields.program !== stem) continue;
    const cause = seenCause(fact.fields.cause, [host], fact);
    return { who: [], text: phraseOf(timeline, fact), facts: [fact], cause };
  }
  return null;
};
