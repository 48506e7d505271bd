import { type Fault, type FaultPlan, faultPlan, faultRow } from "../scenario/index.js";

/** Returns whether a run with this plan still fails for the same reason. */
export type StillFails = (plan: FaultPlan) => boolean | Promise<boolean>;

/** Options of `shrinkFaultPlan`. */
export interface ShrinkOptions {
  /** Most runs. */
  readonly runsMax: number;
  /** Number of runs that may be in progress at once. Default: 1. */
  readonly parallel?: number;
  /** Returns whether the time is over; then no more runs are made. */
  readonly isOver?: () => boolean;
  /**
   * Whether the failure depends on what programs happen to do at that moment, which every earlier fault changes. Then
   * single faults are also tried a little earlier, and the last runs are kept for dropping faults.
   */
  readonly isTimingSensitive?: boolean;
  /** Whether a fault may lose its `aim`, and so strike the host that it was drawn with. Default: each may. */
  readonly mayLoseAim?: (fault: Fault) => boolean;
  /** No fault is made shorter than this, in µs. Default: 1 ms. */
  readonly durationMin?: number | undefined;
  /** Called for each smaller plan that still fails. */
  readonly onSmaller?: (plan: FaultPlan, runs: number) => void;
}

/** The result of `shrinkFaultPlan`. */
export interface Shrunk {
  /** The smallest plan that was found to fail. */
  readonly plan: FaultPlan;
  /** Number of runs that it took. */
  readonly runs: number;
  /** The number of faults in the original plan. */
  readonly faultsBefore: number;
  /** The number of faults in `plan`. */
  readonly faultsAfter: number;
  /** Total duration of the faults, in µs. */
  readonly durationBefore: number;
  /** The same for `plan`. */
  readonly durationAfter: number;
  /** Whether every fault is necessary: the run was tried without each of them and did not fail. */
  readonly minimal: boolean;
  /** Present if the plan is one simple fault that does not come from the original plan. */
  readonly replaced?: true;
}

/**
 * Shrinks a fault plan that makes a run fail. First it drops faults (delta debugging, `ddmin`, Zeller &
 * Hildebrandt 2002), then it makes the others shorter and simpler. The result was run and failed; the
 * original plan is assumed to fail.
 */
export async function shrinkFaultPlan(
  plan: FaultPlan,
  stillFails: StillFails,
  options: ShrinkOptions,
): Promise<Shrunk> {
  const search = new Search(plan, stillFails, options);
  await search.dropFaults();
  const isSensitive = options.isTimingSensitive === true;
  if (isSensitive) await search.tryAlone();
  await search.simplifyFaults(isSensitive ? 2 * search.plan.faults.length : 0);
  // A simpler fault may have made another one unnecessary.
  const minimal = await search.dropEach();
  return shrunkPlan(plan, search.plan, search.runs, minimal);
}

/** Compares a smaller plan with the original one. */
export function shrunkPlan(
  before: FaultPlan,
  plan: FaultPlan,
  runs: number,
  minimal: boolean,
): Shrunk {
  return {
    plan,
    runs,
    faultsBefore: before.faults.length,
    faultsAfter: plan.faults.length,
    durationBefore: total(before),
    durationAfter: total(plan),
    minimal,
  };
}

class Search {
  plan: FaultPlan;
  runs = 0;
  readonly #stillFails: StillFails;
  readonly #options: ShrinkOptions;
  readonly #begun = new Map<string, Promise<boolean>>();
  /** The plans whose result was needed. Those that only ran ahead use none of the runs. */
  readonly #asked = new Set<string>();

  constructor(plan: FaultPlan, stillFails: StillFails, options: ShrinkOptions) {
    this.plan = plan;
    this.#stillFails = stillFails;
    this.#options = options;
    this.#begun.set(JSON.stringify(plan.faults), Promise.resolve(true));
    this.#asked.add(JSON.stringify(plan.faults));
  }

