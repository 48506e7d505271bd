import type { Micros } from "../../core/kernel/index.js";
import { runsGoTests, type Scenario } from "../scenario/index.js";

/** How far a run advances at once. Go's tests may sleep for days, during which nothing else happens. */
export const strideOf = (scenario: Scenario, at: Micros, usual: Micros): Micros =>
  runsGoTests(scenario) ? Math.max(usual, Math.floor(at / 4)) : usual;
