import type { Question } from "./question.js";
import type { Reason } from "./reason.js";

/** Whether a reason ends only at faults, actions or defects that the problem did not need when it was run again. */
export function isRefuted({ cause }: Reason, { tested }: Pick<Question, "tested">): boolean {
  const results = cause?.facts.map(({ index }) => tested?.get(index)) ?? [];
  return results.includes(false) && !results.includes(true);
}

/** The reasons, or the parts of them, that no test has refuted. */
export function unrefuted(
  reasons: readonly Reason[],
  question: Pick<Question, "tested">,
): Reason[] {
  return reasons.flatMap((one) => one.parts ?? one).filter((one) => !isRefuted(one, question));
}