  get #spent(): boolean {
    return this.runs >= this.#options.runsMax || this.#options.isOver?.() === true;
  }

  /**
   * Tries smaller plans in this order, and keeps the first that still fails. Returns its position; -1 if none fails, and
   * null if no runs are left to tell. The result does not depend on how many run at once.
   */
  async #tryEach(candidates: readonly (readonly Fault[])[]): Promise<number | null> {
    const plans = candidates.map((faults) => faultPlan(faults));
    const { parallel = 1 } = this.#options;
    for (const [position, plan] of plans.entries()) {
      const fails = this.#fails(plan);
      if (fails === null) return null;
      for (const later of this.#spent ? [] : plans.slice(position + 1, position + parallel)) {
        // Its error counts when its result is needed.
        this.#begin(later).catch(() => {});
      }
      if (!(await fails)) continue;
      this.plan = plan;
      this.#options.onSmaller?.(plan, this.runs);
      return position;
    }
    return -1;
  }

  /** Whether a run with this plan fails; null if it has not run, and no runs are left. */
  #fails(plan: FaultPlan): Promise<boolean> | null {
    const key = JSON.stringify(plan.faults);
    if (!this.#asked.has(key)) {
      if (this.#spent) return null;
      this.#asked.add(key);
      this.runs++;
    }
    return this.#begin(plan);
  }

  #begin(plan: FaultPlan): Promise<boolean> {
    const key = JSON.stringify(plan.faults);
    return this.#begun.getOrInsertComputed(key, () => Promise.resolve(this.#stillFails(plan)));
  }

  /** Drops smaller and smaller parts of the plan. Starts with all of it, as some failures need no fault. */
  async dropFaults(): Promise<void> {
    if (this.plan.faults.length === 0 || (await this.#tryEach([[]])) === 0) return;
    let parts = 2;
    while (this.plan.faults.length >= 2 && !this.#spent) {
      const { faults } = this.plan;
      parts = Math.min(parts, faults.length);
      const dropped = await this.#dropOnePart(faults, parts);
      if (dropped) parts = Math.max(parts - 1, 2);
      else if (parts === faults.length) return;
      else parts *= 2;
    }
  }

  async #dropOnePart(faults: readonly Fault[], parts: number): Promise<boolean> {
    const rests = Array.from({ length: parts }, (_, part) => {
      const from = Math.floor((part * faults.length) / parts);
      const until = Math.floor(((part + 1) * faults.length) / parts);
      return faults.filter((__, i) => i < from || i >= until);
    });
    return ((await this.#tryEach(rests)) ?? -1) >= 0;
  }

  /** Drops single faults while the run still fails. Returns whether each remaining one is necessary. */
  async dropEach(): Promise<boolean> {
    while (this.plan.faults.length > 0) {
      const { faults } = this.plan;
      const dropped = await this.#tryEach(faults.map((_, i) => faults.filter((__, j) => j !== i)));
      if (dropped === null) return false;
      if (dropped < 0) return true;
    }
    return true;
  }

  /** Tries each of the last faults alone, at its time, a little earlier, and at the time of the first one. */
  async tryAlone(): Promise<void> {
    if (this.plan.faults.length < 2) return;
    const last = this.plan.faults.slice(-ALONE_MAX).reverse();
    const moved = EARLIER.flatMap((by) => last.map((fault) => ({ ...fault, at: fault.at - by })));
    const first = last.map((fault) => ({ ...fault, at: this.plan.faults[0]?.at ?? 0 }));
    await this.#tryEach([...moved, ...first].filter(({ at }) => at >= 0).map((fault) => [fault]));
  }

  /** @param reserve - runs to leave */
  async simplifyFaults(reserve: number): Promise<void> {
    const isSpent = () => this.#spent || this.runs + reserve >= this.#options.runsMax;
    let changed = true;
    while (changed && !isSpent()) {
      changed = false;
      for (const { id } of this.plan.faults) {
        for (let again = true; again && !isSpent();) {
          again = await this.#simplifyOnce(id);
          changed ||= again;
        }
      }
    }
  }

  async #simplifyOnce(id: number): Promise<boolean> {
    const fault = this.plan.faults.find((each) => each.id === id);
    if (fault === undefined) return false;
    const others = this.plan.faults.filter((each) => each.id !== id);
    const mayLoseAim = this.#options.mayLoseAim?.(fault) ?? true;
    const plainer = plainerFaults(fault, mayLoseAim, this.#options.durationMin).map((each) => [
      ...others,
      each,
    ]);
    // The others may only bring about the step that this one waits for.
    const { when, ...timed } = fault;
    const alone = when !== undefined && others.length > 0 ? [[timed as Fault]] : [];
    return ((await this.#tryEach([...alone, ...plainer])) ?? -1) >= 0;
  }
}

const SECOND = 1_000_000;

const ALONE_MAX = 3;
const EARLIER = [0, SECOND, 2 * SECOND];

/** Returns simpler versions of a fault, the simplest first. */
export function plainerFaults(fault: Fault, mayLoseAim: boolean, durationMin = 1_000): Fault[] {
  const { on, parameters, shrinks, isGracePeriod } = faultRow(fault);
  const durations = isGracePeriod ? [] : shorter(fault.duration, durationMin);
  const plainer: Fault[] = durations.map((duration) => ({ ...fault, duration }));
  if (fault.aim !== undefined && mayLoseAim) {
    const { aim: _, ...plain } = fault;
    plainer.push(plain);
  }
  if (fault.when?.wait) plainer.push({ ...fault, when: { ...fault.when, wait: 0 } });
  for (const name of shrinks) {
    const values = parameters[name]?.simpler?.(Reflect.get(fault, name)) ?? [];
    for (const value of values) plainer.push({ ...fault, [name]: value });
  }
  for (const where of on.simpler?.(fault) ?? []) plainer.push({ ...fault, ...where });
  const rounded = Math.floor(fault.at / SECOND) * SECOND;
  if (rounded !== fault.at) plainer.push({ ...fault, at: rounded });
  return plainer;
}

/** Returns half the duration, if possible in whole seconds, and the duration in whole seconds. */
function shorter(duration: number, min: number): number[] {
  const half = Math.floor(duration / 2);
  const whole = Math.floor(half / SECOND) * SECOND;
  const tidy = Math.floor(duration / SECOND) * SECOND;
  const lengths = [whole > 0 ? whole : half, tidy];
  return lengths.filter((length) => length >= min && length < duration);
}

function total(plan: FaultPlan): number {
  return plan.faults.reduce((sum, fault) => sum + fault.duration, 0);
}
