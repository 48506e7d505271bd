/**
 * The entry point of client requests, like etcd's gRPC and HTTP handlers.
 *
 * ```ts
 * const caller = { id: 7, client: "etcdctl", peer: 0, token: "" };
 * serveRequest(state, run, caller, { op: "kv-put", key: "k", value: "v" }, now, out);
 * ```
 *
 * A put takes this way:
 * 1. `requests.ts` refuses it on a learner, without free space, or without permission; `kv.ts` validates its fields.
 * 2. `propose.ts` checks the token, the size and the load, then gives the entry to `server` (`proposeFor`) and so to raft.
 * 3. Once the entry is committed, `apply` applies it on every member and replies to the caller on this one.
 *
 * A range skips 2 and 3. It waits for the read index (`queueRead` in `apply`), or is answered at once if it is serializable.
 * Keep-alives of leases go to the leader without the log (`lease-calls.ts`).
 */
export {
  createLeaseCalls,
  dropLeaseCalls,
  isLeaseCall,
  peerLost,
  receiveLeaseReply,
  resumeForwardedCalls,
  resumeLocalCalls,
} from "./lease-calls.js";
export { cancelRequest, resumeRequests, serveRequest } from "./requests.js";
