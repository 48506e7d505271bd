/**
 * Invariants that need only facts, so that they work alike on runs, recordings and imported logs. Each is one file and one
 * row in `table.ts`.
 *
 * ```ts
 * for (const { invariant, detail } of violationsIn(header, records)) console.log(invariant, detail);
 * ```
 */
export { FactMonitor, violationsIn } from "./fact-monitor.js";
export type { Invariant } from "./invariant.js";
export { SEVERAL_COPIES } from "./single-copy.js";
export { SHARED_SUBNET } from "./subnets.js";
export { FACT_INVARIANTS } from "./table.js";
