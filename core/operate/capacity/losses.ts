import { groupBy } from "../../text/words/index.js";
import type { Cluster } from "./cluster.js";
import type { Counting } from "./copies.js";
import type { Domain, DomainLosses, Fit, Loss, Room } from "./forecast.js";
import { poolName } from "./groups.js";
import type { Inventory } from "./inventory.js";
import { membersUp } from "./members.js";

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

/** The pod to count after each loss, and how many fit today. */
export interface Asked extends Pick<Counting, "spec" | "wanted"> {
  readonly today: Fit;
}

/** Today's number is the most, because it has the limits of admission. */
function atMostToday(room: Room, { isAtLeast, pods }: Fit): Room {
  return room.pods < pods ? room : { pods, ...(isAtLeast && { isAtLeast }) };
}

/** The same for `Rack 01` and `rack-1`, but not for `1-11` and `11-1`. */
const spellingKey = (name: string): string =>
  (
    name
      .normalize("NFKC")
      .toLowerCase()
      .match(/[\p{L}\p{M}]|\p{N}+/gu) ?? [name]
  )
    .map((part) => part.replace(/^0+(?=.)/, ""))
    .join(" ");

/** A zone or rack in two spellings counts as two, each of which seems safe to lose. */
export function spellingDoubts(
  { hosts, kubernetes }: Inventory,
  lose: readonly Domain[],
): string[] {
  const doubts: string[] = [];
  for (const domain of ["zone", "rack"] as const) {
    // The scheduler of Kubernetes takes labels as they are spelled, so only a loss depends on what they mean.
    if (kubernetes !== undefined && !lose.includes(domain)) continue;
    const spellings = new Map<string, string>();
    for (const name of new Set(hosts.flatMap((host) => host[domain] ?? []))) {
      const other = spellings.get(spellingKey(name));
      if (other === undefined) spellings.set(spellingKey(name), name);
      else doubts.push(`"${other}" and "${name}" may be one ${domain}. Spell them the same`);
    }
  }
  return doubts;
}

/** What happens if any one host, rack or zone is lost: the others have to take its pods. */
export function lossesOf(
  cluster: Cluster,
  domain: Domain,
  asked?: Asked,
  isLikelyOnly = false,
): DomainLosses {
  const losses = [
    ...eachLoss(cluster, domain, [...cluster.inventory.hosts.keys()], { asked, isLikelyOnly }),
  ];
  losses.sort((a, b) => GRAVITY.reduce((order, of) => order || of(b) - of(a), 0));
  return withDomain(cluster.inventory, domain, losses);
}

/** Adds what is true of all losses of a domain. */
export function withDomain(
  { hosts }: Inventory,
  domain: Domain,
  losses: readonly Loss[],
): DomainLosses {
  const members = hosts.filter(({ isMember }) => isMember).length;
  const unknown = domain === "host" ? 0 : hosts.filter((host) => host[domain] === null).length;
  return { domain, losses, unknown, ...(members > 0 && { members }) };
}

/** Simulates one loss after the other: those of the domains with a host of `among`, in that order. */
export function* eachLoss(
  cluster: Cluster,
  domain: Domain,
  among: readonly number[],
  {
    asked,
    isLikelyOnly = false,
  }: { readonly asked: Asked | undefined; readonly isLikelyOnly?: boolean },
): Generator<Loss> {
  const { hosts } = cluster.inventory;
  const isSized = (host: number): boolean => hosts[host]?.capacity !== null;
  const field = domain === "host" ? "name" : domain;
  const canBeLost = (host: number): boolean => isSized(host) && hosts[host]?.[field] !== null;
  const nameOf = (host: number): string => hosts[host]?.[field] ?? "";
  const members = groupBy([...hosts.keys()].filter(canBeLost), nameOf);
  const etcd = hosts.filter(({ isMember }) => isMember);
  const up = membersUp(cluster.inventory);
  const counting = asked && { ...asked, losses: members.size, isSized };
  for (const name of new Set(among.filter(canBeLost).map(nameOf))) {
    const lost = members.get(name) as readonly number[];
    const left = up.filter((i) => !lost.includes(i)).length;
    const isLost = etcd.length > 0 && left <= etcd.length / 2;
    const quorum = isLost ? { lostQuorum: { members: etcd.length, left } } : {};
    const outcome =
      cluster.kubernetes?.outcome(
        lost,
        { hasQuorum: !isLost, isDomain: domain !== "host", isLikelyOnly },
        counting,
      ) ?? cluster.outcome(lost, asked?.today.size);
    const fit =
      asked && outcome.fit && (isLost ? { pods: 0 } : atMostToday(outcome.fit, asked.today));
    const pool = domain === "host" ? poolName(cluster.inventory, lost[0] as number) : null;
    yield {
      name,
      hosts: lost.length,
      ...(pool !== null && { pool }),
      ...outcome,
      ...quorum,
      ...(fit && { fit }),
    };
  }
}
