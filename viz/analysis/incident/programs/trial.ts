/** The story of a failed trial of requests. The client has judged it, and its fact has the rows. */
import { fieldsOf, listOf, numberOf, printable, textOf } from "../../../../core/view/index.js";
import { factAt, facts, type Timeline } from "../../timeline/index.js";
import type { Problem, Story, StoryStep } from "../problems/problem.js";
import { stepOf } from "../step.js";
import { firstWordsOf } from "./clause.js";

/** Null unless a trial of the run has failed. */
export function storyOfTrial(timeline: Timeline, problem: Problem): Story | null {
  const [audit] = facts(timeline, ["program.audited"]);
  const [failure] = listOf(fieldsOf(audit?.data.trials), "failures").map(fieldsOf);
  if (audit === undefined || failure === undefined) return null;
  const steps = listOf(failure, "rows")
    .map(fieldsOf)
    .map((row): StoryStep => {
      const [at, text] = [numberOf(row, "at"), printable(textOf(row, "text").trim())];
      const { index, seq } = factAt(timeline, Math.max(0, timeline.seekTime(at)));
      return {
        index,
        seq,
        at,
        host: "",
        text: text.replace(/^! /, ""),
        role: text.startsWith("!") ? "origin" : "step",
        basis: "seen",
      };
    });
  const evidence = listOf(failure, "evidence").map((line) => printable(String(line).trim()));
  const because = printable(textOf(failure, "cause"));
  return {
    problem,
    sentence: `${problem.text}: ${because}`,
    because,
    steps: [
      ...steps,
      {
        ...stepOf(timeline, audit),
        text: evidence.join("; ") || firstWordsOf(problem.text),
        role: "loss",
      },
    ],
    rootCause: {
      kind: "unknown",
      hosts: [],
      evidence: steps.filter(({ role }) => role === "origin").map(({ seq }) => ({ seq })),
    },
    next: "",
    notKnown: [],
  };
}
