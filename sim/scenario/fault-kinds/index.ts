/**
 * The kinds of faults: one file and one row of `table.ts` for each.
 *
 * ```ts
 * export const pause = defineFault({
 *   kind: "pause",
 *   about: "The host stops executing",
 *   on: HOST,
 *   halts: true,
 *   begin({ host }, world) {
 *     world.pause(host);
 *     return () => world.resume(host);
 *   },
 * });
 * ```
 */

export { isFileCall } from "./at-call.js";
export {
  type BatchPoint,
  idPrefixOf,
  pointIdOf,
  readBatchPoint,
  writeBatchPoint,
} from "./batch-points.js";
export type { FaultRow } from "./define.js";
export { DEEDS, type Deed } from "./nemesis.js";
export { SLOW_START } from "./slow-start.js";
export { FAULT_ROWS, type FaultKind, faultRow, parametersOf } from "./table.js";
