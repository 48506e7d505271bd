import type { Micros } from "../../../../core/kernel/index.js";
import type { Guess } from "../containers/index.js";
import type { Entry } from "../entry.js";

/** The times of the first and the last line of a process. */
export interface Life {
  readonly first: Micros;
  last: Micros;
}

/** Lines that followed each other closely. Its times are as the file has them. */
export interface Run {
  /** Its first line, or in a surge one of the first. */
  entry: Entry;
  readonly guess: Guess;
  readonly process: Life;
  readonly from: Micros;
  to: Micros;
  count: number;
  longestGap: Micros;
}

const RUNS_MAX = 16;

/** The rate is compared every so many lines. */
const STRIDE = 16;

/** A rate that has grown by this factor is a surge. */
const SURGE = 10;

export const isSurge = (before: Run, run: Run): boolean =>
  before.count >= STRIDE / 2 &&
  run.count >= STRIDE &&
  ((run.to - run.from) / run.count) * SURGE < (before.to - before.from) / before.count;

/** The counts of some lines over time, in bounded memory. Runs are joined across the shortest pauses, so the longest ones stay. */
export class Runs {
  readonly all: Run[] = [];
  #open: Run | undefined;
  /** A longer pause begins a run. */
  #pause: Micros = 0;
  #strideFrom: Micros = 0;
  #beforeStride: Micros = 0;
  /** The last line that came after a pause of the usual length. */
  #calmAt: Micros = 0;

  /** Counts a line. Returns the run that it begins, if it begins one. */
  add(at: Micros, guess: Guess, process: Life, quote: () => Entry): Run | null {
    const open = this.#open;
    let from = at;
    let count = 1;
    if (open?.guess === guess && Math.abs(at - open.to) <= this.#pause) {
      if (open.count % STRIDE === 0) {
        this.#beforeStride = open.to;
        this.#strideFrom = at;
      }
      if (2 * (at - open.to) * open.count > open.to - open.from) this.#calmAt = at;
      open.longestGap = Math.max(open.longestGap, at - open.to);
      open.to = Math.max(open.to, at);
      if (++open.count % STRIDE !== 0 || open.count === STRIDE) return null;
      const usual = (this.#beforeStride - open.from) / (open.count - STRIDE);
      if (((at - this.#strideFrom) / STRIDE) * SURGE >= usual) return null;
      from = Math.max(this.#strideFrom, this.#calmAt);
      count = STRIDE;
      open.to = this.#beforeStride;
      open.count -= STRIDE;
    }
    if (this.all.length >= RUNS_MAX) this.#join();
    const run = { entry: quote(), guess, process, from, to: at, count, longestGap: 0 };
    this.all.push(run);
    this.#open = run;
    return run;
  }

  /** Halves the runs. A surge is joined last. */
  #join(): void {
    const { all } = this;
    const gaps = all.slice(1).map((run, i) => {
      const before = all[i] as Run;
      const gap = Math.max(0, run.from - before.to);
      return {
        before,
        run,
        gap,
        keeps: Number(isSurge(before, run) || run.guess !== before.guess),
      };
    });
    const joined = gaps
      .toSorted((a, b) => a.keeps - b.keeps || a.gap - b.gap)
      .slice(0, RUNS_MAX / 2);
    for (const each of gaps.toReversed()) {
      if (!joined.includes(each)) continue;
      const { before, run, gap } = each;
      before.count += run.count;
      before.to = Math.max(before.to, run.to);
      before.longestGap = Math.max(before.longestGap, run.longestGap, gap);
      this.#pause = Math.max(this.#pause, gap);
      all.splice(all.indexOf(run), 1);
    }
  }
}
