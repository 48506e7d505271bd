/**
 * Shrinks the faults that a nemesis has made. There are dozens, and dropping one changes all that follows it, such as who leads. So
 * plain delta debugging soon gets stuck. This search tries many smaller plans in which the later faults float: each waits for its
 * kind of step on any host. A plan that fails is recorded again, with the hosts and times at which its faults have struck.
 */
import {
  chance,
  createGenerator,
  type Generator,
  MILLISECOND,
  type Micros,
  nextBelow,
  pick,
  SECOND,
} from "../../../core/kernel/index.js";
import {
  plainerFaults,
  type ShrinkOptions,
  type Shrunk,
  shrunkPlan,
} from "../../../sim/faults/index.js";
import { type Broken, type RunVerdict, sameFailure } from "../../../sim/runs/index.js";
import { drawScaled, type Fault, type FaultPlan, faultPlan } from "../../../sim/scenario/index.js";

/** The search is bounded by work, so that it has the same result on any machine. A run costs so many steps beside its own. */
const STEPS_MAX = 500_000;
const POLISH_STEPS_MAX = 150_000;
const STEPS_OF_RUN = 100;

/** With so few faults, the search gives up after so many runs for each but the first without a smaller plan. */
const FEW = 3;
const PATIENCE = 100;

/** More faults are not simplified. */
const SIMPLIFIED_MAX = 8;

/** How much longer than before the damage may take to show. */
const SLACK: Micros = 4 * SECOND;

/** A plan, and the verdict of its run. */
interface Failing {
  readonly faults: readonly Fault[];
  readonly verdict: RunVerdict;
}

export interface StrikeOptions extends Pick<ShrinkOptions, "runsMax"> {
  /** Executes the seed with a plan, up to a time or to its end. */
  run(plan: FaultPlan, until: Micros | null): Promise<RunVerdict>;
  isOver(): boolean;
  readonly onSmaller: ShrinkOptions["onSmaller"];
  /** No fault may last beyond this time, or a correct daemon could miss an `eventually`. */
  readonly calmFrom: Micros;
  /** Whether the failure shows before the end of the run. */
  readonly isEarly: boolean;
}

/** Returns the smallest failing plan that it has found, and what breaks with it. */
export async function shrinkStrikes(
  original: RunVerdict,
  options: StrikeOptions,
): Promise<{ readonly shrunk: Shrunk; readonly first: Broken | undefined }> {
  const search = new Search(original, options);
  const before = faultPlan(search.best.faults);
  await search.dropMany();
  const minimal = await search.polish();
  const { faults, verdict } = search.best;
  return {
    shrunk: shrunkPlan(before, faultPlan(faults), search.runs, minimal),
    first: verdict.first,
  };
}

class Search {
  best: Failing;
  runs = 0;
  #steps = 0;

  constructor(
    private readonly original: RunVerdict,
    private readonly options: StrikeOptions,
  ) {
    this.best = recorded(original);
  }

