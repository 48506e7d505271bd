/** The phases of a check. Each is short, and leaves its mechanism to a file beside this one. */

import { withPeers } from "../../faults/index.js";
import { hasTrials, NO_FAULTS, withMaxWrites } from "../../scenario/index.js";
import type { RunVerdict } from "../judges/judge.js";
import type { Runner, RunTask, Subject } from "../runners/runner.js";
import { differenceIn } from "./confirm.js";
import { drillsOf, runDrills } from "./drills.js";
import { repeatEarlier } from "./earlier.js";
import { asSeed } from "./early-audit.js";
import { withFitterEngine } from "./engines.js";
import { onBothFileSystems, withFileSystems } from "./file-systems.js";
import { explore, withFirstRun } from "./first-run.js";
import { tryRemedies } from "./remedies.js";
import { SeedLoop } from "./seeds.js";
import {
  type ShrunkFailure,
  shrinkFailure,
  singleFaultFailure,
  unshrunkFailure,
  withShortRun,
} from "./shrink.js";
import type { Check, CheckLimits, CheckRow, Phase } from "./state.js";
import { mayBatch, needsSweep, runSweep, type SweepResult, sweepRunsMax } from "./sweep/index.js";
import { Tally } from "./tally.js";
import { runTrials, wantsTrials, withDoubts } from "./trials.js";

/** In their order. */
export const PHASES: readonly Phase[] = [
  repeatEarlierFailures,
  runWithoutFaults,
  drill,
  tryRequests,
  runFirstSeeds,
  sweepEarly,
  runOtherSeeds,
  findFitterEngine,
  shrinkFailures,
  tryOtherPolicies,
  sweepLate,
  addDrills,
  addTrials,
  compareFileSystems,
];

/**
 * Most bugs that seeds find show in the first few, and the others are found sooner by the sweep. In batches, it is cheaper than those.
 * The bugs of replication need many seeds, and no single fault of the sweep finds them.
 */
const SEEDS_BEFORE_SWEEP = { usual: 5, withBatches: 1, withPeers: 100 } as const;

async function repeatEarlierFailures(check: Check): Promise<"ended" | undefined> {
  const { again, subjects, limits } = check;
  const { earlier = [], signal } = limits;
  if (again === null || earlier.length === 0) return undefined;
  const [subject] = subjects;
  const repeated = subject && (await repeatEarlier(again, subject, earlier, signal));
  // In the wrong engine it proves nothing, and the seeds then lead to the right one.
  if (!repeated || (await withFitterEngine(repeated.tally)) !== null) return undefined;
  check.tookMs = Date.now() - check.beganMs;
  check.found = { tallies: [repeated.tally], failed: 0, failedAfterMs: check.tookMs };
  check.rows = [{ ...repeated, doubts: repeated.failure ? null : repeated.tally.doubts }];
  await compareFileSystems(check);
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
  const verdict = await unlessAborted(
    explore(again ?? seeds, { ...subject, seed: limits.from ?? 1 }, limits),
    limits,
  );
  if (verdict === undefined) return undefined;
  if (limits.exploration?.beginsAgain(verdict, subject.scenario)) return "ended";
  if (verdict.audit !== undefined) limits.onFirstRun?.(verdict.audit);
  // What this run has found out about the read holds for the same servers with fewer writes too.
  const limited = withMaxWrites(subject.scenario, verdict.audit?.room?.maxWrites);
  const scenario = withPeers(limited, verdict.audit?.peers);
  check.firstRun = { subject: { ...subject, scenario }, verdict };
  check.subjects = [check.firstRun.subject];
  return undefined;
}

/** After an interruption, the seeds end the check. */
const unlessAborted = <T>(work: Promise<T>, { signal }: CheckLimits): Promise<T | undefined> =>
  work.catch((error) => (signal?.aborted ? undefined : Promise.reject(error)));

