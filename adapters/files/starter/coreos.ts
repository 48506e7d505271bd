import { counted, plural } from "../../../core/view/index.js";
import {
  type Answers,
  CLOCK,
  copiesFor,
  hostRange,
  keyFor,
  minutesFor,
  type System,
} from "./system.js";

const VERSIONS = ["1000.0.0", "1010.0.0"] as const;
const DISCOVERY = "https://discovery.etcd.io/3e86b59982e49066c5d813af1c2e2579";

/** Returns the parts of a scenario for CoreOS, with a cloud-config, etcd2, locksmith and fleet. */
export function coreos(answers: Answers): System {
  const { hosts, members, unit } = answers;
  const copies = copiesFor(hosts);
  const names = copies === 1 ? "1" : `{1..${copies}}`;
  return {
    summary: "A simulated cluster, and what happens to it.",
    versions: VERSIONS,
    discovery: `# The first ${counted(members, "host")} to ask the discovery service ${plural(members, "becomes the etcd member", "become etcd members")}. The service is simulated too.
discovery: { url: "${DISCOVERY}", size: ${members} }
`,
    groups: `  - group: node # the hosts are ${hostRange("node", hosts)}
    count: ${hosts}
    os: { version: ${VERSIONS[0]} }
    ${CLOCK}
${CLOUD_CONFIG}`,
    services: unit === null ? [] : [processText(unit), unitText(unit)],
    everyHost: "node",
    actions:
      unit === null ? [] : [`{ at: 2m, do: fleet-start, units: ["${unit}@${names}.service"] }`],
    expectations:
      unit === null
        ? []
        : [`{ unit: "${unit}@*.service", active: ${copies}, at: ${minutesFor(answers)}m }`],
  };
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

function processText(unit: string): string {
  return `# Programs aren't executed. This says how long ${unit} takes to start, and that it never exits by itself.
processes:
  ${keyFor(unit)}: { ready_after: 1s, exits: never }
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
