/** Sweeps servers for some CPU time, and prints what a fault has cost. */

import { writeSync } from "node:fs";
import { cluster } from "../check/index.js";
import type { CheckLimits } from "../check/subjects/index.js";
import { runCampaign } from "../check/subjects/testing/campaign.js";
import { usage } from "../sim/programs/native/testing/usage.js";
import { tuneEngine } from "../sim/threads/index.js";
import type { SeedJob } from "./native-seeds.js";

export interface SweepJob extends Omit<SeedJob, "seeds"> {
  readonly cpuSeconds: number;
  /** Whether each fault gets a run of its own. Such a sweep does not get far, so the listing of its points is left out of its cost. */
  readonly isAlone: boolean;
}

export interface SweepCost {
  readonly faults: number;
  readonly secondsPerFault: number;
}

const { procfile, workload, cpuSeconds, isAlone }: SweepJob = JSON.parse(String(process.argv[2]));

let first: { readonly passed: number; readonly seconds: number } | undefined;
let cost: SweepCost | undefined;

function end(): never {
  if (cost === undefined) throw new Error("no fault of the sweep has passed");
  writeSync(1, JSON.stringify(cost));
  process.exit();
}

// `runCampaign` passes these on to the check.
const limits: CheckLimits = {
  sweeps: true,
  batchSize: isAlone ? 1 : undefined,
  onSweep({ points }) {
    const [passed, { seconds }] = [points.flatMap((point) => point.passed).length, usage()];
    if (!isAlone || passed > 0) first ??= { passed, seconds };
    if (first === undefined || passed === first.passed) return;
    cost = { faults: passed, secondsPerFault: (seconds - first.seconds) / (passed - first.passed) };
    if (seconds - first.seconds >= cpuSeconds) end();
  },
};

tuneEngine();
await runCampaign({
  ...Object(limits),
  scenario: cluster().procfile(procfile).workload(workload).scenario,
  from: 2,
  seeds: 1_000,
  workers: 1,
  shrinkRunsMax: 0,
  // The seeds go on after the sweep.
  onVerdict: () => cost && end(),
});
end();
