/** An application with a next version, and which version a host runs. */
import type { HostState } from "../../core/host/index.js";
import { dropInOf } from "./actions/index.js";
import { follows } from "./program-rules.js";
import { SERVER_UNIT } from "./roles.js";
import type { Scenario, Workload } from "./scenario.js";
import { trialOf } from "./trial-choice.js";

export const hasNextVersion = ({ procfile, pods }: Scenario): boolean =>
  (procfile?.next ?? pods?.next) !== undefined;

/** Whether no seed can upgrade it, so that a check has only the drills. Seeds upgrade a Procfile whose entries stay the same. */
export function hasOnlyDeploy({ procfile, pods }: Pick<Scenario, "procfile" | "pods">): boolean {
  if (procfile?.next === undefined) return pods?.next !== undefined;
  const { hosts, services, next } = procfile;
  return services !== undefined || `${hosts.toSorted()}` !== `${next.hosts.toSorted()}`;
}

/** Under older rules, the next version starts in the first checkout. */
export const hasOwnCheckouts = (scenario: Scenario): boolean =>
  scenario.procfile?.next !== undefined &&
  (follows(scenario, "own-checkouts") || trialOf(scenario)?.kind === "upgrade");

/** Whether the server that a host starts now is of the next version. A rollback empties the drop-in. */
export const runsNext = (scenario: Scenario, host: HostState | undefined): boolean =>
  hasOwnCheckouts(scenario) &&
  scenario.procfile?.next?.units[host?.config.name ?? ""] !== undefined &&
  Boolean(host?.files.get(dropInOf(SERVER_UNIT)));

/** The keys of the Procfile or the Compose file from which a host starts its server now. */
export const versionOn = (
  { scenario, hosts }: { readonly scenario: Scenario; readonly hosts: readonly HostState[] },
  node: number,
): Scenario["procfile"] =>
  runsNext(scenario, hosts[node]) ? scenario.procfile?.next : scenario.procfile;

/** Only the upgrade of a Procfile has settings for its hosts. */
const isOfProcfile = (action: Scenario["timeline"][number]["action"]) =>
  action.kind === "upgrade-program" && action.settings !== undefined;

/** Whether seeds upgrade a Procfile, and never bring its first version back. */
export const lacksRollbacks = ({ timeline }: Scenario): boolean =>
  timeline.some(({ action }) => isOfProcfile(action) && "rollback" in action && !action.rollback);

/** The seeds of `--no-rollback`. The drills of the upgrade stay as they are. */
export const withoutRollbacks = (scenario: Scenario): Scenario => ({
  ...scenario,
  timeline: scenario.timeline.map((entry) =>
    isOfProcfile(entry.action) ? { ...entry, action: { ...entry.action, rollback: false } } : entry,
  ),
});

/** A client of recorded requests, or of one read, has only a placeholder for its write. */
export const hasWrites = ({ write, client }: Workload): boolean =>
  client !== undefined || write !== "write {key} {value}";
