/**
 * Strikes each file point of the programs, as ALICE and the tests of SQLite do. Random faults seldom reach a rare step, such as one of a
 * compaction. All runs have one seed, so they are equal up to their first strikes, and number the points alike.
 */

import type {
  NumberedPoint,
  ProgramDoubts,
  Runner,
  RunVerdict,
  Subject,
} from "../../../sim/runs/index.js";
import { inOrder, type Job } from "../../../sim/runs/index.js";
import { type FaultPlan, readBatchPoint } from "../../../sim/scenario/index.js";
import type { ShrinkLimits, Tally } from "../../search/index.js";
import { unlessLimited } from "../../search/index.js";
import { endingWhenKept } from "../early-audit.js";
import { changesFiles } from "../file-systems.js";
import {
  type Aimed,
  type Group,
  GroupRuns,
  mayBatch,
  type RunPlan,
  type SweepStep,
} from "./group.js";
import { kindsFor, SWEPT_KINDS, type Sweep, type SweptKind, syncsFile } from "./points.js";
import { type Target, targetsOf } from "./targets.js";

/** A run of the sweep that has failed. */
export type SweepFailure = Pick<SweepStep, "plan" | "verdict" | "auditAt" | "shrink">;

export interface SweepResult {
  readonly sweep: Sweep;
  readonly failures: readonly SweepFailure[];
  /** Of the run in which Orrery itself has failed, which ends the sweep. */
  readonly crash: ProgramDoubts | null;
  /** The faults that each point has passed, by a name that another sweep of these programs gives it too. */
  readonly passed: ReadonlyMap<string, readonly SweptKind[]>;
}

interface SweepLimits extends ShrinkLimits {
  readonly seed: number;
  readonly runsMax: number;
  readonly deadlineMs: number;
  /** The most points of a batch. */
  readonly batchSize?: number | undefined;
  /** From before the check began again. What has passed then is not tried again. */
  readonly before?: SweepResult | undefined;
  readonly keepGoing?: boolean | undefined;
  /** Whether a failure is a known one, after which the sweep goes on. */
  readonly takesAccepted?: (failure: SweepFailure) => boolean;
  readonly onFailure?: ((verdict: RunVerdict) => void) | undefined;
  readonly onSweep?: ((sweep: Sweep) => void) | undefined;
}

/** A fault with this number strikes nothing, so its run lists all points. */
const BEYOND_ALL = 99_999;

/**
 * The most points of a batch, which must not depend on the number of workers. A larger one would save little, and take longer to explain
 * if it fails. In a short check, a batch should cost no more than a few seeds.
 */
const BATCH_SIZE = { usual: 24, short: 8 } as const;

export function needsSweep({ subject, tested }: Tally): boolean {
  return changesFiles(tested) && targetsOf(subject.scenario).length > 0;
}

/** The result does not depend on the size of the runner, unless the time runs out. */
export async function runSweep(
  runner: Runner,
  { subject }: Tally,
  limits: SweepLimits,
): Promise<SweepResult> {
  const sweeper = new Sweeper(runner, subject, limits);
  try {
    await sweeper.run();
    if (limits.shrinkMs !== 0 && limits.shrinkRunsMax !== 0) await sweeper.shrinkBatch();
  } catch (error) {
    if (limits.signal?.aborted !== true) throw error;
  }
  return sweeper;
}

class Sweeper implements SweepResult {
  readonly sweep: Sweep;
  readonly failures: SweepFailure[] = [];
  crash: ProgramDoubts | null = null;
  readonly passed: Map<string, SweptKind[]>;
  readonly #targets: readonly Target[];

  constructor(
    private readonly runner: Runner,
    private readonly subject: Subject,
    private readonly limits: SweepLimits,
  ) {
    this.#targets = targetsOf(subject.scenario);
    const unvisited = this.#targets.map(({ host }) => host);
    const { seed, before } = limits;
    this.sweep = { seed, runs: before?.sweep.runs ?? 0, faults: 0, points: [], unvisited };
    this.passed = new Map([...(before?.passed ?? [])].map(([name, kinds]) => [name, [...kinds]]));
  }

