import type { ContainerSetup, DockerRun } from "../container/index.js";
import type { NodeIndex } from "../kernel/index.js";
import { withFlags } from "./etcdsettings.js";
import { baseName, serviceOfCommand, serviceOfContainer } from "./services.js";
import type { ContainedEtcd, HostConfig, HostState } from "./state.js";

type Environment = Readonly<Record<string, string>>;

/**
 * Returns the etcd that a `run` or `create` starts. It is null for other containers, and if the model would have to guess
 * etcd's settings or peers, so that the container stays a stand-in and raises no false alarm.
 *
 * @param client - the environment of docker or podman, from which `-e NAME` takes its value
 */
export function containedEtcd(
  host: HostState,
  { image, argv: command = [] }: DockerRun,
  setup: ContainerSetup,
  client: Environment,
): ContainedEtcd | null {
  if (serviceOfContainer(image, command)?.role !== "etcd") return null;
  const argv = (command[0] ?? "-").startsWith("-") ? ["etcd", ...command] : command;
  const [program = "", first = "-"] = argv;
  // A shell or a subcommand such as `gateway` is no member.
  if (serviceOfCommand([program])?.role !== "etcd" || !first.startsWith("-")) return null;
  const environment = environmentOf(host, setup, client);
  if (environment === null) return null;
  const settings = withFlags(environment, argv);
  if (settings.ETCD_CONFIG_FILE || settings.ETCD_DISCOVERY_SRV) return null;
  if (hasUnknownPeer(host.config, settings.ETCD_INITIAL_CLUSTER ?? "")) return null;
  const version = versionOfImage(image);
  const ofImage = /\bbitnami/.test(image) ? "/bitnami/etcd/data" : "default.etcd";
  const directory = settings.ETCD_DATA_DIR || ofImage;
  const path = directory.startsWith("/") ? directory : `${setup.workdir}/${directory}`;
  const keepsData = setup.volumes.some((volume) => folder(path).startsWith(folder(volume)));
  return { argv, environment, keepsData, ...(version === undefined ? {} : { version }) };
}

const folder = (path: string): string => `${path}/`.replace(/\/(?:\.?\/)+/g, "/");

/** Null if a file is missing, because a program that is not modelled may write it. Unlike systemd, docker keeps quotes. */
function environmentOf(
  { files, systemd }: HostState,
  setup: ContainerSetup,
  client: Environment,
): Environment | null {
  const texts = setup.envFiles.map((path) => files.get(path) ?? systemd.files.get(path));
  if (texts.includes(undefined)) return null;
  const environment: Record<string, string> = setup.inheritsEnv ? { ...client } : {};
  for (const line of [...texts.join("\n").split(/\r?\n/), ...setup.env]) {
    const [, name = "", value = client[name]] = /^\s*(ETCD_\w+)(?:=(.*))?$/s.exec(line) ?? [];
    if (value !== undefined) environment[name] = value;
  }
  return environment;
}

function hasUnknownPeer(config: HostConfig, initialCluster: string): boolean {
  const hosts = [...initialCluster.matchAll(/=https?:\/\/([^:/,]*)/g)].map(([, name = ""]) => name);
  const isUnknown = (name: string) => !/^[\d.]+$/.test(name) && nodeAt(config, name) === undefined;
  return hosts.length > 1 && hosts.some(isUnknown);
}

/** Returns the node at an address or a name. There is no DNS, so `a.example.com` is the host named `a`. */
export function nodeAt({ directory, names }: HostConfig, address: string): NodeIndex | undefined {
  if (Object.hasOwn(directory, address)) return directory[address];
  const label = address.replace(/\..*/, "");
  const node = names?.findIndex((name) => name === address || name === label) ?? -1;
  return node < 0 ? undefined : node;
}

/** Returns `3.5.13` for `etcd:v3.5.13` or `etcd:3.5.13-0`, and undefined for a tag such as `latest`. */
export function versionOfImage(image: string): string | undefined {
  const [, line, patch = ".0"] = /^[^:@]*:v?([23]\.\d+)(\.\d+)?/.exec(baseName(image)) ?? [];
  return line === undefined ? undefined : line + patch;
}
