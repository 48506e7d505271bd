import { isHealthy, type ReplicatedVolume } from "../../models/kubernetes/index.js";
import type { Cluster } from "./cluster.js";
import type { Fewest } from "./forecast.js";
import type { Kind } from "./kinds.js";
import type { Supply } from "./kubernetes.js";
import { Placer } from "./placer.js";
import type { RankingPolicy } from "./ranking.js";
import { Space } from "./space.js";

/**
 * The fewest hosts that are enough for the pods that have a place today, if all may move.
 *
 * Packs them anew, the largest first. A nearly full cluster has no room for another order, so there the least used hosts are emptied
 * one by one, as long as the others take their pods.
 */
export function fewestHosts(cluster: Cluster): Fewest {
  const { inventory, kubernetes } = cluster;
  if (kubernetes !== null) {
    const { bound, resource } = lowerBound(kubernetes.supplies());
    const renamed = inventory.resources.find(({ alias }) => alias === resource);
    const hosts = kubernetes.fewest();
    const widest = widestVolume(inventory.kubernetes?.volumes ?? []);
    if (widest.bound > bound) return { ...widest, hosts: Math.max(hosts, widest.bound) };
    return { bound, resource: renamed?.name ?? resource, hosts };
  }
  const space = new Space(cluster.inventory);
  cluster.inventory.pods.forEach(({ host, isBound }, pod) => {
    if (host !== null && isBound) space.place(host, cluster.kindOf(pod));
  });
  const largest = space.resources.map((_, i) =>
    space.hosts.reduce((most, _host, host) => Math.max(most, space.freeOf(host, i)), 1),
  );
  const share = (kind: Kind): number =>
    Math.max(0, ...kind.requests.map((request, i) => request / (largest[i] ?? 1)));
  const podsOn = cluster.podsOn.map((pods) => pods.map((pod) => cluster.kindOf(pod)));
  const used = podsOn.filter((pods) => pods.length > 0).length;
  const mark = space.mark;
  const empty = space.versions.slice();
  const placer = new Placer(space, fullHostsFirst(space, empty, largest));
  const packed = packAnew(placer, podsOn.flat(), share);
  space.undo(mark);
  const hosts = packed !== null && packed < used ? packed : emptied(space, placer, podsOn, share);
  const least = lowerBound(suppliesOf(space, podsOn));
  return { ...least, hosts: Math.max(hosts, least.bound) };
}

/** Each replica of a volume needs a host of its own. */
function widestVolume(volumes: readonly ReplicatedVolume[]): Pick<Fewest, "bound" | "resource"> {
  let widest: Pick<Fewest, "bound" | "resource"> = { bound: 0, resource: null };
  for (const { name, replicas } of volumes) {
    const bound = new Set(replicas.filter(isHealthy).map(({ node }) => node)).size;
    if (bound > widest.bound) widest = { bound, resource: `the replicas of ${name}` };
  }
  return widest;
}

/** How many hosts are in use if all pods are placed anew; null if some have no place then. */
function packAnew(
  placer: Placer,
  pods: readonly Kind[],
  share: (kind: Kind) => number,
): number | null {
  const shares = new Map(pods.map((kind) => [kind, share(kind)]));
  const sorted = pods.toSorted((a, b) => (shares.get(b) ?? 0) - (shares.get(a) ?? 0));
  const hosts = new Set<number>();
  for (const kind of sorted) hosts.add(placer.place(kind));
  return hosts.has(-1) ? null : hosts.size;
}

/** How many hosts have pods after as many as possible are emptied one by one. Pods may move to a host that had none. */
function emptied(
  space: Space,
  placer: Placer,
  podsOn: readonly (readonly Kind[])[],
  share: (kind: Kind) => number,
): number {
  const pods = podsOn.map((kinds) => [...kinds]);
  const start = space.mark;
  pods.forEach((kinds, host) => {
    for (const kind of kinds) space.place(host, kind);
  });
  const use = pods.map((kinds) => kinds.reduce((sum, kind) => sum + share(kind), 0));
  const order = [...pods.keys()].filter((host) => (use[host] ?? 0) > 0);
  order.sort((a, b) => (use[a] ?? 0) - (use[b] ?? 0));
  for (const host of order) {
    const mark = space.mark;
    const moving = pods[host] ?? [];
    space.remove(host);
    for (const kind of moving) space.leave(host, kind);
    const places: number[] = [];
    // Stops at the first pod without a place.
    const isEmpty = moving.every((kind) => {
      const place = placer.place(kind);
      places.push(place);
      return place >= 0;
    });
    if (isEmpty) {
      pods[host] = [];
      moving.forEach((kind, i) => {
        pods[places[i] ?? -1]?.push(kind);
      });
    } else space.undo(mark);
  }
  space.undo(start);
  return pods.filter((kinds) => kinds.length > 0).length;
}

/**
 * Fills the hosts in use, the fullest first. Only if none has room, another one is used: one with much of what the pod needs, and
 * little else.
 */
function fullHostsFirst(
  space: Space,
  empty: Int32Array,
  largest: readonly number[],
): RankingPolicy {
  const count = largest.length;
  const share = (host: number, i: number): number => space.freeOf(host, i) / (largest[i] ?? 1);
  return {
    score(host, { requests }) {
      const isUsed = space.versions[host] !== empty[host];
      let score = isUsed ? 3 * count : count;
      for (let i = 0; i < count; i++) {
        const isNeeded = !isUsed && (requests[i] ?? 0) > 0;
        score += isNeeded ? share(host, i) : -share(host, i);
      }
      return Math.max(0, score);
    },
  };
}

function suppliesOf(space: Space, podsOn: readonly (readonly Kind[])[]): Supply[] {
  return space.resources.map(({ name }, i) => {
    const used = podsOn.map((pods) =>
      pods.reduce((sum, { requests }) => sum + (requests[i] ?? 0), 0),
    );
    return {
      resource: name,
      needed: used.reduce((sum, amount) => sum + amount, 0),
      sizes: used.map((_, host) => Math.max(0, space.freeOf(host, i))),
    };
  });
}

/** For each resource, the largest hosts that together have enough of it. The resource that needs the most hosts counts. */
function lowerBound(supplies: readonly Supply[]): Pick<Fewest, "bound" | "resource"> {
  let result: Pick<Fewest, "bound" | "resource"> = { bound: 0, resource: null };
  for (const supply of supplies) {
    let { needed } = supply;
    const sizes = Float64Array.from(supply.sizes).sort();
    let hosts = 0;
    while (needed > 0 && hosts < sizes.length) needed -= sizes[sizes.length - ++hosts] ?? 0;
    if (hosts > result.bound) result = { bound: hosts, resource: supply.resource };
  }
  return result;
}
