import { createHash } from "node:crypto";
import { homedir } from "node:os";
import { join } from "node:path";
import { LabError } from "./shell.js";

/** Folders and network of a lab. Hosts have only these addresses. */
export interface LabSettings {
  /** Folder with the root file system, the keys, and a folder for each host. */
  readonly directory: string;
  /** Name of the lab, "" for the user's own. Labs with different names can run on one machine. */
  readonly instance: string;
  readonly bridge: string;
  /** First three octets of the lab's /24. */
  readonly network: string;
  /** Whether the containers' disks are in memory. On one disk, a busy neighbour stalls the syncs of all hosts at once. */
  readonly isInMemory: boolean;
}

/** A host of the lab: a container that boots its own systemd. */
export interface LabHost {
  readonly name: string;
  /** Name of the container. */
  readonly container: string;
  readonly address: string;
  /** Derived from the name, because a machine keeps its id when it reboots. */
  readonly machineId: string;
}

/**
 * The user's lab, in `ORRERY_LAB_DIR` or in `orrery-lab` in the user's cache folder. `ORRERY_LAB_INSTANCE`, 1 to 9, selects a
 * further lab with its own hosts and network.
 */
export function labSettings(environment: NodeJS.ProcessEnv): LabSettings {
  const cache = environment.XDG_CACHE_HOME ?? join(homedir(), ".cache");
  const instance = environment.ORRERY_LAB_INSTANCE ?? "";
  if (!/^[1-9]?$/.test(instance)) {
    throw new LabError(`ORRERY_LAB_INSTANCE is ${JSON.stringify(instance)}; expected 1 to 9`);
  }
  return {
    directory: environment.ORRERY_LAB_DIR ?? join(cache, "orrery-lab"),
    instance: instance && `lab${instance}`,
    bridge: `orrery0${instance}`,
    network: `10.77.${instance || 0}`,
    isInMemory: false,
  };
}

/** A lab for tests. It shares the root file system with the user's lab, but has its own hosts and network. */
export function testLabSettings(environment: NodeJS.ProcessEnv): LabSettings {
  const number = environment.ORRERY_LAB_INSTANCE ?? "";
  return {
    ...labSettings(environment),
    instance: `test${number}`,
    bridge: `orrery1${number}`,
    network: `10.78.${number || 0}`,
    isInMemory: true,
  };
}

/** Maximum number of hosts. They have the addresses .11 to .42. */
export const LAB_HOSTS_MAX = 32;

/** The host with this number, from 1. */
export function labHost(settings: LabSettings, index: number): LabHost {
  const name = `h${index}`;
  return {
    name,
    container: `${settings.instance}${name}`,
    address: `${settings.network}.${10 + index}`,
    machineId: createHash("md5").update(`orrery-lab/${settings.instance}${name}`).digest("hex"),
  };
}

/** Paths of a lab's files. Labs in one directory share the root file system and keys. */
export function labPaths({ directory, instance }: LabSettings) {
  const hosts = join(directory, `${instance}hosts`);
  return {
    root: join(directory, "root-2"),
    vmKit: join(directory, "vm-kit-2"),
    certificate: join(directory, "bundle-cert.pem"),
    signingKey: join(directory, "bundle-key.pem"),
    etcdCertificates: join(directory, `${instance}etcd-tls`),
    images: join(directory, `${instance}images`),
    identity: join(directory, "id_ed25519"),
    hostKey: join(directory, "ssh_host_ed25519_key"),
    knownHosts: join(directory, `${instance}known_hosts`),
    sshConfig: join(directory, `${instance}ssh_config`),
    hostList: join(directory, `${instance}hosts.txt`),
    hosts,
    host: (name: string) => join(hosts, name),
  };
}
