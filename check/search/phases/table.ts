/** The phases of a check. Each is short, and leaves its mechanism to a file beside this one. */

import { withPeers } from "../../../sim/faults/index.js";
import {
  hasOwnCode,
  type Runner,
  type RunTask,
  type RunVerdict,
  roomIn,
  type Subject,
  surveyIn,
  type TrialFinding,
} from "../../../sim/runs/index.js";
import {
  hasAllSteps,
  hasOnlyDeploy,
  hasRoutes,
  hasTrials,
  NO_FAULTS,
  trialOf,
  withMaxWrites,
  withNextOnly,
} from "../../../sim/scenario/index.js";
import { SeedLoop } from "../seeds.js";
import { Tally } from "../tally.js";
import { Accepted } from "./accepted.js";
import { differenceIn } from "./confirm.js";
import { acceptedDrillOf, hasDeploy, isBlocked, leaveOutRollbacks, runDeploy } from "./deploy.js";
import { lanesAfter, slowDrillsMs, warmUp } from "./drill-pace.js";
import { Excuser } from "./drill-warnings.js";
import {
  type Drill,
  drillsOf,
  hasKeptWrites,
  runDrills,
  seedOfDrills,
  whyNoDrills,
} from "./drills.js";
import { repeatEarlier } from "./earlier.js";
import { asSeed } from "./early-audit.js";
import { withFitterEngine } from "./engines.js";
import { onBothFileSystems } from "./file-systems.js";
import { findingOfRun, findingOfTrial, findingsOfDrills, mainFailureOf } from "./findings.js";
import { explore, exploringTask, unlessLimited, withFirstRun } from "./first-run.js";
import { unlessAborted } from "./interruption.js";
import { operatorDrillsOf } from "./operator-drills.js";
import { tryRemedies } from "./remedies.js";
import { areRoutesChosen, runRoutes } from "./routes.js";
import { addFinding, findingsAt, isDecided } from "./rows.js";
import {
  type ShrunkFailure,
  shrinkFailure,
  singleFaultFailure,
  unshrunkFailure,
  withShortRun,
} from "./shrink.js";
import type { Check, Phase } from "./state.js";
import { mayBatch, needsSweep, runSweep, type SweepFailure, sweepRunsMax } from "./sweep/index.js";
import { runTrials, whyNoTrials, withDoubts } from "./trials.js";

/** In their order. */
export const PHASES: readonly Phase[] = [
  repeatEarlierFailures,
  runWithoutFaults,
  drillUpgrade,
  drill,
  repeatBesideAccepted,
  tryRoutes,
  trySteps,
  endWithUpgrade,
  endIfLate,
  runFirstSeeds,
  sweepEarly,
  runOtherSeeds,
  findFitterEngine,
  shrinkFailures,
  tryOtherPolicies,
  drillPods,
  sweepLate,
];

/**
 * Most bugs that seeds find show in the first few, and the others are found sooner by the sweep. In batches, it is cheaper than those.
 * The bugs of replication need many seeds, and no single fault of the sweep finds them.
 */
const SEEDS_BEFORE_SWEEP = { usual: 5, withBatches: 1, withPeers: 100 } as const;

async function repeatEarlierFailures(check: Check): Promise<"ended" | undefined> {
  return check.limits.accepted?.length ? undefined : repeatKept(check);
}

/** Only the drills show which of the kept failures are accepted. */
async function repeatBesideAccepted(check: Check): Promise<"ended" | undefined> {
  return check.limits.accepted?.length ? repeatKept(check) : undefined;
}

async function repeatKept(check: Check): Promise<"ended" | undefined> {
  const { again, subjects, limits, accepted } = check;
  const { earlier = [], signal } = limits;
  if (again === null || earlier.length === 0) return undefined;
  const [subject] = subjects;
  const repeated =
    subject &&
    (await unlessAborted(repeatEarlier(again, subject, earlier, accepted, signal), limits));
  // In the wrong engine it proves nothing, and the seeds then lead to the right one.
  if (!repeated || (await withFitterEngine(repeated.tally)) !== null) return undefined;
  check.tookMs = Date.now() - check.beganMs;
  check.found = { tallies: [repeated.tally], failed: 0, failedAfterMs: check.tookMs };
  if (repeated.failure !== null) addFinding(check, 0, findingOfRun("kept", repeated.failure));
  return "ended";
}

