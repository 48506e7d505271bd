/** Runs the trials of a workload's steps, then the kills of its first start, and finds the shortest run that shows a failure. */

import {
  lacksNodeLines,
  limitIn,
  type RouteProgress,
  type Runner,
  type RunVerdict,
  type Subject,
  type TrialFinding,
  type TrialsResult,
  trialsIn,
  verdictOf,
  WORKS_WITHOUT_FAULTS,
} from "../../../sim/runs/index.js";
import {
  hasAllSteps,
  hasCommands,
  hasTrials,
  isWholeTrial,
  migratesAtStart,
  NO_FAULTS,
  parseTrial,
  type Scenario,
  trialOf,
  type Workload,
  withNextOnly,
  withTrial,
} from "../../../sim/scenario/index.js";
import type { ProgramLimits } from "../../programs/index.js";
import { unlessLimited } from "../../search/index.js";

/** For the trials of a write that the check of a folder has found, if that check has only a number of seeds. */
export const FOUND_WRITE_TIME_MS = 90_000;
/** The trials get so long even if the drills have used up the time. */
export const LEAST_TIME_MS = 30_000;
/** The last kill need not be the harmful one, but mostly it is one of the last. */
const SINGLE_KILLS_MAX = 3;

/** As a cause has the user's line, such as ` (db.js:14, called from app.js:3)`. */
const PLACE = / \([^ ()]+:\d+(?:, called from [^ ()]+)?\)/;

export interface WebLimits extends ProgramLimits {
  /** Called before each run of trials, with what it does. */
  readonly onTrials?: ((doing: string) => void) | undefined;
  /** Called whenever a request of a route has had its trials, with all routes, and those that have just ended. */
  readonly onRoutes?:
    | ((all: readonly RouteProgress[], ended: readonly RouteProgress[]) => void)
    | undefined;
}

/** What the trials of a check have found. */
export interface Trials {
  /** The run that decides, and the subject that repeats it. */
  readonly verdict: RunVerdict;
  readonly subject: Subject;
  /** Of all runs together; absent if the servers have not worked. */
  readonly result?: TrialsResult | undefined;
  /** Why the trials say nothing, although the servers work. */
  readonly limit?: string | undefined;
  /** Whether trials were left because the service did not recover from an accepted finding. */
  readonly isCutShort?: boolean | undefined;
  /** Whether the whole sweep was asked for in a check that has only trials. */
  readonly dropsSweep?: boolean | undefined;
}

export type Run = (trial: string, extras?: Partial<Workload>) => Promise<Trials>;

