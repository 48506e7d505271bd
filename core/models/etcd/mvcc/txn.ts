import { ascending, type Sink } from "../../../kernel/index.js";
import type {
  Compare,
  DeleteRangeRequest,
  EtcdProfile,
  KeyValue,
  LeaseId,
  OpResponse,
  PutRequest,
  RangeRequest,
  RequestOp,
  Revision,
  SortTarget,
  TxnRequest,
  V3Failure,
} from "../api/index.js";
import { attachKey, type Lessor } from "../lease/index.js";
import { KV_ERROR } from "./errors.js";
import type { Row } from "./row.js";
import {
  ApplyPanic,
  beginTxn,
  deleteKeys,
  endTxn,
  type Mvcc,
  putKey,
  rangeAt,
  txnRevision,
  valueAt,
  type WriteTxn,
} from "./store.js";

/** Reads a range at the requested revision, or at the current one. */
export function readRange(store: Mvcc, request: RangeRequest): OpResponse | V3Failure {
  return rangeOp(store, request, store.revision);
}

/**
 * Applies a put, delete or transaction at one revision, either completely or not at all.
 *
 * @throws ApplyPanic where etcd panics
 */
export function applyKv(
  store: Mvcc,
  lessor: Lessor,
  profile: EtcdProfile,
  request: PutRequest | DeleteRangeRequest | TxnRequest,
  changed: Sink<readonly Row[]>,
): OpResponse | V3Failure {
  const choices: boolean[] = [];
  if (request.op === "kv-txn") choosePaths(store, request, choices);
  const refusal = refusalOf(store, lessor, profile, request, choices);
  if (refusal !== null) return refusal;
  const txn = beginTxn(store);
  const response = writeOp(store, lessor, txn, request, choices, { next: 0 });
  const rows = endTxn(store, txn);
  if (rows.length > 0) changed.push(rows);
  return response;
}

/** The transaction without the range operations of its first level. */
export function withoutRanges({ success, failure, ...txn }: TxnRequest): TxnRequest {
  const rest = (ops: readonly RequestOp[]) => ops.filter((op) => op.op !== "kv-range");
  return { ...txn, success: rest(success), failure: rest(failure) };
}

/** Deletes the keys of a revoked lease at one revision. */
export function deleteLeasedKeys(
  store: Mvcc,
  keys: readonly string[],
  changed: Sink<readonly Row[]>,
): void {
  const txn = beginTxn(store);
  for (const key of keys) deleteKeys(store, txn, key, "");
  const rows = endTxn(store, txn);
  if (rows.length > 0) changed.push(rows);
}

/** Position in the list of choices. The tree of a transaction is always walked in the same order. */
interface Cursor {
  next: number;
}

/**
 * Evaluates the comparisons of the whole tree first: nested ones see the state before the transaction, too
 * (etcd's compareToPath).
 */
function choosePaths(store: Mvcc, txn: TxnRequest, choices: boolean[]): void {
  const succeeded = txn.compare.every((compare) => holds(store, compare));
  choices.push(succeeded);
  for (const op of succeeded ? txn.success : txn.failure) {
    if (op.op === "kv-txn") choosePaths(store, op, choices);
  }
}

const MISSING: KeyValue = {
  key: "",
  createRevision: 0,
  modRevision: 0,
  version: 0,
  value: "",
  lease: "",
};

/** A comparison must hold for every key of its range. A range without keys counts as a missing key. */
function holds(store: Mvcc, compare: Compare): boolean {
  const { kvs } = rangeAt(store, compare.key, compare.rangeEnd ?? "", store.revision);
  // A comparison with the value of a missing key is always false.
  if (kvs.length === 0) return compare.target.field !== "value" && holdsFor(MISSING, compare);
  return kvs.every((kv) => holdsFor(kv, compare));
}

function holdsFor(kv: KeyValue, { target, result }: Compare): boolean {
  const order = orderOf(kv, target);
  switch (result) {
    case "equal":
      return order === 0;
    case "not-equal":
      return order !== 0;
    case "greater":
      return order > 0;
    case "less":
      return order < 0;
  }
}

