import type { HostState } from "../../host/index.js";
import type { NodeIndex } from "../../kernel/index.js";
import { type Durable, type LogData, raftIdOf, type StoreImage } from "../../models/etcd/index.js";
import { EMPTY_SNAPSHOT, type MemoryStorage, type Replica } from "../../models/raft/index.js";

/** A member of an etcd cluster for `checkInvariants`, with its host. */
export interface HostReplica extends Replica<LogData, StoreImage> {
  readonly host: NodeIndex;
}

/**
 * The members of one etcd cluster. A member whose process is down is represented by its disk. They refer to
 * the states of the hosts, so use them only until the next step.
 */
export function raftStatesOf(hosts: readonly HostState[], clusterId: string): HostReplica[] {
  const members: HostReplica[] = [];
  for (let host = 0; host < hosts.length; host++) {
    const member = hosts[host]?.member ?? null;
    const identity = member?.disk.durable.identity ?? null;
    if (member === null || identity?.clusterId !== clusterId) continue;
    const { run, disk } = member;
    members.push({
      host,
      id: raftIdOf(identity.memberId),
      node: run?.node ?? null,
      durable: storageOver(disk.durable),
      writing: run !== null && run.saving !== null,
    });
  }
  return members;
}

/** Number of values in a `raftFingerprint`. */
const FINGERPRINT = 18;

/**
 * Notices which members have changed in a way that `checkInvariants` can see. Most steps of a host change
 * nothing of this kind.
 */
export class RaftChanges {
  readonly #known: Float64Array;

  constructor(hosts: number) {
    this.#known = new Float64Array(hosts * FINGERPRINT);
  }

  /** Whether a host's member has changed since the last call for it. */
  take(node: NodeIndex, host: HostState | undefined): boolean {
    const member = host?.member ?? null;
    if (member === null) return false;
    const { run, disk } = member;
    const { durable } = disk;
    let at = node * FINGERPRINT;
    let changed = false;
    const note = (value: number): void => {
      if (this.#known[at] !== value) {
        this.#known[at] = value;
        changed = true;
      }
      at++;
    };
    note(durable.hardState.term);
    note(durable.hardState.commit);
    note(durable.snapshot?.index ?? 0);
    note(durable.entries.length);
    note(durable.entries[durable.entries.length - 1]?.term ?? 0);
    note(disk.starts);
    if (run === null) {
      note(0);
      return changed;
    }
    const { log, role, term } = run.node;
    const { storage, unstable } = log;
    note(run.saving === null ? 1 : 2);
    note(role === "leader" ? term : -term);
    note(log.committed);
    note(log.applied);
    note(storage.compactedIndex);
    note(storage.entries.length);
    note(storage.entries[storage.entries.length - 1]?.term ?? 0);
    note(unstable.offset);
    note(unstable.entries.length);
    note(unstable.entries[unstable.entries.length - 1]?.term ?? 0);
    note(unstable.snapshot?.index ?? 0);
    return changed;
  }
}

/** Ids of the etcd clusters on the disks of the hosts, in the order of the hosts. */
export function raftClustersOf(hosts: readonly HostState[]): string[] {
  const ids = new Set<string>();
  for (const host of hosts) {
    const id = clusterIdOf(host);
    if (id !== null) ids.add(id);
  }
  return [...ids];
}

/** Id of the etcd cluster on a host's disk. */
export function clusterIdOf(host: HostState | undefined): string | null {
  return host?.member?.disk.durable.identity?.clusterId ?? null;
}

/** The durable storage as raft would load it, without copying the entries. */
function storageOver({
  hardState,
  snapshot,
  entries,
}: Durable): MemoryStorage<LogData, StoreImage> {
  return {
    hardState,
    snapshot: snapshot ?? EMPTY_SNAPSHOT,
    compactedIndex: snapshot?.index ?? 0,
    compactedTerm: snapshot?.term ?? 0,
    entries,
    offered: null,
  };
}