/** Null if the check has trials. The check of a folder tries the HTTP write that it has found. */
export function whyNoTrials(
  scenario: Scenario,
  { sweeps, alwaysDrills }: WebLimits,
): string | null {
  if (scenario.workload === undefined) return "the check has no client";
  const { trial, steps, write, maxWrites } = scenario.workload;
  if (trial !== undefined || (steps !== undefined && sweeps === true)) return null;
  if (alwaysDrills !== true) {
    const takesSteps =
      hasCommands(scenario) || !scenario.programs?.some(({ container }) => container);
    return takesSteps ? "no --step is given" : "this kind of input takes no --step";
  }
  if (!/^\w+ +\//.test(write)) return "the write is no HTTP request";
  return maxWrites === undefined ? null : "a page or a rate limit leaves no room for them";
}

/** The real time for the trials, from the beginning of the check. Only `--for` limits those that the user has chosen. */
function timeMsOf(scenario: Scenario, { timeMs, hasUsualTime }: WebLimits): number {
  const trial = trialOf(scenario);
  if (trial === undefined && scenario.workload?.steps === undefined)
    return timeMs ?? FOUND_WRITE_TIME_MS;
  if (hasUsualTime || (trial !== undefined && !hasAllSteps(trial))) return Infinity;
  return timeMs ?? Infinity;
}

const OF_FIRST_VERSION =
  "the trials have run on the first version, and not on that of --upgrade-to";

/** A single program, or a Procfile in a rehearsal, gets its next version only in a seed. */
function keepsFirstVersion(scenario: Scenario): boolean {
  const { procfile, timeline } = withNextOnly(scenario);
  return (
    procfile?.next !== undefined || timeline.some(({ action }) => action.kind === "upgrade-program")
  );
}

/** Makes single runs of a subject's trials. */
export const runOf =
  (runner: Runner, given: Subject, { from: seed = 1, signal, wholeSweep }: WebLimits): Run =>
  async (trial, extras) => {
    const subject = { ...given, scenario: withNextOnly(withTrial(given.scenario, trial)) };
    const { workload } = subject.scenario;
    const scenario = { ...subject.scenario, workload: workload && { ...workload, ...extras } };
    const verdict = await runner.run(
      { ...subject, scenario, seed, plan: NO_FAULTS, ends: "failure" },
      signal,
    );
    const result = trialsIn(verdict.audit);
    const isOfFirst = parseTrial(trial).kind !== "upgrade" && keepsFirstVersion(given.scenario);
    return {
      subject,
      verdict: unlessLimited(verdict, scenario),
      result:
        result && isOfFirst ? { ...result, gaps: [...result.gaps, OF_FIRST_VERSION] } : result,
      limit: limitIn(verdict.audit),
      dropsSweep: wholeSweep && isWholeTrial(trialOf(given.scenario)),
    };
  };

/** `runMs` is about the real time that one start of the servers has taken. A failure for which `takesAccepted` is true does not count. */
export async function runTrials(
  runner: Runner,
  given: Subject,
  limits: WebLimits,
  { beganMs, runMs }: { readonly beganMs: number; readonly runMs: number },
  takesAccepted: (finding: TrialFinding) => boolean = () => false,
): Promise<Trials> {
  const { from: seed = 1, exploration } = limits;
  const keepsGoing = limits.accepted?.length ? true : limits.keepGoing;
  const timeMs = timeMsOf(given.scenario, limits);
  // Trials find more than a seed, with fewer starts. So unless the user has set a time, a slow start does not use up theirs.
  const leastMs = limits.hasUsualTime ? runMs + LEAST_TIME_MS : Math.min(timeMs, LEAST_TIME_MS);
  const deadlineMs = Math.max(beganMs + timeMs, Date.now() + leastMs);
  const runWhole = runOf(runner, given, limits);
  const run: Run = async (...choice) => withoutAccepted(await runWhole(...choice), takesAccepted);
  const { trial: chosen = "all", steps } = given.scenario.workload ?? {};
  const isTimed = timeMs !== Infinity;
  const purpose = { kind: "trials", keepsGoing, ...(isTimed && { deadlineMs }) } as const;
  if (steps === undefined && isTimed && Date.now() + runMs > deadlineMs)
    return {
      subject: given,
      verdict: verdictOf(seed, null),
      limit: "the check had no time left; give more with --for",
    };
  const suppliablePorts = hasTrials(given.scenario) ? exploration?.suppliablePorts : undefined;
  const isWhole = hasAllSteps(parseTrial(chosen));
  const skipsHealing = isWhole && !keepsGoing;
  limits.onTrials?.("interrupting each statement of the requests");
  let all = await run(chosen, { purpose: { ...purpose, skipsHealing }, suppliablePorts });
  if (!isWhole) return all;
  if (all.verdict.first?.trial !== undefined) {
    const alone = (await withoutFaults(all, run, limits)) ?? (await failingAlone(all, run, limits));
    if (alone !== null) return alone;
    limits.onTrials?.("interrupting each statement again, and waiting longer");
    if (skipsHealing) all = await run(chosen, { purpose });
  }
  if (all.verdict.failed) return upToFailure(all);
  all = (await withoutFaults(all, run, limits)) ?? withEarlierTrials(all);
  const mayMigrate =
    all.result?.writesAtStart ?? (steps === undefined && migratesAtStart(given.scenario));
  if (all.result === undefined || all.limit !== undefined || !mayMigrate) return all;
  if (isTimed && Date.now() > deadlineMs)
    return { ...all, result: { ...all.result, start: { kills: 0, left: 1 } } };
  limits.onTrials?.("killing the first start");
  const start = await run("start", { purpose });
  const told = (await failingAlone(start, run, limits)) ?? upToFailure(start);
  const { failures = [], warnings = [] } = told.result ?? {};
  const result = {
    ...all.result,
    start: start.result?.start,
    failures,
    warnings: [...all.result.warnings, ...warnings],
  };
  const isOpen = told.verdict.doubts || (steps !== undefined && told.limit !== undefined);
  return { ...(told.verdict.failed || isOpen ? told : all), result };
}

/** The next failure takes the place of an accepted one. */
export function withoutAccepted(
  whole: Trials,
  takesAccepted: (finding: TrialFinding) => boolean,
): Trials {
  const { result, verdict } = whole;
  const { first, ...withoutFirst } = verdict;
  if (result === undefined || first?.trial === undefined) return whole;
  const failures = result.failures.filter((finding) => !takesAccepted(finding));
  if (failures.length === result.failures.length) return whole;
  const [next] = failures;
  if (next !== undefined)
    return {
      ...whole,
      result: { ...result, failures },
      verdict: { ...verdict, first: { ...first, trial: next, detail: next.what } },
    };
  const isCutShort = result.left > 0 && result.failures.some(({ staysDown }) => staysDown);
  return {
    ...whole,
    isCutShort,
    result: { ...result, failures, left: isCutShort ? 0 : result.left },
    verdict: { ...withoutFirst, failed: false, broken: [] },
  };
}

/** Null unless a service that has not recovered does the same after as many requests without any fault. */
async function withoutFaults(
  { result }: Trials,
  run: Run,
  { onTrials }: WebLimits,
): Promise<Trials | null> {
  const finding = result?.failures[0] ?? result?.warnings.find(({ executions }) => executions);
  if (result === undefined || finding?.executions === undefined) return null;
  onTrials?.("sending as many requests without faults");
  const calm = await run(finding.trial, {
    purpose: { kind: "trials", calmExecutions: finding.executions },
  });
  if (calm.limit === undefined) return null;
  const warnings = result.warnings.filter((each) => each !== finding);
  return { ...calm, result: { ...result, failures: [], warnings } };
}

/** A service that has not recovered got no second try, so its warning may need what the earlier trials have left behind. */
function withEarlierTrials(whole: Trials): Trials {
  const { result } = whole;
  const warnings = (result?.warnings ?? []).map((each) =>
    each.executions === undefined || each.trial === "1"
      ? each
      : { ...each, trial: `1-${each.trial}` },
  );
  return result === undefined ? whole : { ...whole, result: { ...result, warnings } };
}

/** Earlier trials leave data and leaks behind, so a single trial is printed only if it has failed alone. */
async function failingAlone(
  { result }: Trials,
  run: Run,
  { onTrials }: WebLimits,
): Promise<Trials | null> {
  const [failure, ...further] = result?.failures ?? [];
  if (result === undefined || failure === undefined) return null;
  const failed = parseTrial(failure.trial);
  if (failed.kind !== "steps" && failed.kind !== "start")
    throw new Error(`a run of steps has failed in the trial ${failure.trial}`);
  const { first, last } = failed.range;
  const prefix = failed.kind === "start" ? "start:" : "";
  const length = Math.min(SINGLE_KILLS_MAX, last - first + 1);
  for (const trial of Array.from({ length }, (_, i) => `${prefix}${last - i}`)) {
    onTrials?.(`running trial ${trial} alone`);
    const alone = await withNodeLines(await run(trial), trial, run);
    const [own] = alone.result?.failures ?? [];
    if (own?.what === failure.what)
      return { ...alone, result: { ...result, failures: [own, ...further] } };
  }
  return null;
}

/** The script that names the lines of a real Node changes the run. So its line counts only if the same statement fails in the same way. */
export async function withNodeLines(alone: Trials, trial: string, run: Run): Promise<Trials> {
  const { result, verdict } = alone;
  const { first, audit } = verdict;
  if (!lacksNodeLines(audit) || result === undefined || first?.trial === undefined) return alone;
  const { what, cause } = first.trial;
  const [again] = (await run(trial, { findsNodeLines: true })).result?.failures ?? [];
  if (again?.what !== what || again.cause.replace(PLACE, "") !== cause) return alone;
  const finding = { ...first.trial, cause: again.cause };
  return {
    ...alone,
    result: { ...result, failures: result.failures.with(0, finding) },
    verdict: { ...verdict, first: { ...first, trial: finding } },
  };
}

/** Names the trials that have run, because a deadline may have ended them. */
function upToFailure(whole: Trials): Trials {
  const { subject, result } = whole;
  const [failure] = result?.failures ?? [];
  if (result === undefined || failure === undefined) return whole;
  const trial = result.last === undefined ? failure.trial : `1-${result.last}`;
  return { ...whole, subject: { ...subject, scenario: withTrial(subject.scenario, trial) } };
}

/** Trials in which the servers have not worked, or that say nothing, leave the check without a verdict. */
export function withDoubts({ verdict }: Trials): RunVerdict {
  const { seed, first, events, tested, audit } = verdict;
  if (first?.name !== WORKS_WITHOUT_FAULTS && first?.name !== "program-loop") return verdict;
  const doubts = { difference: null, untested: first.detail.split("\n") };
  return {
    ...verdictOf(seed, null),
    events,
    ...(tested && { tested }),
    ...(audit && { audit }),
    doubts,
  };
}
