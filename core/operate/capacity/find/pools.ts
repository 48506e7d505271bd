import {
  belongsToNode,
  Cluster,
  copyOf,
  Fit,
  isLive,
  isPassingTaint,
  type PodSpec,
  replacementSpec,
  type Snapshot,
} from "../../../models/kubernetes/index.js";
import { groupBy } from "../../../text/words/index.js";
import type { CapacityQuestion } from "../forecast.js";
import { groupsOf, poolName, sizedHosts } from "../groups.js";
import type { Inventory, InventoryHost } from "../inventory.js";
import { resized } from "../resize.js";

/** The hosts of a pool in one zone. */
export interface Part {
  readonly zone: string | null;
  /** Those that should stay come first. */
  readonly hosts: readonly number[];
  /** The hosts in service whose pods can all leave. Any of them could be removed in place of another. */
  readonly loose: readonly number[];
  /** The hosts that new ones are copies of: one in each rack. */
  readonly models: readonly number[];
}

/** Hosts that differ only in their zone and rack. A node group with several instance types is one pool for each. */
export interface Pool {
  readonly name: string | null;
  readonly parts: readonly Part[];
  /** A host that stands for all. */
  readonly model: number;
  /** Whether they are members of etcd or of the control plane, which are never removed. */
  readonly isKept: boolean;
  /** Whether a pod that may run here selects nodes by a label that another type would change. */
  readonly isTypeSelected: boolean;
  /** The numbers of the pools, with its own, that can take one of the pods which this pool can take. */
  readonly rivals: ReadonlySet<number>;
}

const TYPE_LABELS = ["node.kubernetes.io/instance-type", "beta.kubernetes.io/instance-type"];

/** Also `karpenter.k8s.aws/instance-family`, `karpenter.azure.com/sku-cpu` and `cloud.google.com/machine-family`. */
const OF_TYPE = /(?:^|\/)(?:instance-(?!id$|group$)|sku-|machine-(?:family|type)$)/;

const CONTROL_PLANE = /^node-role\.kubernetes\.io\/(?:control-plane|master)$/;

export const labelsOf = ({ hosts, kubernetes }: Inventory, host: number): InventoryHost["labels"] =>
  (kubernetes?.nodes[host] ?? hosts[host])?.labels ?? {};

/** The instance type of a host; null if it has no such label. */
export function typeName(inventory: Inventory, host: number): string | null {
  const labels = labelsOf(inventory, host);
  return TYPE_LABELS.map((key) => labels[key]).find(Boolean) ?? null;
}

export const hostAt = ({ hosts }: Inventory, host: number): InventoryHost =>
  hosts[host] as InventoryHost;

/** The pools of an inventory. Hosts of unknown size are in none. */
export function poolsOf(inventory: Inventory, question: CapacityQuestion): Pool[] {
  const sized = sizedHosts(inventory);
  const names = inventory.hosts.map((_, host) => poolName(inventory, host));
  const zoneOf = (host: number): string | null => hostAt(inventory, host).zone;
  const byName = groupBy(sized, (host) => names[host] ?? "");
  // Clouds often have one node group for each zone, such as general-a and general-b.
  const isZonal = new Map(
    [...byName].map(([name, all]) => [name, new Set(all.map(zoneOf)).size === 1]),
  );
  const stemOf = (host: number): string | null => {
    const name = names[host] ?? null;
    return name !== null && isZonal.get(name) ? withoutZone(name, zoneOf(host)) : name;
  };
  const groups = groupsOf(sized, (host) => JSON.stringify([stemOf(host), kindOf(inventory, host)]));
  const anchored = anchoredHosts(inventory, question);
  const toStayFirst = stayingOrder(inventory, anchored);
  const reaches = reachesOf(inventory, groups, question);
  return groups.map((hosts, pool): Pool => {
    const parts = groupsOf(hosts, (host) => JSON.stringify([zoneOf(host), names[host]])).map(
      (all): Part => {
        const ordered = all.toSorted(toStayFirst);
        const racks = groupsOf(ordered, (host) => hostAt(inventory, host).rack ?? "");
        const models = racks.map(
          (some) =>
            (some.find((host) => isInService(hostAt(inventory, host))) ?? some[0]) as number,
        );
        const loose = ordered.filter(
          (host) => !anchored.has(host) && isInService(hostAt(inventory, host)),
        );
        return { zone: zoneOf(all[0] as number), hosts: ordered, loose, models };
      },
    );
    const model = parts[0]?.models[0] as number;
    const own = reaches.filter(({ pools }) => pools.includes(pool));
    return {
      name: stemOf(model),
      parts,
      model,
      isKept: isKept(inventory, model),
      isTypeSelected: own.some(({ selectsType }) => selectsType),
      rivals: new Set([pool, ...own.flatMap(({ isMovable, pools }) => (isMovable ? pools : []))]),
    };
  });
}

