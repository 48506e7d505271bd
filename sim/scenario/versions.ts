/** An application with a next version, and which version a host runs. */
import type { HostState } from "../../core/host/index.js";
import { dropInOf } from "./actions/index.js";
import { SERVER_UNIT } from "./roles.js";
import type { Scenario, Workload } from "./scenario.js";
import type { HostSpec } from "./spec/host.js";
import { trialOf } from "./trial-choice.js";
import { mergeCloudConfig } from "./yaml/merge-cloud-config.js";

export const hasNextVersion = ({ procfile, pods }: Scenario): boolean =>
  (procfile?.next ?? pods?.next) !== undefined;

/** Whether no seed can upgrade it, so that a check has only the drills. Seeds upgrade a Procfile whose entries stay the same. */
export function hasOnlyDeploy({ procfile, pods }: Pick<Scenario, "procfile" | "pods">): boolean {
  if (procfile?.next === undefined) return pods?.next !== undefined;
  const { hosts, services, next } = procfile;
  return services !== undefined || `${hosts.toSorted()}` !== `${next.hosts.toSorted()}`;
}

/** Whether the server that a host starts now is of the next version. A rollback empties the drop-in. */
export const runsNext = (scenario: Scenario, host: HostState | undefined): boolean =>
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

/** Gives the server of a host another unit. Without one, it does not start. */
function withServer(host: HostSpec, content: string | undefined): HostSpec {
  const unit = content === undefined ? { command: "stop" } : { command: "start", content };
  const addition = JSON.stringify({ coreos: { units: [{ name: SERVER_UNIT, ...unit }] } });
  return { ...host, cloudConfig: mergeCloudConfig(host.cloudConfig, `#cloud-config\n${addition}`) };
}

/**
 * The next version of a Procfile or a Compose file is the code under test. In this scenario it is the only one, and begins with empty
 * databases. Any other scenario stays as it is.
 */
export function withNextOnly(scenario: Scenario): Scenario {
  const { procfile, hosts, timeline, rehearsal } = scenario;
  if (procfile?.next === undefined || rehearsal !== undefined) return scenario;
  if (trialOf(scenario)?.kind === "upgrade") return scenario;
  const { next, starts: _starts, directories: _directories, ...shared } = procfile;
  const { units, rollback: _rollback, gaps: _gaps, ...version } = next;
  return {
    ...scenario,
    procfile: { ...shared, ...version },
    hosts: hosts.map((host) => {
      const unit = units[host.name];
      if (unit === undefined) return host;
      return withServer(host, version.hosts.includes(host.name) ? unit : undefined);
    }),
    timeline: timeline.filter(({ action }) => !isOfProcfile(action)),
  };
}

/** A client of recorded requests, or of one read, has only a placeholder for its write. */
export const hasWrites = ({ write, client }: Workload): boolean =>
  client !== undefined || write !== "write {key} {value}";