/** Otherwise a wrong port or path would be blamed on a fault. In a suite, this run precedes the first seed of each workload. */
async function runWithoutFaults(check: Check): Promise<"ended" | undefined> {
  const { seeds, again, limits, isSearch } = check;
  if (isSearch) check.subjects = onBothFileSystems(check.subjects);
  if (!limits.hasOneSubject) return undefined;
  check.subjects = [...check.subjects];
  const [subject] = check.subjects;
  // A run of trials begins by seeing that the servers work.
  if (subject?.scenario.workload === undefined || hasTrials(subject.scenario)) return undefined;
  if (subject.scenario.pods?.next?.refusals.length) return undefined;
  const { from = 1 } = limits;
  const hasDrills = again !== null && mayDrill(check) && whyNoDrills(subject.scenario) === null;
  const hasPods = subject.scenario.pods !== undefined;
  // The seed places the pods, and a drill strikes the node that has served this run.
  const origin = { ...subject, seed: hasDrills && hasPods ? seedOfDrills(from) : from };
  const [beganMs, ended] = [Date.now(), new AbortController()];
  if (hasDrills && !hasPods)
    void warmUp(again, exploringTask(origin, limits.exploration), ended.signal);
  const verdict = await unlessAborted(
    explore(again ?? seeds, origin, limits).finally(() => ended.abort()),
    limits,
  );
  if (verdict === undefined) return undefined;
  if (limits.exploration?.beginsAgain(verdict, subject.scenario)) return "ended";
  const survey = surveyIn(verdict.audit);
  if (verdict.audit !== undefined) limits.onFirstRun?.(survey);
  // What this run has found out about the read holds for the same servers with fewer writes too.
  const limited = withMaxWrites(subject.scenario, survey.room?.maxWrites);
  const scenario = withPeers(limited, survey.peers);
  check.firstRun = { subject: { ...subject, scenario }, verdict, tookMs: Date.now() - beganMs };
  check.subjects = [check.firstRun.subject];
  return undefined;
}

const mayDrill = ({ isSearch, limits }: Check): boolean => isSearch || limits.alwaysDrills === true;

/** After an upgrade, the drills test the next version. That may use other databases, and so needs a first run of its own. */
async function firstRunOfDrills(check: Check, runner: Runner): Promise<Check["firstRun"]> {
  const { firstRun, deploy, limits } = check;
  if (firstRun === null || deploy?.result === undefined) return firstRun;
  if (whyNoDrills(firstRun.subject.scenario) !== null) return null;
  const subject = { ...firstRun.subject, scenario: withNextOnly(firstRun.subject.scenario) };
  const origin = { ...subject, seed: limits.from ?? 1 };
  const verdict = await unlessAborted(explore(runner, origin, { signal: limits.signal }), limits);
  if (verdict === undefined) return null;
  if (!verdict.failed) return { ...firstRun, subject, verdict };
  const [reason] = verdict.first?.detail.split("\n") ?? [];
  const gap = `the next version got no drills of its own, because it does not work on empty databases. ${reason}`;
  check.deploy = { ...deploy, result: { ...deploy.result, gaps: [...deploy.result.gaps, gap] } };
  return null;
}

