/** How the readers of a log begin: with the judgement that the log keeps. */
import { type Judgement, RECOVERY } from "../../../core/kernel/index.js";
import { verdictHead, verdictLine } from "../../../core/view/index.js";
import type { Timeline } from "../timeline/index.js";
import type { Story } from "./problems/problem.js";

/** The judgement of a log, without what only its readers need. Null if it has none. */
export function judgementIn({ judgement }: Timeline): Judgement | null {
  if (judgement === null) return null;
  const { verdict, properties, unmatched } = judgement;
  return { verdict, properties, unmatched };
}

/** The first sentences of an answer, without full stops. If the story is the reason for the verdict, both share a sentence. */
export function leadOf(
  timeline: Timeline,
  { problem, sentence }: Pick<Story, "problem" | "sentence">,
): readonly string[] {
  const { judgement } = timeline;
  if (judgement === null) return [sentence];
  const line = verdictLine(judgement).replace(/\.$/, "");
  if (problem === null && judgement.verdict !== "passed") return [line];
  const isOfRecovery = judgement.properties.some(
    ({ name, state }) => name === RECOVERY && state === "broken",
  );
  const isReason =
    problem?.kind === "property" ||
    problem?.kind === "invariant" ||
    (isOfRecovery && problem?.to === null);
  return judgement.verdict !== "passed" && isReason
    ? [`${verdictHead(judgement)}: ${sentence}`]
    : [line, sentence];
}
