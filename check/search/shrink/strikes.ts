/**
 * Shrinks the faults that a nemesis has made. There are dozens, and dropping one changes all that follows it, such as who leads. So
 * plain delta debugging soon gets stuck. This search tries many smaller plans in which the later faults float: each waits for its
 * kind of step on any host. A plan that fails is recorded again, with the hosts and times at which its faults have struck.
 *
 * Some failures need many faults that only set the timing. So a descent that is stuck with many begins again at another failure of
 * the same kind, which the nemesis of the seed finds much sooner than the search did.
 */
import {
  chance,
  createGenerator,
  type Generator,
  MILLISECOND,
  type Micros,
  nextBelow,
  nextBetween,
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

/** A descent ends after so many steps and runs in which it has not dropped a fifth of its faults. */
const PATIENCE = { steps: 60_000, runs: 20 } as const;

/** With so few faults, it also ends after so many runs for each but the first. */
const FEW = 3;
const RUNS_PER_FAULT = 50;

/** With more faults at its end, another descent begins, after a search of at most so many steps. */
const ENOUGH = 4;
const RESTART_STEPS = 50_000;

/** More faults are not simplified, and any other failure is likely to have fewer. */
const MANY = 8;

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
  /** That of the seed. */
  readonly nemesis: Fault;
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
  /** That of the present descent. */
  #current: Failing;
  runs = 0;
  #steps = 0;

  constructor(
    private readonly original: RunVerdict,
    private readonly options: StrikeOptions,
  ) {
    this.best = recorded(original);
    this.#current = this.best;
  }

  #isSpent(stepsMax: number): boolean {
    return this.#steps >= stepsMax || this.runs >= this.options.runsMax || this.options.isOver();
  }

  /** Runs a plan, and keeps what has struck if it fails with at most so many faults. Returns whether it does. */
  async #attempt(
    faults: readonly Fault[],
    faultsMax = this.#current.faults.length,
  ): Promise<boolean> {
    const { original, options, best } = this;
    const current = this.#current;
    const wait = failedAt(current.verdict) - (current.faults.at(-1)?.at ?? 0) + SLACK;
    const lastStarts = faults.map(
      ({ kind, at, duration }) => at + (kind === "nemesis" ? duration - SLACK / 2 : 0),
    );
    const until = Math.max(0, ...lastStarts) + wait;
    const isCut = options.isEarly && faults.length > 0;
    const verdict = await options.run(faultPlan(faults), isCut ? until : null);
    this.runs++;
    this.#steps += verdict.events + STEPS_OF_RUN;
    if (!sameFailure(verdict, original)) return false;
    const found = recorded(verdict);
    if (found.faults.some(({ at, duration }) => at + duration > options.calmFrom)) return false;
    if (found.faults.length > faultsMax) return false;
    this.#current = found;
    if (found.faults.length <= best.faults.length) this.best = found;
    if (found.faults.length < best.faults.length)
      options.onSmaller?.(faultPlan(found.faults), this.runs);
    return true;
  }

  async dropMany(): Promise<void> {
    const random = createGenerator(this.original.seed, "shrinking");
    if (this.best.faults.length === 0 || (await this.#attempt([]))) return;
    await this.#descend(random);
    while (this.best.faults.length > ENOUGH && !this.#isSpent(STEPS_MAX)) {
      await this.#restart(random);
      await this.#descend(random);
    }
    this.#current = this.best;
  }

  async #descend(random: Generator): Promise<void> {
    let gain = { faults: Infinity, runs: 0, steps: 0 };
    while (!this.#isSpent(STEPS_MAX)) {
      const { faults } = this.#current;
      if (5 * faults.length <= 4 * gain.faults)
        gain = { faults: faults.length, runs: this.runs, steps: this.#steps };
      const misses = this.runs - gain.runs;
      if (this.#steps - gain.steps >= PATIENCE.steps && misses >= PATIENCE.runs) return;
      if (faults.length <= FEW && misses >= RUNS_PER_FAULT * (faults.length - 1)) return;
      const isEnding =
        faults.length > FEW && chance(random, faults.length > MANY ? 600_000 : 250_000);
      await this.#attempt(
        isEnding
          ? drawEnding(random, faults)
          : this.#sometimesLonger(random, drawSmaller(random, faults)),
      );
    }
  }

  /** Goes on from another run with the same failure and any number of faults, or else from the best plan. */
  async #restart(random: Generator): Promise<void> {
    const stepsMax = Math.min(STEPS_MAX, this.#steps + RESTART_STEPS);
    this.#current = this.best;
    while (!this.#isSpent(stepsMax))
      if (await this.#attempt([drawShorter(random, this.options.nemesis)], Infinity)) return;
  }

  /** One long fault often does the work of several short ones. `polish` shortens it again. */
  #sometimesLonger(random: Generator, faults: readonly Fault[]): readonly Fault[] {
    if (faults.length === 0 || !chance(random, 300_000)) return faults;
    const i = nextBelow(random, faults.length);
    const fault = faults[i] as Fault;
    const longer = fault.duration * nextBetween(random, 2, 6);
    return faults.with(i, {
      ...fault,
      duration: Math.min(longer, this.options.calmFrom - fault.at),
    });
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
    for (const { id } of this.best.faults.length <= MANY ? this.best.faults : []) {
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

/** The same nemesis has the same sensitive sites, which have just found the mistake. From another start it strikes at other visits, and in a shorter time less often. */
function drawShorter(random: Generator, own: Fault): Fault {
  const isOther = own.kind === "nemesis" && chance(random, 250_000);
  return {
    ...(isOther ? { ...own, draw: nextBelow(random, 1_000_000) } : own),
    at: own.at + nextBelow(random, Math.ceil(own.duration / 16)),
    duration: nextBetween(random, Math.ceil(own.duration / 8), Math.ceil(own.duration / 2)),
  };
}

/** The last faults, with those that still last when they begin, soon after the start of the run. */
function drawEnding(random: Generator, faults: readonly Fault[]): Fault[] {
  const count = nextBetween(random, 1, Math.min(faults.length - 1, MANY + FEW));
  const from = faults.at(-count)?.at ?? 0;
  const shift = Math.max(0, from - nextBelow(random, 5_000) * MILLISECOND);
  const kept = faults.filter(
    ({ at, duration }) => at >= from || (at + duration > from && chance(random, 750_000)),
  );
  return kept.map((fault) => floating(random, fault, Math.max(0, fault.at - shift), true));
}

function floating(random: Generator, fault: Fault, at: Micros, anyHost: boolean): Fault {
  if (fault.kind !== "at-step") return { ...fault, at };
  // Its step may come a little sooner now.
  const lead = drawScaled(random, { low: MILLISECOND, high: SECOND });
  const draw = chance(random, 200_000) ? nextBelow(random, 1_000) : fault.draw;
  return { ...fault, at: Math.max(0, at - lead), anyHost, draw };
}

/** Drops some faults, and lets those after them float. */
function drawSmaller(random: Generator, faults: readonly Fault[]): Fault[] {
  const kept = pick(random, DROPS)(random, faults);
  const firstChanged = faults.findIndex((fault, i) => kept[i] !== fault);
  // The run stays the same up to the first fault that is gone.
  const [same, later] = [kept.slice(0, firstChanged), kept.slice(firstChanged)];
  const move = pick(random, MOVES);
  if (move === "none") return kept;
  const earliest = same.at(-1)?.at ?? 0;
  const first = later[0]?.at ?? earliest;
  const room = Math.ceil((first - earliest) / MILLISECOND);
  const begin =
    move === "float" ? first : earliest + upTo(random, room) * MILLISECOND * nextBelow(random, 2);
  const squeeze = move === "squeeze" ? pick(random, [2, 4, 16]) : 1;
  const anyHost = chance(random, 750_000);
  const moved = later.map((fault) =>
    floating(random, fault, begin + Math.floor((fault.at - first) / squeeze), anyHost),
  );
  return [...same, ...moved];
}

/** The later faults stay as they are, float at their times, close the gap, or also come closer to each other. */
const MOVES = ["none", "float", "close", "close", "squeeze"] as const;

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
