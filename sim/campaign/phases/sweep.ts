/**
 * Strikes each file point of the programs in a run of its own, as ALICE and the tests of SQLite do. Random faults seldom reach a
 * rare step, such as one of a compaction. All runs have one seed, so they are equal up to their strikes, and number the points alike.
 */
import { type FaultPlan, faultPlan, type Scenario } from "../../scenario/index.js";
import type { ProgramDoubts } from "../counts/tested.js";
import type { NumberedPoint } from "../judges/evidence.js";
import type { RunVerdict } from "../judges/judge.js";
import type { Broken } from "../properties/broken.js";
import type { Runner } from "../runners/runner.js";
import { endingWhenKept } from "./early-audit.js";
import { changesFiles } from "./file-systems.js";
import { unlessLimited } from "./first-run.js";
import type { Tally } from "./tally.js";

/** The most harmful first, because the runs may not suffice for all. */
export const SWEPT_KINDS = [
  "crash-at-call",
  "fail-at-call",
  "crash-after-call",
  "kill-at-call",
] as const;

export type SweptKind = (typeof SWEPT_KINDS)[number];

const syncsFile = (point: string): boolean => /^f(?:data)?sync (?!folder$)/.test(point);

/** A later power loss can show something new only after a change of names, or after a sync that has failed. */
export function kindsFor({ point }: Pick<NumberedPoint, "point">): SweptKind[] {
  const mayBeUndone = syncsFile(point) || /^(?:rename|link|unlink|rm) /.test(point);
  return SWEPT_KINDS.filter((kind) => kind !== "crash-after-call" || mayBeUndone);
}

/** How many runs the known points need. */
export const runsFor = ({ points }: Sweep): number => points.flatMap(kindsFor).length;

/** A point of one host, and the faults that it has survived or failed with. */
export interface SweptPoint extends NumberedPoint {
  readonly host: string;
  readonly passed: SweptKind[];
  readonly failed: { readonly kind: SweptKind; readonly violated: Broken }[];
}

export interface Sweep {
  readonly seed: number;
  /** Without the one run for each host that lists its points. */
  runs: number;
  readonly points: SweptPoint[];
  /** The hosts whose points are not known, because the sweep ended first. */
  readonly unvisited: string[];
}

/** A run of the sweep that has failed. */
interface SweepFailure {
  readonly plan: FaultPlan;
  readonly verdict: RunVerdict;
}

export interface SweepResult {
  readonly sweep: Sweep;
  readonly failures: readonly SweepFailure[];
  /** Of the run in which Orrery itself has failed, which ends the sweep. */
  readonly crash: ProgramDoubts | null;
}

interface SweepLimits {
  readonly seed: number;
  readonly runsMax: number;
  readonly deadlineMs: number;
  readonly keepGoing?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onSweep?: ((sweep: Sweep) => void) | undefined;
}

/** A fault with this number strikes nothing, so its run lists all points. */
const BEYOND_ALL = 99_999;

interface Target {
  readonly host: string;
  planOf(kind: SweptKind, point: number, fail?: boolean): FaultPlan;
}

/** The first copy of each program, and each line of a Procfile. A user's own budget has none, because it names all faults that must be survived. */
function targetsOf({ faults, hosts, rehearsal }: Scenario): Target[] {
  if (faults.kind === "plan" || rehearsal !== undefined) return [];
  const { optional, swarm, allowances, from, until } = faults.budget;
  const allowance = allowances.find(({ kind }) => kind === "crash-at-call");
  if (optional !== true || swarm !== true || allowance === undefined) return [];
  const own = hosts.filter(({ index }) => allowance.hosts.includes(index));
  const firsts = own.filter((host) => own.find(({ group }) => group === host.group) === host);
  return firsts.flatMap(({ name, index, group }) => {
    const unit = [`${group}.service*`, "server.service*"].find((glob) =>
      allowance.units.includes(glob),
    );
    if (unit === undefined) return [];
    // The restart lets the calls of a recovery count.
    const fault = {
      id: 0,
      at: from,
      duration: until - from,
      host: index,
      unit,
      restart: true,
      call: "",
      visit: 1,
      times: 1,
      draw: 0,
    };
    return {
      host: name,
      planOf: (kind: SweptKind, point: number, fail = false) =>
        faultPlan([
          kind === "crash-after-call" ? { ...fault, kind, point, fail } : { ...fault, kind, point },
        ]),
    };
  });
}

export function needsSweep({ subject, tested }: Tally): boolean {
  return changesFiles(tested) && targetsOf(subject.scenario).length > 0;
}

/** The result does not depend on the size of the runner, unless the time runs out. */
export async function runSweep(
  runner: Runner,
  { subject }: Tally,
  limits: SweepLimits,
): Promise<SweepResult> {
  const { seed, runsMax, deadlineMs, keepGoing, signal, onSweep } = limits;
  const targets = targetsOf(subject.scenario);
  const sweep: Sweep = { seed, runs: 0, points: [], unvisited: targets.map(({ host }) => host) };
  const failures: SweepFailure[] = [];
  let crash: ProgramDoubts | null = null;
  const isDecided = (): boolean => crash !== null || (failures.length > 0 && keepGoing !== true);
  const isOver = (): boolean =>
    isDecided() || sweep.runs >= runsMax || Date.now() >= deadlineMs || signal?.aborted === true;
  const short = endingWhenKept(subject);
  const run = async (plan: FaultPlan): Promise<RunVerdict> => {
    const verdict = unlessLimited(
      await runner.run({ ...short, seed, plan, ends: "failure" }),
      short.scenario,
    );
    if (verdict.doubts?.isCrash) crash ??= verdict.doubts;
    return verdict;
  };
  for (const { host, planOf } of targets) {
    if (isOver()) break;
    onSweep?.(sweep);
    const listing = planOf("kill-at-call", BEYOND_ALL);
    const listed = await run(listing);
    if (listed.failed) {
      failures.push({ plan: listing, verdict: listed });
      continue;
    }
    if (listed.doubts !== undefined) continue;
    sweep.unvisited.splice(sweep.unvisited.indexOf(host), 1);
    const known = new Set(sweep.points.map(keyOf));
    const points = (listed.points ?? [])
      .filter((point) => !known.has(keyOf(point)))
      .map((point): SweptPoint => ({ ...point, host, passed: [], failed: [] }));
    sweep.points.push(...points);
    const strikes = SWEPT_KINDS.flatMap((kind) =>
      points
        .filter((point) => kindsFor(point).includes(kind))
        .map((point) => ({
          kind,
          point,
          plan: planOf(kind, point.number, syncsFile(point.point)),
        })),
    );
    while (strikes.length > 0 && !isOver()) {
      const batch = strikes.splice(0, Math.min(runner.size, runsMax - sweep.runs));
      const results = await Promise.all(
        batch.map(async (strike) => ({ ...strike, verdict: await run(strike.plan) })),
      );
      for (const { kind, point, plan, verdict } of results) {
        if (isDecided()) break;
        sweep.runs++;
        if (verdict.failed) failures.push({ plan, verdict });
        if (verdict.first !== undefined) point.failed.push({ kind, violated: verdict.first });
        else if (hasTested(verdict)) point.passed.push(kind);
      }
      onSweep?.(sweep);
    }
  }
  return { sweep, failures, crash };
}

const keyOf = ({ point, isAcrossPages, frames }: NumberedPoint): string =>
  `${point} ${isAcrossPages} ${frames}`;

const hasTested = ({ tested, doubts }: RunVerdict): boolean =>
  doubts === undefined && tested?.faults[0]?.struck === 1 && tested.workload?.audited !== 0;
