import { type Generator, nextBelow } from "../../kernel/index.js";
import { type Cluster, CPU, MEMORY, PODS } from "./cluster.js";
import { Fit } from "./filters.js";
import type { Pod } from "./objects.js";
import { scoresOf } from "./scores.js";
import { tolerates } from "./selectors.js";

/**
 * How one of the fitting nodes is chosen.
 *
 * - `best`: by the scores of the default profile
 * - `near-best`: the same with noise, to find out whether an answer depends on what the scores don't show
 * - `emptiest`: a quick estimate of `best` for pods without preferences, which the logs of scenarios repeat
 * - `fullest`, `random`: to pack nodes, and for tests
 */
export type Choice = "best" | "near-best" | "emptiest" | "fullest" | "random";

/** In hundreds. It covers images that a node has already, and pods that have come or gone since the snapshot. */
const NOISE = 0.5;

/** So many fitting nodes are scored for a pod that prefers none. With so much room, more would only take time. */
const SCORED_ALIKE = 20;

/** In a large cluster the scheduler doesn't score all nodes either (`minFeasibleNodesToFind`). */
const SCORED = 100;

/** The weights of the default profile, where resources have 1. */
const SIBLING_PENALTY = 0.5;
const TAINT_PENALTY = 3;

/** Returns a node on which the pod fits; null if there is none. */
export function chooseNode(
  cluster: Cluster,
  pod: Pod,
  choice: Choice,
  random: Generator,
): number | null {
  const fit = new Fit(cluster, pod.spec);
  const { candidates } = fit;
  const count = candidates.length;
  if (count === 0) return null;
  const isEstimated = choice === "emptiest" && pod.spec.preferences === undefined;
  if (choice !== "fullest" && choice !== "random" && !isEstimated) {
    return chooseByScores(cluster, pod, fit, choice === "near-best" ? NOISE : 0, random);
  }
  const scored = choice === "random" ? 0 : SCORED;
  const sign = choice === "fullest" ? -1 : 1;
  let best: number | null = null;
  let bestScore = Number.NEGATIVE_INFINITY;
  let at = nextBelow(random, count);
  for (let seen = 0; seen < count && (best === null || seen < scored); seen++) {
    const node = candidates[at] as number;
    at = at + 1 === count ? 0 : at + 1;
    // Scores are cheaper than filters, and penalties only lower them.
    let score = sign * freeShare(cluster, node);
    if (score <= bestScore || !fit.passes(node)) continue;
    if (choice === "emptiest") score -= penaltyOf(cluster, pod, node);
    if (score <= bestScore) continue;
    best = node;
    bestScore = score;
  }
  return best;
}

function chooseByScores(
  cluster: Cluster,
  pod: Pod,
  fit: Fit,
  noise: number,
  random: Generator,
): number | null {
  const { candidates } = fit;
  const { nodes: wishes = [], pods = [] } = pod.spec.preferences ?? {};
  const isChoosy = wishes.length > 0 || pods.some(({ weight }) => weight > 0);
  const wanted = isChoosy ? SCORED : SCORED_ALIKE;
  const start = nextBelow(random, candidates.length);
  const nodes: number[] = [];
  for (let seen = 0; seen < candidates.length && nodes.length < wanted; seen++) {
    const node = candidates[(start + seen) % candidates.length] as number;
    if (fit.passes(node)) nodes.push(node);
  }
  if (nodes.length < 2) return nodes[0] ?? null;
  const scores = scoresOf(cluster, pod, nodes).map((score) =>
    noise === 0 ? score : score + (noise * nextBelow(random, 1_000)) / 1_000,
  );
  return nodes[scores.indexOf(Math.max(...scores))] as number;
}

/** The count of pods stands in for the default requests with which the scheduler scores pods that have none. */
function freeShare({ allocatable, free, resources }: Cluster, node: number): number {
  const start = node * resources.length;
  const cpu = (free[start + CPU] as number) / ((allocatable[start + CPU] as number) + 1);
  const memory = (free[start + MEMORY] as number) / ((allocatable[start + MEMORY] as number) + 1);
  const pods = (free[start + PODS] as number) / ((allocatable[start + PODS] as number) + 1);
  return (cpu + memory) / 2 + pods / 10;
}

function penaltyOf(cluster: Cluster, { owner, spec }: Pod, node: number): number {
  const siblings = owner === null ? 0 : (cluster.owned[owner]?.byNode.get(node) ?? 0);
  let penalty = (SIBLING_PENALTY * siblings) / (siblings + 1);
  for (const taint of cluster.node(node).taints) {
    if (!tolerates(spec.tolerations, taint)) penalty += TAINT_PENALTY;
  }
  return penalty;
}
