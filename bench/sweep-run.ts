/** Sweeps servers with the build of a checkout for some CPU time, and prints what a fault has cost. */
import { writeSync } from "node:fs";
import { join } from "node:path";
import type * as Orrery from "../adapters/check/cluster/index.js";
import { usage } from "../adapters/programs/native/testing/usage.js";
import type { CheckLimits } from "../sim/campaign/index.js";
import type * as Sim from "../sim/index.js";
import { allocateYoung } from "../sim/threads/index.js";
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

const { checkout, procfile, workload, cpuSeconds, isAlone }: SweepJob = JSON.parse(
  String(process.argv[2]),
);
const built = (folder: string): string => join(checkout, "dist", folder, "index.js");
const { cluster }: typeof Orrery = await import(built("adapters/check/cluster"));
const { runCampaign }: typeof Sim = await import(built("sim"));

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

allocateYoung();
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
