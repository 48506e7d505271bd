import type { ClientRequest } from "../models/etcd/index.js";
import type { HostBugs } from "./state.js";

/**
 * Applies the deliberate bugs between clients and the etcd member to a request. Without bugs, the
 * request is returned unchanged.
 */
export function withRequestBugs(bugs: HostBugs, request: ClientRequest): ClientRequest {
  if (!bugs.staleReads || request.op !== "kv-range") return request;
  return { ...request, serializable: true };
}
