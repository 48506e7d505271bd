import type { Micros } from "../../../core/kernel/index.js";
import { writeFault } from "../../../sim/faults/index.js";
import type { Runner, RunVerdict } from "../../../sim/runs/index.js";
import type { FaultPlan, Scenario } from "../../../sim/scenario/index.js";
import { ScenarioText } from "./scenario-text.js";

/** A scenario file, from which a smaller one is made. */
export interface ScenarioSource {
  readonly text: string;
  /** Reads a text as the scenario that is checked, with its variant, safeguards and bugs. Null if it is not valid. */
  readonly read: (text: string) => Scenario | null;
}

/** How a scenario is shrunk. */
export interface ScenarioLimits {
  readonly source: ScenarioSource;
  /** The faults of the failed run. */
  readonly plan: FaultPlan;
  /** Most runs. */
  readonly runsMax: number;
  /** Returns whether the time is over. */
  readonly isOver?: () => boolean;
  /** Called for each smaller scenario that still fails. */
  readonly onSmaller?: (smaller: ShrunkScenario) => void;
}

/** A smaller scenario whose run fails for the same reason. */
export interface ShrunkScenario {
  /** The scenario file, with the faults that are left. */
  readonly text: string;
  readonly scenario: Scenario;
  readonly verdict: RunVerdict;
  /** Runs that it took. */
  readonly runs: number;
}

/**
 * Shrinks the scenario of a failed run: it ends at the failure, and what is not necessary for it is left out, such as
 * hosts, clients, entries of the timeline and settings. The seed stays the same. If a deliberate bug is the cause, the
 * scenario still holds without it. Returns null if the scenario doesn't fail with its faults written out.
 *
 * @param verdict - `broken` has the reasons to keep
 */
export async function shrinkScenario(
  pool: Runner,
  limits: ScenarioLimits,
  verdict: RunVerdict,
): Promise<ShrunkScenario | null> {
  const search = new Search(pool, limits, verdict);
  if (!(await search.begin())) return null;
  await search.shorten();
  for (let changed = true; changed;) {
    changed = await search.dropParts();
    changed = (await search.dropEntries()) || changed;
    changed = (await search.dropHosts()) || changed;
  }
  await search.shorten();
  return search.best;
}

/** Parts that don't change the run, or not up to the failure. */
const NOTES = [
  "counterfactual",
  "variants",
  "sometimes",
  "about",
  "source",
  "assumptions",
  "expect",
] as const;

/** Parts that may not matter for a failure, in the order in which they are left out. */
const PARTS = [
  "timeline",
  "operators",
  "clients",
  "probe",
  "users",
  "update",
  "containers",
  "units",
  "processes",
  "releases",
  "fleet",
  "network",
  "start",
] as const;

/** Lists whose entries are left out one by one. */
const LISTS = [["faults", "plan"], ["expect"], ["timeline"], ["operators"], ["clients"]] as const;

class Search {
  best: ShrunkScenario | null = null;
  readonly #pool: Runner;
  readonly #limits: ScenarioLimits;
  readonly #verdict: RunVerdict;
  /** Whether the failure shows only when the run ends, as that of a client's history. */
  readonly #isFoundAtEnd: boolean;
  /** Whether the scenario holds without its deliberate bugs. */
  #isByBug = false;
  /** The text of `best`. */
  #text = new ScenarioText("");
  #runs = 0;

  constructor(pool: Runner, limits: ScenarioLimits, verdict: RunVerdict) {
    this.#pool = pool;
    this.#limits = limits;
    this.#verdict = verdict;
    const { duration = 0 } = limits.source.read(limits.source.text) ?? {};
    this.#isFoundAtEnd = verdict.at >= duration;
  }

