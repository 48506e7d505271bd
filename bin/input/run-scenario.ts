import { drawFaultPlan } from "../../sim/faults/index.js";
import { createSimulation, runHeader } from "../../sim/runs/index.js";
import { latestEndOf } from "../../sim/simulation/index.js";
import { Timeline } from "../../viz/analysis/timeline/index.js";
import { openScenario } from "../flags/scenario.js";
import { simulateTo } from "../terminal/progress.js";
import { accept } from "../terminal/refuse.js";
import { findInPlaceOfLogs } from "./scenarios.js";

/**
 * Runs a scenario that was given in place of a log. Ends the program if there is no such scenario.
 *
 * @param causes - whether each record names its cause, as in the log of `run --out`
 */
export async function timelineOfScenario(
  path: string,
  seed: number,
  causes: boolean = false,
): Promise<Timeline> {
  accept(findInPlaceOfLogs(path));
  const scenario = await openScenario(path, {});
  const origin = { scenario, seed, plan: drawFaultPlan(scenario, seed) };
  const timeline = new Timeline(runHeader(origin));
  const simulation = createSimulation(origin, {
    causes,
    record: (record) => timeline.append(record),
  });
  await simulateTo(simulation, latestEndOf(scenario));
  simulation.finish();
  return timeline;
}