async function drill(check: Check): Promise<"ended" | Subject | undefined> {
  const { again, limits, firstRun } = check;
  const audit = firstRun?.verdict.failed === false ? firstRun.verdict.audit : undefined;
  if (!(check.isSearch || limits.alwaysDrills) || !again || !firstRun || !audit) return undefined;
  const { subject } = firstRun;
  const drills = drillsOf(subject.scenario, audit);
  if (drills.length === 0) return undefined;
  await unlessAborted(runDrills(again, subject, drills, limits), limits);
  check.drills = drills;
  const verdicts = drills.flatMap(({ verdict }) => verdict ?? []);
  const [room] = verdicts.flatMap((each) => each.audit?.room ?? []);
  if (room !== undefined && subject.scenario.workload?.maxWrites === undefined) {
    limits.onFirstRun?.({ ...audit, room });
    return { ...subject, scenario: withMaxWrites(subject.scenario, room.maxWrites) };
  }
  const decisive =
    verdicts.find(({ failed }) => failed && !limits.keepGoing) ??
    verdicts.find(({ doubts }) => doubts);
  if (decisive === undefined) return undefined;
  const tally = decideBy(check, subject, decisive);
  const fitter = await findFitterEngine(check);
  if (fitter !== undefined) return fitter;
  check.rows = [{ tally, failure: null, doubts: tally.doubts }];
  await addDrills(check);
  await compareFileSystems(check);
  return "ended";
}

/** As with a kept failure, the run that decides the check counts as its only one. */
function decideBy(check: Check, subject: Subject, verdict: RunVerdict): Tally {
  const tally = new Tally(subject);
  tally.add(verdict);
  check.tookMs = Date.now() - check.beganMs;
  check.found = {
    tallies: [tally],
    failed: verdict.failed ? 0 : -1,
    failedAfterMs: verdict.failed ? check.tookMs : null,
  };
  return tally;
}

async function tryRequests(check: Check): Promise<"ended" | Subject | undefined> {
  const { again, limits, firstRun, beganMs } = check;
  const [given] = limits.hasOneSubject ? check.subjects : [];
  if (!again || !given || firstRun?.verdict.failed || !wantsTrials(given.scenario, limits))
    return undefined;
  const time = { beganMs, runMs: (Date.now() - beganMs) / (check.drills.length + 1) };
  const trials = limits.signal?.aborted
    ? undefined
    : await unlessAborted(runTrials(again, given, limits, time), limits);
  const isAll = hasTrials(given.scenario);
  if (trials === undefined) {
    if (!isAll) return undefined;
    check.rows = [{ tally: new Tally(given), failure: null, doubts: null }];
    return "ended";
  }
  if (isAll && limits.exploration?.beginsAgain(trials.verdict, given.scenario)) return "ended";
  const verdict = withDoubts(trials);
  const isOpen = verdict.doubts !== undefined || trials.limit !== undefined;
  check.trials = trials;
  // Nobody has asked for the trials of a write that the check has found, so the seeds go on without them.
  if (!isAll && !verdict.failed && !(isOpen && given.scenario.workload?.steps)) return undefined;
  const tally = decideBy(check, trials.subject, verdict);
  const fitter = await findFitterEngine(check);
  if (fitter !== undefined) {
    const { programs, spins } = fitter.scenario;
    return { ...given, scenario: { ...given.scenario, programs, ...(spins && { spins }) } };
  }
  const failure = verdict.failed ? singleFaultFailure(trials.subject, verdict, NO_FAULTS) : null;
  check.rows = [{ tally, failure, doubts: tally.doubts, firstRun: verdict }];
  await addDrills(check);
  await addTrials(check);
  return "ended";
}

async function addTrials({ rows, trials }: Check): Promise<undefined> {
  if (rows[0] !== undefined && trials !== null) rows[0] = { ...rows[0], trials };
}

/** The first failed drill of each property is told in full. Drills need no shrinking. */
async function addDrills({ rows, drills, firstRun }: Check): Promise<undefined> {
  const [row] = rows;
  if (row === undefined || firstRun === null) return;
  const told = new Map<string | undefined, ShrunkFailure>();
  for (const each of row.doubts === null ? drills : []) {
    const { name, plan, auditAt, verdict } = each;
    if (verdict?.failed !== true) continue;
    each.failure = {
      ...withShortRun(singleFaultFailure(firstRun.subject, verdict, plan), auditAt),
      drill: name,
    };
    if (!told.has(verdict.first?.name)) told.set(verdict.first?.name, each.failure);
  }
  const [failure = null, ...further] = [
    row.failure ?? [],
    [...told.values()],
    row.further ?? [],
  ].flat();
  rows[0] = {
    ...row,
    firstRun: firstRun.verdict,
    failure,
    ...(drills.length > 0 && { drills, further }),
  };
}

