import { setImmediate } from "node:timers/promises";
import { Recovery, type RecoveryResult } from "../../sim/runs/index.js";
import type { Run } from "../../sim/simulation/index.js";
import type { Timeline } from "../../viz/analysis/timeline/index.js";

/** Judges the recovery of a run that has reached its end, and lets signals through meanwhile. Null if the property does not apply. */
export async function recoveryOf(run: Run, timeline: Timeline): Promise<RecoveryResult | null> {
  const recovery = Recovery.of(run, timeline);
  if (recovery === null) return null;
  for (let stop = recovery.nextStop; stop !== null; stop = recovery.nextStop) {
    run.advance(stop);
    await setImmediate();
  }
  return recovery.result;
}
