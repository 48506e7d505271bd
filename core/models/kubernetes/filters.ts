import type { Cluster } from "./cluster.js";
import { type HostPort, isLive, type Node, type PodSpec } from "./objects.js";
import type { PodSet, Repulsion } from "./pod-sets.js";
import type { Rules } from "./rules.js";
import { barringTaint, CORDON, labelOf, selectsNode, tolerates } from "./selectors.js";
import { spreadFilter } from "./spread.js";

/** The scheduler's filters. `avoided` is the anti-affinity of a pod that runs already. */
export type Filter =
  | "cordon"
  | "taint"
  | "node-affinity"
  | "volume"
  | "port"
  | "resource"
  | "claim"
  | "deleted-claim"
  | "spread"
  | "affinity"
  | "anti-affinity"
  | "avoided";

/** Why a pod doesn't fit on a node. */
export interface Misfit {
  readonly filter: Filter;
  /** The key of the taint or of the topology, the resource, the port or the deleted claim; otherwise "". */
  readonly detail: string;
}

/** A rule about other pods. */
interface PodRule extends Misfit {
  readonly passes: (node: number) => boolean;
}

const candidates = new WeakMap<Rules, Int32Array>();

/** Decides where one pod fits. It holds only until the cluster changes. */
export class Fit {
  readonly #cluster: Cluster;
  readonly #rules: Rules;
  readonly #requests: readonly number[];
  #podRules: readonly PodRule[] | null = null;

  constructor(cluster: Cluster, spec: PodSpec) {
    this.#cluster = cluster;
    this.#rules = cluster.rulesOf(spec);
    this.#requests = cluster.amounts(spec.requests);
  }

