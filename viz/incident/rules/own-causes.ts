import { SECOND } from "../../../core/kernel/index.js";
import { textOf } from "../../../core/view/index.js";
import { factsBack, phraseOf } from "../../timeline/index.js";
import type { Rule } from "./question.js";
import { rootCause } from "./root-cause.js";
import type { Sign } from "./sign.js";

/** A line that a table of messages names as a cause is a problem by itself. */
export const OWN_SIGN: Sign = {
  kinds: ["log.problem"],
  harm: ({ data }) => (data.isHint === true ? null : { cause: textOf(data, "cause") }),
};

/** How long before a failure such a line may explain it. */
const BEFORE_MAX = 10 * SECOND;

/** It also explains the failure of its own program's unit right after it. */
export const byOwnCause: Rule = (timeline, { host, name, from }) => {
  // The program's own time is finer than the whole seconds of a journal.
  const end = timeline.seekTime(from + SECOND - 1);
  const until = timeline.seekTime(from - BEFORE_MAX) + 1;
  for (const fact of factsBack(timeline, ["log.problem"], end, { host, until })) {
    if (fact.data.isHint === true) continue;
    const stem = name.replace(/[@.].*/, "");
    if (textOf(fact.data, "unit") !== name && textOf(fact.data, "program") !== stem) continue;
    const cause = rootCause(textOf(fact.data, "cause"), [host], fact);
    return { who: [], text: phraseOf(timeline, fact), facts: [fact], cause };
  }
  return null;
};
