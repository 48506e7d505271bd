import type { Cluster } from "./cluster.js";
import type { Spread } from "./objects.js";
import type { PodSet } from "./pod-sets.js";
import type { Rules } from "./rules.js";
import { barringTaint, selects } from "./selectors.js";

/** The nodes whose pods a constraint counts, and in how many domains they are. */
interface Counting {
  readonly nodeVersion: number;
  readonly isCounted: Uint8Array;
  readonly domains: number;
}

/** Constraints with the same key count the same nodes. */
const keys = new WeakMap<Rules, readonly string[]>();
const countings = new WeakMap<Cluster, Map<string, Counting>>();

/** Returns whether a node passes a constraint, as the plugin `PodTopologySpread` decides. */
export function spreadFilter(
  cluster: Cluster,
  rules: Rules,
  index: number,
): (node: number) => boolean {
  const { maxSkew, minDomains, selector, topologyKey } = rules.spec.spread[index] as Spread;
  const domainOf = cluster.topology.domains(topologyKey);
  const { domains, isCounted } = countingOf(cluster, rules, index);
  const pods = new Map<number, number>();
  for (const [node, count] of (rules.spread[index] as PodSet).byNode) {
    const domain = domainOf[node] as number;
    if (isCounted[node] === 1) pods.set(domain, (pods.get(domain) ?? 0) + count);
  }
  let fewest = pods.size < domains || domains < minDomains ? 0 : Number.POSITIVE_INFINITY;
  if (fewest > 0) for (const count of pods.values()) fewest = Math.min(fewest, count);
  const most = fewest + maxSkew - (selects(selector, rules.spec.labels) ? 1 : 0);
  return (node) => {
    const domain = domainOf[node] as number;
    return domain >= 0 && (pods.get(domain) ?? 0) <= most;
  };
}

function countingOf(cluster: Cluster, rules: Rules, index: number): Counting {
  const { nodeAffinity, spread, tolerations } = rules.spec;
  const { honorsAffinity, honorsTaints, topologyKey } = spread[index] as Spread;
  const key = keysOf(rules)[index] as string;
  const known = countings.get(cluster) ?? new Map<string, Counting>();
  countings.set(cluster, known);
  const canGrow = cluster.firstSpare < cluster.nodes.length;
  const nodeVersion = honorsTaints || canGrow ? cluster.nodeVersion : 0;
  const last = known.get(key);
  if (last?.nodeVersion === nodeVersion) return last;
  const needed = spread.map((each) => cluster.topology.domains(each.topologyKey));
  const domainOf = cluster.topology.domains(topologyKey);
  const isCounted = new Uint8Array(cluster.nodes.length);
  const isSeen = new Uint8Array(cluster.nodes.length);
  let domains = 0;
  for (const node of cluster.topology.selected(honorsAffinity ? nodeAffinity : [])) {
    if (needed.some((of) => of[node] === -1) || cluster.node(node).isSpare) continue;
    if (honorsTaints && barringTaint(cluster.node(node), tolerations) !== null) continue;
    isCounted[node] = 1;
    const domain = domainOf[node] as number;
    if (isSeen[domain] === 0) domains++;
    isSeen[domain] = 1;
  }
  const counting = { nodeVersion, isCounted, domains };
  known.set(key, counting);
  return counting;
}

function keysOf(rules: Rules): readonly string[] {
  const { nodeAffinity, spread, tolerations } = rules.spec;
  const known =
    keys.get(rules) ??
    spread.map(({ honorsAffinity, honorsTaints, topologyKey }) =>
      JSON.stringify([
        topologyKey,
        spread.map((each) => each.topologyKey),
        honorsAffinity ? nodeAffinity : null,
        honorsTaints ? tolerations : null,
      ]),
    );
  keys.set(rules, known);
  return known;
}
