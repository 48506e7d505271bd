import { MILLISECOND, type Micros, nextBelow } from "../../../core/kernel/index.js";
import type { SimulatedProcess } from "../runtime/index.js";
import type { Imports } from "./instances.js";

/** A seed switches at one lock or channel in so many. Some bugs need long stretches without a switch, so 0 stands for never. */
const ODDS = [0, 2, 8, 64];

/** As a busy core would. The gaps keep all stalls of a process below 2 % of its time. */
const STALL = { oneIn: 8, time: MILLISECOND, gap: 50 * MILLISECOND } as const;

/** Decides when goroutines give way to each other. A few switches take time, so that messages, timers and faults can fall there. */
export function switchesOf(process: SimulatedProcess, onStall: (time: Micros) => void): Imports {
  const { run, random } = process;
  let nextStall: Micros = 0;
  return {
    switchOdds: () => ODDS[nextBelow(run.generator("goroutines"), ODDS.length)],
    stall() {
      if (run.at < nextStall || nextBelow(random, STALL.oneIn) !== 0) return 0;
      nextStall = run.at + STALL.gap;
      return STALL.time;
    },
    stalled() {
      onStall(STALL.time);
      return process.survives("switch", "goroutines");
    },
    // Some bugs show sooner with few switches.
    switchesMore: () => Number(run.seed % 4 !== 1),
  };
}