  #isSpent(stepsMax: number): boolean {
    return this.#steps >= stepsMax || this.runs >= this.options.runsMax || this.options.isOver();
  }

  /** Runs a plan, and keeps what has struck if it fails with no more faults. Returns whether it does. */
  async #attempt(faults: readonly Fault[]): Promise<boolean> {
    const { original, options, best } = this;
    const wait = failedAt(best.verdict) - (best.faults.at(-1)?.at ?? 0) + SLACK;
    const until = Math.max(0, ...faults.map(({ at }) => at)) + wait;
    const isCut = options.isEarly && faults.length > 0;
    const verdict = await options.run(faultPlan(faults), isCut ? until : null);
    this.runs++;
    this.#steps += verdict.events + STEPS_OF_RUN;
    if (!sameFailure(verdict, original)) return false;
    const found = recorded(verdict);
    if (found.faults.some(({ at, duration }) => at + duration > options.calmFrom)) return false;
    this.best = found;
    if (found.faults.length < best.faults.length)
      options.onSmaller?.(faultPlan(found.faults), this.runs);
    return true;
  }

  async dropMany(): Promise<void> {
    const random = createGenerator(this.original.seed, "shrinking");
    if (this.best.faults.length === 0 || (await this.#attempt([]))) return;
    for (let misses = 0; !this.#isSpent(STEPS_MAX); misses++) {
      const { faults } = this.best;
      if (faults.length <= FEW && misses >= PATIENCE * (faults.length - 1)) return;
      if (await this.#attempt(drawSmaller(random, faults))) misses = 0;
    }
  }

  /** Drops single faults, and makes the others shorter and simpler. Returns whether each that is left is needed. */
  async polish(): Promise<boolean> {
    const stepsMax = this.#steps + POLISH_STEPS_MAX;
    const firstThatFails = async (plans: readonly (readonly Fault[])[]): Promise<boolean> => {
      for (const plan of plans)
        if (!this.#isSpent(stepsMax) && (await this.#attempt(plan))) return true;
      return false;
    };
    const dropEach = async (): Promise<void> => {
      const without = () => this.best.faults.map((_, i, all) => all.toSpliced(i, 1));
      while (await firstThatFails(without()));
    };
    await dropEach();
    for (const { id } of this.best.faults.length <= SIMPLIFIED_MAX ? this.best.faults : []) {
      const simpler = () =>
        this.best.faults.flatMap((fault, i, all) =>
          fault.id === id ? simplerThan(fault).map((each) => all.with(i, each)) : [],
        );
      while (await firstThatFails(simpler()));
    }
    await dropEach();
    return !this.#isSpent(stepsMax);
  }
}

/** A fault at a step keeps its time, because that chooses the step. */
const simplerThan = (fault: Fault): Fault[] =>
  plainerFaults(fault, false).filter(({ at }) => fault.kind !== "at-step" || at === fault.at);

const failedAt = ({ first, at }: RunVerdict): Micros => first?.at ?? at;

/** The faults that had begun when it failed. */
function recorded(verdict: RunVerdict): Failing {
  const { faults } = faultPlan((verdict.made ?? []).filter(({ at }) => at <= failedAt(verdict)));
  return { faults, verdict };
}

/** Drops some faults, and lets those after them float. */
function drawSmaller(random: Generator, faults: readonly Fault[]): Fault[] {
  const kept = pick(random, DROPS)(random, faults);
  const firstChanged = faults.findIndex((fault, i) => kept[i] !== fault);
  // The run stays the same up to the first fault that is gone.
  const [same, later] = [kept.slice(0, firstChanged), kept.slice(firstChanged)];
  const way = nextBelow(random, 4);
  if (way === 0) return kept;
  const earliest = same.at(-1)?.at ?? 0;
  const room = (later[0]?.at ?? earliest) - earliest;
  const shift = way === 1 ? 0 : nextBelow(random, Math.ceil(room / MILLISECOND) + 1) * MILLISECOND;
  const anyHost = chance(random, 750_000);
  const moved = later.map((fault): Fault => {
    if (fault.kind !== "at-step") return { ...fault, at: Math.max(0, fault.at - shift) };
    // Its step may come a little sooner now.
    const at = Math.max(
      0,
      fault.at - shift - drawScaled(random, { low: MILLISECOND, high: SECOND }),
    );
    const draw = chance(random, 200_000) ? nextBelow(random, 1_000) : fault.draw;
    return { ...fault, at, anyHost, draw };
  });
  return [...same, ...moved];
}

/** Faults with the same key come from one rule of the nemesis. */
const ruleOf = (fault: Fault): string =>
  fault.kind === "at-step" ? `${fault.step} ${fault.does}` : fault.kind;

const upTo = (random: Generator, most: number): number =>
  drawScaled(random, { low: 1, high: Math.max(1, most) });

/** Each drops at least one fault. */
const DROPS: readonly ((random: Generator, faults: readonly Fault[]) => Fault[])[] = [
  function beginning(random, faults) {
    return faults.slice(Math.max(1, faults.length - upTo(random, faults.length - 1)));
  },
  function stretch(random, faults) {
    return faults.toSpliced(nextBelow(random, faults.length), upTo(random, faults.length >> 1));
  },
  function lastOnes(random, faults) {
    const from = faults.length - upTo(random, faults.length);
    return faults.toSpliced(from, upTo(random, (faults.length - from) >> 1));
  },
  function rule(random, faults) {
    const dropped = ruleOf(pick(random, faults));
    return faults.filter((fault) => ruleOf(fault) !== dropped);
  },
];
