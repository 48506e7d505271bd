/**
 * `orrery/core` has the checker of transactions, and the `kernel`, which runs pure state machines without clock, randomness or I/O.
 * docs/guides/reducer.md shows how to write one:
 *
 * ```ts
 * import { kernel } from "orrery/core";
 *
 * const alarm: kernel.Machine<null, { set: number }, "set", never, kernel.TimerEffect> = {
 *   name: "alarm",
 *   create: () => ({ set: 0 }),
 *   step(state, _stimulus, _now, out) {
 *     state.set++;
 *     out.effects.push({ kind: "arm-timer", timer: "ring", delay: kernel.MINUTE });
 *   },
 * };
 * console.log(kernel.stepInPlace(alarm, alarm.create(null), "set", 0).effects);
 * ```
 *
 * @module orrery/core
 */

export * as kernel from "./kernel-exports.js";
export * as transactions from "./transactions-exports.js";
