import { MINUTE } from "../../../core/kernel/index.js";
import { counted, plural } from "../../../core/view/index.js";
import { quietTimeLines } from "../../../sim/scenario/index.js";
import { flatcarConfig } from "./flatcar.js";

/** The faults that `orrery init` offers. */
export const FAULTS = ["crash", "partition", "none"] as const;

/** The systems that `orrery init` offers. */
export const SYSTEMS = ["coreos", "flatcar"] as const;

/** The version that hosts begin with, and the one that they update to. */
type Versions = readonly [string, string];

const VERSIONS: Readonly<Record<Answers["os"], Versions>> = {
  coreos: ["1000.0.0", "1010.0.0"],
  flatcar: ["4230.2.0", "4230.2.1"],
};

/** The answers that a first scenario is written from. */
export interface Answers {
  readonly os: (typeof SYSTEMS)[number];
  readonly hosts: number;
  /** How many of the hosts are etcd members; the others reach etcd through a proxy. */
  readonly members: number;
  /** Name of the service without `.service`, or null for no service. */
  readonly unit: string | null;
  readonly update: boolean;
  readonly fault: (typeof FAULTS)[number];
}

const DISCOVERY = "https://discovery.etcd.io/3e86b59982e49066c5d813af1c2e2579";

/**
 * A commented scenario that runs as it is.
 *
 * @param name - of the scenario: `a-z`, `0-9` and `-`
 * @param file - how commands in its comments name the file
 * @param schema - path of the JSON Schema, for editors; null if the file shouldn't name it
 */
export function scenarioText(
  name: string,
  answers: Answers,
  { file, schema }: { readonly file: string; readonly schema: string | null },
): string {
  const { os, hosts, members, unit, update, fault } = answers;
  const isFlatcar = os === "flatcar";
  // Hosts reboot one at a time, and ask for the reboot lock at most every five minutes.
  const minutes = update ? 5 + hosts * 5 : 8;
  const parts = [
    `# A simulated cluster, and what happens to it.${schema === null ? "" : `\n# yaml-language-server: $schema=${schema}`}
#
#   orrery run ${file}             run it
#   orrery run ${file} --seed 2    run it with other random choices, such as boot times
#   orrery check ${file}           run it with 100 seeds
#
# docs/reference/scenarios.md explains every key.
orrery: 1 # version of the file format
name: ${name}
duration: ${minutes}m # simulated time${quietTimeLines(minutes * MINUTE)}

# The first ${counted(members, "host")} to ask the discovery service ${plural(members, "becomes the etcd member", "become etcd members")}. The service is simulated too.
discovery: { url: "${DISCOVERY}", size: ${members} }

# A lost packet stalls its connection, and connections need some time to recover after a partition.
network: { transport: tcp }

hosts:
  - group: node # the hosts are node-1${hosts > 1 ? `${hosts > 2 ? " to" : " and"} node-${hosts}` : ""}
    count: ${hosts}
    os: { version: ${VERSIONS[os][0]}${isFlatcar ? ", family: flatcar" : ""} }
    clock: { drift: -50ppm..50ppm, sync: 10m } # each clock drifts, and NTP corrects it
${isFlatcar ? flatcarConfig(DISCOVERY, unit) : CLOUD_CONFIG}`,
    update ? updateText(VERSIONS[os]) : "",
    unit === null ? "" : processText(unit),
    unit === null || isFlatcar ? "" : unitText(unit),
    timelineText(answers),
    fault === "none" ? "" : faultText(fault),
    expectationText(answers, minutes),
  ];
  return parts.filter((part) => part !== "").join("\n");
}

const CLOUD_CONFIG = `    # The file that configures a CoreOS host when it boots.
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          discovery: ${DISCOVERY}
          advertise-client-urls: http://$private_ipv4:2379
          initial-advertise-peer-urls: http://$private_ipv4:2380
          listen-client-urls: http://0.0.0.0:2379
          listen-peer-urls: http://$private_ipv4:2380
        update:
          reboot-strategy: etcd-lock # one host reboots at a time
        units:
          - { name: etcd2.service, command: start }
          - { name: fleet.service, command: start }
`;

const updateText = ([
  old,
  next,
]: Versions): string => `# Versions of the OS. The update service begins with the first one.
releases:
  - { version: ${old} }
  - { version: ${next} }
update: { version: ${old} }
`;

function processText(unit: string): string {
  return `# Programs aren't executed. This says how long ${unit} takes to start, and that it never exits by itself.
processes:
  ${unit}: { ready_after: 1s, exits: never }
`;
}

function unitText(unit: string): string {
  return `# Unit files for fleet, which picks a host for each.
units:
  ${unit}@.service: |
    [Unit]
    Description=Instance %i of ${unit}

    [Service]
    ExecStart=/opt/bin/${unit}
    Restart=on-failure

    [X-Fleet]
    # Never two instances on one host.
    Conflicts=${unit}@*.service
`;
}

/** Instances of the service. */
const copiesFor = (hosts: number): number => Math.min(2, hosts);

function timelineText({ os, hosts, unit, update }: Answers): string {
  const copies = copiesFor(hosts);
  const names = copies === 1 ? "1" : `{1..${copies}}`;
  const entries = [
    ...(unit === null || os === "flatcar"
      ? []
      : [`{ at: 2m, do: fleet-start, units: ["${unit}@${names}.service"] }`]),
    ...(update
      ? [
          `{ at: 6m, do: publish, version: ${VERSIONS[os][1]} }`,
          "{ at: 6m, do: attempt-update, hosts: node }",
        ]
      : []),
  ];
  if (entries.length === 0) return "";
  return [
    "# What an operator does.",
    "timeline:",
    ...entries.map((entry) => `  - ${entry}`),
    "",
  ].join("\n");
}

function faultText(fault: "crash" | "partition"): string {
  const [what, keys] =
    fault === "crash"
      ? ["node-1 loses power for a minute", "host: node-1"]
      : ["node-1 is cut off from the network for a minute", "isolate: node-1"];
  return `# What goes wrong: ${what}.
faults:
  plan:
    - { at: 4m, for: 1m, kind: ${fault}, ${keys} }
`;
}

function expectationText({ os, hosts, members, unit, update }: Answers, minutes: number): string {
  const [name, copies] = os === "flatcar" ? [unit, hosts] : [`${unit}@*`, copiesFor(hosts)];
  const expectations = [
    "{ leader: exactly-one, by: 2m }",
    // A smaller cluster has no quorum while a host is down.
    ...(members > 2 ? ["{ quorum: held, during: 2m.. }"] : []),
    ...(unit === null ? [] : [`{ unit: "${name}.service", active: ${copies}, at: ${minutes}m }`]),
    ...(update ? [`{ hosts_on: ${VERSIONS[os][1]}, count: all, at: ${minutes}m }`] : []),
  ];
  return [
    "# What the run must show. If an expectation fails, the exit code is 1.",
    "# To see one fail, change by: 2m to by: 10s. No host boots that fast.",
    "expect:",
    ...expectations.map((expectation) => `  - ${expectation}`),
    "",
  ].join("\n");
}
