/**
 * Trials of etcd outside the simulator. `tryAccess` gives a single member requests of users whose permissions change,
 * `tryRace` aims at moments that last only milliseconds, and `tryEtcd` lets explorers use one or three members for many
 * minutes:
 *
 * ```ts
 * const difference = tryEtcd(seed); // null, or what was wrong, in words
 * ```
 */
export { ACCESS_TRIALS, tryAccess } from "./access.js";
export { etcdTrialsCheck } from "./check.js";
export { RACE_TRIALS, tryRace } from "./races.js";
export { ETCD_TRIALS, tryEtcd } from "./trial.js";
