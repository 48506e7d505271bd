/**
 * Computing takes no time, so without stalls no packet, sync or timer could overtake a thread that is ready to run. A server that
 * confirms a write and publishes it just afterwards would look linearizable. Linux takes the CPU from a thread for some milliseconds.
 */

import { type Generator, type Micros, nextBelow, SECOND } from "../../../../core/kernel/index.js";
import type { Scenario } from "../../../scenario/index.js";

/** Before and after a call, a thread stalls once in so many times. With 50, a window of one call took five seeds to find. */
const ODDS = 8;
/** A stall lasts from 50 µs to 6.4 ms, and each power of two is as likely. */
const LENGTH = { leastMicros: 50, powers: 8 } as const;
/** A start has many calls, and no clients that could overtake it. */
const CALM_START: Micros = SECOND;
/** For all threads of a line in each second. Without a limit, a recovery with many calls would seem to hang. */
const STALLED_MAX: Micros = SECOND / 4;

/**
 * Whether the threads of a run stall. That depends only on what a printed command names, so the command repeats the stalls.
 * First runs, drills, trials and batches have none, because they compare times and counts. The last three are known by `auditAt` and
 * `trial`, since their printed commands have no purpose.
 */
export function hasStalls(scenario: Pick<Scenario, "workload">, seed: number): boolean {
  const { purpose, auditAt, trial } = scenario.workload ?? {};
  const isOrdinary = purpose === undefined && auditAt === undefined && trial === undefined;
  // Some bugs need threads that run without a break. The Go engine spares the same seeds.
  return isOrdinary && seed % 4 !== 1;
}

/** Draws the stalls of one line. */
export class Stalls {
  #second = 0;
  #stalled: Micros = 0;

  /** Returns how long a thread stalls now, which is mostly 0. @param uptime - of the line */
  draw(random: Generator, uptime: Micros): Micros {
    if (uptime < CALM_START) return 0;
    const second = Math.floor(uptime / SECOND);
    if (second !== this.#second) {
      this.#second = second;
      this.#stalled = 0;
    }
    if (this.#stalled >= STALLED_MAX || nextBelow(random, ODDS) !== 0) return 0;
    const length = LENGTH.leastMicros * 2 ** nextBelow(random, LENGTH.powers);
    this.#stalled += length;
    return length;
  }
}
