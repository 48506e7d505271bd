/**
 * Finds when the nodes of any program started, and how their lives ended.
 *
 * nodes.ts orders the lines that `changes/` has kept, starts.ts finds the starts among them, and lives.ts makes the facts.
 * identity.ts finds whose each name is, reports.ts what the nodes say of each other, and losses.ts whom they have lost.
 */
export { fencingFacts } from "./fencing.js";
export { lifeFacts } from "./lives.js";
