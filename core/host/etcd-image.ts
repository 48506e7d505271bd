import type { NodeIndex } from "../kernel/index.js";
import type { ContainerSetup, DockerRun } from "../models/container/index.js";
import { baseName } from "../text/words/index.js";
import { fileOf, readConfigFile } from "./etcd-config-file.js";
import { withFlags } from "./etcdsettings.js";
import { serviceOfCommand, serviceOfContainer } from "./services.js";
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
  { image, argv: command = [], ports }: DockerRun,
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
  const given = withFlags(environment, argv);
  const file = given.ETCD_CONFIG_FILE;
  const configFile = file ? mountedFile(host, setup, file) : undefined;
  if (file && configFile === undefined) return null;
  const read = file ? readConfigFile(file, configFile ?? "") : given;
  // The process itself reports a file that it cannot parse.
  const settings = typeof read === "string" ? {} : read;
  if (settings.ETCD_DISCOVERY_SRV) return null;
  if (hasUnknownPeer(host.config, settings.ETCD_INITIAL_CLUSTER ?? "")) return null;
  const version = versionOfImage(image);
  const ofImage = /\bbitnami/.test(image) ? "/bitnami/etcd/data" : "default.etcd";
  const directory = settings.ETCD_DATA_DIR || ofImage;
  const keepsData = setup.volumes.some((volume) =>
    inside(setup, directory).startsWith(folder(volume)),
  );
  return {
    argv,
    environment,
    keepsData,
    ...(version !== undefined && { version }),
    ...(configFile !== undefined && { configFile }),
    ...(ports.length > 0 && { publishesPorts: true }),
  };
}

/** Returns the text of a file in the container, if the innermost mount around it brings it from the host. */
function mountedFile(host: HostState, setup: ContainerSetup, file: string): string | undefined {
  const path = inside(setup, file);
  const [mount] = setup.mounts
    .filter(({ target }) => path.startsWith(folder(target)))
    .sort((a, b) => b.target.length - a.target.length);
  if (mount === undefined) return undefined;
  return fileOf(
    host,
    (folder(mount.source) + path.slice(folder(mount.target).length)).slice(0, -1),
  );
}

/** Returns an absolute path in the container, with a final slash. */
const inside = ({ workdir }: ContainerSetup, path: string): string =>
  folder(path.startsWith("/") ? path : `${workdir}/${path}`);

const folder = (path: string): string => `${path}/`.replace(/\/(?:\.?\/)+/g, "/");

/** Null if a file is missing, because a program that is not modelled may write it. Unlike systemd, docker keeps quotes. */
function environmentOf(
  host: HostState,
  setup: ContainerSetup,
  client: Environment,
): Environment | null {
  const texts = setup.envFiles.map((path) => fileOf(host, path));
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
