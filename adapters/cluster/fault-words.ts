import { formatDuration, formatTime } from "../../core/view/index.js";
import {
  type Fault,
  type FaultPlan,
  faultRow,
  nodeName,
  type Scenario,
} from "../../sim/scenario/index.js";

/** Describes the faults of a plan, one in a line: `0:00:12.000  host-2 loses power for 4.0 s`. */
export function describePlan(scenario: Scenario, plan: FaultPlan): string[] {
  return plan.faults.map((fault) => {
    const words = `${faultWords(scenario, fault)} for ${formatDuration(fault.duration)}`;
    return `  ${formatTime(fault.at)}  ${words}`;
  });
}

function faultWords(scenario: Scenario, fault: Fault): string {
  const names = (...nodes: number[]) => nodes.map((node) => nodeName(scenario, node)).join(", ");
  const plain = "host" in fault ? `${fault.kind} on ${names(fault.host)}` : fault.kind;
  return faultRow(fault).words?.(fault, names) ?? plain;
}
