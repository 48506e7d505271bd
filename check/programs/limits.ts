import type { Survey } from "../../sim/runs/index.js";
import type { Search, SearchLimits } from "../search/index.js";
import type { Drill } from "./drills/drills.js";
import type { CheckFinding } from "./findings.js";
import type { Exploration } from "./first-run.js";
import type { Sweep } from "./sweep/index.js";

export interface ProgramLimits extends SearchLimits {
  /** Whether the file calls of programs are swept. A short check gives that as many runs as it has seeds, or half of its time. */
  readonly sweeps?: boolean;
  /** Whether even a short check sweeps to the end. */
  readonly wholeSweep?: boolean | undefined;
  /** @internal The most faults of the sweep in one run. The benchmark compares with 1. */
  readonly batchSize?: number | undefined;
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
  readonly onSweep?: ((sweep: Sweep) => void) | undefined;
}

export type ProgramSearch<Limits extends ProgramLimits = ProgramLimits> = Search<
  Limits,
  CheckFinding
>;

/**
 * Whether a check may make runs beside its seeds, such as those of the sweep. Saved commands with one seed mean that run and no other,
 * and one more run could not finish a single point.
 */
export const isSearch = ({ sweeps, seeds, hasSlowSeeds }: ProgramLimits): boolean =>
  sweeps === true && (seeds !== 1 || hasSlowSeeds === true);

export const mayDrill = (limits: ProgramLimits): boolean =>
  isSearch(limits) || limits.alwaysDrills === true;

/** A phase that was left out. */
export interface NotRun {
  /** Its name, such as `the sweep`. */
  readonly phase: string;
  /** It follows "because". */
  readonly reason: string;
}