  get #isDecided(): boolean {
    return this.crash !== null || (this.failures.length > 0 && this.limits.keepGoing !== true);
  }

  get #isOver(): boolean {
    const { runsMax, deadlineMs, signal } = this.limits;
    return (
      this.#isDecided ||
      this.sweep.runs >= runsMax ||
      Date.now() >= deadlineMs ||
      signal?.aborted === true
    );
  }

  async run(): Promise<void> {
    const { runner, subject, sweep } = this;
    const { runsMax, deadlineMs, signal, onSweep } = this.limits;
    const short = endingWhenKept(subject);
    const listings = new Map<Target, Promise<RunVerdict>>();
    for (const [i, target] of this.#targets.entries()) {
      if (this.#isOver) return;
      onSweep?.(sweep);
      // Threads that would idle meanwhile list the next hosts.
      for (const each of this.#targets.slice(i, i + (runsMax < Infinity ? 1 : runner.size))) {
        const listed = listings.getOrInsertComputed(each, () =>
          this.#runner(signal)(short, listingOf(each)),
        );
        listed.catch(() => {});
      }
      const points = this.#add(target, await (listings.get(target) as Promise<RunVerdict>));
      if (this.#isOver) return;
      const runs = new GroupRuns(subject, points, deadlineMs);
      const jobs = this.#groupsOf(target, points).map(
        (group): Job<SweepStep> =>
          (abort) =>
            runs.steps(group, this.#runner(abort)),
      );
      // It uses the threads that the seeds have started.
      const lanes = (): number => Math.min(runner.widen?.(0) ?? runner.size, runsMax - sweep.runs);
      for await (const step of inOrder(jobs, lanes, signal)) {
        this.#count(step);
        onSweep?.(sweep);
        if (this.#isOver && (this.#isDecided || step.isPending !== true)) return;
      }
    }
  }

  /** Only the first failure is worth that. */
  async shrinkBatch(): Promise<void> {
    const [first] = this.failures;
    if (first?.shrink === undefined) return;
    this.limits.onFailure?.(first.verdict);
    this.failures[0] = await first.shrink(this.#runner(this.limits.signal));
  }

  #runner(signal: AbortSignal | undefined): RunPlan {
    return async (subject, plan) => {
      const task = { ...subject, seed: this.limits.seed, plan, ends: "failure" } as const;
      return unlessLimited(await this.runner.run(task, signal), subject.scenario);
    };
  }

  /** Takes the listing of a host, and returns the points that earlier hosts lack. */
  #add(target: Target, listed: RunVerdict): Aimed[] {
    const { sweep } = this;
    const { host } = target;
    if (listed.doubts?.isCrash) this.crash = listed.doubts;
    if (listed.failed) this.#addFailure({ plan: listingOf(target), verdict: listed });
    if (listed.failed || listed.doubts !== undefined) return [];
    sweep.unvisited.splice(sweep.unvisited.indexOf(host), 1);
    const known = new Set(sweep.points.map(keyOf));
    const added = (listed.points ?? [])
      .filter((point) => !known.has(keyOf(point)))
      .map(({ inBatch, ...point }) => {
        const name = `${host} ${inBatch ? readBatchPoint(inBatch).id : `${point.number} ${keyOf(point)}`}`;
        const passed = this.passed.getOrInsert(name, []);
        sweep.faults += passed.length;
        return { inBatch, point: { ...point, host, passed, failed: [] } };
      });
    sweep.points.push(...added.map(({ point }) => point));
    return added;
  }

  #groupsOf(target: Target, all: readonly Aimed[]): Group[] {
    const { runsMax, batchSize = BATCH_SIZE[runsMax < Infinity ? "short" : "usual"] } = this.limits;
    const size = mayBatch(this.subject) ? batchSize : 1;
    return SWEPT_KINDS.flatMap((kind) => {
      const points = all.filter(
        ({ point }) => kindsFor(point).includes(kind) && !point.passed.includes(kind),
      );
      // One fault either lets its calls fail, or not.
      const fails = ({ point }: Aimed): boolean =>
        size > 1 && kind === "crash-after-call" && syncsFile(point.point);
      return [points.filter((each) => !fails(each)), points.filter(fails)]
        .flatMap((alike) => evenParts(alike, size))
        .map((part) => ({ target, kind, points: part }));
    });
  }

  #addFailure(failure: SweepFailure): void {
    if (!this.limits.takesAccepted?.(failure)) this.failures.push(failure);
  }

  #count(step: SweepStep): void {
    const { kind, verdict, decided, outcome } = step;
    const { sweep } = this;
    sweep.runs++;
    sweep.faults += decided.length;
    if (verdict.doubts?.isCrash) this.crash = verdict.doubts;
    if (outcome === "failed") this.#addFailure(step);
    for (const point of decided) {
      if (outcome === "passed") point.passed.push(kind);
      else if (verdict.first !== undefined) point.failed.push({ kind, violated: verdict.first });
    }
  }
}

const listingOf = (target: Target): FaultPlan =>
  target.planOf("kill-at-call", { point: BEYOND_ALL });

const keyOf = ({ point, isAcrossPages, frames }: NumberedPoint): string =>
  `${point} ${isAcrossPages} ${frames}`;

/** As few parts as possible, of about one length. */
function evenParts<Item>(items: readonly Item[], lengthMax: number): Item[][] {
  const count = Math.ceil(items.length / lengthMax);
  const startOf = (part: number): number => Math.ceil((part * items.length) / count);
  return Array.from({ length: count }, (_, i) => items.slice(startOf(i), startOf(i + 1)));
}
