import type { ClientReply, ClientRequest } from "../models/etcd/index.js";
import type { HostBugs } from "./state.js";

/**
 * Applies the deliberate bugs between clients and the etcd member to a request. Without bugs, the
 * request is returned unchanged.
 */
export function withRequestBugs(bugs: HostBugs, request: ClientRequest): ClientRequest {
  if (!bugs.staleReads || request.op !== "kv-range") return request;
  return { ...request, serializable: true };
}

/** One watch response in this many loses its first event. */
const LOST_EVERY = 64;

/** Applies the same bugs to a reply. Returns null if the client gets no reply. */
export function withReplyBugs(bugs: HostBugs, id: number, reply: ClientReply): ClientReply | null {
  if (!bugs.lostEvents || !("result" in reply) || reply.result.op !== "watch-response") {
    return reply;
  }
  const [first, ...events] = reply.result.events;
  if (first === undefined || (first.kv.modRevision + id) % LOST_EVERY !== 0) return reply;
  return events.length === 0 ? null : { ...reply, result: { ...reply.result, events } };
}
