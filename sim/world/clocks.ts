import type { Generator } from "../../core/kernel/index.js";
import { drawSpan, type Scenario, START } from "../scenario/index.js";
import { Clock } from "./clock.js";

/** Creates the clocks of all nodes. Only clocks of hosts have an offset and a drift. */
export function createClocks(scenario: Scenario, nodes: number, draws: Generator): Clock[] {
  const { date = START } = scenario;
  return Array.from({ length: nodes }, (_, node) => {
    const clock = scenario.hosts[node]?.clock;
    if (clock === undefined) return new Clock(date, 0, 0);
    return new Clock(date, drawSpan(draws, clock.offset), drawSpan(draws, clock.driftPpm));
  });
}
