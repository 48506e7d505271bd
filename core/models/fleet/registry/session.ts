import type { EtcdReply, V2Request } from "../../etcd/index.js";
import {
  isRpcReply,
  type RegistryCall,
  type RegistryReply,
  type RpcReply,
  type RpcRequest,
} from "./grpc-calls.js";

/**
 * Reads the registry in etcd as fleet's EtcdRegistry does: yields requests and receives the
 * replies.
 */
export type RegistryRead<Result> = Generator<V2Request, Result, EtcdReply>;

/**
 * A sequence of calls to either registry. Calls of the unit registry are answered by the leading
 * engine or by etcd, plain requests by etcd.
 */
export type RegistrySession<Result> = Generator<V2Request | RegistryCall, Result, RegistryReply>;

/** Makes requests to etcd, whichever registry is current. */
export function* inEtcd<Result>(reads: RegistryRead<Result>): RegistrySession<Result> {
  let next = reads.next();
  while (next.done !== true) next = reads.next(etcds(yield next.value));
  return next.value;
}

/**
 * Makes one call to the current registry.
 *
 * @param reads - the requests to etcd with the same effect
 * @param take - converts the reply of the leading engine
 */
export function* inEither<Result>(
  rpc: RpcRequest,
  reads: RegistryRead<Result>,
  take: (reply: RpcReply) => Result,
): RegistrySession<Result> {
  let next = reads.next();
  if (next.done === true) return next.value;
  const reply = yield { rpc, etcd: next.value };
  if (isRpcReply(reply)) return take(reply);
  next = reads.next(reply);
  while (next.done !== true) next = reads.next(etcds(yield next.value));
  return next.value;
}

function etcds(reply: RegistryReply): EtcdReply {
  if (isRpcReply(reply)) throw new Error("an answer of gRPC to a request of etcd");
  return reply;
}

/** The state of a session after the replies so far: its next request or its result. */
export type SessionStep<Request, Result> =
  | { readonly done: false; readonly request: Request }
  | { readonly done: true; readonly result: Result };

/**
 * Runs a session up to its next request. The state cannot store generators, so all earlier replies
 * are replayed.
 */
export function afterReplies<Request, Result, Reply>(
  session: Generator<Request, Result, Reply>,
  replies: readonly Reply[],
): SessionStep<Request, Result> {
  let step = session.next();
  for (const reply of replies) {
    if (step.done === true) break;
    step = session.next(reply);
  }
  return step.done === true
    ? { done: true, result: step.value }
    : { done: false, request: step.value };
}
