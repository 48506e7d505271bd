import type { Micros } from "../../../kernel/index.js";
import type { Caller, RangeRequest, RequestOp, TxnRequest } from "../api/index.js";
import { answerRead, queueRead } from "../apply/index.js";
import { checkKvRequest } from "../mvcc/index.js";
import type { EtcdState, Running } from "../server/index.js";
import { type EtcdOut, reply } from "../server/index.js";
import { proposeV3 } from "./propose.js";

/**
 * Serves a range, put, delete or transaction. Writes are proposed; reads wait for the read index unless they
 * are serializable.
 */
export function serveKv(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: RequestOp,
  now: Micros,
  out: EtcdOut,
): void {
  const malformed = checkKvRequest(request, state.config.txnOpsMax);
  if (malformed !== null) {
    reply(caller, malformed, true, out);
    return;
  }
  if (request.op !== "kv-range" && (request.op !== "kv-txn" || !isReadOnly(request))) {
    proposeV3(state, run, caller, request, now, out);
  } else if (isSerializable(request)) {
    answerRead(state, run, caller, request, now, out);
  } else {
    queueRead(run, { caller, request }, now, out);
  }
}

/** Whether a transaction only reads. A nested transaction counts as a write. */
function isReadOnly(txn: TxnRequest): boolean {
  return [...txn.success, ...txn.failure].every((op) => op.op === "kv-range");
}

/** Whether a read may be answered from the member's own, possibly stale, store. */
export function isSerializable(request: RangeRequest | TxnRequest): boolean {
  if (request.op === "kv-range") return request.serializable === true;
  const ops = [...request.success, ...request.failure];
  return ops.every((op) => op.op === "kv-range" && op.serializable === true);
}
