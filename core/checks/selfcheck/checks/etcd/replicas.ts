import type { HostState } from "../../../../host/index.js";
import type { NodeIndex } from "../../../../kernel/index.js";
import type { Running, Stores } from "../../../../models/etcd/index.js";

/** A kind of replicated state, and its content as text. */
type Part = readonly [name: string, content: (stores: Stores) => unknown];

/** What the log or a snapshot gives to every member, besides keys and members. */
const PARTS: readonly Part[] = [
  [
    "users and roles",
    ({ auth }) => [auth.enabled, auth.revision, byName(auth.users), byName(auth.roles)],
  ],
  ["alarms", ({ alarms }) => byName(alarms)],
  ["versions", ({ clusterVersion, downgradeTarget }) => [clusterVersion, downgradeTarget]],
  ["leases", ({ lessor }) => byName(lessor.leases).map(([id, { ttl }]) => [id, ttl])],
  ["keys of leases", ({ lessor }) => byName(lessor.byKey)],
];

/**
 * Finds two members of a cluster that have applied the same entries, but differ in what the entries say. `hosts` are
 * those whose members count.
 */
export function differentReplicas(
  hosts: readonly HostState[],
): { readonly detail: string; readonly nodes: readonly NodeIndex[] } | null {
  const known = new Map<string, { readonly node: NodeIndex; readonly run: Running }>();
  for (const [node, { member }] of hosts.entries()) {
    const run = member?.run ?? null;
    if (run === null) continue;
    const place = `${run.clusterId} ${run.stores.applied.index}`;
    const first = known.get(place);
    if (first === undefined) {
      known.set(place, { node, run });
      continue;
    }
    const part = PARTS.find(
      ([, content]) =>
        JSON.stringify(content(run.stores)) !== JSON.stringify(content(first.run.stores)),
    );
    if (part === undefined) continue;
    const detail = `two members have other ${part[0]} at entry ${run.stores.applied.index}`;
    return { detail, nodes: [first.node, node] };
  }
  return null;
}

function byName<Value>(map: ReadonlyMap<string, Value>): [string, Value][] {
  return [...map].sort(([left], [right]) => (left < right ? -1 : 1));
}
