/**
 * Finds when the nodes of any program started, and how their lives ended.
 *
 * nodes.ts orders the lines that `changes/` has kept, starts.ts finds the starts among them, and lives.ts makes the facts.
 */
export { lifeFacts } from "./lives.js";
