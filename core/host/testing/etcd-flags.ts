import { hostConfigOf, addressOf as privateAddress, TestCluster } from "./cluster.js";

/** Settings of etcd by the names of their flags. */
export type Settings = Readonly<Record<string, string>>;

/**
 * Returns the arguments of an etcd, and the text of its configuration file.
 *
 * @param besideFile - if given, etcd gets its settings from `path`, and these flags too
 */
export function flagsOf(settings: Settings, path: string, besideFile?: readonly string[]) {
  const entries = Object.entries(settings);
  const flags = entries.map(([name, value]) => `--${name}=${value}`);
  return {
    argv: besideFile === undefined ? flags : [`--config-file=${path}`, ...besideFile],
    file: entries.map(([name, value]) => `${name}: ${value}\n`).join(""),
  };
}

interface Options {
  readonly addressOf?: (member: number) => string;
  readonly besideFile?: readonly string[] | undefined;
  readonly program?: string;
  readonly version?: string;
}

/** A node that is no host. */
const CLIENT = 50;

/** Runs one etcd with each of these settings. `v2` has each member's HTTP status, if a cluster forms. */
export function simulate(members: readonly Settings[], options: Options = {}) {
  const { addressOf = privateAddress, program = "/opt/bin/etcd", version = "3.4.23" } = options;
  const directory = Object.fromEntries(members.map((_, index) => [addressOf(index), index]));
  const hosts = members.map((settings, index) => {
    const { argv, file } = flagsOf(settings, "/etc/etcd.yaml", options.besideFile);
    const unit = `[Service]\nExecStart=${program} ${argv.join(" ")}\n`;
    const cloudConfig = `#cloud-config
write_files:
  - { path: /etc/etcd.yaml, content: ${JSON.stringify(file)} }
coreos:
  update: { reboot-strategy: "off" }
  units:
    - { name: store.service, command: start, content: ${JSON.stringify(unit)} }
`;
    const etcd = { ...hostConfigOf(index).etcd, version };
    return hostConfigOf(index, { address: addressOf(index), directory, cloudConfig, etcd });
  });
  const cluster = new TestCluster(hosts).powerOn().run(20);
  const forms = cluster.leader() !== null;
  const packet = { kind: "etcd-request", call: 1, request: { op: "get", key: "/" } } as const;
  for (const node of hosts.keys()) cluster.tell(node, { kind: "packet", from: CLIENT, packet });
  const v2 = cluster.sent.flatMap(({ packet }) =>
    forms && packet.kind === "etcd-response" && "status" in packet.reply
      ? [packet.reply.status]
      : [],
  );
  return { cluster, forms, exits: cluster.hosts.every(({ etcd }) => etcd === null), v2 };
}
