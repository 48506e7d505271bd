import type { Part, ProgramRun } from "../runtime/index.js";
import { Pods } from "./pods.js";

const byRun = new WeakMap<ProgramRun, Pods>();

/** Undefined unless the run has manifests. */
export const podsOf = (run: ProgramRun): Pods | undefined => byRun.get(run);

export const pods: Part = {
  begin(run) {
    const spec = run.simulation.scenario.pods;
    if (spec === undefined) return {};
    const own = new Pods(run, spec);
    byRun.set(run, own);
    return own;
  },
};
