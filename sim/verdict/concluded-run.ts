import type { ClockError } from "../../core/clients/workload/index.js";
import type { NodeIndex } from "../../core/kernel/index.js";
import type { Clients } from "../actors/index.js";
import { type FaultPlan, faultRow } from "../scenario/index.js";
import type { QuietRun } from "./progress.js";

/** The parts of a completed run that the check of its history needs. */
export interface ConcludedRun extends QuietRun {
  readonly clients: Clients;
  readonly plan: FaultPlan;
  nodeNamed(name: string): NodeIndex;
}

/** How wrong a plan's faults made the clocks, besides the usual drift. */
export function clockErrorOf({ faults }: FaultPlan, usualDrift = 0.01): ClockError {
  let drift = usualDrift;
  let jumps = 0;
  for (const fault of faults) {
    const error = faultRow(fault).clockError?.(fault);
    drift += error?.drift ?? 0;
    jumps += error?.jumps ?? 0;
  }
  return { drift, jumps };
}