/** Runs the drills, and adds their findings. Returns their verdicts. @param further - those that the seeds have led to */
async function runAllDrills(check: Check, further: readonly Drill[] = []): Promise<RunVerdict[]> {
  const { again, limits } = check;
  if (!mayDrill(check) || !again) return [];
  const firstRun = await firstRunOfDrills(check, again);
  const audit = firstRun?.verdict.failed === false ? firstRun.verdict.audit : undefined;
  if (!firstRun || !audit) return [];
  const { subject } = firstRun;
  const drills = [...drillsOf(subject.scenario, surveyIn(audit)), ...further];
  if (drills.length === 0) return [];
  const found = () => findingsOfDrills(subject, drills, limits.accepted);
  const [lanes, beganMs] = [lanesAfter(again, firstRun.tookMs), Date.now()];
  const onDrills = (): void => {
    limits.onDrills?.(drills, found());
    if (drills.filter(({ verdict }) => verdict).length !== 1) return;
    const slowMs = slowDrillsMs(Date.now() - beganMs, drills.length - 1, lanes);
    if (slowMs !== undefined) limits.onSlowDrills?.(slowMs);
  };
  const { excuseFor } = new Excuser(again, subject, limits);
  const options = { ...limits, lanes, excuseFor, onDrills };
  const runOpen = () => unlessAborted(runDrills(again, subject, drills, options), limits);
  await runOpen();
  if (drills.every(({ verdict }) => verdict && !verdict.doubts)) {
    drills.push(...new Accepted(limits.accepted ?? [], drills).furtherDrills(subject.scenario));
    await runOpen();
  }
  check.drills = drills;
  check.accepted = new Accepted(limits.accepted ?? [], drills);
  for (const finding of found()) addFinding(check, 0, finding);
  return drills.flatMap(({ verdict }) => verdict ?? []);
}

/** The user of manifests has asked about the rollout, so a lost node must not hide its result. */
async function drillPods(check: Check): Promise<undefined> {
  const [tally] = check.found.tallies;
  if (tally?.subject.scenario.pods === undefined || tally.doubts !== null) return;
  if (tally.firstFailed !== null || check.limits.signal?.aborted) return;
  const kills = operatorDrillsOf(tally.subject.scenario, tally.tested);
  const { doubts } = (await runAllDrills(check, kills)).find((each) => each.doubts) ?? {};
  if (doubts !== undefined) check.afterSeeds.set(tally, { doubts });
  check.tookMs = Date.now() - check.beganMs;
}

async function drill(check: Check): Promise<"ended" | Subject | undefined> {
  const { limits, firstRun } = check;
  const { subject, verdict: { audit } = {} } = firstRun ?? {};
  if (subject === undefined || audit === undefined || subject.scenario.pods) return undefined;
  const verdicts = await runAllDrills(check);
  if (verdicts.length === 0) return undefined;
  const [room] = verdicts.flatMap((each) => roomIn(each.audit) ?? []);
  if (room !== undefined && subject.scenario.workload?.maxWrites === undefined) {
    limits.onFirstRun?.({ ...surveyIn(audit), room });
    return { ...subject, scenario: withMaxWrites(subject.scenario, room.maxWrites) };
  }
  const failed = isDecided(check) ? mainFailureOf(findingsAt(check, 0))?.verdict : undefined;
  const decisive = failed ?? verdicts.find(({ doubts }) => doubts);
  if (decisive === undefined) return undefined;
  decideBy(check, subject, decisive);
  return (await findFitterEngine(check)) ?? "ended";
}

/** As with a kept failure, the run that decides the check counts as its only one. */
function decideBy(check: Check, subject: Subject, verdict: RunVerdict): void {
  const tally = new Tally(subject);
  tally.add(verdict);
  check.tookMs = Date.now() - check.beganMs;
  check.found = {
    tallies: [tally],
    failed: verdict.failed ? 0 : -1,
    failedAfterMs: verdict.failed ? check.tookMs : null,
  };
}

async function drillUpgrade(check: Check): ReturnType<Phase> {
  const [given] = check.limits.hasOneSubject ? check.subjects : [];
  if (given === undefined || !hasDeploy(given.scenario, mayDrill(check))) return undefined;
  const { scenario } = given;
  const isAll = scenario.pods !== undefined || trialOf(scenario)?.kind === "upgrade";
  return tryRequests(check, given, { isAll, isChosen: true, run: runDeploy, keptAs: "deploy" });
}

/** No seed can upgrade a Compose file, or a Procfile whose entries change. */
async function endWithUpgrade(check: Check): Promise<"ended" | undefined> {
  const [given] = check.limits.hasOneSubject ? check.subjects : [];
  const { deploy, firstRun } = check;
  if (given === undefined || !hasOnlyDeploy(given.scenario) || firstRun?.verdict.failed)
    return undefined;
  if (deploy === null) {
    if (!check.limits.signal?.aborted) return undefined;
    check.found = { ...check.found, tallies: [new Tally(given)] };
    return "ended";
  }
  check.trials ??= deploy;
  decideBy(check, deploy.subject, deploy.verdict);
  return "ended";
}

