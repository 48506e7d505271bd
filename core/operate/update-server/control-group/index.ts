/**
 * Nobody can tell why one host is silent, but the hosts without a release show how often hosts fall silent anyway. A release
 * halts if far more of its hosts do.
 *
 * `exposure.ts` counts losses and time at risk, `compare.ts` says how many losses to expect, and `excess.ts` is the test.
 */

export { compareRelease, HOSTS_PER_LOSS, HOURS_ASLEEP_MAX } from "./compare.js";
export { countBoot, loopsSinceUpdate } from "./crashes.js";
export { isExcess, isMostLost, isUsual } from "./excess.js";
export {
  isLostAfterUpdate,
  isSleeper,
  LOST_AFTER,
  noteReturn,
  patienceWith,
  WATCHED_FOR,
} from "./lifetime.js";
export { comparisonText, lossText } from "./words.js";
