/** Runs seeds as `orrery check` does, and prints its usage after each. A byte on its input begins the next. */

import { readSync, writeSync } from "node:fs";
import { cluster } from "../check/index.js";
import { runCampaign } from "../check/subjects/testing/campaign.js";
import { usage } from "../sim/programs/native/testing/usage.js";
import { tuneEngine } from "../sim/threads/index.js";

export interface SeedJob {
  readonly procfile: string;
  readonly workload: { readonly ports: number[]; readonly write: string; readonly read: string };
  readonly seeds: number;
}

const { procfile, workload, seeds }: SeedJob = JSON.parse(String(process.argv[2]));

tuneEngine();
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
