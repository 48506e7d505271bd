import type { SituationName } from "../../core/checks/cluster/index.js";
import type { Micros } from "../../core/kernel/index.js";
import type { ProgramDoubts, RunVerdict, Subject } from "../../sim/runs/index.js";
import { addTested, NOTHING_TESTED, type Tested } from "../../sim/runs/index.js";
import type { Measurement } from "../../sim/verdict/index.js";

/** The measured values of one expectation over all runs, in the unit of `Measurement.value`. */
export interface MeasureSummary {
  /** The line of the expectation in the scenario's file. */
  readonly line: number;
  /** What is measured. */
  readonly kind: Measurement["kind"];
  /** The lowest value of any run. */
  readonly least: number;
  /** The median of all runs. */
  readonly median: number;
  /** The highest value of any run. */
  readonly most: number;
}

/** What the runs of one subject have shown. */
export class Tally {
  /** Number of seeds that ran, from the first on. */
  runs = 0;
  events = 0;
  /** Simulated time of all runs. */
  simulated: Micros = 0;
  /** Real time of all runs. */
  spentMs = 0;
  /** How many runs reached each situation. */
  readonly situations = new Map<SituationName, number>();
  /** In how many runs each property of kind `sometimes` was true, by its position. */
  readonly reached = new Map<number, number>();
  /** The units that properties asked for, and whether any host had loaded them in any run. */
  readonly units = new Map<string, boolean>();
  /** The words that programs have said, if there are properties. */
  readonly words = new Set<string>();
  /** Whether anything started in any run, if there are properties. */
  started = false;
  /** Units in expectations that no host has had in any run. */
  unseenUnits: readonly string[] = [];
  /** Services that matter and did nothing in some run, in sentences. */
  readonly standIns = new Set<string>();
  tested: Tested = NOTHING_TESTED;
  readonly failedSeeds: number[] = [];
  /** Seeds whose histories could not be checked within the search limit. */
  readonly undecidedSeeds: number[] = [];
  firstFailed: RunVerdict | null = null;
  doubts: ProgramDoubts | null = null;
  readonly #measured: Measurement[] = [];

  constructor(readonly subject: Subject) {}

  /** Takes the verdict on the next seed. */
  add(verdict: RunVerdict): void {
    const { seed, coverage, unseenUnits: unseen = [] } = verdict;
    this.unseenUnits =
      this.runs === 0 ? unseen : this.unseenUnits.filter((unit) => unseen.includes(unit));
    for (const text of verdict.standIns ?? []) this.standIns.add(text);
    this.runs++;
    this.events += verdict.events;
    this.simulated += verdict.at;
    this.#measured.push(...verdict.measured);
    countEach(this.situations, verdict.reached);
    if (verdict.undecided) this.undecidedSeeds.push(seed);
    if (verdict.failed) {
      this.failedSeeds.push(seed);
      this.firstFailed ??= verdict;
    }
    this.doubts ??= verdict.doubts ?? null;
    if (verdict.tested !== undefined) this.tested = addTested(this.tested, verdict.tested);
    if (coverage === undefined) return;
    countEach(this.reached, coverage.reached);
    for (const [unit, isLoaded] of coverage.units) {
      this.units.set(unit, isLoaded || this.units.get(unit) === true);
    }
    for (const word of coverage.words) this.words.add(word);
    this.started ||= coverage.started;
  }

  /** Measured values, for each expectation in the order of the file. */
  get measures(): MeasureSummary[] {
    return summarize(this.#measured);
  }
}

function countEach<Key>(counts: Map<Key, number>, keys: readonly Key[]): void {
  for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1);
}

function summarize(measured: readonly Measurement[]): MeasureSummary[] {
  const lines = [...new Set(measured.map(({ line }) => line))].sort((a, b) => a - b);
  return lines.flatMap((line): MeasureSummary[] => {
    const of = measured.filter((each) => each.line === line);
    const values = of.map(({ value }) => value).sort((a, b) => a - b);
    const [first] = of;
    const [least] = values;
    const median = values[Math.floor((values.length - 1) / 2)];
    const most = values.at(-1);
    if (first === undefined || least === undefined) return [];
    return [{ line, kind: first.kind, least, median: median ?? least, most: most ?? least }];
  });
}
