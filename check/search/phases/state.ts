/** What the phases of a check share. */

import type {
  ProgramDoubts,
  RouteProgress,
  Runner,
  RunVerdict,
  Subject,
  Survey,
  TrialsResult,
} from "../../../sim/runs/index.js";
import type { SeedLoop, SeedOptions, SeedResult } from "../seeds.js";
import type { Tally } from "../tally.js";
import type { Accepted } from "./accepted.js";
import type { Drill } from "./drills.js";
import type { EarlierFailure } from "./earlier.js";
import type { CheckFinding } from "./findings.js";
import type { Exploration } from "./first-run.js";
import type { Remedy } from "./remedies.js";
import type { ShrinkLimits } from "./shrink.js";
import type { Sweep, SweepResult } from "./sweep/index.js";

/** Where the runs of a check are executed. */
export interface Runners {
  /** Runs each seed once. */
  readonly seeds: Runner;
  /** Runs a failure again, with fewer faults. Null if runs do not repeat. */
  readonly again: Runner | null;
}

/** Options of `runCheck`. */
export interface CheckLimits extends SeedOptions, Omit<ShrinkLimits, "signal"> {
  /** Whether to see that programs run and repeat: in the first seed, and in one that fails. */
  readonly triesPrograms?: boolean;
  /** Whether the file calls of programs are swept. A short check gives that as many runs as it has seeds, or half of its time. */
  readonly sweeps?: boolean;
  /** Whether even a short check sweeps to the end. */
  readonly wholeSweep?: boolean | undefined;
  /** @internal The most faults of the sweep in one run. The benchmark compares with 1. */
  readonly batchSize?: number | undefined;
  /** Whether there is only one subject. The others are opened while the first ones run. */
  readonly hasOneSubject?: boolean;
  /** Runs of the only subject that precede its seeds. */
  readonly earlier?: readonly EarlierFailure[];
  /** Called with a failure that repeats, before it is shrunk. */
  readonly onFailure?: ((verdict: RunVerdict) => void) | undefined;
  /** The names of known findings, which neither fail nor end the check. */
  readonly accepted?: readonly string[] | undefined;
  /** Whether it has drills although it has only one seed. */
  readonly alwaysDrills?: boolean | undefined;
  /** Whether its one seed is a default, because each takes minutes. It is a search all the same. */
  readonly hasSlowSeeds?: boolean | undefined;
  /** Whether `timeMs` is a default, which does not end the trials that the user has chosen. */
  readonly hasUsualTime?: boolean | undefined;
  readonly exploration?: Exploration | undefined;
  readonly onFirstRun?: ((survey: Survey) => void) | undefined;
  /** Called after the first drill if the others will probably take long, with that real time in ms. */
  readonly onSlowDrills?: ((ms: number) => void) | undefined;
  /** Called before the first drill, and after each. */
  readonly onDrills?:
    | ((drills: readonly Drill[], findings: readonly CheckFinding[]) => void)
    | undefined;
  /** Called before each run of trials, with what it does. */
  readonly onTrials?: ((doing: string) => void) | undefined;
  /** Called whenever a request of a route has had its trials, with all routes, and those that have just ended. */
  readonly onRoutes?:
    | ((all: readonly RouteProgress[], ended: readonly RouteProgress[]) => void)
    | undefined;
  readonly onSweep?: ((sweep: Sweep) => void) | undefined;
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

/** A phase that was left out. */
export interface NotRun {
  /** Its name, such as `the sweep`. */
  readonly phase: string;
  /** It follows "because". */
  readonly reason: string;
}

/** What a check found out about one subject. */
export interface CheckRow {
  readonly tally: Tally;
  /** The failure of a seed or a trial comes first, with its faults shrunk. With doubts, no failure counts. */
  readonly findings: readonly CheckFinding[];
  /** Absent unless the check has come to its end without a failure. */
  readonly notRun?: readonly NotRun[];
  /** Why the runs say nothing about the scenario's programs; null if they do. */
  readonly doubts: ProgramDoubts | null;
  /** The run without faults, which precedes those with the built-in client. */
  readonly firstRun?: RunVerdict | undefined;
  /** Absent if there are none. */
  readonly drills?: readonly Drill[];
  /** Present if no time was left for a seed. The tally then has the drills that have kept all writes. */
  readonly hasOnlyDrills?: true;
  /** Absent if none were due. If they decide the check, the tally has only their run. */
  readonly trials?: Trials;
  /** Those of recorded requests. If they decide the check, they are its `trials` too. */
  readonly routes?: Trials;
  /** The same for the drills of an upgrade. */
  readonly deploy?: Trials;
  /** Absent if nothing was to be swept. */
  readonly sweep?: Sweep;
  /** The more careful policies that were tried after a rehearsal had failed. Absent if there is none. */
  readonly remedies?: readonly Remedy[];
}

/** A check that is under way. */
export interface Check extends Runners {
  subjects: Iterable<Subject>;
  readonly limits: CheckLimits;
  /** Whether it may make runs beside its seeds, such as those of the sweep. */
  readonly isSearch: boolean;
  readonly beganMs: number;
  /** Of the only subject, if it has the built-in client. */
  firstRun: {
    readonly subject: Subject;
    readonly verdict: RunVerdict;
    /** Its real time. */
    readonly tookMs: number;
  } | null;
  drills: readonly Drill[];
  trials: Trials | null;
  routes: Trials | null;
  deploy: Trials | null;
  /** See `CheckRow.hasOnlyDrills`. */
  hasOnlyDrills?: true;
  readonly swept: Map<Tally, SweepResult>;
  /** The sweep from before it began again with the place of a spin. */
  readonly sweptBefore?: SweepResult | undefined;
  /** Null before the first seed. */
  loop: SeedLoop | null;
  /** What the seeds have found so far. */
  found: SeedResult;
  /** Real time until the last seed had ended, in ms. */
  tookMs: number;
  accepted: Accepted;
  /** By the position of their subject, in the order in which they were found. */
  readonly findings: Map<number, CheckFinding[]>;
  /** What has become of a subject's failed seed. */
  readonly afterSeeds: Map<Tally, Pick<CheckRow, "doubts" | "remedies">>;
}

/**
 * One part of a check. It asks a runner for runs, and so knows nothing of threads or queues. It returns nothing to let the next phase
 * go on, `ended` if the search is over, or the subject with which the check must begin again.
 */
export type Phase = (check: Check) => Promise<undefined | "ended" | Subject>;
