/** The points and the faults of a sweep. */
import type { Broken, NumberedPoint } from "../../../sim/runs/index.js";

/** The most harmful first, because a short check may not try all. */
export const SWEPT_KINDS = [
  "crash-at-call",
  "fail-at-call",
  "crash-after-call",
  "kill-at-call",
] as const;

export type SweptKind = (typeof SWEPT_KINDS)[number];

export const syncsFile = (point: string): boolean => /^f(?:data)?sync (?!folder$)/.test(point);

/** A later power loss can show something new only after a change of names, or after a sync that has failed. */
export function kindsFor({ point }: Pick<NumberedPoint, "point">): SweptKind[] {
  const mayBeUndone = syncsFile(point) || /^(?:rename|link|unlink|rm) /.test(point);
  return SWEPT_KINDS.filter((kind) => kind !== "crash-after-call" || mayBeUndone);
}

/** How many faults the known points need. */
export const faultsFor = ({ points }: Sweep): number => points.flatMap(kindsFor).length;

/** A point of one host, and the faults that it has survived or failed with. */
export interface SweptPoint extends Omit<NumberedPoint, "inBatch"> {
  /** The host that has reached the point. */
  readonly host: string;
  /** The kinds of faults that it has passed. */
  readonly passed: SweptKind[];
  /** The kinds of faults that it has failed. */
  readonly failed: {
    /** The kind of the fault. */
    readonly kind: SweptKind;
    /** What it has broken. */
    readonly violated: Broken;
  }[];
}

export interface Sweep {
  /** The seed of all its runs. */
  readonly seed: number;
  /** Without the one run for each host that lists its points. */
  runs: number;
  /** How many faults they have tried. A batch tries many in one run. */
  faults: number;
  /** The points of I/O, each with the outcome of its faults. */
  readonly points: SweptPoint[];
  /** The hosts whose points are not known, because the sweep ended first. */
  readonly unvisited: string[];
}