/** Drops an ending such as `-a`, `-1a` or `-eu-west-1a`, if the zone ends so too. */
function withoutZone(name: string, zone: string | null): string {
  for (const { index } of name.matchAll(/(?<=.)[-_.](?=.)/g)) {
    if (zone?.endsWith(name.slice(index + 1))) return name.slice(0, index);
  }
  return name;
}

const isInService = ({ isDown, isOpen }: InventoryHost): boolean => isOpen && !isDown;

const isKept = (inventory: Inventory, host: number): boolean =>
  hostAt(inventory, host).isMember ||
  Object.keys(labelsOf(inventory, host)).some((key) => CONTROL_PLANE.test(key));

/** What hosts must have in common for one to replace the other. */
function kindOf(inventory: Inventory, host: number): unknown {
  const { capacity, labels, name, rack, taints, zone } = hostAt(inventory, host);
  // Equal machines differ by a few KiB of memory.
  const size = capacity?.map((amount) => Number(amount.toPrecision(2)));
  const selected = Object.entries(labels).filter(
    ([key, value]) => ![name, rack, zone].includes(value) && !key.endsWith("hostname"),
  );
  const lasting = taints.filter(({ key }) => !isPassingTaint(key));
  return [typeName(inventory, host) ?? size, lasting, selected.sort(), isKept(inventory, host)];
}

/** Compares hosts: first those with a pod that cannot leave, then those in service, then those with most pods. */
function stayingOrder(
  inventory: Inventory,
  anchored: ReadonlySet<number | null>,
): (a: number, b: number) => number {
  const podsOn = groupBy(inventory.pods, ({ host }) => String(host));
  const measures: readonly ((host: number) => number)[] = [
    (host) => Number(anchored.has(host)),
    (host) => Number(isInService(hostAt(inventory, host))),
    (host) => podsOn.get(String(host))?.length ?? 0,
  ];
  return (a, b) => measures.reduce((order, of) => order || of(b) - of(a), 0) || a - b;
}

/** Replaces each host by two copies, and sees whose pods are lost or find no place. Pods with a doubt or a strict budget count too. */
function anchoredHosts(
  inventory: Inventory,
  question: CapacityQuestion,
): ReadonlySet<number | null> {
  const without = sizedHosts(inventory);
  const add = without.map((host) => ({ count: 2, size: {}, like: [host] }));
  const { gone = [], unplaced = [] } =
    resized(inventory, { ...question, without, add }).resize ?? {};
  const stuck = new Set([...gone, ...unplaced]);
  for (const { name, spec } of inventory.kubernetes?.pods ?? []) {
    if (replacementSpec(spec).doubts.length > 0) stuck.add(name);
  }
  for (const { budgets, name } of inventory.pods) {
    if (budgets.some((budget) => inventory.budgets[budget]?.allowed === 0)) stuck.add(name);
  }
  return new Set(
    inventory.pods.flatMap(({ host, isBound, name }) => (stuck.has(name) && !isBound ? host : [])),
  );
}

/** The pools on which one kind of pods may run. */
interface Reach {
  readonly pools: readonly number[];
  readonly isMovable: boolean;
  readonly selectsType: boolean;
}

function reachesOf(
  { kubernetes }: Inventory,
  groups: readonly (readonly number[])[],
  { fit, manifest }: CapacityQuestion,
): Reach[] {
  const everywhere = { pools: [...groups.keys()], isMovable: true, selectsType: false };
  if (kubernetes === undefined) return [everywhere];
  const reaches = reachesIn(kubernetes, groups, manifest ? [manifest.spec] : []);
  return fit === null ? reaches : [...reaches, everywhere];
}

function reachesIn(
  snapshot: Snapshot,
  groups: readonly (readonly number[])[],
  asked: readonly PodSpec[],
): Reach[] {
  // New nodes are neither cordoned nor down, whatever their models are.
  const nodes = snapshot.nodes.map((node) => ({
    ...copyOf(node, node.name, {}),
    labels: node.labels,
  }));
  const cluster = new Cluster({ ...snapshot, nodes }, asked);
  const poolOf = new Map(groups.flatMap((hosts, pool) => hosts.map((host) => [host, pool])));
  const specs = new Map(asked.map((spec) => [spec, true]));
  for (const pod of snapshot.pods.filter(isLive)) {
    specs.set(replacementSpec(pod.spec), !belongsToNode(cluster, pod));
  }
  return [...specs].map(([spec, isMovable]) => {
    const fit = new Fit(cluster, spec);
    const pools = new Set<number | undefined>();
    for (const node of fit.candidates) if (fit.isWelcome(node)) pools.add(poolOf.get(node));
    const selectsType = spec.nodeAffinity.flat(2).some(({ key }) => OF_TYPE.test(key));
    return { pools: [...pools].filter((pool) => pool !== undefined), isMovable, selectsType };
  });
}
