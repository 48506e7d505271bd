import type { InvariantMode } from "../../core/cluster/index.js";
import {
  LOG_VERSION,
  type LogHeader,
  type LogRecord,
  type Micros,
  SECOND,
} from "../../core/kernel/index.js";
import { isEarlyWarning, type SituationName } from "../../core/selfcheck/checks/index.js";
import { drawFaultPlan } from "../faults/index.js";
import { type FaultPlan, type Scenario, settle } from "../scenario/index.js";
import type { RunObserver, RunSummary } from "../simulation/index.js";
import { defaultInvariants, pluginsOf, Simulation } from "../simulation/index.js";
import type { Measurement } from "../verdict/index.js";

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
  simulation.advance(origin.scenario.duration);
  return simulation.finish(hashed);
}

/** Creates a run without starting it, to advance it step by step. */
export function createSimulation(origin: RunOrigin, observer?: RunObserver): Simulation {
  const plan = origin.plan ?? drawFaultPlan(origin.scenario, origin.seed);
  return new Simulation({ ...origin, plan, ...(observer === undefined ? {} : { observer }) });
}

/** The verdict on a run, as campaigns collect it. */
export interface RunVerdict {
  readonly seed: number;
  readonly failed: boolean;
  readonly events: number;
  /** Violated invariants by name, and failed expectations in words. */
  readonly broken: readonly string[];
  /** Measured values of expectations, in the order of the file. */
  readonly measured: readonly Measurement[];
  /** Whether the check of the clients' history reached its search limit without a result. */
  readonly undecided: boolean;
  /** Situations that the run reached, sorted. */
  readonly reached: readonly SituationName[];
  /** Simulated time at the end of the run, in µs. */
  readonly at: Micros;
  /** Stack trace if the simulator itself crashed. */
  readonly crash: string | null;
  /** Hash of the final state; "" if it was not requested. */
  readonly hash: string;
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

/**
 * When a run ends: with its scenario (`complete`), at the first violation or failed expectation that the scenario does
 * not expect (`failure`), at the first one that is more than an early warning (`damage`), or at the first of these.
 */
export type RunEnd = "complete" | "failure" | "damage" | readonly string[];

/** Options of `judge`. */
export interface JudgeOptions {
  /** Default: `complete`. */
  readonly ends?: RunEnd;
  /**
   * The run ends at this time, and nothing is checked at its end. That saves a good part of the time of a short run, but
   * `reached` is empty.
   */
  readonly until?: Micros | null;
  /** Called after each simulated second. */
  readonly onProgress?: () => void;
}

/**
 * Executes a run and returns its verdict. Never throws: a crash of the simulator is a verdict too.
 *
 * @param hashed - whether to hash the final state, which takes as long as a short run
 */
export function judge(
  origin: RunOrigin,
  hashed = false,
  { ends = "complete", until = null, onProgress }: JudgeOptions = {},
): RunVerdict {
  const found = new Findings(origin.scenario);
  try {
    const simulation = createSimulation(origin, found);
    if (ends !== "complete") {
      found.onBroken = (name) => {
        if (isEnd(ends, name)) simulation.stop();
      };
    }
    const end = until ?? Number.POSITIVE_INFINITY;
    while (simulation.at < end && simulation.advance(Math.min(simulation.at + SECOND, end))) {
      onProgress?.();
    }
    if (until !== null) {
      const { events, at } = simulation;
      const { broken, ...rest } = found.summary();
      const failed = broken.length > 0;
      return { ...nothingFrom(origin.seed), ...rest, broken, failed, events, at };
    }
    const { verdict, events, at, reached, hash } = simulation.finish(hashed);
    const { seed } = origin;
    const failed = verdict === "violated";
    return { seed, failed, events, at, ...found.summary(), reached, crash: null, hash };
  } catch (error) {
    const crash = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return { ...verdictOfCrash(origin.seed, crash), ...found.summary() };
  }
}

function isEnd(ends: RunEnd, broken: string): boolean {
  switch (ends) {
    case "complete":
      return false;
    case "failure":
      return true;
    case "damage":
      return !isEarlyWarning(broken);
    default:
      return ends.includes(broken);
  }
}

/** Returns the verdict on a run that ended without one. */
export function verdictOfCrash(seed: number, crash: string): RunVerdict {
  return { ...nothingFrom(seed), failed: true, crash };
}

/** The verdict on a run of which nothing is known. */
function nothingFrom(seed: number): RunVerdict {
  const nothing = {
    broken: [],
    measured: [],
    undecided: false,
    reached: [],
    crash: null,
    hash: "",
  };
  return { seed, failed: false, events: 0, at: 0, ...nothing };
}

/** Collects what a run finds. */
class Findings implements RunObserver {
  readonly skipsHosts = true;
  /** Called with each violation and each failed expectation that the scenario does not expect. */
  onBroken: (name: string) => void = () => {};
  readonly #broken = new Set<string>();
  readonly #measured: Measurement[] = [];
  readonly #expected: ReadonlySet<string>;
  #undecided = false;

  constructor({ expect }: Scenario) {
    this.#expected = new Set(
      expect.flatMap((e) => (e.kind === "invariant" && e.is === "violated" ? [e.name] : [])),
    );
  }

  record(record: LogRecord): void {
    // Only the simulator records these kinds, with this data.
    const data = record.data as {
      invariant?: string;
      expectation?: string;
      measured?: Measurement;
      linearizable?: string;
    };
    if (record.kind === "history.checked") this.#undecided = data.linearizable === "unknown";
    if (data.measured !== undefined) this.#measured.push(data.measured);
    if (record.kind === "invariant.violated") {
      const name = data.invariant ?? "";
      if (!this.#expected.has(name)) this.#add(name);
    } else if (record.kind === "expectation.failed") this.#add(data.expectation ?? "");
  }

  #add(name: string): void {
    this.#broken.add(name);
    this.onBroken(name);
  }

  summary(): Pick<RunVerdict, "broken" | "measured" | "undecided"> {
    const measured = this.#measured.sort((left, right) => left.line - right.line);
    return { broken: [...this.#broken], measured, undecided: this.#undecided };
  }
}
