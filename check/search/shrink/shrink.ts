import { type Micros, SECOND } from "../../../core/kernel/index.js";
import {
  drawFaultPlan,
  faultFlag,
  type Shrunk,
  SIMPLE_FAULTS_MAX,
  shrinkFaultPlan,
  shrunkPlan,
  simpleFaults,
} from "../../../sim/faults/index.js";
import type { Broken, Runner, RunTask, Subject } from "../../../sim/runs/index.js";
import { type RunVerdict, sameFailure, verdictOf } from "../../../sim/runs/index.js";
import {
  type Fault,
  type FaultPlan,
  type FileSystem,
  faultPlan,
  NO_FAULTS,
  type Scenario,
  settle,
  writeDuration,
} from "../../../sim/scenario/index.js";
import { unlessAborted } from "../interruption.js";
import { recordMade } from "./moves.js";
import { shrinkStrikes } from "./strikes.js";

/** A seed that failed, with a smaller fault plan that still fails. */
export interface ShrunkFailure {
  /** The verdict with all faults of the seed. */
  readonly verdict: RunVerdict;
  /** Fault plan of the seed. */
  readonly drawn: FaultPlan;
  /** The smaller plan, and what it took to find it. */
  readonly shrunk: Shrunk;
  /** What breaks with the smaller plan, and when. That may be at another time than in `verdict`. */
  readonly first: Broken;
  /** Flags that reproduce the run with the smaller plan: `--seed 3 --faults 1,4`. */
  readonly flags: string;
  /** Those on which this run fails, its own first. Absent if they cannot matter. */
  readonly fileSystems?: readonly FileSystem[] | undefined;
  /** When the client of the smaller run stops writing, as with `--audit-at`. Absent if that run has the whole length. */
  readonly auditAt?: Micros | undefined;
  /** The name of its drill. */
  readonly drill?: string;
}

/** How a failure is shrunk. */
export interface ShrinkLimits {
  /** Most runs for shrinking. Default: 400, and 55 with programs. */
  readonly shrinkRunsMax?: number | undefined;
  /** Most time for shrinking, in ms. Default: 30 s, and 5 minutes with programs. */
  readonly shrinkMs?: number | undefined;
  /** Called for each smaller fault plan that still fails. */
  readonly onSmaller?: ((plan: FaultPlan, runs: number) => void) | undefined;
  /** Ends the search at once, with the smallest plan so far. */
  readonly signal?: AbortSignal | undefined;
}

/** A short run with one fault, without which it passes. */
export interface ShortFailure {
  readonly plan: FaultPlan;
  readonly auditAt: Micros;
  readonly verdict: RunVerdict;
}

/** What a kind of subject knows that saves runs. */
export interface ShrinkShortcuts {
  /** The subject with cheaper runs that show the same failure. */
  cheaper(subject: Subject, verdict: RunVerdict): Subject;
  /** Tries likely causes before the search. Null if none of them fails. */
  guess(
    run: Runner["run"],
    subject: Subject,
    original: RunVerdict,
    drawn: FaultPlan,
    isSpent: () => boolean,
  ): Promise<ShortFailure | null>;
  /** Faults are not made shorter than this. */
  durationMin(scenario: Scenario): Micros | undefined;
}

/**
 * Runs of programs are slow, and their failures depend on timing, so a search that is cut short tells another story. It is
 * bounded by runs, which gives the same result on any machine. Only large Go programs reach the limit of time.
 */
const BUDGETS = {
  scenario: { runs: 400, ms: 30_000 },
  programs: { runs: 50 + SIMPLE_FAULTS_MAX, ms: 300_000 },
} as const;

/** An endless loop takes seconds in each run. */
const LOOP_RUNS_MAX = 2;

/** Each run of a storm takes 100,000 steps or more. */
const STORM_RUNS_MAX = 10;

/** How much later than with all faults the violation of a program may come with fewer. */
const LATER_MAX: Micros = 10 * SECOND;

/** A failure whose fault plan was not shrunk. */
export function unshrunkFailure({ scenario }: Subject, verdict: RunVerdict): ShrunkFailure {
  const drawn = drawFaultPlan(scenario, verdict.seed);
  const shrunk = shrunkPlan(drawn, drawn, 0, drawn.faults.length === 0);
  return failureOf(scenario, verdict, drawn, shrunk, verdict.first);
}

