import { availableParallelism } from "node:os";
import type { InvariantMode } from "../../core/cluster/index.js";
import type { Micros } from "../../core/kernel/index.js";
import type { SituationName } from "../../core/selfcheck/checks/index.js";
import type { FaultPlan, Scenario } from "../scenario/index.js";
import { Pool, type Runner } from "./pool.js";
import { type RunVerdict, suiteInvariants } from "./run.js";
import { type Failure, shrinkFailure } from "./shrink.js";
import { areaOf, estimatedMs, nextTurn, shareOf, type Turns } from "./turns.js";

/** Options of `runSuite`. */
export interface SuiteOptions {
  /** Opened one after the other, while the first ones run already. */
  readonly scenarios: Iterable<Scenario>;
  /** How long to run, in ms of real time. Default: until every scenario has run `seeds` seeds. */
  readonly timeMs?: number;
  /** Most seeds of each scenario. Default: as many as there is time for. */
  readonly seeds?: number;
  /** First seed of each scenario. Default: 1. */
  readonly from?: number;
  /** When invariants are checked. Default: after every step in scenarios of up to a minute, `trials` in the others. */
  readonly invariants?: InvariantMode;
  /** Number of worker threads. Default: one per core. */
  readonly workers?: number;
  /** Whether to continue after a failure with the scenarios that have not failed. */
  readonly keepGoing?: boolean;
  /** Most time for shrinking a failure, in ms, in addition to `timeMs`. Default: 20 s. */
  readonly shrinkMs?: number;
  /** Called after each run, with the index of its scenario. */
  readonly onVerdict?: (scenario: number, verdict: RunVerdict) => void;
  /** Called for each smaller fault plan that still fails. */
  readonly onSmaller?: (plan: FaultPlan, runs: number) => void;
  /** Stops the suite after the runs that are in progress. */
  readonly signal?: AbortSignal;
}

/** Time for shrinking a failure. */
const SHRINK_MS = 20_000;

/** What a suite found out about one scenario. */
export interface SuiteRow {
  /** Number of seeds that ran, from the first on. */
  readonly runs: number;
  readonly events: number;
  /** Simulated time of all runs, in µs. */
  readonly simulated: Micros;
  /** Real time of all runs, in ms. */
  readonly spentMs: number;
  /** The first failure; null if there is none. */
  readonly failure: Failure | null;
}

/** The result of a suite. */
export interface SuiteResult {
  /** One row for each scenario, in the order of the options. */
  readonly rows: readonly SuiteRow[];
  /** Index of the scenario that failed first; -1 if none failed. */
  readonly failed: number;
  /** Real time until the first failure, in ms, without shrinking; null if none failed. */
  readonly failedAfterMs: number | null;
  /** Situations that at least one run reached, sorted. */
  readonly reached: readonly SituationName[];
}

/** A scenario of a suite that is running. */
interface Track extends Turns {
  readonly index: number;
  readonly scenario: Scenario;
  nextSeed: number;
  runs: number;
  events: number;
  simulated: Micros;
  failure: Failure | null;
}

/**
 * Runs many scenarios for a given time. Each gets one seed first, the cheapest scenarios of each area first; then those
 * whose seeds differ most get the largest share of the time. The suite ends at the first failure, whose fault plan is shrunk.
 */
export async function runSuite(options: SuiteOptions): Promise<SuiteResult> {
  const pool = new Pool("events", options.workers ?? availableParallelism());
  try {
    return await new Suite(pool, options).run();
  } finally {
    await pool.close();
  }
}

/** A suite that is running. */
export class Suite {
  readonly #pool: Runner;
  readonly #options: SuiteOptions;
  readonly #tracks: Track[] = [];
  readonly #reached = new Set<SituationName>();
  readonly #began = Date.now();
  readonly #deadline: number;
  readonly #lastSeed: number;
  #isOpen = false;
  #failed = -1;
  #failedAfterMs: number | null = null;

