import {
  canGrow,
  Fit,
  isLive,
  type NodePool,
  Cluster as Nodes,
  type PodSpec,
  replacementSpec,
} from "../../../models/kubernetes/index.js";
import type { Cluster } from "../cluster.js";
import { hostAt, NODES_MAX, type Pool, sum } from "../find/index.js";
import type { Amounts, Inventory, Pod } from "../inventory.js";
import type { Replica } from "./demand.js";
import type { Shortage } from "./shortages.js";

/** The hosts of a pool in one zone, to which copies can be added. */
export interface Site {
  readonly pool: number;
  readonly hosts: readonly number[];
  /** See `Part`. */
  readonly models: readonly number[];
  /** What a new host has left beside the pods of DaemonSets. */
  readonly room: Amounts;
}

/** A host that is about to be added. */
interface NewHost {
  readonly site: Site;
  free: Amounts;
}

/** Knows where each pod could run, and chooses hosts for those without a place. */
export class Supply {
  readonly sites: readonly Site[];
  readonly #today: Cluster;
  /** By the name of a pod or a replica, the pod of today that stands for it. */
  readonly #models: Map<string, Pod>;
  readonly #accepts: (pod: Pod) => (host: number) => boolean;
  readonly #reaches = new Map<Pod, readonly Site[]>();

  constructor(today: Cluster, pools: readonly Pool[]) {
    const { inventory } = today;
    this.#today = today;
    this.#models = new Map(inventory.pods.map((pod) => [pod.name, pod]));
    this.#accepts = acceptance(today);
    this.sites = pools.flatMap(({ parts }, pool) =>
      parts.map(({ hosts, models }) => {
        const model = models[0] as number;
        const bound = inventory.pods.filter(({ host, isBound }) => isBound && host === model);
        const room = (hostAt(inventory, model).capacity as Amounts).map(
          (amount, i) => amount - sum(bound.map(({ requests }) => requests[i] ?? 0)),
        );
        return { pool, hosts, models, room };
      }),
    );
  }

  register(replicas: readonly Replica[]): void {
    for (const { model, name } of replicas) this.#models.set(name, model);
  }

  /** The pools that would take one of these pods if they had room. */
  poolsFor(pods: readonly string[]): number[] {
    const sites = this.#modelsOf(pods).flatMap((pod) => this.#reachOf(pod));
    return [...new Set(sites.map(({ pool }) => pool))];
  }

  /**
   * Packs the pods of each shortage into new hosts, as the Cluster Autoscaler estimates them. It looks only at their requests, so
   * further hosts may be needed. Shortages don't happen together, so they share the hosts.
   *
   * @param before - the site of each host that was added so far
   * @param mayAdd - whether a site can get a host besides `others`
   */
  hostsFor(
    shortages: readonly Shortage[],
    before: readonly Site[],
    mayAdd: (site: Site, others: readonly Site[]) => boolean,
  ): Site[] {
    const { inventory } = this.#today;
    const added: Site[] = [];
    const counts = new Map(
      Map.groupBy(before, (site) => site)
        .entries()
        .map(([site, all]) => [site, all.length]),
    );
    const growthOf = (site: Site): number => ((counts.get(site) ?? 0) + 1) / site.hosts.length;
    for (const { lost, pods } of shortages) {
      const isLeft = ({ models }: Site): boolean =>
        !lost || models.some((host) => hostAt(inventory, host)[lost.domain] !== lost.name);
      const hosts = added.map((site): NewHost => ({ site, free: site.room }));
      for (const pod of this.#modelsOf(pods)) {
        const sites = this.#reachOf(pod).filter(isLeft);
        let host = hosts.find(({ free, site }) => fitsInto(free, pod) && sites.includes(site));
        if (host === undefined) {
          if (inventory.hosts.length + before.length + added.length >= NODES_MAX) return added;
          const home = this.sites.find((site) => site.hosts.includes(pod.host ?? -1))?.pool;
          const site = sites
            .sort((a, b) => +(b.pool === home) - +(a.pool === home) || growthOf(a) - growthOf(b))
            .find((each) => mayAdd(each, added));
          if (site === undefined) continue;
          host = { site, free: site.room };
          hosts.push(host);
          added.push(site);
          counts.set(site, (counts.get(site) ?? 0) + 1);
        }
        host.free = host.free.map((amount, i) => amount - (pod.requests[i] ?? 0));
      }
    }
    return added;
  }

  /** The pods of DaemonSets on new hosts have no model, and need no other host. */
  #modelsOf(names: readonly string[]): Pod[] {
    return names.flatMap((name) => this.#models.get(name) ?? []).filter(({ isBound }) => !isBound);
  }

  #reachOf(pod: Pod): readonly Site[] {
    return this.#reaches.getOrInsertComputed(pod, () => {
      const accepts = this.#accepts(pod);
      return this.sites.filter(
        ({ hosts, room }) =>
          hosts.includes(pod.host ?? -1) || (fitsInto(room, pod) && hosts.some(accepts)),
      );
    });
  }
}

const fitsInto = (free: Amounts, { requests }: Pod): boolean =>
  requests.every((amount, i) => amount === 0 || amount <= (free[i] ?? 0));

/** Whether the labels and taints of a host allow a pod. */
function acceptance({ inventory, space }: Cluster): (pod: Pod) => (host: number) => boolean {
  const { kubernetes } = inventory;
  if (kubernetes === undefined) return (pod) => (host) => space.accepting(pod.rules)[host] === 1;
  const nodes = new Nodes(kubernetes);
  const specs = new Map(kubernetes.pods.filter(isLive).map(({ name, spec }) => [name, spec]));
  return ({ name }) => {
    const fit = new Fit(nodes, replacementSpec(specs.get(name) as PodSpec));
    const candidates = new Set(fit.candidates);
    return (host) => candidates.has(host) && fit.isWelcome(host);
  };
}

/** The pool of the autoscaler that would add a node to a site besides `others`; undefined if none runs, or it is at its limit. */
export function autoscalerFor(
  { kubernetes }: Inventory,
  site: Site,
  others: readonly Site[],
): NodePool | undefined {
  const modelOf = ({ models }: Site): number => models[0] as number;
  return kubernetes?.pools?.find((pool) => {
    if (!pool.nodes.includes(modelOf(site)) || !canGrow(kubernetes, pool)) return false;
    const models = [site, ...others].map(modelOf).filter((node) => pool.nodes.includes(node));
    const sizeOf = (node: number, key: string): number =>
      key === "nodes" ? 1 : (kubernetes.nodes[node]?.allocatable[key] ?? 0);
    return Object.entries(pool.room).every(
      ([key, room]) => sum(models.map((node) => sizeOf(node, key))) <= room,
    );
  });
}