/** A failure with one fault in place of those of its seed, which needs no shrinking. */
export function singleFaultFailure(
  { scenario }: Subject,
  verdict: RunVerdict,
  plan: FaultPlan,
): ShrunkFailure {
  return failureOf(
    scenario,
    verdict,
    drawFaultPlan(scenario, verdict.seed),
    shrunkPlan(plan, plan, 0, false),
    verdict.first,
  );
}

/** A failure whose client stops writing early. */
export function withShortRun(failure: ShrunkFailure, auditAt: Micros): ShrunkFailure {
  return { ...failure, auditAt, flags: `${failure.flags} --audit-at ${writeDuration(auditAt)}` };
}

/** Shrinks the fault plan of a failed run. The result does not depend on the size of the runner, unless the time runs out. */
export async function shrinkFailure(
  runner: Runner,
  subject: Subject,
  verdict: RunVerdict,
  { shrinkRunsMax, shrinkMs, onSmaller, signal }: ShrinkLimits,
  shortcuts?: ShrinkShortcuts,
): Promise<ShrunkFailure> {
  const { scenario } = subject;
  const { seed, broken, crash } = verdict;
  const hasPrograms = scenario.programs !== undefined;
  const budget = BUDGETS[hasPrograms ? "programs" : "scenario"];
  const runsMax = Math.min(shrinkRunsMax ?? budget.runs, affordableRuns(verdict));
  if (runsMax === 0 || shrinkMs === 0) return unshrunkFailure(subject, verdict);
  const endMs = Date.now() + (shrinkMs ?? budget.ms);
  const failedAt = verdict.first?.at ?? verdict.at;
  // What is checked at the end of a run doesn't matter if the failure shows before.
  const isEarly =
    crash === null &&
    failedAt < scenario.duration &&
    !(scenario.rehearsal && verdict.first?.kind === "eventually");
  const latest = Math.min(scenario.duration, hasPrograms ? failedAt + LATER_MAX : Infinity);
  const drawn = drawFaultPlan(scenario, seed);
  const verdicts = new Map([[keyOf(drawn), verdict]]);
  const ends = broken.length === 0 ? "complete" : broken;
  const searched = shortcuts?.cheaper(subject, verdict) ?? subject;
  const task = { ...searched, seed, ends, until: isEarly ? latest : null } as const;
  // A run that was interrupted has shown no failure, so its plan is not taken.
  const attempt: Runner["run"] = async (each) =>
    (await unlessAborted(runner.run(each, signal), { signal })) ?? verdictOf(seed, null);
  const run: Rerun = async (plan, options) => {
    const found = verdicts.get(keyOf(plan)) ?? (await attempt({ ...task, plan, ...options }));
    verdicts.set(keyOf(plan), found);
    return found;
  };
  const isOver = () => signal?.aborted === true || Date.now() >= endMs;
  let guesses = 0;
  const guess: Runner["run"] = (each) => {
    guesses++;
    return attempt(each);
  };
  const short = await shortcuts?.guess(
    guess,
    subject,
    verdict,
    drawn,
    () => isOver() || guesses >= runsMax,
  );
  if (short) {
    const { plan, auditAt } = short;
    onSmaller?.(plan, guesses);
    const failure = failureOf(
      scenario,
      verdict,
      drawn,
      shrunkPlan(drawn, plan, guesses, !signal?.aborted),
      short.verdict.first,
    );
    return withShortRun(failure, auditAt);
  }
  const nemesis = drawn.faults.find(({ kind }) => kind === "nemesis");
  if (nemesis !== undefined && verdict.made !== undefined && !verdict.tested?.steps) {
    const found = await shrinkStrikes(verdict, {
      run: (plan, until) => attempt({ ...task, plan, until }),
      runsMax: shrinkRunsMax ?? Infinity,
      isOver,
      onSmaller,
      isEarly,
      nemesis,
      calmFrom: Math.max(...drawn.faults.map(({ at, duration }) => at + duration)),
    });
    return failureOf(scenario, verdict, drawn, found.shrunk, found.first);
  }
  const runs = () => verdicts.size - 1;
  const isSpent = () => isOver() || runs() >= runsMax;
  const recorded = await recordMade(drawn, verdict, run, isSpent);
  const recordedAt = verdicts.get(keyOf(recorded))?.first?.at ?? failedAt;
  const begun = hasPrograms && isEarly ? upTo(recorded, recordedAt) : recorded;
  if (isEarly && begun.faults.length > 1) {
    const simple = await findSimplePlan(scenario, verdict, latest, run, isSpent);
    if (simple !== null) {
      onSmaller?.(simple, runs());
      const shrunk: Shrunk = {
        ...shrunkPlan(drawn, simple, runs(), !signal?.aborted),
        replaced: true,
      };
      return failureOf(scenario, verdict, drawn, shrunk, verdicts.get(keyOf(simple))?.first);
    }
  }
  // The search below begins with the run without faults, and counts that itself.
  const missed = Math.max(0, runs() - 1);
  const found = await shrinkFaultPlan(
    begun,
    async (plan) => sameFailure(await run(plan), verdict),
    {
      // V8 compiles much beside a run of programs, and runs that start ahead would slow the needed one down.
      parallel: hasPrograms ? Math.ceil(runner.size / 2) : runner.size,
      runsMax: runsMax - missed,
      isTimingSensitive: hasPrograms,
      durationMin: shortcuts?.durationMin(scenario),
      mayLoseAim: (fault) => mayLoseAim(scenario, fault),
      isOver,
      ...(onSmaller === undefined ? {} : { onSmaller }),
    },
  );
  // There may have been no time to find out that the faults after the failure don't matter.
  const endedAt = verdicts.get(keyOf(found.plan))?.at ?? failedAt;
  const plan = isEarly && found.runs > 0 ? upTo(found.plan, endedAt) : found.plan;
  const last = verdicts.get(keyOf(plan)) ?? (signal?.aborted === true ? verdict : await run(plan));
  const before = recorded === drawn || nemesis ? recorded : faultPlan(verdict.made ?? []);
  const shrunk = shrunkPlan(
    before,
    plan,
    guesses + missed + found.runs,
    found.minimal && !signal?.aborted,
  );
  return failureOf(scenario, verdict, drawn, shrunk, last.first ?? verdict.first);
}

