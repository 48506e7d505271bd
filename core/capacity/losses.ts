import type { Cluster } from "./cluster.js";
import type { Domain, DomainLosses, Loss } from "./forecast.js";

/** What makes one loss worse than another, the most important first. */
const GRAVITY: readonly ((loss: Loss) => number)[] = [
  ({ lostQuorum }) => Number(lostQuorum !== undefined),
  ...(["stays-down", "may-stay-down", "down-for-a-time"] as const).map(
    (fate) =>
      ({ workloads = [] }: Loss) =>
        workloads.filter((each) => each.fate === fate).length,
  ),
  ({ unplaced }) => unplaced.pods.length,
  ({ moved }) => moved,
];

/** What happens if any one host, rack or zone is lost: the others have to take its pods. */
export function lossesOf(cluster: Cluster, domain: Domain): DomainLosses {
  const { hosts } = cluster.inventory;
  const members = new Map<string, number[]>();
  hosts.forEach((host, i) => {
    const name = domain === "host" ? host.name : host[domain];
    if (name === null || host.capacity === null) return;
    const known = members.get(name);
    if (known === undefined) members.set(name, [i]);
    else known.push(i);
  });
  const etcd = hosts.filter(({ isMember }) => isMember);
  const up = etcd.filter(({ isDown }) => !isDown).length;
  const losses = [...members].map(([name, lost]): Loss => {
    const left = up - lost.filter((i) => hosts[i]?.isMember && !hosts[i]?.isDown).length;
    const isLost = etcd.length > 0 && left <= etcd.length / 2;
    const quorum = isLost ? { lostQuorum: { members: etcd.length, left } } : {};
    const outcome =
      cluster.kubernetes?.outcome(lost, { hasQuorum: !isLost, isDomain: domain !== "host" }) ??
      cluster.outcome(lost);
    return { name, hosts: lost.length, ...outcome, ...quorum };
  });
  losses.sort((a, b) => GRAVITY.reduce((order, of) => order || of(b) - of(a), 0));
  const unknown = domain === "host" ? 0 : hosts.filter((host) => host[domain] === null).length;
  return { domain, losses, unknown, ...(etcd.length > 0 && { members: etcd.length }) };
}