async function tryRoutes(check: Check): ReturnType<Phase> {
  const { limits } = check;
  const [given] = limits.hasOneSubject ? check.subjects : [];
  const trial = given && trialOf(given.scenario);
  const hasOnlyRoutes = trial?.kind === "routes";
  const isDue =
    trial === undefined
      ? limits.sweeps || check.deploy !== null
      : hasAllSteps(trial) || hasOnlyRoutes;
  if (given === undefined || !hasRoutes(given.scenario) || !isDue) return undefined;
  const way = { isAll: hasOnlyRoutes, isChosen: areRoutesChosen(given) };
  return tryRequests(check, given, { ...way, run: runRoutes, keptAs: "routes" });
}

async function trySteps(check: Check): ReturnType<Phase> {
  const [given] = check.limits.hasOneSubject ? check.subjects : [];
  if (given === undefined || whyNoTrials(given.scenario, check.limits) !== null) return undefined;
  const { scenario } = given;
  if (hasOnlyDeploy(scenario) && !hasTrials(scenario) && !scenario.workload?.steps)
    return undefined;
  const way = { isAll: hasTrials(scenario), isChosen: scenario.workload?.steps !== undefined };
  return tryRequests(check, given, { ...way, run: runTrials, keptAs: "trials" });
}

/** One of the ways to try requests. */
interface Way {
  readonly run: typeof runRoutes;
  readonly keptAs: "deploy" | "routes" | "trials";
  /** Whether the check has nothing else. */
  readonly isAll: boolean;
  /** Whether the user has asked for it, so that the check has no verdict without it. */
  readonly isChosen: boolean;
}

async function tryRequests(
  check: Check,
  given: Subject,
  { run, keptAs, isAll, isChosen }: Way,
): ReturnType<Phase> {
  const { again, limits, firstRun, beganMs } = check;
  if (!again || firstRun?.verdict.failed) return undefined;
  const time = { beganMs, runMs: (Date.now() - beganMs) / (check.drills.length + 1) };
  const takesAccepted = (finding: TrialFinding): boolean => {
    const name = check.accepted.nameFor(given.scenario, finding);
    if (name !== undefined) addFinding(check, 0, findingOfTrial("failure", finding, name));
    return name !== undefined;
  };
  const trials = limits.signal?.aborted
    ? undefined
    : await unlessAborted(run(again, given, limits, time, takesAccepted), limits);
  if (trials === undefined) {
    if (!isAll) return undefined;
    check.found = { ...check.found, tallies: [new Tally(given)] };
    return "ended";
  }
  // A check that has only trials has had no first run.
  const isFirst = isAll || hasTrials(given.scenario);
  if (isFirst && limits.exploration?.beginsAgain(trials.verdict, given.scenario)) return "ended";
  const verdict = withDoubts(trials);
  const isOpen = verdict.doubts !== undefined || trials.limit !== undefined;
  check[keptAs] = trials;
  if (verdict.failed)
    addFinding(
      check,
      0,
      findingOfRun("trials", singleFaultFailure(trials.subject, verdict, NO_FAULTS)),
    );
  const { failures = [], warnings = [] } = trials.result ?? {};
  for (const each of failures.slice(1)) addFinding(check, 0, findingOfTrial("failure", each));
  for (const each of warnings)
    addFinding(
      check,
      0,
      findingOfTrial("warning", each, check.accepted.nameFor(given.scenario, each, "warning")),
    );
  const hasFailed = verdict.failed || isBlocked(trials);
  if (!hasFailed && acceptedDrillOf(trials) !== undefined) leaveOutRollbacks(check, given);
  // Nobody has asked for the trials of a write that the check has found, so the seeds go on without them.
  if (!isAll && !hasFailed && !(isOpen && isChosen)) return undefined;
  check.trials = trials;
  decideBy(check, trials.subject, verdict);
  const fitter = await findFitterEngine(check);
  if (fitter !== undefined) {
    const { programs, spins } = fitter.scenario;
    return { ...given, scenario: { ...given.scenario, programs, ...(spins && { spins }) } };
  }
  return "ended";
}

