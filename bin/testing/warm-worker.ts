import { setImmediate } from "node:timers/promises";
import type { Runner } from "../../sim/runs/index.js";
import { execute } from "../../sim/runs/runners/runner.js";
import { lendWorker } from "../commands/check/runners.js";

/** Executes runs as a thread of the pool does, but in this one, which keeps the programs' thread. Nothing watches for a run that hangs. */
const WARM: Runner = {
  size: 1,
  async run(task, signal) {
    await setImmediate(undefined, { signal });
    return execute(task, { mayDelegate: true });
  },
};

export const keepWarm = (isWarm: boolean): void => lendWorker(isWarm ? WARM : null);
