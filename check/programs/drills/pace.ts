/**
 * A further thread pays for loading Orrery and for a first start of its own. So drills run side by side only for a service that starts slowly,
 * and those threads get ready while the first run is still under way.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Runner, RunTask } from "../../../sim/runs/index.js";
import { seedOfDrills } from "./drills.js";

/** A first run of a small Node server takes about half of this, in ms. */
const SLOW_MS = 6_000;
/** The longest drill takes about a quarter of all, and each lane may hold a JVM. */
const LANES_MAX = 4;

/**
 * A check that has begun again has a quick first run, because its threads have the first start behind them. So those threads count too.
 *
 * @param firstRunMs - the real time of the run without faults
 */
export const lanesAfter = (
  { size, startsCold, started = 1 }: Pick<Runner, "size" | "startsCold" | "started">,
  firstRunMs: number,
): number => Math.min(startsCold && firstRunMs < SLOW_MS ? started : size, LANES_MAX);

/** The later drills take about so many times as long as the first, because some of them restart the user's servers. */
const LATER_DRILLS = 1.5;
/** Shorter drills fit into the usual time of a check, and need no notice. */
const NOTICED_MS = 60_000;

/**
 * A rough estimate of the real time of the other drills; undefined if that is short. The first run would be a worse measure, because it
 * may make a first start and hundreds of writes.
 */
export function slowDrillsMs(
  firstDrillMs: number,
  others: number,
  lanes: number,
): number | undefined {
  const ms = (firstDrillMs * others * LATER_DRILLS) / lanes;
  return ms < NOTICED_MS ? undefined : ms;
}

/** Makes the first start in the other threads, unless `stop` aborts before the first run has proved slow. Whatever fails there shows in a drill. */
export async function warmUp(runner: Runner, firstRun: RunTask, stop: AbortSignal): Promise<void> {
  if (!runner.startsCold) return;
  const task = { ...firstRun, seed: seedOfDrills(firstRun.seed), until: 1 };
  const others = (): Promise<unknown>[] =>
    Array.from({ length: lanesAfter(runner, SLOW_MS) - 1 }, () => runner.run(task));
  await sleep(SLOW_MS, undefined, { signal: stop })
    .then(() => Promise.all(others()))
    .catch(() => {});
}
