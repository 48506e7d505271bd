/** Runs seeds with the build of a checkout, as `orrery check` does, and prints its usage after each. A byte on its input begins the next. */
import { readSync, writeSync } from "node:fs";
import { join } from "node:path";
import type * as Orrery from "../adapters/check/cluster/index.js";
import { usage } from "../adapters/programs/native/testing/usage.js";
import type * as Sim from "../sim/index.js";
import { allocateYoung } from "../sim/threads/index.js";

export interface SeedJob {
  readonly checkout: string;
  readonly procfile: string;
  readonly workload: { readonly ports: number[]; readonly write: string; readonly read: string };
  readonly seeds: number;
}

const { checkout, procfile, workload, seeds }: SeedJob = JSON.parse(String(process.argv[2]));
const built = (folder: string): string => join(checkout, "dist", folder, "index.js");
const { cluster }: typeof Orrery = await import(built("adapters/check/cluster"));
const { runCampaign }: typeof Sim = await import(built("sim"));

allocateYoung();
await runCampaign({
  scenario: cluster().procfile(procfile).workload(workload).scenario,
  from: 1,
  seeds: seeds + 1,
  workers: 1,
  keepGoing: true,
  shrinkRunsMax: 0,
  onVerdict({ seed, crash, doubts }) {
    const problem = crash ?? doubts?.untested.join("\n");
    if (problem !== undefined) throw new Error(`seed ${seed} has no verdict: ${problem}`);
    writeSync(1, `${JSON.stringify(usage())}\n`);
    // Without input, it is no longer needed.
    if (readSync(0, Buffer.alloc(1)) === 0) process.exit();
  },
});
