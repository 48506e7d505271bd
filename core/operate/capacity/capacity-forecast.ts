import { Cluster } from "./cluster.js";
import { fewestHosts } from "./fewest.js";
import { askedSpec, fitsOf } from "./fit.js";
import {
  type CapacityForecast,
  type CapacityQuestion,
  type Depth,
  type HostUse,
  PACKINGS,
  type Stranded,
} from "./forecast.js";
import { sumByPool } from "./groups.js";
import type { Inventory } from "./inventory.js";
import { judgeLimit } from "./limits.js";
import { type Asked, eachLoss, lossesOf, spellingDoubts, withDomain } from "./losses.js";
import { resized } from "./resize.js";
import { eachBatch, rollingUpdate } from "./rolling.js";
import { overfilledHosts, unsizedPods } from "./sizes.js";
import { strandedAmounts } from "./stranded.js";

/**
 * Answers how much more fits on the hosts of an inventory, and what happens without some of them.
 *
 * @throws RangeError if the question names a resource that the inventory doesn't have
 */
export function capacityForecast(
  inventory: Inventory,
  question: CapacityQuestion,
  depth: Depth = "all",
): CapacityForecast {
  const { asked, cluster, forecast } = atRest(inventory, question);
  return withLimits(cluster, question, {
    ...forecast,
    losses: question.lose.map((domain) => lossesOf(cluster, domain, asked, depth === "room")),
    rolling: question.down === null ? null : rollingUpdate(cluster, question.down, depth),
    fewest: depth === "all" ? fewestHosts(cluster) : forecast.fewest,
  });
}

/**
 * The forecast in parts, for a search that stops at the first harm. The first part has no loss and no update. Each other has the
 * likely course of one loss or one batch. The whole forecast has all their harm, and perhaps more.
 *
 * @param hostsToTry - the hosts that are lost or drained alone, in the order in which they are tried
 */
export function* forecastParts(
  inventory: Inventory,
  question: CapacityQuestion,
  hostsToTry: (cluster: Cluster) => readonly number[],
): Generator<CapacityForecast> {
  const { asked, cluster, forecast } = atRest(inventory, question);
  yield withLimits(cluster, question, forecast);
  const among = hostsToTry(cluster);
  for (const domain of ["zone", "rack", "host"] as const) {
    if (!question.lose.includes(domain)) continue;
    for (const loss of eachLoss(cluster, domain, among, { asked, isLikelyOnly: true })) {
      const losses = [withDomain(cluster.inventory, domain, [loss])];
      yield withLimits(cluster, question, { ...forecast, losses });
    }
  }
  if (question.down === null) return;
  for (const rolling of eachBatch(cluster, question.down, among)) {
    yield withLimits(cluster, question, { ...forecast, rolling });
  }
}

function withLimits(
  { kubernetes }: Cluster,
  question: CapacityQuestion,
  forecast: CapacityForecast,
): CapacityForecast {
  const limits = question.limits?.map((limit) => judgeLimit(forecast, limit, kubernetes !== null));
  return { ...forecast, ...(limits && { limits }) };
}

/** The cluster with the hosts of a question, before anything happens to it. */
interface AtRest {
  readonly cluster: Cluster;
  readonly asked: Asked | undefined;
  /** Without losses and an update. Its `fewest` counts all hosts. */
  readonly forecast: CapacityForecast;
}

function atRest(before: Inventory, question: CapacityQuestion): AtRest {
  const { inventory, resize } = resized(before, question);
  const { limits = [], lose, packing, seed } = question;
  const spec = lose.length === 0 ? null : askedSpec(inventory, question);
  const { hosts, resources } = inventory;
  const cluster = new Cluster(inventory, packing, seed, spec === null ? [] : [spec]);
  const { space } = cluster;
  const fits = fitsOf(inventory, space, question);
  const required = limits.map((limit) => (limit.kind === "fit" ? limit.pods : 0));
  const wanted = Math.min(fits?.fit.pods ?? 0, Math.max(fits?.fit.replicas ?? 1, ...required));
  const asked = spec && fits ? { spec, wanted, today: fits.fit } : undefined;
  const askedMemory = fits?.fit.size[resources.findIndex(({ name }) => name === "memory")] ?? 0;
  const stranded = strandedAmounts(space, cluster.kinds);
  const uses = hosts.flatMap((host, i): HostUse[] => {
    if (host.capacity === null) return [];
    const { capacity, isOpen, name, rack, zone } = host;
    const used = capacity.map((amount, resource) => amount - space.freeOf(i, resource));
    const fit = fits?.perHost[i] ?? null;
    const use = { name, zone, rack, isOpen, capacity, used, stranded: stranded[i] ?? [], fit };
    const misfit = fits?.misfits?.[i];
    return [misfit ? { ...use, misfit } : use];
  });
  const reasonsOf = (all: Inventory["doubts"] = []): string[] =>
    all
      .filter(
        ({ about }) => about !== "policy" && (about !== "evictions" || question.down !== null),
      )
      .map(({ reason }) => reason);
  const ofSizes = [overfilledHosts(inventory, uses), resize?.removed.length && unsizedPods(before)];
  const doubts = [
    ...reasonsOf(inventory.doubts),
    ...spellingDoubts(inventory, lose),
    ...ofSizes.filter((doubt) => typeof doubt === "string"),
  ];
  const forecast: CapacityForecast = {
    format: 1,
    mode:
      cluster.kubernetes !== null
        ? KUBERNETES_MODE
        : `${packing}: pods stay where they are, and others go to ${PACKINGS[packing]}`,
    packing,
    resources,
    hosts: uses,
    pools: sumByPool(inventory, uses),
    ...(cluster.kubernetes && { memory: cluster.kubernetes.memoryUse(askedMemory) }),
    unsized: hosts.filter(({ capacity }) => capacity === null).map(({ name }) => name),
    pods: inventory.pods.length,
    waiting: cluster.kubernetes?.waiting ?? cluster.describe(cluster.waiting),
    fit: fits?.fit ?? null,
    losses: [],
    rolling: null,
    fewest: { hosts: uses.length, bound: 0, resource: null },
    stranded: resources.map(({ name }, i) => strandedOf(uses, name, i)),
    leftOut: [...inventory.leftOut, ...reasonsOf(inventory.unchecked)],
    ...(inventory.changes && { changes: inventory.changes }),
    ...(doubts.length === 0 ? {} : { doubts }),
    ...(resize && { resize }),
  };
  return { cluster, asked, forecast };
}

const KUBERNETES_MODE =
  "Kubernetes: pods stay where they are, and others go where its scheduler puts them";

function strandedOf(hosts: readonly HostUse[], resource: string, i: number): Stranded {
  const total = (amounts: (host: HostUse) => number): number =>
    hosts.reduce((sum, host) => sum + amounts(host), 0);
  return {
    resource,
    capacity: total(({ capacity }) => capacity[i] ?? 0),
    free: total(({ capacity, used }) => Math.max(0, (capacity[i] ?? 0) - (used[i] ?? 0))),
    stranded: total((host) => host.stranded[i] ?? 0),
  };
}
