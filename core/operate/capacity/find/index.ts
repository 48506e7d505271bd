/**
 * Finds the cheapest nodes under which the limits of a question hold.
 *
 *     const { found, question, forecast } = findNodes(inventory, question, judge, prices);
 *
 * A `Plan` gives each `Pool` a type and a number of nodes in each zone. `Trials` simulates plans, and `search.ts` chooses which.
 */
export { amplePlan, NODES_MAX } from "./ample.js";
export { findNodes } from "./find-nodes.js";
export { batchesOf, type Harms, harmsOf, isWithin } from "./harms.js";
export { typesOf, unpricedTypes } from "./node-types.js";
export { costOf, sum, type TypedPool, todayOf } from "./plan.js";
export { hostAt, type Pool, poolsOf } from "./pools.js";
export { STEP } from "./spare.js";
export { type Judge, judgePart, Trials } from "./trials.js";
