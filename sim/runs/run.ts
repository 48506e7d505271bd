import { LOG_VERSION, type LogHeader } from "../../core/kernel/index.js";
import { DaemonWorld, needsNoOs } from "../daemons/index.js";
import { drawFaultPlan } from "../faults/index.js";
import { type FaultPlan, type Scenario, settle } from "../scenario/index.js";
import type { Run, RunObserver, RunSummary, SimulationOptions } from "../simulation/index.js";
import { pluginsOf, Simulation } from "../simulation/index.js";

/** The inputs of a run. They determine every byte of its log. */
export interface RunOrigin {
  readonly scenario: Scenario;
  readonly seed: number;
  /** Default: the plan that the scenario gives for the seed. */
  readonly plan?: FaultPlan;
}

/** A run that is executed again without its properties, which may have kept it going after the end of its scenario. */
export type RepeatedRun = RunOrigin & Pick<SimulationOptions, "lastsUntil">;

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
  return {
    orrery: LOG_VERSION,
    kind: "run",
    origin: { program: "run", scenario, seed, plan },
  };
}

/**
 * Executes a run to its end.
 *
 * @param hashed - whether to hash the final state
 */
export function runToEnd(origin: RepeatedRun, observer?: RunObserver, hashed = true): RunSummary {
  const simulation = createSimulation(origin, observer);
  simulation.advance(simulation.latestEnd);
  return simulation.finish(hashed);
}

/** Creates a run without starting it, to advance it step by step. Daemons alone get a world without an OS. */
export function createSimulation(origin: RepeatedRun, observer?: RunObserver): Run {
  const options = optionsOf(origin, observer);
  return needsNoOs(options.scenario, options.plan)
    ? new DaemonWorld(options)
    : new Simulation(options);
}

/** The same for a caller that looks into whole hosts. */
export function simulateHosts(origin: RepeatedRun, observer?: RunObserver): Simulation {
  return new Simulation(optionsOf(origin, observer));
}

function optionsOf(origin: RepeatedRun, observer?: RunObserver): SimulationOptions {
  const plan = origin.plan ?? drawFaultPlan(origin.scenario, origin.seed);
  return { ...origin, plan, ...(observer === undefined ? {} : { observer }) };
}
