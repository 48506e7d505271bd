import { type Generator, nextBelow } from "../../kernel/index.js";
import type { RankingPolicy } from "./ranking.js";
import type { Space } from "./space.js";

/** All hosts with room are equal, so the first one is taken. */
export const firstFit: RankingPolicy = { score: () => 0 };

/** Scores are whole numbers up to this one, as in Kubernetes. */
export const SCORE_MAX = 100;

/**
 * Prefers the host with the least left over, as a share of the largest host. Counts the CPU and the GPUs, or the memory if the
 * cluster has no GPUs, as the best-fit policy in the publication of OpenB does ("Beware of Fragmentation", USENIX ATC 2023).
 */
export function bestFit(space: Space): RankingPolicy {
  const largest = space.resources.map((_, i) =>
    space.hosts.reduce((most, { capacity }) => Math.max(most, capacity?.[i] ?? 0), 0),
  );
  const counted = countedResources(space).filter((i) => (largest[i] ?? 0) > 0);
  return {
    score(host, { requests }) {
      let left = 0;
      for (const i of counted) {
        left += (space.freeOf(host, i) - (requests[i] ?? 0)) / (largest[i] ?? 1) / counted.length;
      }
      return Math.max(0, Math.trunc((1 - left) * SCORE_MAX));
    },
  };
}

function countedResources({ gpu, hosts, resources }: Space): number[] {
  const hasGpus = hosts.some(({ capacity }) => (capacity?.[gpu] ?? 0) > 0);
  const names = ["cpu", hasGpus ? "gpu" : "memory"];
  return resources.flatMap(({ name }, i) => (names.includes(name) ? [i] : []));
}

/** Hosts are chosen by chance, and so are GPUs. */
export function randomFit(space: Space, chance: Generator): RankingPolicy {
  return {
    score: () => 0,
    card(host, { requests }) {
      const part = requests[space.gpu] ?? 0;
      const cards = space.cards(host) ?? [];
      const fitting = cards.flatMap((left, card) => (left >= part ? [card] : []));
      return fitting[nextBelow(chance, Math.max(fitting.length, 1))] ?? -1;
    },
  };
}
