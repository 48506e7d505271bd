/**
 * Explorers: clients that make random requests of a whole API, and the models that say what etcd should have replied.
 *
 * ```ts
 * const trials = new Trials();
 * for (const { fact, at } of facts) trials.add(fact, at); // of all explorers
 * const findings = checkExploration({ trials: trials.all, log, … });
 * ```
 *
 * The log has the order in which etcd applied everything. So each reply is compared with one known state, and there is no
 * search for an order as for other clients.
 */
export { loginRefusal } from "./auth-model.js";
export { accessChangeFor } from "./auth-requests.js";
export {
  checkExploration,
  EXPLORER_CHECKS,
} from "./check.js";
export {
  EXPLORED_APIS,
  type ExploredApi,
  type ExplorerState,
  explorerClient,
} from "./client.js";
export { ExploredRequests } from "./explored-request.js";
export type { ExplorerFact } from "./facts.js";
export { emptyV3, performV3, type V3State } from "./v3-model.js";