async function runFirstSeeds(check: Check): Promise<undefined> {
  const { seeds, again, subjects, limits, firstRun, drills } = check;
  const { from = 1, triesPrograms = false, timeMs } = limits;
  // A drill has shown that the programs repeat, at a fraction of the cost.
  const isTried = ({ scenario, seed }: RunTask) =>
    triesPrograms && scenario.programs !== undefined && seed === from && drills.length === 0;
  const made = new Map(
    firstRun ? [[firstRun.subject.scenario, Promise.resolve(firstRun.verdict)]] : [],
  );
  const shortened: Runner = {
    size: seeds.size,
    run: (task, signal) => seeds.run(seedOf(check, task), signal),
  };
  const run = withFirstRun(shortened, again ?? seeds, made);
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
  for (const tally of check.found.tallies) check.rows.push(await rowOf(check, tally));
}

async function rowOf(check: Check, tally: Tally): Promise<CheckRow> {
  const { again, limits } = check;
  const { subject, firstFailed: verdict, doubts } = tally;
  // What a program does wrong, such as I/O, says more than the crash that follows.
  const isCause = doubts?.difference === null && verdict?.first?.kind === "invariant";
  if (verdict === null || (doubts !== null && !isCause)) return { tally, failure: null, doubts };
  if (again === null) return { tally, failure: unshrunkFailure(subject, verdict), doubts: null };
  // One after the other, so that no further thread has to start.
  const difference = await differenceIn(again, seedOf(check, subject), verdict, limits);
  if (difference === null) limits.onFailure?.(verdict);
  return difference === null
    ? { tally, failure: await shrinkFailure(again, subject, verdict, limits), doubts: null }
    : { tally, failure: null, doubts: { difference, untested: [] } };
}

async function tryOtherPolicies({ again, limits, isSearch, rows }: Check): Promise<undefined> {
  for (const [i, row] of rows.entries()) {
    if (!(isSearch || row.tally.subject.scenario.pods) || again === null || row.failure === null)
      continue;
    const remedies = await tryRemedies(again, row.tally.subject, row.failure, limits.signal);
    if (remedies.length > 0) rows[i] = { ...row, remedies };
  }
}

/** Sweeps what the early sweep has left, and adds the findings of both to the rows. */
async function sweepLate(check: Check): Promise<undefined> {
  for (const tally of check.found.tallies) await sweep(check, tally);
  check.rows = check.rows.map((row) => withSweep(row, check.swept.get(row.tally)));
}

/** Whether the check has the one failure that it was asked for. */
function isDecided({ limits, found, swept }: Check): boolean {
  const hasSweepEnded = [...swept.values()].some(({ failures, crash }) => failures[0] ?? crash);
  return limits.keepGoing !== true && (found.failed >= 0 || hasSweepEnded);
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
  swept.set(tally, await runSweep(again, tally, { ...limits, seed, runsMax, deadlineMs, before }));
}

function withSweep(row: CheckRow, result: SweepResult | undefined): CheckRow {
  if (result === undefined) return row;
  const { sweep, failures, crash } = result;
  const kinds = failures.map(({ plan }) => plan.faults[0]?.kind);
  const told = failures
    .filter((_, i) => kinds.indexOf(kinds[i]) === i)
    .map(({ plan, verdict, auditAt }) => {
      const failure = singleFaultFailure(row.tally.subject, verdict, plan);
      return auditAt === undefined ? failure : withShortRun(failure, auditAt);
    });
  const [failure = null, ...further] = [row.failure ?? [], told].flat();
  return { ...row, sweep, failure, further, ...(crash && failure === null && { doubts: crash }) };
}

async function compareFileSystems({ again, rows }: Check): Promise<undefined> {
  for (const [i, row] of rows.entries()) {
    if (again === null || row.failure === null) continue;
    const compare = (failure: ShrunkFailure) => withFileSystems(again, row.tally, failure);
    const further: ShrunkFailure[] = [];
    for (const failure of row.further ?? []) further.push(await compare(failure));
    rows[i] = { ...row, failure: await compare(row.failure), ...(row.further && { further }) };
  }
}
