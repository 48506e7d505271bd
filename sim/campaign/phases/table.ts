/** The phases of a check. Each is short, and leaves its mechanism to a file beside this one. */

import type { Runner, RunTask, Subject } from "../runners/runner.js";
import { differenceIn } from "./confirm.js";
import { repeatEarlier } from "./earlier.js";
import { withFitterEngine } from "./engines.js";
import { onBothFileSystems, withFileSystems } from "./file-systems.js";
import { withFirstRun } from "./first-run.js";
import { tryRemedies } from "./remedies.js";
import { SeedLoop } from "./seeds.js";
import {
  type ShrunkFailure,
  shrinkFailure,
  singleFaultFailure,
  unshrunkFailure,
} from "./shrink.js";
import type { Check, CheckLimits, CheckRow, Phase } from "./state.js";
import { needsSweep, runSweep, type SweepResult } from "./sweep.js";
import type { Tally } from "./tally.js";

/** In their order. */
export const PHASES: readonly Phase[] = [
  repeatEarlierFailures,
  runFirstSeeds,
  sweepEarly,
  runOtherSeeds,
  findFitterEngine,
  shrinkFailures,
  tryOtherPolicies,
  sweepLate,
  compareFileSystems,
];

/** Most bugs that seeds find show in the first few. The others are found sooner by the sweep. */
const SEEDS_BEFORE_SWEEP = 5;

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

/** A run without faults precedes the first seed of a workload. */
async function runFirstSeeds(check: Check): Promise<undefined> {
  const { seeds, again, subjects, limits, isSearch } = check;
  const { from = 1, triesPrograms = false } = limits;
  const isTried = ({ scenario, seed }: RunTask) =>
    triesPrograms && scenario.programs !== undefined && seed === from;
  const run = withFirstRun(seeds, again ?? seeds);
  const trying: Runner = {
    size: seeds.size,
    startsCold: seeds.startsCold === true,
    run: (task, signal) =>
      run({ ...task, triesPrograms: isTried(task), hashesFailure: triesPrograms }, signal),
  };
  check.loop = new SeedLoop(trying, isSearch ? onBothFileSystems(subjects) : subjects, {
    ...limits,
    sharesTime: (tally) => awaitsSweep(check, tally),
  });
  check.found = await check.loop.run(sweepsEarly(check) ? SEEDS_BEFORE_SWEEP : undefined);
}

/** The workers of a queue go on with the seeds in any case. */
function sweepsEarly({ seeds, again, limits, isSearch }: Check): boolean {
  return isSearch && limits.keepGoing !== true && seeds === again;
}

async function sweepEarly(check: Check): Promise<undefined> {
  if (!sweepsEarly(check)) return;
  for (const tally of check.found.tallies)
    if (tally.runs >= SEEDS_BEFORE_SWEEP) await sweep(check, tally);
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

async function shrinkFailures({ again, limits, found, rows }: Check): Promise<undefined> {
  for (const tally of found.tallies) rows.push(await rowOf(again, tally, limits));
}

async function rowOf(again: Runner | null, tally: Tally, limits: CheckLimits): Promise<CheckRow> {
  const { subject, firstFailed: verdict, doubts } = tally;
  // What a program does wrong, such as I/O, says more than the crash that follows.
  const isCause = doubts?.difference === null && verdict?.first?.kind === "invariant";
  if (verdict === null || (doubts !== null && !isCause)) return { tally, failure: null, doubts };
  if (again === null) return { tally, failure: unshrunkFailure(subject, verdict), doubts: null };
  // One after the other, so that no further thread has to start.
  const difference = await differenceIn(again, subject, verdict, limits);
  if (difference === null) limits.onFailure?.(verdict);
  return difference === null
    ? { tally, failure: await shrinkFailure(again, subject, verdict, limits), doubts: null }
    : { tally, failure: null, doubts: { difference, untested: [] } };
}

async function tryOtherPolicies({ again, limits, isSearch, rows }: Check): Promise<undefined> {
  for (const [i, row] of rows.entries()) {
    if (!isSearch || again === null || row.failure === null) continue;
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
  const { again, limits, beganMs, swept } = check;
  if (again === null || isDecided(check) || !awaitsSweep(check, tally)) return;
  const { from: seed = 1, seeds: runsMax = Infinity, timeMs = Infinity } = limits;
  const deadlineMs = Math.min(beganMs + timeMs, Date.now() + timeMs / 2);
  swept.set(tally, await runSweep(again, tally, { ...limits, seed, runsMax, deadlineMs }));
}

function withSweep(row: CheckRow, result: SweepResult | undefined): CheckRow {
  if (result === undefined) return row;
  const { sweep, failures, crash } = result;
  const kinds = failures.map(({ plan }) => plan.faults[0]?.kind);
  const told = failures
    .filter((_, i) => kinds.indexOf(kinds[i]) === i)
    .map(({ plan, verdict }) => singleFaultFailure(row.tally.subject, verdict, plan));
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
