/** How far the sweep of a check goes. */
interface Extent {
  readonly seeds?: number | undefined;
  readonly timeMs?: number | undefined;
  readonly wholeSweep?: boolean | undefined;
}

/** A check with fewer seeds than the default was asked to be short. */
const SEEDS_FOR_WHOLE_SWEEP = 100;

export const sweepRunsMax = ({ seeds = Infinity, wholeSweep }: Extent): number =>
  wholeSweep || seeds >= SEEDS_FOR_WHOLE_SWEEP ? Infinity : seeds;

export const sweepsToEnd = (extent: Extent): boolean =>
  extent.wholeSweep === true || (extent.timeMs === undefined && sweepRunsMax(extent) === Infinity);
