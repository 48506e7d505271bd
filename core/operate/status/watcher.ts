import type { Machine, Micros } from "../../kernel/index.js";
import { factsBetween, type StatusFact } from "./facts.js";
import {
  type HostReading,
  type HostStatus,
  isAnswering,
  type LockStatus,
  type MemberStatus,
} from "./status.js";

export interface HostWatcherState {
  reading: HostReading | null;
  /** The last status that the host gave, also before the recording was continued. */
  last: HostStatus | null;
  boots: number;
}

/** A reading that differs from the one before. `within`: time since the look before this one began; null for the first. */
export interface Looked {
  readonly kind: "looked";
  readonly reading: HostReading;
  readonly within: Micros | null;
}

/** Turns the readings of one host into facts. */
export const hostWatcher: Machine<
  Pick<HostWatcherState, "last" | "boots">,
  HostWatcherState,
  Looked,
  StatusFact,
  never
> = {
  name: "host-watcher",
  create: ({ last, boots }) => ({ reading: null, last, boots }),
  step(state, { reading, within }, _now, out) {
    if (reading.status !== null && reading.status.bootId !== state.last?.bootId) state.boots++;
    for (const fact of factsBetween(state.reading, reading, state.last)) {
      const counted = fact.kind === "host.up" ? { ...fact, boot: state.boots } : fact;
      out.facts.push(within === null ? counted : { ...counted, within });
    }
    state.reading = reading;
    state.last = reading.status ?? state.last;
  },
};

/** What a host knows about the cluster. `role` is `silent` if the host doesn't answer. */
export interface Witness {
  readonly host: string;
  readonly cluster: string;
  readonly role: MemberStatus["role"] | "silent";
  readonly voters: number | null;
  readonly lock: LockStatus | null;
}

export function witnessOf({ name, status }: HostReading): Witness {
  const { cluster = "", role = "unknown", voters = null } = status?.etcd ?? {};
  const known = isAnswering(status?.etcd) ? cluster : "";
  const lock = status?.lock ?? null;
  return { host: name, cluster: known, role: status === null ? "silent" : role, voters, lock };
}

export type ClusterStimulus =
  | ({ readonly kind: "heard"; readonly within: Micros | null } & Witness)
  /** Nothing was looked at since then. */
  | { readonly kind: "resumed"; readonly since: Micros }
  /** Shows how far a recording got if it is killed while nothing changes. */
  | { readonly kind: "alive" };

/** What only all hosts together show. */
export type ClusterFact = (
  | {
      readonly kind: "cluster.quorum";
      readonly is: "held" | "lost";
      readonly cluster: string;
      readonly members: readonly string[];
    }
  | {
      readonly kind: "lock.semaphore";
      readonly semaphore: number;
      readonly max: number;
      readonly holders: readonly string[];
    }
  | { readonly kind: "status.gap"; readonly since: Micros }
) & { readonly within?: Micros };

export interface ClusterWatcherState {
  /** The hosts with members. Each keeps its cluster and its number of voters while it is down. */
  readonly members: Map<string, Witness & { readonly votes: boolean }>;
  /** Clusters without a quorum. */
  readonly lost: Set<string>;
  /** The last revision of each group's lock. */
  readonly revisions: Map<string, number>;
}

/** Follows etcd's quorum and the reboot lock. `lost`: the clusters without a quorum when the recording broke off. */
export const clusterWatcher: Machine<
  { readonly lost: readonly string[] },
  ClusterWatcherState,
  ClusterStimulus,
  ClusterFact,
  never
> = {
  name: "cluster-watcher",
  create: ({ lost }) => ({ members: new Map(), lost: new Set(lost), revisions: new Map() }),
  step(state, stimulus, _now, out) {
    if (stimulus.kind === "resumed") out.facts.push({ kind: "status.gap", since: stimulus.since });
    if (stimulus.kind !== "heard") return;
    const { within } = stimulus;
    for (const fact of [...lockFacts(state, stimulus.lock), ...quorumFacts(state, stimulus)]) {
      out.facts.push(within === null ? fact : { ...fact, within });
    }
  },
};

/** Hosts read the lock at different times, so only a later revision counts. */
function lockFacts({ revisions }: ClusterWatcherState, lock: LockStatus | null): ClusterFact[] {
  if (lock === null || lock.revision <= (revisions.get(lock.group) ?? -1)) return [];
  revisions.set(lock.group, lock.revision);
  const { max, holders } = lock;
  return [{ kind: "lock.semaphore", semaphore: max - holders.length, max, holders }];
}

function quorumFacts(state: ClusterWatcherState, { host, role, ...said }: Witness): ClusterFact[] {
  const before = state.members.get(host);
  const cluster = said.cluster || (before?.cluster ?? "");
  if (cluster === "") return [];
  const voters = said.voters ?? before?.voters ?? null;
  const votes =
    role === "leader" || role === "follower" || (role !== "learner" && before?.votes !== false);
  state.members.set(host, { host, role, cluster, voters, votes, lock: null });
  const members = [...state.members.values()].filter((member) => member.cluster === cluster);
  const count = (...roles: readonly Witness["role"][]) =>
    members.filter((member) => member.votes && roles.includes(member.role)).length;
  const spare = Math.floor(((voters ?? members.length) - 1) / 2);
  // Silent hosts may only be out of our reach, unless a member that answers misses them too.
  const isMissed = count("no-leader") > 0 && count("leader", "follower") === 0;
  const isLost = count("down") + (isMissed ? count("silent") : 0) > spare;
  const isHeld = !isLost && (role === "leader" || role === "follower");
  if (state.lost.has(cluster) ? !isHeld : !isLost) return [];
  if (isLost) state.lost.add(cluster);
  else state.lost.delete(cluster);
  const hosts = members.map((member) => member.host).sort();
  return [{ kind: "cluster.quorum", is: isLost ? "lost" : "held", cluster, members: hosts }];
}
