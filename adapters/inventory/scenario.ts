import { embeddedMembers, type KubernetesSpec, runsEtcd } from "../../sim/scenario/index.js";
import { withScenarioCluster } from "./kubernetes/index.js";
import type { Problems } from "./problems.js";
import { START } from "./problems.js";
import type { HostRow, Rows } from "./rows.js";

/** What an inventory needs of a scenario. `Scenario` of `sim` has all of it. */
export interface ScenarioCluster {
  readonly zones: readonly string[];
  readonly hosts: readonly ScenarioHost[];
  readonly kubernetes?: KubernetesSpec | undefined;
}

export interface ScenarioHost {
  readonly name: string;
  /** Index into `zones`. */
  readonly zone: number;
  readonly updateGroup: string;
  readonly osVersion: string;
  /** Whether it is a member of etcd from the start. */
  readonly member: boolean;
  /** What configures it. If that is known, a member must start etcd there. */
  readonly cloudConfig?: string | undefined;
  readonly oemConfig?: string | undefined;
  readonly ignition?: Parameters<typeof runsEtcd>[0]["ignition"];
  /** False if the timeline adds it later. */
  readonly present: boolean;
  readonly metadata: Readonly<Record<string, string>>;
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

/** The hosts and pods of a scenario at its start. */
export function scenarioRows({ zones, hosts, kubernetes }: ScenarioCluster): Rows {
  const present = hosts.filter((host) => host.present);
  const later = hosts.length - present.length;
  const leftOut = later === 0 ? [] : [`hosts that the timeline adds later (${later})`];
  const rows = {
    hosts: scenarioHosts(present, zones),
    pods: [],
    budgets: [],
    leftOut,
  };
  return kubernetes === undefined ? rows : withScenarioCluster(rows, kubernetes);
}

export function scenarioHosts(hosts: readonly ScenarioHost[], zones: readonly string[]): HostRow[] {
  const embedded = embeddedMembers(hosts);
  return hosts.map((host, i) => scenarioHost(host, zones, embedded[i] === true));
}

function scenarioHost(host: ScenarioHost, zones: readonly string[], embedsEtcd: boolean): HostRow {
  const { name, updateGroup, osVersion, member, metadata, labels, cloudConfig } = host;
  return {
    name,
    group: updateGroup,
    version: osVersion || null,
    zone: zones[host.zone] ?? null,
    rack: labels?.rack ?? metadata.rack ?? null,
    isMember:
      member && (embedsEtcd || cloudConfig === undefined || runsEtcd({ ...host, cloudConfig })),
    isOpen: true,
    labels: {},
    taints: [],
    sizes: null,
    spot: START,
  };
}

/** Whether a text begins like a scenario. */
export const isScenario = (text: string): boolean => /^orrery[ \t]*:/m.test(text.slice(0, 100_000));

/** Explains that the program can't read scenarios here. */
export function refuseScenario(problems: Problems): void {
  const advice = "Pass a function that reads scenarios.";
  problems.refuse(START, "E_INVENTORY_FORMAT", "a scenario", "another inventory", advice);
}
