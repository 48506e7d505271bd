import { drainForecast, KUBECTL_DRAIN, type Snapshot } from "../../models/kubernetes/index.js";
import type { Cluster } from "./cluster.js";
import type { Batch, Depth, Rolling } from "./forecast.js";
import { sizedHosts } from "./groups.js";
import type { KubernetesPlaces } from "./kubernetes.js";
import { membersUp } from "./members.js";

/** How many hosts a rolling update may take at once, if it goes through the hosts in the order of the inventory. */
export function rollingUpdate(cluster: Cluster, asked: number, depth: Depth = "all"): Rolling {
  const { kubernetes } = cluster.inventory;
  const sized = sizedHosts(cluster.inventory);
  const size = Math.min(asked, sized.length);
  return {
    asked,
    ...(kubernetes === undefined || cluster.kubernetes === null
      ? byPacking(cluster, sized, size)
      : byDrains(cluster, cluster.kubernetes, kubernetes, sized, size, depth)),
    members: membersOf(cluster),
  };
}

function membersOf({ inventory }: Cluster): Rolling["members"] {
  const count = inventory.hosts.filter(({ isMember }) => isMember).length;
  const most = Math.max(0, membersUp(inventory).length - Math.floor(count / 2) - 1);
  return count === 0 ? null : { count, most };
}

/**
 * Simulates the likely course of one batch after the other, each as if it were the whole update. `rollingUpdate` finds all their
 * harm, and perhaps more. Without Kubernetes it is fast enough itself.
 *
 * @param among - the hosts that are also tried alone, in this order
 */
export function* eachBatch(
  cluster: Cluster,
  asked: number,
  among: readonly number[],
): Generator<Rolling> {
  const { inventory, kubernetes } = cluster;
  if (kubernetes === null) {
    yield rollingUpdate(cluster, asked);
    return;
  }
  const members = membersOf(cluster);
  const together = asked > 1 ? batcher(cluster, sizedHosts(cluster.inventory))(asked) : [];
  const alone = among.filter((host) => inventory.hosts[host]?.capacity !== null);
  for (const batch of [...together, ...alone.map((host) => [host])]) {
    const worst = kubernetes.update(batch, { ...UPDATE_DRAIN, force: true });
    const { doubts = [], harm, interrupted = [] } = worst;
    const most = harm === undefined ? asked : batch.length - 1;
    yield { asked, most, worst, interrupted, members, blocked: [], drains: [], doubts };
  }
}

type Answer = Omit<Rolling, "asked" | "members">;

function byPacking(cluster: Cluster, hosts: readonly number[], size: number): Answer {
  const batches = batcher(cluster, hosts);
  const worst = worstOf(batches(size), (batch) => cluster.unplacedWithout(batch)) ?? [];
  const { unplaced } = cluster.outcome(worst);
  return {
    most: mostAtOnce(hosts.length - 1, (each) =>
      batches(each).every((batch) => cluster.unplacedWithout(batch) === 0),
    ),
    worst: { hosts: worst.map((host) => cluster.inventory.hosts[host]?.name ?? ""), unplaced },
    blocked: blockedHosts(cluster),
  };
}

function byDrains(
  cluster: Cluster,
  places: KubernetesPlaces,
  snapshot: Snapshot,
  hosts: readonly number[],
  size: number,
  depth: Depth,
): Answer {
  const update = (batch: readonly number[]): Batch =>
    places.update(batch, { ...UPDATE_DRAIN, force: true });
  const alone = hosts.map((host) => update([host]));
  const needed = alone.filter(({ harm }) => harm !== undefined);
  const others = hosts.filter((_, i) => alone[i]?.harm === undefined);
  const batches = batcher(cluster, others);
  const isHarmless = (each: number): boolean =>
    each < 2 ||
    batches(each).every((batch) => {
      const { doubts, harm } = update(batch);
      // Only the doubts about the size that was asked for are reported, so no larger one may rely on any.
      return harm === undefined && (doubts === undefined || each <= size);
    });
  const neverHangs = (each: number): boolean =>
    each < 2 ||
    drainForecast(snapshot, batches(each), UPDATE_DRAIN).drains.every(
      ({ blockers, verdict }) => blockers.length === 0 || (verdict === "unknown" && each <= size),
    );
  const ready = hosts.filter((host) => snapshot.nodes[host]?.isReady).length;
  // The likely course is much cheaper than the forecast with its other tries, and mostly gives the same size.
  const likely = mostAtOnce(
    Math.min(others.length, ready - 1, depth === "all" ? hosts.length : size),
    isHarmless,
  );
  const most = neverHangs(likely)
    ? likely
    : mostAtOnce(likely - 1, (each) => isHarmless(each) && neverHangs(each));
  const lists = size > 1 ? batcher(cluster, hosts)(size) : [];
  const asked = size === 1 ? alone : lists.map(update);
  const harmful = asked.filter(({ harm }) => harm !== undefined);
  const worst = worstOf(
    harmful.length > 0 ? harmful : asked,
    ({ unplaced }) => unplaced.pods.length,
  );
  const { doubts = [], ...drains } = drainsOf(snapshot, lists, depth);
  const limit = harmful.length > 0 ? size - 1 : most;
  return {
    most: needed.length > 0 ? 0 : Math.min(most, limit),
    ...(ready === 0 && { isAllDown: true }),
    worst: worst ?? update([]),
    interrupted: worstOf(asked, (batch) => batch.interrupted?.length ?? 0)?.interrupted ?? [],
    ...(needed.length > 0 && { needed: { hosts: needed, mostOfOthers: most } }),
    ...drains,
    doubts: [...new Set([...doubts, ...[...alone, ...asked].flatMap((each) => each.doubts ?? [])])],
  };
}

