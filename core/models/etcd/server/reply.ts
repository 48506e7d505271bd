import type { Out } from "../../../kernel/index.js";
import type { Caller, ResponseHeader, V2Response } from "../api/index.js";
import { type V3Failure, v2Failure, v3Failure } from "../api/index.js";
import type { ClientReply, EtcdEffect, EtcdFact } from "./events.js";
import type { V3Response, V3Result } from "./response.js";
import type { PendingRequest, Running } from "./state.js";

/** The facts and effects of a member's step. */
export type EtcdOut = Out<EtcdFact, EtcdEffect>;

/** Error texts of etcd's server. */
export const SERVER_ERROR = {
  noLeader: "etcdserver: no leader",
  leaderChanged: "etcdserver: leader changed",
  timeout: "etcdserver: request timed out",
  timeoutLeaderFail: "etcdserver: request timed out, possibly due to previous leader failure",
  timeoutConnectionLost: "etcdserver: request timed out, possibly due to connection lost",
  timeoutTransfer: "etcdserver: request timed out, leader transfer took too long",
  stopped: "etcdserver: server stopped",
  notLeader: "etcdserver: not leader",
  badTransferee: "etcdserver: bad leader transferee",
  notForLearner: "etcdserver: rpc not supported for learner",
} as const;

/** Sends a reply to the client, or to the member that forwarded its request. */
export function reply(caller: Caller, answer: ClientReply, last: boolean, out: EtcdOut): void {
  if (caller.peer !== 0) {
    const message = { type: "forwarded", id: caller.id, reply: answer } as const;
    out.effects.push({ kind: "send", to: caller.peer, message, sizeBytes: 256 });
    return;
  }
  out.effects.push({ kind: "client-reply", id: caller.id, to: caller.client, reply: answer, last });
}

/** gRPC's error for a call that the release does not have. */
export function unknownMethod(method: string, service: string): V3Failure {
  return v3Failure("Unimplemented", `unknown method ${method} for service ${service}`);
}

/** A v2 response with the raft index and term of this member. */
export function v2Answer(run: Running, response: V2Response): V2Response {
  if (!response.ok) return response;
  const { ok, status, action, node, prevNode, etcdIndex } = response;
  const raftIndex = run.stores.applied.index;
  const raftTerm = run.node.term;
  // Object literals, because a spread costs more than most requests.
  return prevNode === undefined
    ? { ok, status, action, node, etcdIndex, raftIndex, raftTerm }
    : { ok, status, action, node, prevNode, etcdIndex, raftIndex, raftTerm };
}

export function headerOf(run: Running): ResponseHeader {
  const { clusterId, memberId, stores, node } = run;
  return { clusterId, memberId, revision: stores.mvcc.revision, raftTerm: node.term };
}

/** Used where etcd sends no header. */
const NO_HEADER: ResponseHeader = { clusterId: "", memberId: "", revision: 0, raftTerm: 0 };

/** A response without a header. */
export function bareAnswer(result: V3Result): V3Response {
  return { ok: true, header: NO_HEADER, result };
}

export function v3Answer(run: Running, result: V3Result): V3Response {
  return { ok: true, header: headerOf(run), result };
}

/** Fails a request with a server error, in the form of its API. */
export function failRequest(
  caller: Caller,
  purpose: PendingRequest["purpose"],
  error: string,
  out: EtcdOut,
): void {
  if (purpose === "v2") reply(caller, v2Failure(300, error, 0), true, out);
  else reply(caller, v3Failure(purpose === "v3-raw" ? "Unknown" : "Unavailable", error), true, out);
}
