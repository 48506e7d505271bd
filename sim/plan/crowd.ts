import { type Generator, type Micros, nextBelow, nextUint32 } from "../../core/kernel/index.js";
import type { NebraskaPolicy } from "../../core/models/update/index.js";
import { drawFrom } from "./host-times.js";

/** At least so many hosts keep their own checks, and enough for the grants of so many rounds of checks. */
const POLLING_MIN = 100;
const ROUNDS = 6;

/** So many denials in a future are cheap, so a small group keeps more. */
const DENIALS = 40_000;

/**
 * The hosts that wait for a cap. 100,000 of them behind a small cap would be denied a billion times, so only some keep their
 * own checks. The others are parked, and check as one Poisson process with the sum of their rates. Each grant takes one host
 * out of these, so none is parked at the end of a rollout, where single checks matter.
 */
export class Crowd {
  /** When the next parked host checks. */
  time: Micros = Number.POSITIVE_INFINITY;
  readonly #parked: number[] = [];
  readonly #polling = new Set<number>();
  readonly #pollingMax: number;
  readonly #interval: Micros;
  readonly #generator: Generator;
  readonly #check: (host: number, at: Micros) => void;

  /**
   * @param interval - mean time between two checks of a host
   * @param check - schedules a check of a host that was parked
   */
  constructor(
    { maxUpdatesPerPeriod: cap, periodInterval }: NebraskaPolicy,
    hosts: number,
    interval: Micros,
    generator: Generator,
    check: (host: number, at: Micros) => void,
  ) {
    const perRound = (cap * interval) / Math.max(periodInterval, interval / 10);
    this.#pollingMax = Math.max(POLLING_MIN, 2 * cap, Math.max(ROUNDS, DENIALS / hosts) * perRound);
    this.#interval = interval;
    this.#generator = generator;
    this.#check = check;
  }

  /** Adds a denied host, and returns whether it is parked. No host gets a grant before `until`. */
  parks(host: number, until: Micros): boolean {
    if (this.#polling.size < this.#pollingMax) this.#polling.add(host);
    if (this.#polling.has(host)) return false;
    this.#parked.push(host);
    this.#drawTime(until);
    return true;
  }

  /** Lets a parked host check at `time`. */
  next(): void {
    this.#check(this.#take(), this.time);
    this.#drawTime(this.time);
  }

  /** Removes a host that has got its grant. */
  leave(host: number, now: Micros): void {
    if (!this.#polling.delete(host) || this.#parked.length === 0) return;
    const other = this.#take();
    this.#polling.add(other);
    this.#check(other, now + drawFrom([1, this.#interval], this.#generator));
    this.#drawTime(now);
  }

  #take(): number {
    const parked = this.#parked;
    const at = nextBelow(this.#generator, parked.length);
    const host = parked[at] as number;
    parked[at] = parked.at(-1) as number;
    parked.pop();
    return host;
  }

  /** Without parked hosts, the division gives Infinity. */
  #drawTime(from: Micros): void {
    const share = (nextUint32(this.#generator) + 0.5) / 0x1_0000_0000;
    this.time = from + Math.ceil((-Math.log(share) * this.#interval) / this.#parked.length);
  }
}
