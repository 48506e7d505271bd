/** What a check in a test prints while it runs, and when it has passed. */
import { counted, formatDuration } from "../../core/view/index.js";
import type { Tested } from "../../sim/runs/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import { modelsText, stepLines } from "../report/index.js";

/** Test runners show nothing of a test that runs, so a longer silence looks like a hang. */
const SILENCE_MS = 10_000;

/** Returns the function to call after each seed, with the number of seeds so far. It prints a line every ten seconds. */
export function progressPrinter(): (runs: number, hasFailed: boolean) => void {
  const beganMs = Date.now();
  let printedMs = beganMs;
  return (runs, hasFailed) => {
    const nowMs = Date.now();
    if (nowMs - (hasFailed ? beganMs : printedMs) < SILENCE_MS) return;
    printedMs = nowMs;
    const time = formatDuration(Math.round((nowMs - beganMs) / 1_000) * 1_000_000);
    const state = hasFailed
      ? "the last has failed, and its faults are shrunk now"
      : "none has failed";
    console.info(`orrery: ${counted(runs, "seed")} in ${time}; ${state}`);
  };
}

/** Says what a pass rests on and a test does not show: the models of etcd and fleet, and the steps that no fault has struck. */
export function printPass(scenario: Scenario, { runs, steps }: Tested): void {
  const models = modelsText(scenario);
  if (models === null) return;
  console.info(
    [`orrery: passed ${counted(runs, "seed")} with ${models}`, ...stepLines(steps)].join("; "),
  );
}
