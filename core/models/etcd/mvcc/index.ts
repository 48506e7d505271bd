/**
 * The v3 key space with its history: what a committed put, delete or transaction finally changes.
 *
 * ```ts
 * const store = createMvcc();
 * const rows: Row[] = [];
 * const changed = { push: (more: readonly Row[]) => void rows.push(...more) };
 * applyKv(store, createLessor(), profileOf("3.4.23"), { op: "kv-put", key: "k", value: "v" }, changed);
 * readRange(store, { op: "kv-range", key: "k" }); // the key at revision 2
 * ```
 *
 * Every change is a `Row` (main revision, number within it, key, value). The store keeps rows by key for reads, and by
 * revision for watches and hashes. `checkKvRequest` validates a request before it is proposed, `compactMvcc` removes
 * history, and `answerHashKv` computes the same hash as a real etcd.
 */
export { checkKvRequest } from "./check.js";
export { compactMvcc } from "./compact.js";
export { crc32c } from "./crc32c.js";
export { KV_ERROR } from "./errors.js";
export { answerHashKv } from "./hash.js";
export { addRange, type RangeTree, removeRange, stab } from "./ranges.js";
export type { Row } from "./row.js";
export {
  ApplyPanic,
  beginTxn,
  createMvcc,
  deleteKeys,
  endTxn,
  imageOfMvcc,
  liveKvs,
  type Mvcc,
  type MvccImage,
  putKey,
  rangeAt,
  restoreMvcc,
  rowsSince,
  valueAt,
} from "./store.js";
export { applyKv, deleteLeasedKeys, readRange, withoutRanges } from "./txn.js";
