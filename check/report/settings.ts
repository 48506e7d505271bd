import type { Micros } from "../../core/kernel/index.js";
import { counted } from "../../core/view/index.js";
import {
  type FleetProfile,
  runsEtcd,
  type Scenario,
  settle,
  writeDuration,
} from "../../sim/scenario/index.js";

/** What a maintainer asks for first. Durations are in µs. */
export interface RunSettings {
  /** The names of the hosts. */
  readonly hosts: readonly string[];
  /** The OS releases of the hosts. */
  readonly osVersions: readonly string[];
  /** Null without etcd members. */
  readonly etcd: {
    /** The version of etcd. */
    readonly version: string;
    /** The time between two heartbeats. */
    readonly heartbeat: Micros;
    /** The election timeout. */
    readonly election: Micros;
  } | null;
}

/** The settings that a seed runs with. */
export function settingsOf(scenario: Scenario, seed: number): RunSettings {
  const { hosts: all, etcd } = settle(scenario, seed);
  const hosts = all.filter(({ present }) => present);
  const { version, heartbeat, election } = etcd;
  // A user's program may be the real etcd, to which these settings do not apply.
  const hasMembers = hosts.some((host) => host.member && runsEtcd(host));
  return {
    hosts: hosts.map(({ name }) => name),
    osVersions: [...new Set(hosts.map(({ osVersion }) => osVersion))].sort(),
    etcd: hasMembers ? { version, heartbeat, election } : null,
  };
}

/** `3 hosts on 1000.0.0; etcd 3.4, heartbeat 500ms, election 5s` */
export function settingsText({ hosts, osVersions, etcd }: RunSettings): string {
  const count = `${counted(hosts.length, "host")} on ${osVersions.join(", ")}`;
  if (etcd === null) return count;
  const { version, heartbeat, election } = etcd;
  const times = `heartbeat ${writeDuration(heartbeat)}, election ${writeDuration(election)}`;
  return `${count}; etcd ${version}, ${times}`;
}

const FLEETS: Readonly<Record<FleetProfile, string>> = {
  faithful: "fleet with its known bugs",
  documented: "fleet as it is documented",
  fixed: "fleet without its known bugs",
};

/** Names the models of etcd and fleet that a check has run, such as `etcd 3.4 and fleet with its known bugs`. Null without etcd. */
export function modelsText(scenario: Scenario): string | null {
  const { etcd } = settingsOf(scenario, 1);
  if (etcd === null) return null;
  const hasFleet = scenario.hosts.some(({ cloudConfig }) => cloudConfig.includes("fleet.service"));
  const { fleetProfile } = scenario.safeguards;
  return `etcd ${etcd.version}${hasFleet ? ` and ${FLEETS[fleetProfile]} (fleet_profile: ${fleetProfile})` : ""}`;
}
