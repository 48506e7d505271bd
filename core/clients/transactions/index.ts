/**
 * Checks the isolation of transactions that append unique numbers to lists, and read whole lists.
 *
 * ```ts
 * const skew = (name: string, read: number, written: number): Transaction => ({
 *   name, outcome: "committed", began: 0, ended: 1,
 *   steps: [{ op: "read", key: read, list: [] }, { op: "append", key: written, value: 1 }],
 * });
 * findAnomaly([skew("T1", 1, 2), skew("T2", 2, 1)], "serializable")?.kind; // "G2-item"
 * ```
 *
 * A list shows the order of its versions, so the dependencies between transactions can be read off, and most anomalies are cycles.
 * The method is that of Kingsbury and Alvaro, "Elle" (VLDB 2020), and the names are those of Adya's thesis (1999).
 */
export { findAnomaly } from "./check.js";
export {
  type Anomaly,
  type AnomalyKind,
  ISOLATIONS,
  type Isolation,
  type Key,
  type Step,
  type Transaction,
} from "./history.js";
