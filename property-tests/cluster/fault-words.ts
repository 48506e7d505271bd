import { formatDuration, formatTime } from "../../core/view/index.js";
import {
  type Fault,
  type FaultPlan,
  nodeName,
  type Scenario,
  type Span,
} from "../../sim/scenario/index.js";

/** Describes the faults of a plan, one in a line: `0:00:12.000  host-2 loses power for 4.0 s`. */
export function describePlan(scenario: Scenario, plan: FaultPlan): string[] {
  return plan.faults.map((fault) => {
    const words = `${faultWords(scenario, fault)} for ${formatDuration(fault.duration)}`;
    return `  ${formatTime(fault.at)}  ${words}`;
  });
}

function faultWords(scenario: Scenario, fault: Fault): string {
  const names = (nodes: readonly number[]) =>
    nodes.map((node) => nodeName(scenario, node)).join(", ");
  const host = "host" in fault ? names([fault.host]) : "";
  switch (fault.kind) {
    case "partition": {
      const [from, to] = [names(fault.from), names(fault.to)];
      return fault.oneWay ? `no packets from ${from} to ${to}` : `${from} cut off from ${to}`;
    }
    case "link": {
      const { lossPpm, duplicatePpm, delay, oneWay } = fault;
      const effects = [
        ...(lossPpm > 0 ? [`loses ${percent(lossPpm)} of packets`] : []),
        ...(duplicatePpm > 0 ? [`duplicates ${percent(duplicatePpm)}`] : []),
        ...(delay.high > 0 ? [`delays them by ${spanWords(delay)}`] : []),
      ];
      const direction = oneWay ? "from" : "between";
      const sides = `${names(fault.from)} ${oneWay ? "to" : "and"} ${names(fault.to)}`;
      return `the network ${direction} ${sides} ${effects.join(" and ") || "is disturbed"}`;
    }
    case "crash":
      return `${host} loses power${fault.loseDisk ? " and its disk" : ""}`;
    case "kill-process":
      return `${fault.unit} on ${host} is killed`;
    case "pause":
      return `${host} is paused`;
    case "clock-step":
      return `the clock of ${host} jumps ${fault.by < 0 ? "back" : "ahead"} by ${formatDuration(Math.abs(fault.by))}`;
    case "clock-drift":
      return `the clock of ${host} runs ${fault.ppm < 0 ? "slow" : "fast"} by ${Math.abs(fault.ppm)} ppm`;
    case "slow-disk":
      return `disk syncs of ${host} take ${spanWords(fault.delay)} longer`;
    case "member-change":
      return `the etcd member of ${host} is removed`;
    case "damaged-log":
      return `the etcd log of ${host} is damaged`;
    default:
      return host === "" ? fault.kind : `${fault.kind} on ${host}`;
  }
}

function percent(ppm: number): string {
  return `${Math.round(ppm / 100) / 100} %`;
}

function spanWords({ low, high }: Span): string {
  return low === high ? formatDuration(low) : `${formatDuration(low)} to ${formatDuration(high)}`;
}
