import type { ResponseHeader, V3Response, V3Result } from "../../../core/models/etcd/index.js";
import { authCalls } from "./auth.js";
import type { CallName, CallRequest, CallResult, Calls } from "./calls.js";
import { clusterCalls } from "./cluster.js";
import { headerMessage, readHeader, type Wire } from "./fields.js";
import { kvCalls } from "./kv.js";
import { leaseCalls } from "./lease.js";
import { maintenanceCalls } from "./maintenance.js";

const STORE_CALLS = { ...kvCalls, ...leaseCalls };

export type StoreCallName = keyof typeof STORE_CALLS;

/**
 * Converts the calls of etcd's v3 API between the values of `core/models/etcd` and protobuf messages. Watches are in
 * watch.ts; the parts of a snapshot need no conversion.
 */
export const CALLS: Calls<CallName> = {
  ...STORE_CALLS,
  ...authCalls,
  ...clusterCalls,
  ...maintenanceCalls,
};

const NAMES = new Map<string, CallName>(
  Object.entries(CALLS).flatMap(([name, call]) => (isCall(name) ? [[call.path, name]] : [])),
);

/** Name of the call with this gRPC path; null if it is a stream or not etcd's. */
export function callAt(path: string): CallName | null {
  return NAMES.get(path) ?? null;
}

/**
 * Reads a request; used by servers. Throws a `WireRefusal` for a message that etcd refuses and that has no
 * equivalent value.
 */
export function readRequest<Name extends CallName>(name: Name, message: Wire): CallRequest<Name> {
  return CALLS[name].readRequest(message);
}

/** Converts a result and its header to protobuf; used by servers. */
export function writeResult<Name extends CallName>(
  name: Name,
  header: ResponseHeader,
  result: CallResult<Name>,
): Wire {
  const answer = CALLS[name].writeResult(result, header);
  return hasHeader(header) ? { header: headerMessage(header), ...answer } : answer;
}

/** Some responses of etcd have no header. */
function hasHeader({ clusterId, memberId, revision, raftTerm }: ResponseHeader): boolean {
  return clusterId !== "" || memberId !== "" || revision !== 0 || raftTerm !== 0;
}

/** Reads a response of the services KV and Lease. */
export function readResponse(name: StoreCallName, message: Wire): V3Response {
  return { ok: true, header: readHeader(message), result: STORE_CALLS[name].readResult(message) };
}

/** True for the result of a call with one response message, which `writeResult` accepts. */
export function isCallResult(result: V3Result): result is CallResult<CallName> {
  return isCall(result.op);
}

function isCall(name: string): name is CallName {
  return Object.hasOwn(CALLS, name);
}
