import type { HostState } from "../../../core/host/index.js";
import type { NodeIndex } from "../../../core/kernel/index.js";
import type { Stage } from "../stage.js";

/** Where a request goes: to one host, to the hosts that a function accepts, or with null to any. */
export type Target = NodeIndex | ((host: HostState) => boolean) | null;

export function peerUrl({ scenario }: Stage, host: NodeIndex): string {
  return `http://${scenario.hosts[host]?.address ?? ""}:2380`;
}

/** Returns the IDs of all etcd clusters with a running member. */
export function clusterIds({ hosts }: Stage): readonly string[] {
  return [...new Set(hosts.flatMap((host) => host.member?.run?.clusterId ?? []))];
}

/** Accepts the hosts of the cluster with this ID. */
export function inCluster(world: Stage, id: string): Target {
  return (host) => clusterIdOf(world, host) === id;
}

/** Returns the ID of the cluster that a host's etcd belongs to, as a member or as a proxy. */
function clusterIdOf({ hosts }: Stage, host: HostState): string | null {
  const own = host.member?.run?.clusterId;
  if (own !== undefined) return own;
  const members = host.etcd?.proxyFor ?? [];
  const runs = members.flatMap((node) => hosts[node]?.member?.run ?? []);
  return runs[0]?.clusterId ?? null;
}

/**
 * Accepts the hosts of the cluster that a host belongs to. If its member does not run, that is the
 * cluster that lists its peer URL; if there is none, every host is accepted.
 */
export function clusterOf(world: Stage, node: NodeIndex): Target {
  const url = peerUrl(world, node);
  return (other) => {
    if (clusterIds(world).length < 2) return true;
    const { hosts } = world;
    const host = hosts[node];
    const own = host === undefined ? null : clusterIdOf(world, host);
    const listing = hosts.find(({ member }) =>
      [...(member?.run?.stores.membership.members.values() ?? [])].some(({ peerUrls }) =>
        peerUrls.includes(url),
      ),
    );
    const cluster = own ?? listing?.member?.run?.clusterId ?? null;
    return cluster === null || clusterIdOf(world, other) === cluster;
  };
}