/** Runs the seed of a failure with another plan. */
type Rerun = (
  plan: FaultPlan,
  options?: Pick<RunTask, "until" | "tracedWord">,
) => Promise<RunVerdict>;

/**
 * Looks for one simple fault with which programs violate the same property by `latest`. Dropping faults often cannot
 * find it, because an irrelevant fault changes what the programs are doing when the relevant one begins.
 */
async function findSimplePlan(
  scenario: Scenario,
  verdict: RunVerdict,
  latest: Micros,
  run: Rerun,
  isSpent: () => boolean,
): Promise<FaultPlan | null> {
  if (verdict.lastWord === undefined || isSpent()) return null;
  const calm = await run(NO_FAULTS, { tracedWord: verdict.lastWord });
  if (calm.failed) return null;
  for (const fault of simpleFaults(settle(scenario, verdict.seed), calm.traced ?? [])) {
    if (isSpent()) break;
    const plan = faultPlan([fault]);
    const until = Math.min(latest, fault.at + fault.duration + LATER_MAX);
    if (sameFailure(await run(plan, { until }), verdict)) return plan;
  }
  return null;
}

/** Limits the runs for a failure that takes long to show. */
function affordableRuns({ crash, at, broken }: RunVerdict): number {
  // Each smaller plan could hang as long as the first.
  if (crash !== null && at === 0) return 0;
  if (broken.includes("no-event-storm")) return STORM_RUNS_MAX;
  return broken.includes("program-loop") ? LOOP_RUNS_MAX : Number.POSITIVE_INFINITY;
}

function failureOf(
  scenario: Scenario,
  verdict: RunVerdict,
  drawn: FaultPlan,
  shrunk: Shrunk,
  first: Broken = UNNAMED,
): ShrunkFailure {
  const faults = faultFlag(scenario, drawn, shrunk.plan);
  const flags = [`--seed ${verdict.seed}`, ...(faults === null ? [] : [faults])].join(" ");
  return { verdict, drawn, shrunk, first, flags };
}

/** For a failed verdict that names nothing. */
const UNNAMED: Broken = { kind: "expectation", name: "the run holds", detail: "", at: 0 };

const keyOf = ({ faults }: FaultPlan): string => JSON.stringify(faults);

/** Leaves out the faults that begin after a time. The run up to then stays the same. */
function upTo({ faults }: FaultPlan, end: Micros): FaultPlan {
  return faultPlan(faults.filter(({ at }) => at <= end));
}

/** Whether the scenario allows a fault on the host that it was drawn with. An aim finds only members, and that host may be none. */
function mayLoseAim({ hosts, faults }: Scenario, fault: Fault): boolean {
  if (!("host" in fault) || hosts[fault.host]?.member === true) return true;
  const allowances = faults.kind === "budget" ? faults.budget.allowances : [];
  return allowances.some(({ kind, aims }) => kind === fault.kind && aims?.includes(null));
}
