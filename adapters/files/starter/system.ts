/** The faults that `orrery init` offers. */
export const FAULTS = ["crash", "partition", "none"] as const;

/** The systems that `orrery init` offers. */
export const SYSTEMS = ["flatcar", "coreos"] as const;

/** The answers that a first scenario is written from. */
export interface Answers {
  readonly os: (typeof SYSTEMS)[number];
  readonly hosts: number;
  /** How many of the hosts are etcd members. The others are etcd proxies on CoreOS, and workers on Flatcar. */
  readonly members: number;
  /** Name of the service without `.service`, or null for no service. */
  readonly unit: string | null;
  readonly update: boolean;
  readonly fault: (typeof FAULTS)[number];
}

/** The parts of a first scenario that depend on its OS. Texts are lines of YAML. */
export interface System {
  /** The first line of the file. */
  readonly summary: string;
  /** The version that hosts begin with, and the one that they update to. */
  readonly versions: readonly [string, string];
  /** The key `discovery`, or an empty text if the members know each other. */
  readonly discovery: string;
  /** The entries of `hosts`. */
  readonly groups: string;
  /** The top-level keys that describe what runs on the hosts. */
  readonly services: readonly string[];
  /** How an action names all hosts. */
  readonly everyHost: string;
  /** Entries of `timeline` that start the service. */
  readonly actions: readonly string[];
  /** Entries of `expect` about the service. */
  readonly expectations: readonly string[];
}

/** The key `clock` of every group. */
export const CLOCK =
  "clock: { drift: -50ppm..50ppm, sync: 10m } # each clock drifts, and NTP corrects it";

/** Instances of the service. */
export const copiesFor = (hosts: number): number => Math.min(2, hosts);

/** Length of the run. Hosts reboot one at a time, and each needs up to five minutes to get the lock and return it. */
export const minutesFor = ({ hosts, update }: Answers): number => (update ? 5 + hosts * 5 : 8);

/** Names the hosts of a group, as in `node-1 to node-3`. */
export function hostRange(group: string, count: number): string {
  return count === 1 ? `${group}-1` : `${group}-1 ${count > 2 ? "to" : "and"} ${group}-${count}`;
}

/** Writes a name as a key of YAML, which would read a bare `null` as no name. */
export const keyFor = (name: string): string => (name === "null" ? '"null"' : name);
