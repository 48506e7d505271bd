import type { Subject } from "../../../sim/runs/index.js";
import { findingOfRun, singleFaultFailure, type Tally, withShortRun } from "../../search/index.js";
import { isSearch, type ProgramSearch } from "../limits.js";
import {
  mayBatch,
  needsSweep,
  runSweep,
  type SweepFailure,
  type SweepResult,
  sweepRunsMax,
} from "../sweep/index.js";

/**
 * Most bugs that seeds find show in the first few, and the others are found sooner by the sweep. In batches, it is cheaper than those.
 * The bugs of replication need many seeds, and no single fault of the sweep finds them.
 */
const SEEDS_BEFORE_SWEEP = { usual: 5, withBatches: 1, withPeers: 100 } as const;

function seedsBeforeSweep(subject: Subject): number {
  const { faults } = subject.scenario;
  const hasPeers = faults.kind === "budget" && faults.budget.peers !== undefined;
  return SEEDS_BEFORE_SWEEP[mayBatch(subject) ? "withBatches" : hasPeers ? "withPeers" : "usual"];
}

export class SweepPhases {
  readonly #results = new Map<Tally, SweepResult>();
  readonly #before: SweepResult | undefined;

  /** @param earlier - from before the check began again */
  constructor(
    private readonly search: ProgramSearch,
    earlier?: SweepPhases,
  ) {
    const [subject] = earlier === undefined ? [] : search.subjects;
    this.#before = subject && earlier?.resultFor(subject);
  }

  /** How many seeds run before the early sweep; undefined if there is none. */
  get seedsBefore(): ((subject: Subject) => number) | undefined {
    const { again, limits } = this.search;
    const isEarly = isSearch(limits) && limits.keepGoing !== true && again !== null;
    return isEarly ? seedsBeforeSweep : undefined;
  }

  /** Undefined if nothing was to be swept. */
  resultOf(tally: Tally): SweepResult | undefined {
    return this.#results.get(tally);
  }

  isDue(tally: Tally): boolean {
    const isOpen = isSearch(this.search.limits) && !this.#results.has(tally);
    return isOpen && tally.doubts === null && needsSweep(tally);
  }

  async runEarly(): Promise<undefined> {
    for (const tally of this.search.found.tallies)
      if (tally.runs >= (this.seedsBefore?.(tally.subject) ?? Infinity)) await this.#sweep(tally);
  }

  /** Sweeps what the early sweep has left. */
  async runLate(): Promise<undefined> {
    for (const tally of this.search.found.tallies) await this.#sweep(tally);
  }

  /** A late seed may find a spin. That changes no program, so a sweep that can have taken an hour still counts. */
  private resultFor({ scenario }: Subject): SweepResult | undefined {
    const tally = this.search.found.tallies.find(
      ({ subject }) => subject.scenario.programs === scenario.programs,
    );
    return tally && (this.#results.get(tally) ?? this.#before);
  }

  async #sweep(tally: Tally): Promise<void> {
    const { search } = this;
    const { again, limits, beganMs } = search;
    if (again === null || search.isDecided || !this.isDue(tally)) return;
    const { from: seed = 1, timeMs = Infinity, wholeSweep } = limits;
    const before = this.#before;
    const runsMax = sweepRunsMax(limits) + (before?.sweep.runs ?? 0);
    const deadlineMs = wholeSweep ? Infinity : Math.min(beganMs + timeMs, Date.now() + timeMs / 2);
    const { subject } = tally;
    const add = ({ plan, verdict, auditAt }: SweepFailure, acceptedAs?: string): void => {
      const whole = singleFaultFailure(subject, verdict, plan);
      const failure = auditAt === undefined ? whole : withShortRun(whole, auditAt);
      search.add(findingOfRun("sweep", failure, acceptedAs), tally);
    };
    const takesAccepted = (failure: SweepFailure): boolean => {
      const cover = search.accepted.coverOf(subject.scenario, failure.plan, failure.verdict);
      if (cover !== undefined) add(failure, cover.name);
      return cover !== undefined;
    };
    const options = { ...limits, seed, runsMax, deadlineMs, before, takesAccepted };
    const result = await runSweep(again, tally, options);
    this.#results.set(tally, result);
    if (result.crash) search.giveUp();
    for (const failure of result.failures) add(failure);
  }
}