  /** The nodes that its node affinity and its volumes allow. */
  get candidates(): Int32Array {
    let nodes = candidates.get(this.#rules);
    if (nodes === undefined) {
      const { nodeAffinity, volumes } = this.#rules.spec;
      nodes = this.#cluster.topology.selected([...nodeAffinity, ...volumes]);
      candidates.set(this.#rules, nodes);
    }
    return nodes;
  }

  /** Whether it fits on one of the `candidates`. */
  passes(node: number): boolean {
    return this.#lacking(node) < 0 && this.allows(node);
  }

  /** Whether it would fit on one of the `candidates`, if that had room. */
  allows(node: number): boolean {
    if (!this.isWelcome(node)) return false;
    return this.#takenPort(node) === null && this.#brokenRule(node) === null;
  }

  /** Whether it tolerates the node's cordon and taints, which removing pods cannot help with. */
  isWelcome(id: number): boolean {
    const node = this.#cluster.node(id);
    const { tolerations } = this.#rules.spec;
    if (node.isSpare || (node.isCordoned && !tolerates(tolerations, CORDON))) return false;
    return barringTaint(node, tolerations) === null;
  }

  /** The first filter that any node fails, also a spare one; null if the pod fits. */
  misfit(id: number): Misfit | null {
    const node = this.#cluster.node(id);
    const { nodeAffinity, tolerations, volumes } = this.#rules.spec;
    if (node.isCordoned && !tolerates(tolerations, CORDON)) return { filter: "cordon", detail: "" };
    const taint = barringTaint(node, tolerations);
    if (taint !== null) return { filter: "taint", detail: taint.key };
    if (!selectsNode(nodeAffinity, node)) return { filter: "node-affinity", detail: "" };
    if (!selectsNode(volumes, node)) return { filter: "volume", detail: "" };
    const port = this.#takenPort(id);
    if (port !== null) return { filter: "port", detail: `${port.port}/${port.protocol}` };
    const resource = this.#cluster.resources[this.#lacking(id)];
    if (resource !== undefined) return { filter: "resource", detail: resource };
    const rule = this.#brokenRule(id);
    return rule === null ? null : { filter: rule.filter, detail: rule.detail };
  }

  /** The first filter that an empty copy of a node fails. Its size comes last, because a larger node can mend nothing else. */
  misfitOnCopy(id: number, copy: Node): Misfit | null {
    const { deletedClaim, nodeAffinity, requests, tolerations, volumes } = this.#rules.spec;
    const taint = barringTaint(copy, tolerations);
    if (taint !== null) return { filter: "taint", detail: taint.key };
    if (!selectsNode(nodeAffinity, copy)) return { filter: "node-affinity", detail: "" };
    if (!selectsNode(volumes, copy)) return { filter: "volume", detail: "" };
    if (deletedClaim !== undefined) return { filter: "deleted-claim", detail: deletedClaim };
    const { labels } = this.#cluster.node(id);
    this.#podRules ??= podRulesOf(this.#cluster, this.#rules);
    for (const { detail, filter, passes } of this.#podRules) {
      // By a label such as the host name, the copy is a domain of its own. No pod there repels this one, and none attracts it.
      const isOwnDomain = labelOf(copy.labels, detail) !== labelOf(labels, detail);
      if (isOwnDomain ? filter === "affinity" : !passes(id)) return { filter, detail };
    }
    const [resource] =
      Object.entries(requests).find(([name, amount]) => amount > (copy.allocatable[name] ?? 0)) ??
      [];
    return resource === undefined ? null : { filter: "resource", detail: resource };
  }

  /** The number of a resource of which the node has too little; -1 if there is room. */
  #lacking(node: number): number {
    const requests = this.#requests;
    const { free } = this.#cluster;
    const start = node * requests.length;
    for (let i = 0; i < requests.length; i++) {
      const request = requests[i] as number;
      const room = Math.max(0, free[start + i] as number);
      if (request > room && request - this.#cluster.sharedOn(node, this.#rules, i) > room) return i;
    }
    return -1;
  }

  #takenPort(node: number): HostPort | null {
    const { ports } = this.#rules.spec;
    if (ports.length === 0) return null;
    const pods = this.#cluster.podsOn(node).map((id) => this.#cluster.pod(id));
    const taken = pods.filter(isLive).flatMap(({ spec }) => spec.ports);
    return ports.find((port) => taken.some((other) => collide(port, other))) ?? null;
  }

  #brokenRule(node: number): Misfit | null {
    const { deletedClaim } = this.#rules.spec;
    if (deletedClaim !== undefined) return { filter: "deleted-claim", detail: deletedClaim };
    if (this.#rules.watches.length === 0) return null;
    this.#podRules ??= podRulesOf(this.#cluster, this.#rules);
    return this.#podRules.find(({ passes }) => !passes(node)) ?? null;
  }
}

const collide = (a: HostPort, b: HostPort): boolean =>
  a.port === b.port &&
  a.protocol === b.protocol &&
  (a.address === b.address || a.address === "0.0.0.0" || b.address === "0.0.0.0");

function podRulesOf(cluster: Cluster, rules: Rules): PodRule[] {
  const all: PodRule[] = [];
  if (rules.claims.some(({ total }) => total > 0)) {
    all.push({ filter: "claim", detail: "", passes: () => false });
  }
  rules.spec.spread.forEach(({ topologyKey }, i) => {
    all.push({ filter: "spread", detail: topologyKey, passes: spreadFilter(cluster, rules, i) });
  });
  if (rules.attractedBy !== null) all.push(...affinityRules(cluster, rules, rules.attractedBy));
  for (const each of rules.avoids) all.push(apartRule(cluster, "anti-affinity", each));
  for (const each of rules.avoidedBy) all.push(apartRule(cluster, "avoided", each));
  return all;
}

function occupied(pods: PodSet, domainOf: Int32Array): Set<number> {
  const domains = new Set<number>();
  for (const node of pods.byNode.keys()) domains.add(domainOf[node] as number);
  domains.delete(-1);
  return domains;
}

function apartRule(cluster: Cluster, filter: Filter, { pods, topologyKey }: Repulsion): PodRule {
  const domainOf = cluster.topology.domains(topologyKey);
  const closed = occupied(pods, domainOf);
  return { filter, detail: topologyKey, passes: (node) => !closed.has(domainOf[node] as number) };
}

/** Follows `satisfyPodAffinity`: the first of some pods that attract each other may go anywhere. */
function affinityRules(cluster: Cluster, { memberOf, spec }: Rules, pods: PodSet): PodRule[] {
  const terms = spec.affinity.map(({ topologyKey }) => {
    const domainOf = cluster.topology.domains(topologyKey);
    return { topologyKey, domainOf, open: occupied(pods, domainOf) };
  });
  const isFirst = memberOf.includes(pods) && terms.every(({ open }) => open.size === 0);
  return terms.map(({ domainOf, open, topologyKey }) => ({
    filter: "affinity",
    detail: topologyKey,
    passes: (node) => domainOf[node] !== -1 && (isFirst || open.has(domainOf[node] as number)),
  }));
}

/** The nodes on which a pod fits now. */
export function nodesFor(cluster: Cluster, spec: PodSpec): number[] {
  const fit = new Fit(cluster, spec);
  return [...fit.candidates].filter((node) => fit.passes(node));
}

/** Why a pod fits on no more nodes, like the scheduler's "0/5 nodes are available". The most common reason comes first. */
export function misfitsOf(cluster: Cluster, spec: PodSpec): (Misfit & { nodes: number })[] {
  const fit = new Fit(cluster, spec);
  const exists = (node: number): boolean => !cluster.node(node).isSpare;
  const candidates = fit.candidates.filter(exists);
  const reasons = new Map<string, Misfit & { nodes: number }>();
  const add = (misfit: Misfit | null, nodes: number): void => {
    if (misfit === null || nodes === 0) return;
    const id = `${misfit.filter} ${misfit.detail}`;
    reasons.set(id, { ...misfit, nodes: nodes + (reasons.get(id)?.nodes ?? 0) });
  };
  for (const node of candidates) add(fit.misfit(node), 1);
  const wanted = cluster.topology.selected(spec.nodeAffinity).filter(exists).length;
  add(
    { filter: "node-affinity", detail: "" },
    cluster.nodes.filter(({ isSpare }) => !isSpare).length - wanted,
  );
  add({ filter: "volume", detail: "" }, wanted - candidates.length);
  return [...reasons.values()].sort((a, b) => b.nodes - a.nodes);
}