function orderOf(kv: KeyValue, target: Compare["target"]): number {
  switch (target.field) {
    case "value":
      return ascending(kv.value, target.operand);
    case "lease":
      return ascending(signedLease(kv.lease), signedLease(target.operand));
    default:
      return ascending(fieldOf(kv, target.field), target.operand);
  }
}

function signedLease(id: LeaseId): bigint {
  return BigInt.asIntN(64, BigInt(`0x${id === "" ? "0" : id}`));
}

function fieldOf(kv: KeyValue, field: "version" | "create" | "mod"): number {
  switch (field) {
    case "version":
      return kv.version;
    case "create":
      return kv.createRevision;
    case "mod":
      return kv.modRevision;
  }
}

function chosen(
  txn: TxnRequest,
  choices: readonly boolean[],
  cursor: Cursor,
): readonly RequestOp[] {
  return choices[cursor.next++] === true ? txn.success : txn.failure;
}

/** Finds errors before anything is changed. */
function refusalOf(
  store: Mvcc,
  lessor: Lessor,
  profile: EtcdProfile,
  request: PutRequest | DeleteRangeRequest | TxnRequest,
  choices: readonly boolean[],
): V3Failure | null {
  if (request.op === "kv-delete-range") return null;
  // For a single put the lease is checked first.
  if (request.op === "kv-put") {
    return leaseRefusal(lessor, request) ?? keyRefusal(store, request);
  }
  const ops = chosenOps(request, choices, { next: 0 });
  const puts = ops.filter((op) => op.op === "kv-put");
  const ranges = ops.filter((op) => op.op === "kv-range");
  for (const op of profile.checksPutsFirst ? [...puts, ...ranges] : ops) {
    const refusal =
      op.op === "kv-put"
        ? (keyRefusal(store, op) ?? leaseRefusal(lessor, op))
        : op.op === "kv-range"
          ? checkRevision(store, op.revision ?? 0)
          : null;
    if (refusal !== null) return refusal;
  }
  return null;
}

/** The operations that will be executed, in order, including those of nested transactions. */
function chosenOps(
  txn: TxnRequest,
  choices: readonly boolean[],
  cursor: Cursor,
): Exclude<RequestOp, TxnRequest>[] {
  return chosen(txn, choices, cursor).flatMap((op) =>
    op.op === "kv-txn" ? chosenOps(op, choices, cursor) : [op],
  );
}

/** ignore_value and ignore_lease need an existing key. */
function keyRefusal(store: Mvcc, put: PutRequest): V3Failure | null {
  if (put.ignoreValue !== true && put.ignoreLease !== true) return null;
  return valueAt(store, put.key, store.revision) === null ? KV_ERROR.keyNotFound : null;
}

function leaseRefusal(lessor: Lessor, { lease = "" }: PutRequest): V3Failure | null {
  return lease !== "" && !lessor.leases.has(lease) ? KV_ERROR.leaseNotFound : null;
}

/** Unlike a single range, a negative revision is compared as it is (#13871). */
function checkRevision(store: Mvcc, revision: Revision): V3Failure | null {
  if (revision === 0) return null;
  if (revision > store.revision) return KV_ERROR.future;
  return revision < store.compactRevision ? KV_ERROR.compacted : null;
}

function writeOp(
  store: Mvcc,
  lessor: Lessor,
  txn: WriteTxn,
  request: RequestOp,
  choices: readonly boolean[],
  cursor: Cursor,
): OpResponse {
  switch (request.op) {
    case "kv-range": {
      const current = txnRevision(store, txn);
      const response = rangeOp(store, request, current);
      if ("ok" in response)
        throw new ApplyPanic(`unexpected error during txn: ${response.message}`);
      return response;
    }
    case "kv-put":
      return putOp(store, lessor, txn, request);
    case "kv-delete-range":
      return deleteOp(store, lessor, txn, request);
    case "kv-txn": {
      const succeeded = choices[cursor.next] === true;
      const ops = chosen(request, choices, cursor);
      const responses = ops.map((op) => writeOp(store, lessor, txn, op, choices, cursor));
      return { op: "kv-txn", succeeded, responses };
    }
  }
}

