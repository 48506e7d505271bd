/** `runCheck`, which gives the search the phases of a kind of subject. Begin with `table.ts`. */
export type { CheckLimits, CheckResult, CheckRow } from "./row.js";
export { runCheck } from "./table.js";
