/**
 * Drains the node of a host before FleetLock lets it reboot. A drain has a slot from before its cordon until after its uncordon,
 * and each phase is stored before anything is done for it. So any process can go on, and no more nodes are away than there are slots.
 *
 *     cordoning --> draining --> drained --> granted --> returning --> over
 *         |            |            |                                   ^
 *         +------------+------------+--> cancelled ---------------------+
 *
 * requests.ts has what the requests of a host cause, and follow.ts what the replies of Kubernetes do.
 */
export { dueLook, followDrain, STALE_READINESS } from "./follow.js";
export { applyDrainFact, beginReturn, enter, isBeforeGrant } from "./phases.js";
export { drainProblem, lookForDrain, NOT_LOOKED } from "./requests.js";
