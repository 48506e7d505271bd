import type { Micros } from "../../core/kernel/index.js";
import { type NebraskaPolicy, turnOf } from "../../core/models/update/index.js";
import { CHECK_ROUND, soakOf } from "../../core/operate/update-server/index.js";
import type { InitialHosts } from "./initial-hosts.js";
import { PUBLISHED_AT } from "./rollout-plan.js";

/** What the gate needs of a future. */
interface Checks {
  /** Returns a host's first check from `from` on, after one at `last`. */
  after(last: Micros, from: Micros): Micros;
  /** Lets a host that was held at the time `since` ask again. */
  wake(host: number, since: Micros, at: Micros): void;
}

/** Without waves, the first host has turn 0, and all others have this one. */
const REST = 1;

/** The soak time of a running service in one future, as `promote` of the service applies it to hosts that never fall silent. */
export class SoakGate {
  readonly #soak: Micros;
  readonly #hasWaves: boolean;
  readonly #checks: Checks;
  /** By host; Infinity if it takes no part. */
  readonly #turns: number[];
  /** The last turn that may begin, from `#opensAt` on. */
  #open: number;
  #opensAt: Micros = 0;
  /** Hosts of that turn that are yet to report. */
  #pending = 0;
  /** When the hosts that have reported will have soaked; null if the release has worked on none. */
  #soakedAt: Micros | null = null;
  readonly #held = new Map<number, Micros>();

  constructor(policy: NebraskaPolicy, version: string, initial: InitialHosts, checks: Checks) {
    const { waves } = policy;
    const soak = soakOf(policy);
    const { ids, hops, granted, updating, openTurn } = initial;
    this.#soak = soak;
    this.#hasWaves = waves !== undefined;
    this.#checks = checks;
    this.#turns = ids.map((id, host) => {
      if (hops[host] === 0) return Infinity;
      if (waves !== undefined) return turnOf(policy, id, version) ?? Infinity;
      return updating[host] === 1 ? 0 : REST;
    });
    this.#open = openTurn ?? (waves === undefined ? 0 : Math.min(...waves.map(({ at }) => at)));
    if (openTurn !== undefined && waves === undefined) this.#open = REST;
    for (const [host, left] of hops.entries()) {
      if (left > 0 || initial.attempted === 0) continue;
      const end = PUBLISHED_AT + Math.max(0, (granted[host] as number) + soak);
      this.#soakedAt = Math.max(this.#soakedAt ?? 0, end);
    }
    this.#pending = this.#turns.filter((turn) => turn <= this.#open).length;
    if (this.#pending > 0) return;
    // The service knows that a wave is empty when all hosts have had the time to check.
    const emptyAt = this.#hasWaves ? PUBLISHED_AT + initial.wavesSince + CHECK_ROUND : null;
    const from = this.#soakedAt ?? emptyAt;
    if (from !== null) this.#openNext(from);
  }

  /** Whether a host that checks now must wait. It is woken when it may ask again. */
  holds(host: number, now: Micros): boolean {
    const isFirst = !this.#hasWaves && this.#open < REST && this.#pending === 0;
    if (!isFirst && (this.#turns[host] as number) > this.#open) this.#held.set(host, now);
    else if (now < this.#opensAt) this.#wake(host, now);
    else return false;
    return true;
  }

  granted(host: number): void {
    if ((this.#turns[host] as number) <= this.#open) return;
    this.#turns[host] = 0;
    this.#pending++;
  }

  reported(now: Micros, isGood: boolean): void {
    if (isGood)
      this.#soakedAt = Math.max(this.#soakedAt ?? 0, this.#checks.after(now, now + this.#soak));
    if (--this.#pending > 0) return;
    if (this.#soakedAt !== null) this.#openNext(this.#soakedAt);
    else if (!this.#hasWaves) this.#release(now, REST);
  }

  #openNext(from: Micros): void {
    const later = this.#turns.filter((turn) => turn > this.#open && turn < Infinity);
    if (later.length === 0) return;
    this.#open = later.reduce((least, turn) => Math.min(least, turn));
    this.#pending = later.filter((turn) => turn === this.#open).length;
    this.#release(from, this.#open);
  }

  #release(from: Micros, upTo: number): void {
    this.#opensAt = from;
    for (const [host, since] of this.#held) {
      if ((this.#turns[host] as number) > upTo) continue;
      this.#held.delete(host);
      this.#wake(host, since);
    }
  }

  #wake(host: number, since: Micros): void {
    this.#checks.wake(host, since, this.#checks.after(since, this.#opensAt));
  }
}
