/**
 * Two logs side by side, such as a run with and without a safeguard: where they begin to differ, and what each of them lost.
 *
 * ```ts
 * const comparison = compareLogs(timeline, otherTimeline);
 * console.log(formatComparison(comparison, ["without", "with"]));
 * ```
 */
export { compareBoots, formatBoots } from "./boots.js";
export { compareLogs } from "./compare.js";
export { formatComparison } from "./text.js";
