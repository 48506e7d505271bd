/**
 * Sees that the programs of the drills are deterministic, mostly without a further run. All drills are the same run until their event,
 * so the first two must begin alike. That does not cover a recovery, so the first drill that fails is repeated before its command is printed.
 */

import type { Runner, RunTask, RunVerdict } from "../../../sim/runs/index.js";
import type { FaultPlan } from "../../../sim/scenario/index.js";

/** What this needs to know of a drill. */
interface Drill {
  readonly plan: FaultPlan;
  readonly verdict?: RunVerdict;
  readonly excuse?: string | undefined;
}

export class Repeats {
  /** @param drills - with the verdicts that are known */
  constructor(
    private readonly runner: Runner,
    private readonly drills: readonly Drill[],
    private readonly signal: AbortSignal | undefined,
  ) {}

  /** What the run of a drill must bring back. */
  wishesFor(drill: Drill): Partial<RunTask> {
    const [first, second] = this.drills;
    if (second === undefined) return { triesPrograms: true };
    if (drill === first || drill === second)
      return { hashesFailure: true, hashesBefore: first?.plan.faults[0]?.at };
    // A run with a hash stays on this machine.
    return { hashesFailure: this.runner.isShared !== true };
  }

  /** The verdict of a drill, with doubts if its run does not repeat. Call it for the drills in their order. */
  async confirmed(drill: Drill, task: RunTask, verdict: RunVerdict): Promise<RunVerdict> {
    if (this.drills.length === 1 || verdict.doubts !== undefined) return verdict;
    if (await this.#seemsToRepeat(drill, task, verdict)) return verdict;
    // Only two runs of the same drill prove a difference, and name it.
    const { doubts } = await this.runner.run({ ...task, triesPrograms: true }, this.signal);
    return doubts === undefined ? verdict : { ...verdict, doubts };
  }

  async #seemsToRepeat(drill: Drill, task: RunTask, verdict: RunVerdict): Promise<boolean> {
    const [first, second] = this.drills;
    const { beginningHash, factsHash, failed } = verdict;
    const beginsAlike =
      beginningHash !== undefined && beginningHash === first?.verdict?.beginningHash;
    if (drill === second && !beginsAlike) return false;
    const hasFailed = (other: Drill): boolean => other.verdict?.failed === true && !other.excuse;
    if (!failed || drill.excuse || this.drills.some(hasFailed)) return true;
    if (factsHash === undefined) return false;
    const again = await this.runner.run({ ...task, hashesFailure: true }, this.signal);
    return again.factsHash === factsHash;
  }
}
