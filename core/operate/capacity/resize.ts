import { isHealthy, isLive, type Snapshot, withOtherNodes } from "../../models/kubernetes/index.js";
import { CARD } from "./cards.js";
import { Cluster } from "./cluster.js";
import { amountsOf, NO_RULES, nameOf, unitsOf } from "./fit.js";
import type { CapacityQuestion, Resize } from "./forecast.js";
import { groupsOf, poolName } from "./groups.js";
import type { Inventory, InventoryHost, Pod } from "./inventory.js";
import { volumeDoubts } from "./kubernetes.js";

interface NewHost {
  readonly host: InventoryHost;
  readonly like: number;
  readonly size: Readonly<Record<string, number>>;
}

/** An inventory with other hosts, and what has become of the pods. */
type Moves = Omit<Resize, "removed" | "added" | "lostQuorum"> & { readonly inventory: Inventory };

/** The inventory with the hosts that a question adds, and without those that it removes. */
export function resized(
  before: Inventory,
  question: CapacityQuestion,
): { readonly inventory: Inventory; readonly resize?: Resize } {
  const { add = [], deploySeed, without = [] } = question;
  const isSame = without.length === 0 && add.every(({ count }) => count === 0);
  return isSame && deploySeed === undefined ? { inventory: before } : rescheduled(before, question);
}

/** The same, but in Kubernetes the pods that wait get their places even if no host changes. */
export function rescheduled(
  before: Inventory,
  question: CapacityQuestion,
): { readonly inventory: Inventory; readonly resize: Resize } {
  const without = new Set(question.without);
  const added = newHosts(before, question);
  const kept = [...before.hosts.keys()].filter((host) => !without.has(host));
  const hosts = [
    ...before.hosts.filter((_, i) => !without.has(i)),
    ...added.map(({ host }) => host),
  ];
  const { inventory, ...moves } =
    before.kubernetes === undefined
      ? byPacking(before, hosts, kept, added, question)
      : byScheduler(before, hosts, kept, added, before.kubernetes, question.deploySeed);
  const nameAt = (host: number): string => before.hosts[host]?.name ?? "";
  const hasMember = (all: readonly InventoryHost[]): boolean =>
    all.some(({ isMember }) => isMember);
  const resize: Resize = {
    removed: [...without].map(nameAt),
    added: added.map(({ host, like }) => ({ name: host.name, like: nameAt(like) })),
    ...moves,
    ...(hasMember(before.hosts) && !hasMember(hosts) && { lostQuorum: true }),
  };
  return { inventory, resize };
}

/** The inventory as if it had no autoscaler. */
export function withFixedPools<Some extends Inventory>(inventory: Some): Some {
  const { kubernetes } = inventory;
  if (kubernetes?.pools === undefined) return inventory;
  const pools = kubernetes.pools.filter(({ growth }) => growth !== "autoscaler");
  return { ...inventory, kubernetes: { ...kubernetes, pools } };
}

function newHosts(inventory: Inventory, { add = [], without = [] }: CapacityQuestion): NewHost[] {
  const { hosts, resources } = inventory;
  const taken = new Set(hosts.map(({ name }) => name));
  const gpu = resources.findIndex(({ name }) => name === "gpu");
  let number = 0;
  return add.flatMap(({ count, like: chosen, size }) => {
    const models = chosen ?? likelyModels(inventory, without);
    const zones = groupsOf(models, (host) => hosts[host]?.zone ?? "");
    return Array.from({ length: count }, (_, i): NewHost => {
      const zone = zones[i % zones.length] ?? [];
      const like = zone[Math.floor(i / zones.length) % zone.length] ?? -1;
      const model = hosts[like];
      if (model?.capacity == null) throw new RangeError("no host of known size to copy");
      do number++;
      while (taken.has(`new-${number}`));
      const { gpus, isDown: _down, isPaused: _paused, ...rest } = model;
      const capacity = model.capacity.map(
        (amount, at) => size[resources[at]?.name ?? ""] ?? amount,
      );
      const cards = gpus && {
        gpus: Array.from({ length: (capacity[gpu] ?? 0) / CARD }, () => CARD),
      };
      const host = {
        ...rest,
        ...cards,
        name: `new-${number}`,
        capacity,
        isMember: false,
        isOpen: true,
      };
      return { host, like, size };
    });
  });
}

