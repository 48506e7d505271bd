import { createGenerator, type Generator, nextBelow } from "../../kernel/index.js";
import { bestFit, firstFit, randomFit } from "./fits.js";
import type { Packing } from "./forecast.js";
import { fragmentation } from "./fragmentation.js";
import type { Kind } from "./kinds.js";
import { Ranking, type RankingPolicy } from "./ranking.js";
import type { Space } from "./space.js";

/** Rankings keep a few numbers for each host. So many numbers of hosts are kept at the same time. */
const RANKED_MAX = 20_000_000;

/** Chances that a random packing takes before it looks at all hosts. */
const TRIES = 20;

/** Places pods on the hosts of a space, as one of the packings does. */
export class Placer {
  readonly #space: Space;
  readonly #policy: RankingPolicy;
  /** Null if the policy decides. */
  readonly #chance: Generator | null;
  readonly #rankings = new Map<Kind, Ranking>();

  constructor(space: Space, policy: RankingPolicy, chance: Generator | null = null) {
    this.#space = space;
    this.#policy = policy;
    this.#chance = chance;
  }

  /** A placer for a packing. `pods` are those of the whole workload. */
  static of(space: Space, packing: Packing, pods: readonly Kind[], seed: number): Placer {
    switch (packing) {
      case "first-fit":
        return new Placer(space, firstFit);
      case "best-fit":
        return new Placer(space, bestFit(space));
      case "fgd":
        return new Placer(space, fragmentation(space, pods));
      case "random": {
        const chance = createGenerator(seed, "packing");
        return new Placer(space, randomFit(space, chance), chance);
      }
    }
  }

  /** Places a pod and returns its host; -1 if none takes it. */
  place(kind: Kind): number {
    const host = this.#chance === null ? this.#ranking(kind).best() : this.#any(kind, this.#chance);
    if (host >= 0) this.#space.place(host, kind, this.#policy.card?.(host, kind));
    return host;
  }

  /** Each host that takes the pod has the same chance. */
  #any(kind: Kind, chance: Generator): number {
    const space = this.#space;
    for (let i = 0; i < TRIES; i++) {
      const host = nextBelow(chance, space.hosts.length);
      if (this.#takes(host, kind)) return host;
    }
    const hosts = this.#ranking(kind).all();
    return hosts.length === 0 ? -1 : (hosts[nextBelow(chance, hosts.length)] ?? -1);
  }

  #takes(host: number, kind: Kind): boolean {
    const space = this.#space;
    return (
      space.accepting(kind.rules)[host] === 1 &&
      space.hasRoom(host, kind.requests) &&
      !space.isApart(host, kind)
    );
  }

  #ranking(kind: Kind): Ranking {
    const known = this.#rankings.get(kind);
    // The last one used is the last one to go.
    this.#rankings.delete(kind);
    const ranking = known ?? new Ranking(this.#space, kind, this.#policy);
    this.#rankings.set(kind, ranking);
    if (this.#rankings.size * this.#space.hosts.length > RANKED_MAX && this.#rankings.size > 1) {
      const [oldest] = this.#rankings.keys();
      if (oldest !== undefined) this.#rankings.delete(oldest);
    }
    return ranking;
  }
}
