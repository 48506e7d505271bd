import type { Program } from "../program.js";
import { row } from "./said.js";

/** fleetd, from version 0.5 on. Machines are named by their IDs. */
export const FLEETD: Program = {
  name: "fleetd",
  tags: /^fleetd?$/,
  messages: [
    row("Engine leadership acquired", "fleet.engine-leader"),
    row(/Engine leader(?: is|ship changed from \S+ to) (?<machine>\w+)/, "fleet.engine-leader"),
    row(/Engine leadership lost, renewal failed: (?<reason>.*)/, "fleet.engine-lost"),
    row(/Server monitor triggered: (?<reason>.*)/, "fleet.presence-lost"),
    row("Starting server components", "fleet.registered"),
    row(
      /(?<![a-z])Scheduled (?:Unit|Job)\((?<unit>[^)]+)\) to Machine\((?<machine>\w+)\)/,
      "fleet.scheduled",
    ),
    row(
      /Unscheduled (?:Unit|Job)\((?<unit>[^)]+)\) from Machine\((?<machine>\w+)\)/,
      "fleet.unscheduled",
    ),
    row(
      /AgentReconciler completed task: type=(?<task>\w+) job=(?<unit>\S+) reason="(?<reason>[^"]*)/,
      "fleet.task",
    ),
    row(
      /AgentReconciler task failed: type=(?<task>\w+) job=(?<unit>\S+) .*err=(?<error>.*)/,
      "fleet.task-failed",
    ),
    row(
      /(?:Engine leadership acquisition failed|Unable to determine (?:current lessee|cluster engine version|agent's desired state)|Failed (?:fetching \w+ from Registry|(?:un)?scheduling Unit\S+ \w+ Machine\S+?)): (?<reason>.*(?:timeout reached|deadline exceeded|cluster is unavailable).*)/,
      "fleet.request-failed",
    ),
    // Before version 0.11, fleet cancels a request at its deadline.
    row(/Failed getting response from \S+ cancelled/, "fleet.request-failed", {
      reason: "timeout reached",
    }),
    { match: "Failed getting response from", says: () => null },
    {
      match:
        /Establishing etcd connectivity|EngineReconciler completed task|(?:Writing|Removing|Triggered|Instructing) systemd/,
    },
  ],
};
