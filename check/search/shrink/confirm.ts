/** Sees whether a failed seed repeats, because shrinking one that does not would blame arbitrary faults. */

import type { Runner, RunVerdict, Subject } from "../../../sim/runs/index.js";
import type { SearchLimits } from "../search.js";

/** Where two runs of a failed seed differ; null if they don't, or if that is known already. */
export async function differenceIn(
  runner: Runner,
  subject: Subject,
  { seed, crash, factsHash }: RunVerdict,
  { triesPrograms, keepGoing, signal }: SearchLimits,
): Promise<string | null> {
  if (triesPrograms !== true || subject.scenario.programs === undefined) return null;
  if (crash !== null || signal?.aborted === true) return null;
  const task = { ...subject, seed, plan: null, ends: "failure" } as const;
  // One run shows that the failure repeats. Only naming a difference takes two more.
  if (factsHash !== undefined) {
    const ends = keepGoing === true ? "complete" : task.ends;
    const repeated = await runner.run({ ...task, ends, hashesFailure: true }, signal);
    if (repeated.factsHash === factsHash) return null;
  }
  return (await runner.run({ ...task, triesPrograms }, signal)).doubts?.difference ?? null;
}
