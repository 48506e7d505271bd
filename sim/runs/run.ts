import type { InvariantMode } from "../../core/checks/cluster/index.js";
import { LOG_VERSION, type LogHeader, type Micros, SECOND } from "../../core/kernel/index.js";
import { drawFaultPlan } from "../faults/index.js";
import { type FaultPlan, type Scenario, settle } from "../scenario/index.js";
import type { RunObserver, RunSummary } from "../simulation/index.js";
import { defaultInvariants, latestEndOf, pluginsOf, Simulation } from "../simulation/index.js";

/** The inputs of a run. They determine every byte of its log. */
export interface RunOrigin {
  readonly scenario: Scenario;
  readonly seed: number;
  /** Default: the plan that the scenario gives for the seed. */
  readonly plan?: FaultPlan;
  /** How much is checked. Default: `events` for scenarios that come with Orrery and with bugs, else `cluster`. */
  readonly invariants?: InvariantMode | undefined;
}

/**
 * Returns the header for the log of a run, with the settings that its seed has drawn. `orrery verify`
 * repeats the run from it.
 */
export function runHeader(origin: RunOrigin): LogHeader {
  const { seed } = origin;
  const { shipped: _, ...settled } = settle(origin.scenario, seed);
  const code = pluginsOf(settled);
  const plugins = settled.plugins?.map((spec, i) => ({ ...spec, facts: code[i]?.facts ?? {} }));
  const scenario = plugins === undefined ? settled : { ...settled, plugins };
  const plan = origin.plan ?? drawFaultPlan(scenario, seed);
  const { invariants = defaultInvariants(origin.scenario) } = origin;
  // Logs of earlier releases have no mode if it is `events`.
  const more = invariants === "events" ? {} : { invariants };
  return {
    orrery: LOG_VERSION,
    kind: "run",
    origin: { program: "run", scenario, seed, plan, ...more },
  };
}

/**
 * Executes a run to its end.
 *
 * @param hashed - whether to hash the final state
 */
export function runToEnd(origin: RunOrigin, observer?: RunObserver, hashed = true): RunSummary {
  const simulation = createSimulation(origin, observer);
  simulation.advance(latestEndOf(origin.scenario));
  return simulation.finish(hashed);
}

/** Creates a run without starting it, to advance it step by step. */
export function createSimulation(origin: RunOrigin, observer?: RunObserver): Simulation {
  const plan = origin.plan ?? drawFaultPlan(origin.scenario, origin.seed);
  return new Simulation({ ...origin, plan, ...(observer === undefined ? {} : { observer }) });
}

/** The longest scenario in which checking every step costs little. The cost grows with the logs of the members. */
const EVERY_STEP_MAX: Micros = 60 * SECOND;

/** Returns how thoroughly `orrery check` looks at a scenario: self-checks look at every step, if the scenario is short. */
export function affordableInvariants(scenario: Scenario): InvariantMode {
  const mode = defaultInvariants(scenario);
  return mode === "events" && scenario.duration <= EVERY_STEP_MAX ? "every-step" : mode;
}

/** The same for a suite, in which runs with self-checks have the trials too. */
export function suiteInvariants(scenario: Scenario): InvariantMode {
  const mode = affordableInvariants(scenario);
  return mode === "events" ? "trials" : mode;
}
