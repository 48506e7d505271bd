import { HOUR, MINUTE, type Micros } from "../../../kernel/index.js";
import type { Losses } from "../state.js";
import type { Lifetime } from "./lifetime.js";

/** Whole hours, from `since` on. */
export interface Period {
  readonly since: Micros;
  readonly hours: number;
}

/** The losses of some hosts and their time at risk, hour by hour. Adding a host takes the same time however long it has lived. */
export class Exposure {
  hosts = 0;
  readonly #period: Period;
  readonly #lost: Int32Array;
  /** The change in the number of hosts at the start of each hour, and the minutes that this leaves out. */
  readonly #joined: Int32Array;
  readonly #minutes: Int32Array;

  constructor(period: Period) {
    this.#period = period;
    this.#lost = new Int32Array(period.hours);
    this.#joined = new Int32Array(period.hours);
    this.#minutes = new Int32Array(period.hours);
  }

  /** Adds the part of a host's life between two times. */
  add({ end, isLost }: Lifetime, from: Micros, to: Micros): void {
    const { since } = this.#period;
    const first = Math.max(from, since);
    const last = Math.min(to, end);
    if (first >= last) return;
    this.hosts += 1;
    this.#change(first - since, 1);
    const hour = this.#change(last - since, -1);
    if (isLost && last === end) (this.#lost[hour] as number) += 1;
  }

  #change(at: Micros, hosts: number): number {
    const hour = Math.floor(at / HOUR);
    (this.#joined[hour] as number) += hosts;
    (this.#minutes[hour] as number) -= hosts * Math.ceil((at - hour * HOUR) / MINUTE);
    return hour;
  }

  /** @param leftOut - so many of the latest hours are empty */
  byHour(leftOut: number): Losses[] {
    const hours: Losses[] = [];
    for (let hour = 0, hosts = 0; hour < this.#period.hours; hour++) {
      hosts += this.#joined[hour] as number;
      const minutes = 60 * hosts + (this.#minutes[hour] as number);
      hours.push({ lost: this.#lost[hour] as number, minutes });
    }
    return hours.fill({ lost: 0, minutes: 0 }, Math.max(0, hours.length - leftOut));
  }
}
