import type { LogRecord } from "../../core/kernel/index.js";
import {
  createSimulation,
  type FaultPlan,
  type RunOrigin,
  type Scenario,
} from "../../sim/index.js";
import { runHeader } from "../../sim/runs/index.js";
import { faultPlan, faultPlanFromJson, scenarioFromJson } from "../../sim/scenario/index.js";
import { type Finding, firstDifference } from "./finding.js";

/** The records of a run, the same as JSON texts, and the hash of its final state. */
export interface RecordedRun {
  readonly records: readonly LogRecord[];
  readonly texts: readonly string[];
  readonly hash: string;
}

/** Runs a scenario to its end in slices of `slice` µs, and keeps every record. */
export function recordRun(origin: RunOrigin, slice = origin.scenario.duration): RecordedRun {
  const records: LogRecord[] = [];
  const texts: string[] = [];
  const simulation = createSimulation(origin, {
    record(record) {
      records.push(record);
      texts.push(JSON.stringify(record));
    },
  });
  while (simulation.advance(simulation.at + slice));
  return { records, texts, hash: simulation.finish().hash };
}

/** Checks that the same scenario, seed and plan give the same records and the same final state twice. */
export function runsAlike(scenario: Scenario, seed: number, plan: FaultPlan): Finding {
  const origin = { scenario, seed, plan };
  return compareRuns(recordRun(origin), recordRun(origin), "run twice, record");
}

/** Checks that a run that is advanced in slices of `slice` µs equals the same run in one go. */
export function slicesAlike(
  scenario: Scenario,
  seed: number,
  plan: FaultPlan,
  slice: number,
): Finding {
  const origin = { scenario, seed, plan };
  return compareRuns(
    recordRun(origin),
    recordRun(origin, slice),
    "run at once and in slices, record",
  );
}

/** Checks that a run can be reproduced from the header of its log. */
export function headerBringsBack(scenario: Scenario, seed: number, plan: FaultPlan): Finding {
  const header = JSON.parse(JSON.stringify(runHeader({ scenario, seed, plan }))) as {
    readonly origin: { readonly scenario: unknown; readonly plan: unknown };
  };
  const again = scenarioFromJson(header.origin.scenario, "header");
  const planAgain = faultPlanFromJson(header.origin.plan, scenario, "header");
  if (!again.ok || !planAgain.ok) return "the scenario or plan of the header is invalid";
  const left = recordRun({ scenario, seed, plan });
  const right = recordRun({ scenario: again.value, seed, plan: planAgain.value });
  return compareRuns(left, right, "run from a value and from its header, record");
}

/**
 * Checks that a run without one of its faults has the same records up to the start of that fault. Shrinking relies on it.
 *
 * @param dropped - index of the fault in the plan; if there is none, the check passes
 */
export function droppingKeepsThePast(
  scenario: Scenario,
  seed: number,
  plan: FaultPlan,
  dropped: number,
): Finding {
  const fault = plan.faults[dropped];
  if (fault === undefined) return null;
  const before = ({ records, texts }: RecordedRun) =>
    texts.filter((_, i) => (records[i]?.at ?? 0) < fault.at);
  const rest = faultPlan(plan.faults.filter((other) => other !== fault));
  const left = before(recordRun({ scenario, seed, plan }));
  const right = before(recordRun({ scenario, seed, plan: rest }));
  return firstDifference(left, right, `with and without fault ${fault.id}, record`);
}

function compareRuns(left: RecordedRun, right: RecordedRun, what: string): Finding {
  const difference = firstDifference(left.texts, right.texts, what);
  if (difference !== null || left.hash === right.hash) return difference;
  return `${what}s are equal, but the final states differ`;
}
