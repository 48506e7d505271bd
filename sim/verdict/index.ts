/**
 * Checks of a run against its scenario. `ExpectationMonitor` checks expectations while time passes, and
 * `concludeHistory` checks the requests and watches of clients when the run ends.
 *
 * ```ts
 * const monitor = new ExpectationMonitor(scenario, hosts, network);
 * for (const { met, data } of monitor.observe(at)) console.log(met, data.expectation, data.found);
 * ```
 *
 * `observe` must be called after each change of a host, and at the times of `scheduleChecks`.
 */

export { AvailabilityMonitor } from "./availability.js";
export { scheduleChecks } from "./check-times.js";
export type { ConcludedRun } from "./concluded-run.js";
export { EtcdView } from "./etcd-view.js";
export {
  COUNT_MAX,
  describe as describeExpectation,
  MEASURE_NAMES,
  showValue,
} from "./expectation-text.js";
export { ExpectationMonitor } from "./expectations.js";
export { concludeHistory } from "./histories.js";
export type { Measurement } from "./measures.js";
export { ProgressMonitor } from "./progress.js";