  constructor(pool: Runner, options: SuiteOptions) {
    const { timeMs, seeds, from = 1 } = options;
    if (timeMs === undefined && seeds === undefined) {
      throw new TypeError("a suite needs timeMs, seeds or both");
    }
    this.#pool = pool;
    this.#options = options;
    this.#deadline = this.#began + (timeMs ?? Number.POSITIVE_INFINITY);
    this.#lastSeed = from - 1 + (seeds ?? Number.POSITIVE_INFINITY);
  }

  async run(): Promise<SuiteResult> {
    const lanes = Array.from({ length: this.#pool.size }, () => this.#runNext());
    await Promise.all([this.#openScenarios(), ...lanes]);
    const rows = this.#tracks.map(({ runs, events, simulated, spentMs, failure }) => {
      return { runs, events, simulated, spentMs, failure };
    });
    const reached = [...this.#reached].sort();
    return { rows, failed: this.#failed, failedAfterMs: this.#failedAfterMs, reached };
  }

  async #openScenarios(): Promise<void> {
    const { scenarios, from = 1 } = this.#options;
    for (const scenario of scenarios) {
      const isVariant = this.#tracks.some((other) => other.scenario.name === scenario.name);
      this.#tracks.push(newTrack(scenario, isVariant, this.#tracks.length, from));
      // Verdicts of the runs in progress come in between.
      await others();
      if (this.#isOver) return;
    }
    this.#isOpen = true;
  }

  get #isOver(): boolean {
    const { signal, keepGoing } = this.#options;
    if (signal?.aborted === true || Date.now() >= this.#deadline) return true;
    return this.#failed >= 0 && keepGoing !== true;
  }

  /** Executes runs, one after the other, until the suite is over. */
  async #runNext(): Promise<void> {
    while (!this.#isOver) {
      const track = nextTurn(this.#tracks, (each) => this.#hasMore(each));
      if (track !== null) await this.#runSeed(track);
      else if (this.#isOpen) return;
      else await others();
    }
  }

  #hasMore({ failure, nextSeed }: Track): boolean {
    return failure === null && nextSeed <= this.#lastSeed;
  }

  async #runSeed(track: Track): Promise<void> {
    const { scenario } = track;
    const seed = track.nextSeed++;
    track.hasBegun = true;
    // Until the run ends, the other lanes count it with its estimated cost.
    const estimate = track.costMs;
    track.spentMs += estimate;
    const started = Date.now();
    const { invariants = suiteInvariants(scenario) } = this.#options;
    const task = { scenario, seed, plan: null, ends: "failure", invariants } as const;
    const verdict = await this.#pool.run(task);
    track.costMs = Math.max(Date.now() - started, 1);
    track.spentMs += track.costMs - estimate;
    track.runs++;
    track.events += verdict.events;
    track.simulated += verdict.at;
    for (const situation of verdict.reached) this.#reached.add(situation);
    this.#options.onVerdict?.(track.index, verdict);
    const isLate = this.#failed >= 0 && this.#options.keepGoing !== true;
    if (!verdict.failed || track.failure !== null || isLate) return;
    if (this.#failed < 0) {
      this.#failed = track.index;
      this.#failedAfterMs = Date.now() - this.#began;
    }
    track.failure = await this.#shrink(scenario, verdict);
  }

  #shrink(scenario: Scenario, verdict: RunVerdict): Promise<Failure> {
    const { signal, onSmaller, shrinkMs = SHRINK_MS } = this.#options;
    const { invariants = suiteInvariants(scenario) } = this.#options;
    const end = Date.now() + shrinkMs;
    const isOver = () => signal?.aborted === true || Date.now() >= end;
    const limits = {
      scenario,
      isOver,
      invariants,
      ...(onSmaller === undefined ? {} : { onSmaller }),
    };
    return shrinkFailure(this.#pool, limits, verdict);
  }
}

/** Lets others run. */
const others = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

function newTrack(scenario: Scenario, isVariant: boolean, index: number, from: number): Track {
  const nothing = { spentMs: 0, runs: 0, events: 0, simulated: 0, failure: null };
  return {
    index,
    scenario,
    area: areaOf(scenario),
    isVariant,
    share: shareOf(scenario),
    costMs: estimatedMs(scenario),
    nextSeed: from,
    hasBegun: false,
    ...nothing,
  };
}
