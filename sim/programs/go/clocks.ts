import { nextBelow } from "../../../core/kernel/index.js";
import type { SimulatedProcess } from "../runtime/index.js";
import type { Imports } from "./instances.js";
import type { GoRuntime } from "./program.js";

/** Tests often loop until a deadline. After so many readings without a wait, each takes time. No other host could notice that. */
const POLLING = { readings: 100_000, stepNs: 10_000 } as const;

/**
 * The clocks of Go's runtime, which gets its results on the stack. Programs make seeds and ids from the time, so each reading is a
 * nanosecond later, and processes differ within a microsecond.
 */
export function clocksOf(process: SimulatedProcess, go: GoRuntime): Imports {
  const startNs = (process.monotonic - process.uptime) * 1_000;
  let monotonicReadings = 0;
  let wallReadings = nextBelow(process.random, 1_000);
  let [turn, readingsInTurn] = [0, 0];
  const readMonotonic = (): number => {
    readingsInTurn = turn === process.turns ? readingsInTurn + 1 : 0;
    turn = process.turns;
    if (process.isTest && readingsInTurn > POLLING.readings) {
      monotonicReadings += POLLING.stepNs;
      wallReadings += POLLING.stepNs;
    }
    return startNs + process.uptime * 1_000 + ++monotonicReadings;
  };
  const setInt64 = (at: number, value: number): void => {
    go.mem.setUint32(at, value, true);
    go.mem.setInt32(at + 4, Math.floor(value / 2 ** 32), true);
  };
  return {
    "runtime.nanotime1": (stack) => setInt64((stack >>> 0) + 8, readMonotonic()),
    "runtime.walltime"(stack) {
      const micros = process.clock.read(process.run.at) + Math.floor(++wallReadings / 1_000);
      const seconds = Math.floor(micros / 1e6);
      setInt64((stack >>> 0) + 8, seconds);
      go.mem.setInt32(
        (stack >>> 0) + 16,
        (micros - seconds * 1e6) * 1_000 + (wallReadings % 1_000),
        true,
      );
    },
  };
}