/** Every update controller gives up the data of an emptyDir. Only some delete pods that nothing replaces. */
const UPDATE_DRAIN = { ...KUBECTL_DRAIN, deleteEmptyDirData: true };

/** Drains each node, and each batch. */
function drainsOf(
  snapshot: Snapshot,
  batches: readonly (readonly number[])[],
  depth: Depth,
): Pick<Rolling, "blocked" | "drains" | "doubts"> {
  const lists = new Map(batches.map((batch) => [batch.toSorted().join(), batch]));
  for (const node of snapshot.nodes.keys()) lists.set(String(node), [node]);
  // Most tries of a drain only ask whether a budget blocks it.
  const options = { ...UPDATE_DRAIN, disableEviction: depth === "room" };
  const all = drainForecast(snapshot, [...lists.values()], options).drains;
  const stuck = all.filter(({ verdict }) => verdict !== "drains");
  const singles = stuck.filter(({ nodes }) => nodes.length === 1);
  const named = new Set(singles.flatMap(({ nodes }) => nodes));
  const blocked = new Map<string, Set<string>>();
  for (const { blockers, nodes, verdict } of singles) {
    for (const blocker of verdict === "blocked" ? blockers : []) {
      const several = "budgets" in blocker ? blocker.budgets : [];
      for (const budget of "budget" in blocker ? [blocker.budget] : several) {
        blocked.set(budget, (blocked.get(budget) ?? new Set<string>()).add(nodes[0] ?? ""));
      }
    }
  }
  const unsure = all.flatMap((drain) => drain.unsure.map(({ doubt, pod }) => `${pod}: ${doubt}`));
  return {
    blocked: [...blocked].map(([budget, hosts]) => ({ budget, hosts: [...hosts] })),
    drains: [...singles, ...stuck.filter(({ nodes }) => !nodes.some((node) => named.has(node)))],
    doubts: [...new Set(unsure)],
  };
}

/** The largest size up to `limit` that passes. Doubles it until it is too large, then halves the rest. */
function mostAtOnce(limit: number, isEnough: (size: number) => boolean): number {
  let enough = 0;
  let tooMany = 1;
  while (tooMany <= limit && isEnough(tooMany)) {
    enough = tooMany;
    tooMany *= 2;
  }
  tooMany = Math.min(tooMany, limit + 1);
  while (tooMany - enough > 1) {
    const middle = (enough + tooMany) >> 1;
    if (isEnough(middle)) enough = middle;
    else tooMany = middle;
  }
  return enough;
}

function worstOf<T>(batches: readonly T[], unplacedIn: (batch: T) => number): T | undefined {
  const counts = batches.map(unplacedIn);
  return batches[counts.indexOf(counts.reduce((most, count) => Math.max(most, count), 0))];
}

/**
 * Returns a function that gives the batches of an update. Before them come the hosts with the most pods, and those whose pods request
 * the most of each resource, because another order could bring them together.
 */
function batcher(cluster: Cluster, hosts: readonly number[]): (size: number) => number[][] {
  const { inventory, podsOn } = cluster;
  const requested = inventory.resources.map((_, i) =>
    podsOn.map((pods) =>
      pods.reduce((sum, pod) => sum + (cluster.kindOf(pod).requests[i] ?? 0), 0),
    ),
  );
  const orders = [podsOn.map(({ length }) => length), ...requested].map((load) =>
    hosts.toSorted((a, b) => (load[b] ?? 0) - (load[a] ?? 0) || a - b),
  );
  return (size) => {
    if (size < 1) return [];
    const batches = orders.map((order) => order.slice(0, size));
    for (let i = 0; i < hosts.length; i += size) batches.push(hosts.slice(i, i + size));
    return [...new Map(batches.map((batch) => [batch.join(), batch])).values()];
  };
}

function blockedHosts({ inventory, podsOn }: Cluster): Rolling["blocked"] {
  const { budgets, hosts, pods } = inventory;
  const blocked = budgets.map(({ name }) => ({ budget: name, hosts: new Set<string>() }));
  podsOn.forEach((numbers, host) => {
    for (const number of numbers) {
      for (const budget of pods[number]?.budgets ?? []) {
        if (budgets[budget]?.allowed === 0) blocked[budget]?.hosts.add(hosts[host]?.name ?? "");
      }
    }
  });
  return blocked
    .filter((each) => each.hosts.size > 0)
    .map((each) => ({ budget: each.budget, hosts: [...each.hosts] }));
}
