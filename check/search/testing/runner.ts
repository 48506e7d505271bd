import { type RunVerdict, verdictOf } from "../../../sim/runs/judges/judge.js";
import type { Runner, RunTask } from "../../../sim/runs/runners/runner.js";

export const PASSED: RunVerdict = verdictOf(1, null);

/** A run that has violated a property. Its detail is "why". */
export const violating = (name: string, fields: object = {}): RunVerdict =>
  verdictOf(1, { kind: "eventually", name, detail: "why", at: 0, ...fields });

/** Gives these verdicts in turn without running anything, and keeps its tasks. It rejects a further run. */
export function scriptedRunner(...verdicts: RunVerdict[]): Runner & { readonly tasks: RunTask[] } {
  const tasks: RunTask[] = [];
  return {
    size: 1,
    tasks,
    async run(task) {
      const verdict = verdicts[tasks.length];
      if (verdict === undefined) throw new Error(`the script has only ${verdicts.length} runs`);
      tasks.push(task);
      return verdict;
    },
  };
}