/** One seed starts a slow service about as often as all drills do, so the check of a folder does not exceed its usual time for one. */
async function endIfLate(check: Check): Promise<"ended" | undefined> {
  const { limits, firstRun, drills, beganMs } = check;
  const { alwaysDrills, hasUsualTime, seeds, timeMs = Infinity } = limits;
  const isLate = hasUsualTime && seeds === undefined && Date.now() >= beganMs + timeMs;
  const kept = drills.flatMap(({ verdict }) => (hasKeptWrites(verdict) ? verdict : []));
  // Only a seed could show that writes are kept if no drill has.
  if (!alwaysDrills || !isLate || firstRun === null || kept.length === 0) return undefined;
  // Only a seed upgrades among faults.
  if (check.deploy !== null) return undefined;
  const tally = new Tally(firstRun.subject);
  for (const verdict of kept) tally.add(verdict);
  check.found = { ...check.found, tallies: [tally] };
  check.tookMs = Date.now() - beganMs;
  check.hasOnlyDrills = true;
  return "ended";
}

async function runFirstSeeds(check: Check): Promise<undefined> {
  const { seeds, again, subjects, limits, firstRun, drills } = check;
  const { from = 1, triesPrograms = false, timeMs } = limits;
  // The drills have shown that the programs repeat, at a fraction of the cost.
  const isTried = ({ scenario, seed }: RunTask) =>
    triesPrograms && hasOwnCode(scenario) && seed === from && drills.length === 0;
  const made = new Map(
    firstRun ? [[firstRun.subject.scenario, Promise.resolve(firstRun.verdict)]] : [],
  );
  const shortened: Runner = {
    size: seeds.size,
    run: (task, signal) => seeds.run(seedOf(check, task), signal),
  };
  const run = besideAccepted(check, withFirstRun(shortened, again ?? seeds, made));
  const trying: Runner = {
    size: seeds.size,
    startsCold: seeds.startsCold === true,
    run: (task, signal) =>
      run({ ...task, triesPrograms: isTried(task), hashesFailure: triesPrograms }, signal),
  };
  check.loop = new SeedLoop(trying, subjects, {
    ...limits,
    timeMs: timeMs && Math.max(1, check.beganMs + timeMs - Date.now()),
    sharesTime: (tally) => awaitsSweep(check, tally),
  });
  check.found = await check.loop.run(sweepsEarly(check) ? seedsBeforeSweep : undefined);
}

function besideAccepted(check: Check, run: Runner["run"]): Runner["run"] {
  const { again, accepted } = check;
  if (again === null) return run;
  const repeat: Runner["run"] = async (task, signal) =>
    unlessLimited(await again.run(seedOf(check, task), signal), task.scenario);
  return accepted.around(run, repeat, (finding) => addFinding(check, 0, finding));
}

/** Only a search ends its seeds early. */
const seedOf = <Task extends Subject>({ isSearch }: Check, task: Task): Task =>
  isSearch ? asSeed(task) : task;

function sweepsEarly({ again, limits, isSearch }: Check): boolean {
  return isSearch && limits.keepGoing !== true && again !== null;
}

function seedsBeforeSweep(subject: Subject): number {
  const { faults } = subject.scenario;
  const hasPeers = faults.kind === "budget" && faults.budget.peers !== undefined;
  return SEEDS_BEFORE_SWEEP[mayBatch(subject) ? "withBatches" : hasPeers ? "withPeers" : "usual"];
}

async function sweepEarly(check: Check): Promise<undefined> {
  if (!sweepsEarly(check)) return;
  for (const tally of check.found.tallies)
    if (tally.runs >= seedsBeforeSweep(tally.subject)) await sweep(check, tally);
}

async function runOtherSeeds(check: Check): Promise<undefined> {
  if (check.loop !== null && !isDecided(check)) check.found = await check.loop.run();
  check.tookMs = Date.now() - check.beganMs;
}

async function findFitterEngine({ found }: Check): Promise<Subject | undefined> {
  const [only, second] = found.tallies;
  if (only === undefined || second !== undefined) return undefined;
  const scenario = await withFitterEngine(only);
  return scenario === null ? undefined : { ...only.subject, scenario };
}

