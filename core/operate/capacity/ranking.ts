import type { Kind } from "./kinds.js";
import type { Space } from "./space.js";

/** Which host suits a pod. */
export interface RankingPolicy {
  /** How well a host with room suits a pod of this kind, from 0. Depends on nothing but the kind and what is free on the host. */
  score(host: number, kind: Kind): number;
  /** The GPU for a pod that needs a part of one. By default the fullest with room. */
  card?(host: number, kind: Kind): number;
}

const NO = -1;

/**
 * The scores of all hosts for one kind of pods, with the best one at hand. Only hosts that have changed are scored again.
 *
 * `#best` is a tournament: the winners of two neighbours compete in the next round. The first host wins a draw.
 */
export class Ranking {
  readonly #space: Space;
  readonly #kind: Kind;
  readonly #policy: RankingPolicy;
  readonly #accepting: Uint8Array;
  readonly #scores: Float64Array;
  readonly #versions: Int32Array;
  /** The number of hosts, rounded up to a power of two. */
  readonly #width: number;
  readonly #best: Int32Array;
  /** How many changes of the space are known. */
  #known = 0;

  constructor(space: Space, kind: Kind, policy: RankingPolicy) {
    this.#space = space;
    this.#kind = kind;
    this.#policy = policy;
    const count = space.hosts.length;
    this.#accepting = space.accepting(kind.rules);
    this.#scores = new Float64Array(count).fill(NO);
    this.#versions = new Int32Array(count).fill(-1);
    this.#width = 2 ** Math.ceil(Math.log2(Math.max(count, 2)));
    this.#best = new Int32Array(this.#width);
    for (let host = 0; host < count; host++) this.#rescore(host);
    for (let node = this.#width - 1; node > 0; node--) this.#compete(node);
    this.#known = space.changes.length;
  }

  /** The host with the highest score; -1 if none has room. */
  best(): number {
    this.#refresh();
    const best = this.#best[1] ?? 0;
    if ((this.#scores[best] ?? NO) < 0) return -1;
    return this.#kind.rules.apart.length === 0 || !this.#space.isApart(best, this.#kind)
      ? best
      : this.#bestApart();
  }

  /** All hosts with room. */
  all(): number[] {
    this.#refresh();
    const found: number[] = [];
    this.#scores.forEach((score, host) => {
      if (score >= 0 && !this.#space.isApart(host, this.#kind)) found.push(host);
    });
    return found;
  }

  #bestApart(): number {
    let best = -1;
    this.#scores.forEach((score, host) => {
      const isBetter = score > (this.#scores[best] ?? NO);
      if (isBetter && !this.#space.isApart(host, this.#kind)) best = host;
    });
    return best;
  }

  #refresh(): void {
    const { changes, versions } = this.#space;
    const first = Math.max(this.#known, 0);
    this.#known = changes.length;
    if (changes.length - first > versions.length) {
      for (let host = 0; host < versions.length; host++) this.#update(host);
    } else {
      for (let i = first; i < changes.length; i++) this.#update(changes[i] as number);
    }
  }

  #update(host: number): void {
    if (this.#versions[host] === this.#space.versions[host] || !this.#rescore(host)) return;
    for (let node = (this.#width + host) >> 1; node > 0; node >>= 1) this.#compete(node);
  }

  /** Returns whether the score has changed. */
  #rescore(host: number): boolean {
    const isPossible =
      this.#accepting[host] === 1 && this.#space.hasRoom(host, this.#kind.requests);
    const score = isPossible ? this.#policy.score(host, this.#kind) : NO;
    this.#versions[host] = this.#space.versions[host] as number;
    if (this.#scores[host] === score) return false;
    this.#scores[host] = score;
    return true;
  }

  #compete(node: number): void {
    const left = this.#winner(2 * node);
    const right = this.#winner(2 * node + 1);
    const isRight = (this.#scores[right] ?? NO) > (this.#scores[left] ?? NO);
    this.#best[node] = isRight ? right : left;
  }

  /** The winner below a node. Leaves are the hosts themselves. */
  #winner(node: number): number {
    return node >= this.#width ? node - this.#width : (this.#best[node] as number);
  }
}
