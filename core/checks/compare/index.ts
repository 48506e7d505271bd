/**
 * Compares a log with the model: its invariants, its settings, and how long elections, reboots, restarts and failovers took.
 *
 *     for (const { kind, host, min, max } of durationsIn(header, records)) console.log(kind, host, min, max);
 *     compareWithModel(header, () => records, null).differences[0]?.text;
 */
export {
  compareWithModel,
  type Difference,
  type Measured,
  type ModelComparison,
} from "./compare.js";
export { durationsIn } from "./durations.js";
export { type Model, type Range, rangeOf, rangeText } from "./model.js";
export { type RehearsedTime, RolloutTimer, type TimedRollout, tookText } from "./rollouts.js";
