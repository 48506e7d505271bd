import type { Fault } from "./spec/fault-plan.js";

/** A fault that strikes several file points in turn. */
export type BatchFault = Extract<Fault, { readonly kind: `${string}-call` }> & {
  readonly points: readonly string[];
};

export const isBatch = (fault: Fault): fault is BatchFault =>
  "points" in fault && fault.points !== undefined;

/** Whether it names its file points, as the faults of a sweep do. */
export const isSwept = (fault: Fault): boolean =>
  ("point" in fault && fault.point !== undefined) || isBatch(fault);