  /** Writes the faults of the run into the scenario. */
  async begin(): Promise<boolean> {
    const { source, plan } = this.#limits;
    const scenario = source.read(source.text);
    if (scenario === null) return false;
    const faults = plan.faults.map((fault) => writeFault(scenario, fault));
    if (!(await this.#tryEach([new ScenarioText(source.text).withFaults(faults)]))) return false;
    const planned = this.best?.scenario ?? scenario;
    this.#isByBug = planned.bugs.length > 0 && !(await this.#failsWithoutBugs(planned));
    return true;
  }

  /**
   * Whether more than notes and faults can be left out. An expectation fails as soon as its own subject is missing, so only
   * a run without the bug shows what else belongs to it.
   */
  get #canDrop(): boolean {
    return this.#isByBug || this.#verdict.broken.some((name) => !name.includes(" "));
  }

  /** Ends the run at the failure. One that is found only when the run ends is looked for in shorter runs. */
  async shorten(): Promise<void> {
    const { best } = this;
    if (best === null) return;
    if (!this.#isFoundAtEnd) {
      const { at } = best.verdict;
      const end = Math.min(Math.ceil(at / MILLISECOND) * MILLISECOND, best.scenario.duration);
      const shorter = this.#text.upTo(end);
      await this.#tryEach([shorter?.without(["expect"]) ?? shorter, shorter]);
      return;
    }
    for (let shorter = true; shorter;) {
      const length = this.best?.scenario.duration ?? 0;
      shorter = await this.#tryEach(
        [0.25, 0.5, 0.75, 0.9].map((part) => this.#text.upTo(rounded(length * part))),
      );
    }
  }

  /** Leaves out whole parts of the scenario. */
  async dropParts(): Promise<boolean> {
    const without = (text: ScenarioText, key: string) => text.without([key]) ?? text;
    let changed = await this.#tryEach([NOTES.reduce(without, this.#text)]);
    for (const key of this.#canDrop ? [...NOTES, ...PARTS] : NOTES) {
      changed = (await this.#tryEach([this.#text.without([key])])) || changed;
    }
    return changed;
  }

  /** Leaves out entries of lists: half of them at a time, then fewer. */
  async dropEntries(): Promise<boolean> {
    let changed = false;
    for (const list of this.#canDrop ? LISTS : LISTS.slice(0, 2)) {
      for (let size = Math.ceil(this.#text.lengthOf(list) / 2); size >= 1;) {
        const length = this.#text.lengthOf(list);
        const parts = Array.from({ length: Math.ceil(length / size) }, (_, i) => i * size);
        const less = parts.map((from) => this.#text.withoutEntries(list, from, from + size));
        if (await this.#tryEach(less)) changed = true;
        else size = size === 1 ? 0 : Math.ceil(size / 2);
      }
    }
    return changed;
  }

  /** Leaves out hosts, the last ones first. */
  async dropHosts(): Promise<boolean> {
    let changed = false;
    while (this.#canDrop && (await this.#tryEach(this.#withoutHosts()))) changed = true;
    return changed;
  }

  #withoutHosts(): readonly (ScenarioText | null)[] {
    const names = this.best?.scenario.hosts.map(({ name }) => name) ?? [];
    return names.reverse().map((name) => this.#text.withoutHost(name));
  }

  /** Tries smaller scenarios in this order, and keeps the first that still fails. Returns whether there is one. */
  async #tryEach(candidates: readonly (ScenarioText | null)[]): Promise<boolean> {
    const { size } = this.#pool;
    for (let i = 0; i < candidates.length; i += size) {
      const tried = candidates.slice(i, i + size).map((candidate) => this.#run(candidate));
      for (const found of await Promise.all(tried)) {
        if (found === null) continue;
        this.#text = new ScenarioText(found.text);
        this.best = found;
        this.#limits.onSmaller?.(found);
        return true;
      }
    }
    return false;
  }

  async #run(candidate: ScenarioText | null): Promise<ShrunkScenario | null> {
    const { source, runsMax, isOver } = this.#limits;
    if (candidate === null || candidate.text === this.#text.text) return null;
    if (this.#runs >= runsMax || isOver?.() === true) return null;
    const scenario = source.read(candidate.text);
    if (scenario === null) return null;
    const runs = ++this.#runs;
    const run = await this.#judge(scenario);
    if (run.broken.length === 0) return null;
    if (this.#isByBug && (await this.#failsWithoutBugs(scenario))) return null;
    return { text: candidate.text, scenario, verdict: run, runs };
  }

  async #failsWithoutBugs(scenario: Scenario): Promise<boolean> {
    const { broken } = await this.#judge({ ...scenario, bugs: [] });
    return broken.length > 0;
  }

  /** Runs a scenario up to the failure. `broken` has only the reasons to keep. */
  async #judge(scenario: Scenario): Promise<RunVerdict> {
    const { seed, broken: reasons } = this.#verdict;
    const until = this.#isFoundAtEnd ? null : scenario.duration;
    const run = await this.#pool.run({
      scenario,
      seed,
      plan: null,
      ends: reasons,
      until,
    });
    return { ...run, broken: run.broken.filter((name) => reasons.includes(name)) };
  }
}

const MILLISECOND: Micros = 1_000;
const SECOND: Micros = 1_000_000;

/** In whole seconds, or in ms for short runs. */
function rounded(duration: number): Micros {
  const unit = duration >= 2 * SECOND ? SECOND : MILLISECOND;
  return Math.max(1, Math.ceil(duration / unit)) * unit;
}
