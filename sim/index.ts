/**
 * `orrery/sim` simulates clusters: it reads scenarios, injects faults and checks what happens. A run
 * depends only on its scenario, seed and fault plan, so every result can be reproduced.
 *
 * ```ts
 * import { judge, loadScenario } from "orrery/sim";
 *
 * const scenario = loadScenario("cluster.yaml");
 * if (!scenario.ok) throw new Error(scenario.diagnostics[0]?.found);
 * const verdict = judge({ scenario: scenario.value, seed: 42 });
 * if (verdict.failed) console.log(verdict.broken);
 * ```
 *
 * `createSimulation` returns a run that you can advance step by step.
 *
 * @module orrery/sim
 */
export {
  createSimulation,
  type JudgeOptions,
  judge,
  type RunOrigin,
  type RunVerdict,
} from "./runs/index.js";
export {
  type BugName,
  counterfactual,
  type FaultPlan,
  loadScenario,
  NO_FAULTS,
  type ParseOptions,
  parseScenario,
  type Scenario,
  variantOf,
} from "./scenario/index.js";
export {
  loadPlugins,
  type Run,
  type RunObserver,
  Simulation,
  withPlugins,
} from "./simulation/index.js";
