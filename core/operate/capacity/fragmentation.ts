import { CARD, type Cards, parts, takeCards } from "./cards.js";
import { SCORE_MAX } from "./fits.js";
import type { Kind } from "./kinds.js";
import type { RankingPolicy } from "./ranking.js";
import type { Space } from "./space.js";
import { type TypicalKind, typicalKinds } from "./typical.js";

/**
 * Fragmentation gradient descent (FGD): a pod goes where it adds least to the GPUs that other pods can't use. From Weng et al.,
 * "Beware of Fragmentation: Scheduling GPU-Sharing Workloads with Fragmentation Gradient Descent", USENIX ATC 2023. As in its
 * simulator, scores are whole numbers, and only CPU and GPUs count.
 *
 * @param pods - the workload whose typical pods the GPUs are to be useful for
 */
export function fragmentation(space: Space, pods: readonly Kind[]): RankingPolicy {
  const gauge = new Gauge(space, pods);
  const bestCard = (
    host: number,
    kind: Kind,
  ): { readonly score: number; readonly card: number } => {
    const before = gauge.now(host);
    const gpu = kind.requests[space.gpu] ?? 0;
    const cpu = space.freeOf(host, gauge.cpu) - (kind.requests[gauge.cpu] ?? 0);
    const cards = [...gauge.cards(host)];
    if (gpu <= 0 || gpu >= CARD) {
      takeCards(cards, gpu, -1);
      return { score: scoreOf(before - gauge.unusable(host, cpu, cards)), card: -1 };
    }
    let best = { score: -1, card: -1 };
    for (let card = 0; card < cards.length; card++) {
      const left = cards[card] ?? 0;
      // GPUs with as much left are the same to all pods.
      if (left < gpu || cards.indexOf(left) < card) continue;
      cards[card] = left - gpu;
      const score = scoreOf(before - gauge.unusable(host, cpu, cards));
      cards[card] = left;
      if (score > best.score) best = { score, card };
    }
    return best;
  };
  return {
    score: (host, kind) => bestCard(host, kind).score,
    card: (host, kind) => bestCard(host, kind).card,
  };
}

/** Half of the highest score if the unusable part stays the same. `gain` is in thousandths of a GPU. */
function scoreOf(gain: number): number {
  return Math.trunc(SCORE_MAX / (1 + Math.exp(-gain / CARD)));
}

/** Typical pods that need as much of as many GPUs. */
interface Demand {
  readonly size: number;
  readonly cards: number;
  /** Number of pods by the rank of the CPU that is free: those that need no more than that. */
  readonly served: Float64Array;
  readonly pods: number;
}

/** What the typical pods can do with the GPUs of some hosts. */
interface Audience {
  /** By the size that they need of each GPU. */
  readonly demands: readonly Demand[];
  /** Pods that can't use these hosts' GPUs at all. */
  readonly others: number;
}

/** Measures how much of a host's free GPUs an average pod of the workload can't use. */
class Gauge {
  /** The number of the resource `cpu`; -1 without one. */
  readonly cpu: number;
  readonly #space: Space;
  readonly #typical: readonly TypicalKind[];
  readonly #pods: number;
  /** Amounts of CPU that typical pods need, ascending. */
  readonly #steps: Float64Array;
  readonly #audiences: readonly Audience[];
  readonly #sorted: number[] = [];
  readonly #known: Float64Array;
  readonly #versions: Int32Array;

  constructor(space: Space, pods: readonly Kind[]) {
    this.#space = space;
    this.cpu = space.resources.findIndex(({ name }) => name === "cpu");
    this.#typical = typicalKinds(pods, [this.cpu, space.gpu]);
    this.#pods = this.#typical.reduce((sum, { count }) => sum + count, 0);
    const needs = this.#typical.map(({ kind }) => kind.requests[this.cpu] ?? 0);
    this.#steps = Float64Array.from(new Set(needs)).sort();
    const byAccepted = new Map<string, Audience>();
    const accepting = this.#typical.map(({ kind }) => space.accepting(kind.rules));
    this.#audiences = space.hosts.map((_, host) => {
      const id = accepting.map((hosts) => hosts[host]).join("");
      const audience = byAccepted.get(id) ?? this.#audienceOf(host);
      byAccepted.set(id, audience);
      return audience;
    });
    this.#known = new Float64Array(space.hosts.length);
    this.#versions = new Int32Array(space.hosts.length).fill(-1);
  }

  #audienceOf(host: number): Audience {
    const demands = new Map<number, { served: Float64Array; pods: number }>();
    let others = 0;
    for (const { count, kind } of this.#typical) {
      const gpu = kind.requests[this.#space.gpu] ?? 0;
      if (gpu <= 0 || this.#space.accepting(kind.rules)[host] === 0) {
        others += count;
        continue;
      }
      const demand = demands.get(gpu) ?? {
        served: new Float64Array(this.#steps.length + 1),
        pods: 0,
      };
      demands.set(gpu, demand);
      demand.pods += count;
      const need = kind.requests[this.cpu] ?? 0;
      this.#steps.forEach((step, i) => {
        if (step >= need) demand.served[i + 1] = (demand.served[i + 1] ?? 0) + count;
      });
    }
    return {
      others,
      demands: [...demands]
        .map(([gpu, demand]): Demand => {
          const [size, cards] = parts(gpu);
          return { ...demand, size, cards };
        })
        .sort((a, b) => a.size - b.size),
    };
  }

  /** What is left of each GPU. GPUs that can't be shared are free or not. */
  cards(host: number): Readonly<Cards> {
    const free = Math.max(0, this.#space.freeOf(host, this.#space.gpu));
    return this.#space.cards(host) ?? Array<number>(Math.floor(free / CARD)).fill(CARD);
  }

  /** The unusable part of a host's GPUs as it is. */
  now(host: number): number {
    const version = this.#space.versions[host] ?? 0;
    if (this.#versions[host] !== version) {
      this.#versions[host] = version;
      const cpu = this.#space.freeOf(host, this.cpu);
      this.#known[host] = this.unusable(host, cpu, this.cards(host));
    }
    return this.#known[host] ?? 0;
  }

  /** The unusable part of a host's GPUs in thousandths of one, if so much CPU were free and so much left of each GPU. */
  unusable(host: number, cpu: number, cards: Readonly<Cards>): number {
    const audience = this.#audiences[host];
    if (audience === undefined || this.#pods === 0) return 0;
    const total = this.#sort(cards);
    if (total === 0) return 0;
    const rank = this.#rank(cpu);
    let sum = audience.others * total;
    let small = 0;
    let next = 0;
    for (const { cards: needed, pods, served, size } of audience.demands) {
      while (next < cards.length && (this.#sorted[next] as number) < size) {
        small += this.#sorted[next++] as number;
      }
      const users = cards.length - next >= needed ? (served[rank] as number) : 0;
      sum += users * small + (pods - users) * total;
    }
    return sum / this.#pods;
  }

  /** Sorts what is left of GPUs into `#sorted`, ascending, and returns the sum. Insertion is fastest for so few. */
  #sort(cards: Readonly<Cards>): number {
    const sorted = this.#sorted;
    let total = 0;
    for (let i = 0; i < cards.length; i++) {
      const left = cards[i] as number;
      let at = i;
      for (; at > 0 && (sorted[at - 1] as number) > left; at--)
        sorted[at] = sorted[at - 1] as number;
      sorted[at] = left;
      total += left;
    }
    return total;
  }

  /** How many of the steps are within an amount of CPU. */
  #rank(cpu: number): number {
    let low = 0;
    let high = this.#steps.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#steps[middle] as number) <= cpu) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
