import type { DeleteRangeRequest, RequestOp, TxnRequest, V3Failure } from "../api/index.js";
import { KV_ERROR } from "./errors.js";

/** --max-txn-ops, unless it is set. */
const TXN_OPS_MAX = 128;

/**
 * Checks a key-value request without looking at the store, before it is proposed; null if it is valid.
 * Source: etcd 3.4 etcdserver/api/v3rpc/key.go.
 *
 * @param opsMax - most operations of a branch, and comparisons, in a transaction
 */
export function checkKvRequest(request: RequestOp, opsMax = TXN_OPS_MAX): V3Failure | null {
  const malformed = checkOp(request, opsMax);
  if (malformed !== null || request.op !== "kv-txn") return malformed;
  for (const branch of [request.success, request.failure]) {
    if (touchedBy(branch) === null) return KV_ERROR.duplicateKey;
  }
  return null;
}

function checkOp(op: RequestOp, opsMax: number): V3Failure | null {
  switch (op.op) {
    case "kv-range":
    case "kv-delete-range":
      return op.key === "" ? KV_ERROR.emptyKey : null;
    case "kv-put":
      if (op.key === "") return KV_ERROR.emptyKey;
      if (op.ignoreValue === true && op.value !== "") return KV_ERROR.valueProvided;
      return op.ignoreLease === true && (op.lease ?? "") !== "" ? KV_ERROR.leaseProvided : null;
    case "kv-txn":
      return checkTxn(op, opsMax);
  }
}

/** A nested transaction has what its parent leaves of the limit. */
function checkTxn(txn: TxnRequest, opsMax: number): V3Failure | null {
  const ops = Math.max(txn.compare.length, txn.success.length, txn.failure.length);
  if (ops > opsMax) return KV_ERROR.tooManyOps;
  if (txn.compare.some((compare) => compare.key === "")) return KV_ERROR.emptyKey;
  for (const branch of [txn.success, txn.failure]) {
    for (const op of branch) {
      const refusal = checkOp(op, opsMax - ops);
      if (refusal !== null) return refusal;
    }
  }
  return null;
}

/** The keys that a branch puts and the ranges that it deletes. */
interface Touched {
  readonly puts: Set<string>;
  readonly deletes: DeleteRangeRequest[];
}

/**
 * Collects the keys of a branch; null if it puts a key twice, or puts a key that it deletes. Only one branch
 * of a nested transaction is executed, so both may put the same key. As in etcd the deletes of a nested
 * transaction apply only to later operations, so a put before such a delete is accepted.
 */
function touchedBy(ops: readonly RequestOp[]): Touched | null {
  const puts = new Set<string>();
  const deletes: DeleteRangeRequest[] = [];
  const collides = (key: string): boolean =>
    puts.has(key) || deletes.some((del) => covers(del, key));
  for (const op of ops) if (op.op === "kv-delete-range") deletes.push(op);
  for (const op of ops) {
    if (op.op !== "kv-txn") continue;
    const success = touchedBy(op.success);
    const failure = touchedBy(op.failure);
    if (success === null || failure === null) return null;
    for (const key of success.puts) {
      if (collides(key)) return null;
      puts.add(key);
    }
    for (const key of failure.puts) {
      if (success.puts.has(key)) continue;
      if (collides(key)) return null;
      puts.add(key);
    }
    deletes.push(...success.deletes, ...failure.deletes);
  }
  for (const op of ops) {
    if (op.op !== "kv-put") continue;
    if (collides(op.key)) return null;
    puts.add(op.key);
  }
  return { puts, deletes };
}

/**
 * Whether a delete includes a key, as this check sees it. The interval tree of etcd 3.4 does not know that
 * the end "\0" means everything from the key on, so such a delete matches no key.
 */
function covers(del: DeleteRangeRequest, key: string): boolean {
  const rangeEnd = del.rangeEnd ?? "";
  return rangeEnd === "" ? key === del.key : key >= del.key && key < rangeEnd;
}