/** New hosts replace the removed ones, or else join the largest pool that takes ordinary pods. */
function likelyModels(inventory: Inventory, without: readonly number[]): readonly number[] {
  const having = (some: readonly number[], test: (host: InventoryHost) => boolean): number[] =>
    some.filter((host) => test(inventory.hosts[host] as InventoryHost));
  const isSized = ({ capacity }: InventoryHost): boolean => capacity !== null;
  const sized = having([...inventory.hosts.keys()], isSized);
  const plain = having(sized, ({ taints }) =>
    taints.every(({ effect }) => effect === "PreferNoSchedule"),
  );
  const choices = [having(without, isSized), having(plain, ({ isMember }) => !isMember), plain];
  const models = choices.find(({ length }) => length > 0) ?? sized;
  const pools = groupsOf(models, (host) => poolName(inventory, host) ?? "");
  return pools.sort((a, b) => b.length - a.length)[0] ?? [];
}

function byPacking(
  before: Inventory,
  hosts: readonly InventoryHost[],
  kept: readonly number[],
  added: readonly NewHost[],
  { packing, seed }: CapacityQuestion,
): Moves {
  const numbers = new Map(kept.map((host, i) => [host, i]));
  const staying: Pod[] = [];
  const moved: Pod[] = [];
  for (const pod of before.pods) {
    const host = pod.host === null ? null : numbers.get(pod.host);
    if (host !== undefined) staying.push({ ...pod, host });
    else if (!pod.isBound) moved.push({ ...pod, host: null });
  }
  const bound = before.pods.filter(({ isBound }) => isBound);
  const daemons = added.flatMap(({ like }, i) =>
    bound.filter(({ host }) => host === like).map((pod) => ({ ...pod, host: kept.length + i })),
  );
  const inventory = { ...before, hosts, pods: [...staying, ...moved, ...daemons] };
  const { waiting } = new Cluster(inventory, packing, seed);
  // A table may name no hosts for its pods, so those that had only found a place count too.
  const earlier = new Set(
    new Cluster(before, packing, seed).waiting.map((pod) => before.pods[pod]?.name),
  );
  const unplaced = waiting
    .map((pod) => inventory.pods[pod]?.name ?? "")
    .filter((name) => !earlier.has(name));
  return { inventory, unplaced, down: [], gone: [], doubts: [] };
}

function byScheduler(
  before: Inventory,
  hosts: readonly InventoryHost[],
  kept: readonly number[],
  added: readonly NewHost[],
  kubernetes: Snapshot,
  deploySeed: number | undefined,
): Moves {
  const { resources } = before;
  const nodes = added.map(({ host, like, size }) => {
    const stated = resources.filter(({ name }) => Object.hasOwn(size, name));
    const amounts = stated.map((each) => [
      nameOf(each),
      Math.floor((size[each.name] ?? 0) / unitsOf(each)),
    ]);
    const hasStaticPods = !before.hosts[like]?.isMember;
    return { name: host.name, like, allocatable: Object.fromEntries(amounts), hasStaticPods };
  });
  const { down, gone, moved, overflows, snapshot } = withOtherNodes(
    kubernetes,
    kept,
    nodes,
    deploySeed,
  );
  const left = new Set(snapshot.nodes.map(({ name }) => name));
  const lostVolumes = (kubernetes.volumes ?? []).flatMap(({ name, replicas }) => {
    const healthy = replicas.filter(isHealthy);
    return healthy.length > 0 && !healthy.some(({ node }) => left.has(node)) ? name : [];
  });
  const rows = new Map(before.pods.map((pod) => [pod.name, pod]));
  const sizes = new Map<object, Pod["requests"]>();
  const pods = snapshot.pods.filter(isLive).map(({ name, node, requests }): Pod => {
    const row = rows.get(name) ?? { name, isBound: true, budgets: [], rules: NO_RULES };
    const size = sizes.getOrInsertComputed(requests, () => amountsOf(resources, requests));
    return { ...row, host: node, requests: size };
  });
  // A new node lacks the taints that tell the state of its model.
  const tainted = hosts.map((host, i) =>
    i < kept.length ? host : { ...host, taints: snapshot.nodes[i]?.taints ?? [] },
  );
  return {
    inventory: { ...before, hosts: tainted, pods, kubernetes: snapshot },
    unplaced: moved.flatMap(({ awaitsDisk, name, node }) =>
      node === null || awaitsDisk ? name : [],
    ),
    down,
    gone,
    doubts: [
      ...moved.flatMap(({ name, spec }) => spec.doubts.map((doubt) => `${name}: ${doubt}`)),
      ...(kept.length < before.hosts.length ? volumeDoubts(kubernetes) : []),
      ...overflows,
    ],
    ...(lostVolumes.length > 0 && { lostVolumes }),
  };
}