function putOp(store: Mvcc, lessor: Lessor, txn: WriteTxn, put: PutRequest): OpResponse {
  const isKeeping = put.ignoreValue === true || put.ignoreLease === true;
  const old =
    isKeeping || put.prevKv === true ? valueAt(store, put.key, txnRevision(store, txn)) : null;
  if (old === null && isKeeping) {
    // An earlier operation of the transaction deleted the key, which the check before could not see.
    throw new ApplyPanic(`unexpected error during txn: ${KV_ERROR.keyNotFound.message}`);
  }
  const value = put.ignoreValue === true ? (old?.value ?? "") : put.value;
  const lease: LeaseId = put.ignoreLease === true ? (old?.lease ?? "") : (put.lease ?? "");
  putKey(store, txn, put.key, value, lease);
  attachKey(lessor, put.key, lease);
  return put.prevKv === true && old !== null ? { op: "kv-put", prevKv: old } : { op: "kv-put" };
}

function deleteOp(
  store: Mvcc,
  lessor: Lessor,
  txn: WriteTxn,
  request: DeleteRangeRequest,
): OpResponse {
  const { key, rangeEnd = "" } = request;
  const prevKvs =
    request.prevKv === true ? rangeAt(store, key, rangeEnd, txnRevision(store, txn)).kvs : [];
  const gone = deleteKeys(store, txn, key, rangeEnd);
  for (const each of gone) attachKey(lessor, each, "");
  return { op: "kv-delete-range", deleted: gone.length, prevKvs };
}

function rangeOp(store: Mvcc, request: RangeRequest, current: Revision): OpResponse | V3Failure {
  const asked = request.revision ?? 0;
  if (asked > current) return KV_ERROR.future;
  const revision = asked > 0 ? asked : current;
  if (revision < store.compactRevision) return KV_ERROR.compacted;
  const limit = request.limit ?? 0;
  // etcd applies the limit first, unless it needs all keys to sort or filter.
  const sorts = request.sortOrder !== undefined && request.sortOrder !== "none";
  const isCut = limit > 0 && !sorts && !filters(request);
  const wanted = request.countOnly === true ? 0 : isCut ? limit + 1 : Number.POSITIVE_INFINITY;
  const found = rangeAt(store, request.key, request.rangeEnd ?? "", revision, wanted);
  const { count } = found;
  let kvs = found.kvs.filter((kv) => passes(request, kv));
  sortKvs(request, kvs);
  const more = limit > 0 && kvs.length > limit;
  if (more) kvs = kvs.slice(0, limit);
  if (request.keysOnly === true) kvs = kvs.map((kv) => ({ ...kv, value: "" }));
  return { op: "kv-range", kvs, more, count };
}

function filters(request: RangeRequest): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  const bounds = [minModRevision, maxModRevision, minCreateRevision, maxCreateRevision];
  return bounds.some((bound) => bound !== undefined && bound !== 0);
}

function passes(request: RangeRequest, kv: KeyValue): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  if (maxModRevision && kv.modRevision > maxModRevision) return false;
  if (minModRevision && kv.modRevision < minModRevision) return false;
  if (maxCreateRevision && kv.createRevision > maxCreateRevision) return false;
  return !(minCreateRevision && kv.createRevision < minCreateRevision);
}

/** Keys are already in order. Other targets sort in ascending order by default. */
function sortKvs(request: RangeRequest, kvs: KeyValue[]): void {
  const { sortTarget = "key", sortOrder = "none" } = request;
  if (sortTarget === "key" && sortOrder !== "descend") return;
  const sign = sortOrder === "descend" ? -1 : 1;
  kvs.sort((left, right) => sign * compareBy(sortTarget, left, right));
}

function compareBy(target: SortTarget, left: KeyValue, right: KeyValue): number {
  switch (target) {
    case "key":
      return ascending(left.key, right.key);
    case "value":
      return ascending(left.value, right.value);
    case "version":
    case "create":
    case "mod":
      return fieldOf(left, target) - fieldOf(right, target);
  }
}
