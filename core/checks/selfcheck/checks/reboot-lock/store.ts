import type { HostState } from "../../../../host/index.js";
import { type NodeIndex, remembered } from "../../../../kernel/index.js";
import { decodeSemaphore, type Semaphore, semaphoreKey } from "../../../../models/update/index.js";

/**
 * Returns the ID of the etcd cluster that a host's clients use: that of its own member, or else of the members behind its
 * proxy. Null if none of them runs, or if they belong to several clusters. Each cluster has locks of its own.
 */
export function clusterOf(hosts: readonly HostState[], node: NodeIndex): string | null {
  const host = hosts[node];
  const own = host?.member?.run?.clusterId;
  if (own !== undefined) return own;
  const members = host?.etcd?.proxyFor ?? [];
  const [only, ...others] = new Set(
    members.flatMap((member) => hosts[member]?.member?.run?.clusterId ?? []),
  );
  return only === undefined || others.length > 0 ? null : only;
}

/** A lock from its value in etcd, which rarely changes. */
const semaphoreIn = remembered(decodeSemaphore, 1_000);

/** Returns a group's lock as each running member has it. */
function locksOf(hosts: readonly HostState[], group: string): readonly Semaphore[] | null {
  const stores = hosts.flatMap(({ member }) => member?.run?.stores.v2.root ?? []);
  if (stores.length === 0) return null;
  const path = semaphoreKey(group).split("/").slice(1);
  return stores.flatMap((root) => {
    let node: typeof root | undefined = root;
    for (const name of path) node = node?.children?.get(name);
    return semaphoreIn(node?.shown.value ?? "") ?? [];
  });
}

/** Returns all holders of a group's lock, of any cluster; null if no member runs. */
export function holdersOf(hosts: readonly HostState[], group: string): ReadonlySet<string> | null {
  const locks = locksOf(hosts, group);
  return locks === null ? null : new Set(locks.flatMap(({ holders }) => holders ?? []));
}

/** Whether every running member has a permit left. */
export function isFree(hosts: readonly HostState[], group: string): boolean {
  const locks = locksOf(hosts, group) ?? [];
  return locks.length > 0 && locks.every(({ semaphore }) => semaphore > 0);
}

/** A write with which a host took or released its lock. */
interface LockWrite {
  readonly cluster: string;
  readonly group: string;
  readonly own: string;
  readonly holders: readonly string[];
}

/**
 * Returns the holders before a write, from etcd's history, because hosts may get their replies in another order than that
 * of their writes. Null if no running member has the write as the host's last one.
 */
export function holdersBefore(
  hosts: readonly HostState[],
  { cluster, group, own, holders }: LockWrite,
): readonly string[] | null {
  const key = semaphoreKey(group);
  for (const { member } of hosts) {
    if (member?.run?.clusterId !== cluster) continue;
    let last: { index: number; before: readonly string[]; after: readonly string[] } | null = null;
    for (const event of member.run.stores.v2.history) {
      if (event?.node.key !== key) continue;
      const index = event.node.modifiedIndex;
      const before = semaphoreIn(event.prevNode?.value ?? "")?.holders ?? [];
      const after = semaphoreIn(event.node.value ?? "")?.holders ?? [];
      if (before.includes(own) === after.includes(own)) continue;
      if (last === null || index > last.index) last = { index, before, after };
    }
    if (last?.after.join() === holders.join()) return last.before;
  }
  return null;
}
