import type { Part, ProgramRun } from "../runtime/index.js";
import { ApiPods } from "./api/index.js";
import { ModelPods } from "./model-pods.js";
import type { Pods } from "./pods.js";

const byRun = new WeakMap<ProgramRun, Pods>();

/** Undefined unless the run has manifests. */
export const podsOf = (run: ProgramRun): Pods | undefined => byRun.get(run);

export const pods: Part = {
  begin(run) {
    const { scenario } = run.simulation;
    const spec = scenario.pods;
    if (spec === undefined) return {};
    const own = spec.api ? new ApiPods(run, spec, spec.api) : new ModelPods(run, spec);
    byRun.set(run, own);
    return own;
  },
};
