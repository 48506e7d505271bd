/**
 * The findings that a team knows, and has not fixed yet. Later phases meet the same bug through other faults. So an entry also covers
 * a failure of the same property after the same kind of event, but never one that happens without that event.
 */
import { drawFaultPlan } from "../../sim/faults/index.js";
import type { Runner, RunVerdict } from "../../sim/runs/index.js";
import { type Fault, type FaultPlan, faultPlan, type Scenario } from "../../sim/scenario/index.js";
import { eventOf, findingOfRun, nameOfRun, type SeedFinding } from "./findings.js";
import { singleFaultFailure } from "./shrink/shrink.js";

/** The entry that covers a failed run, and the faults that have nothing to do with it. */
export interface Cover {
  readonly name: string;
  readonly rest: readonly Fault[];
}

export class Accepted {
  /** The faults with which a seed has still failed, after those of accepted findings were taken out. */
  readonly reducedPlans: WeakMap<RunVerdict, FaultPlan> = new WeakMap();

  constructor(protected readonly names: readonly string[]) {}

  coverOf(_scenario: Scenario, { faults }: FaultPlan, { first }: RunVerdict): Cover | undefined {
    if (first === undefined) return undefined;
    for (const name of this.names) {
      const listed = name.replace(/ breaks ".*/s, "").split(" + ");
      const events = faults.map(eventOf).filter((event) => listed.includes(event));
      if (events.length > 0 && name === nameOfRun(events, first.name))
        return { name, rest: faults.filter((fault) => !events.includes(eventOf(fault))) };
    }
    return undefined;
  }

  /** Repeats a seed that shows an accepted finding without the faults of that finding, so that it hides no other bug. */
  around(
    run: Runner["run"],
    repeat: Runner["run"],
    onFinding: (finding: SeedFinding) => void,
  ): Runner["run"] {
    return async (task, signal) => {
      let verdict = await run(task, signal);
      if (!verdict.failed || this.names.length === 0) return verdict;
      let plan = task.plan ?? drawFaultPlan(task.scenario, task.seed);
      for (;;) {
        const cover = verdict.failed ? this.coverOf(task.scenario, plan, verdict) : undefined;
        if (cover === undefined || cover.rest.length === plan.faults.length) return verdict;
        const known = findingOfRun("seeds", singleFaultFailure(task, verdict, plan), cover.name);
        plan = faultPlan(cover.rest);
        verdict = await repeat({ ...task, plan }, signal);
        this.reducedPlans.set(verdict, plan);
        if (!verdict.failed) onFinding(known);
      }
    };
  }
}