async function shrinkFailures(check: Check): Promise<undefined> {
  for (const [index, tally] of check.found.tallies.entries()) {
    const failure = await failureOfSeeds(check, tally);
    if (failure !== null) addFinding(check, index, findingOfRun("seeds", failure));
  }
}

async function failureOfSeeds(check: Check, tally: Tally): Promise<ShrunkFailure | null> {
  const { again, limits, accepted, afterSeeds } = check;
  const { subject, firstFailed: verdict, doubts } = tally;
  // What a program does wrong, such as I/O, says more than the crash that follows.
  const isCause = doubts?.difference === null && verdict?.first?.kind === "invariant";
  if (verdict === null || (doubts !== null && !isCause)) return null;
  afterSeeds.set(tally, { doubts: null });
  if (again === null) return unshrunkFailure(subject, verdict);
  // Shrinking tries simpler faults too, and could end at the accepted finding.
  const reduced = accepted.reducedPlans.get(verdict);
  if (reduced !== undefined) return singleFaultFailure(subject, verdict, reduced);
  // One after the other, so that no further thread has to start.
  const difference = await unlessAborted(
    differenceIn(again, seedOf(check, subject), verdict, limits),
    limits,
  );
  if (difference === undefined) return unshrunkFailure(subject, verdict);
  if (difference !== null) {
    afterSeeds.set(tally, { doubts: { difference, untested: [] } });
    return null;
  }
  limits.onFailure?.(verdict);
  const shrunk = await shrinkFailure(again, subject, verdict, limits);
  const hasBecomeKnown = accepted.coverOf(subject.scenario, shrunk.shrunk.plan, verdict);
  return hasBecomeKnown ? unshrunkFailure(subject, verdict) : shrunk;
}

async function tryOtherPolicies(check: Check): Promise<undefined> {
  const { again, limits, isSearch, found, afterSeeds } = check;
  for (const [index, tally] of found.tallies.entries()) {
    const failure = tally.firstFailed && mainFailureOf(findingsAt(check, index));
    if (!(isSearch || tally.subject.scenario.pods) || again === null || failure === null) continue;
    const remedies = await tryRemedies(again, tally.subject, failure, limits.signal);
    if (remedies.length > 0) afterSeeds.set(tally, { doubts: null, remedies });
  }
}

/** Sweeps what the early sweep has left. */
async function sweepLate(check: Check): Promise<undefined> {
  for (const tally of check.found.tallies) await sweep(check, tally);
}

function awaitsSweep({ isSearch, swept }: Check, tally: Tally): boolean {
  return isSearch && !swept.has(tally) && tally.doubts === null && needsSweep(tally);
}

async function sweep(check: Check, tally: Tally): Promise<void> {
  const { again, limits, beganMs, swept, sweptBefore: before } = check;
  if (again === null || isDecided(check) || !awaitsSweep(check, tally)) return;
  const { from: seed = 1, timeMs = Infinity, wholeSweep } = limits;
  const runsMax = sweepRunsMax(limits) + (before?.sweep.runs ?? 0);
  const deadlineMs = wholeSweep ? Infinity : Math.min(beganMs + timeMs, Date.now() + timeMs / 2);
  const { subject } = tally;
  const add = ({ plan, verdict, auditAt }: SweepFailure, acceptedAs?: string): void => {
    const whole = singleFaultFailure(subject, verdict, plan);
    const failure = auditAt === undefined ? whole : withShortRun(whole, auditAt);
    addFinding(
      check,
      check.found.tallies.indexOf(tally),
      findingOfRun("sweep", failure, acceptedAs),
    );
  };
  const takesAccepted = (failure: SweepFailure): boolean => {
    const cover = check.accepted.coverOf(subject.scenario, failure.plan, failure.verdict);
    if (cover !== undefined) add(failure, cover.name);
    return cover !== undefined;
  };
  const result = await runSweep(again, tally, {
    ...limits,
    seed,
    runsMax,
    deadlineMs,
    before,
    takesAccepted,
  });
  swept.set(tally, result);
  for (const failure of result.failures) add(failure);
}
