import type { Bytes, Micros } from "../../../kernel/index.js";
import type { EtcdProfile, RequestOp, V3Request, V3Write } from "../api/index.js";
import { v3Failure } from "../api/index.js";
import { fileBytes } from "../storage/index.js";
import type { Running } from "./state.js";

/** etcd's errors for exceeded limits. */
export const LIMIT_ERROR = {
  noSpace: v3Failure("ResourceExhausted", "etcdserver: mvcc: database space exceeded"),
  tooLarge: v3Failure("InvalidArgument", "etcdserver: request is too large"),
  /** The server returns the client-side form of this error, which gRPC sends with code Unknown. */
  tooManyRequests: v3Failure("Unknown", "etcdserver: too many requests"),
  corrupt: v3Failure("DataLoss", "etcdserver: corrupt cluster"),
} as const;

/** Most committed entries that may wait to be applied before requests are refused. */
export const APPLY_LAG_MAX = 5000;

/** Space that etcd counts for a key or a lease, besides the bytes of key and value. */
const KEY_BYTES = 256;
const LEASE_BYTES = 64;

/**
 * The space that a request counts against the quota; 0 if it needs none. A transaction counts its larger
 * branch, and some releases skip nested transactions.
 */
export function costOf(
  request: V3Request | V3Write,
  profile: Pick<EtcdProfile, "nestedTxnFree">,
): Bytes {
  switch (request.op) {
    case "kv-put":
      return KEY_BYTES + request.key.length + request.value.length;
    case "kv-txn":
      return Math.max(costOfAll(request.success, profile), costOfAll(request.failure, profile));
    case "lease-grant":
      return LEASE_BYTES;
    default:
      return 0;
  }
}

function costOfAll(ops: readonly RequestOp[], profile: Pick<EtcdProfile, "nestedTxnFree">): Bytes {
  const counted = ops.filter(({ op }) => op !== "kv-txn" || !profile.nestedTxnFree);
  return counted.reduce((sum, op) => sum + costOf(op, profile), 0);
}

/** Whether the member's database has space for a request. */
export function hasRoomFor(run: Running, quotaBytes: Bytes, cost: Bytes, now: Micros): boolean {
  if (cost === 0 || quotaBytes < 0) return true;
  return fileBytes(run.stores.backend, now) + cost < quotaBytes;
}
