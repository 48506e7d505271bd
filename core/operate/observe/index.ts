/**
 * Records the keys of a real etcd cluster and every change to them, without a gap that it does not report.
 *
 * ```ts
 * const state = observer.create({ ...OBSERVER_DEFAULTS, prefix: "/registry/" });
 * stepInPlace(observer, state, { kind: "start" }, now); // effects: the first range, a timer
 * ```
 *
 * `observer` reads all keys page by page, then watches from the next revision. Its world sends the requests to etcd
 * and steps the replies. Facts: `observed.put`, `observed.delete`, and `observe.gap` for lost revisions.
 */
export type {
  LeaseHex,
  ObservedChange,
  ObservedKey,
  ObservedPair,
  ObservedValue,
  ObserveEffect,
  ObserveFact,
  ObserveFailure,
  ObserveStimulus,
} from "./events.js";
export { observer } from "./observer.js";
export {
  OBSERVER_DEFAULTS,
  type ObserverConfig,
  type ObserverState,
} from "./state.js";
