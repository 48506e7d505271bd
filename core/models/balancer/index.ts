/**
 * confd: keeps the list of backends of a load balancer up to date with the keys that sidekick units announce in etcd.
 *
 * ```ts
 * const state = confd.create({ prefix: "/services/web", watch: true, interval: MINUTE });
 * stepInPlace(confd, state, { kind: "start" }, now); // effect: an etcd call that lists the keys
 * ```
 */
export type { Backend } from "./backend.js";
export {
  type ConfdEffect,
  type ConfdFact,
  type ConfdState,
  type ConfdStimulus,
  confd,
} from "./confd.js";
