import type {
  AuthResult,
  AuthWrite,
  ClusterRequest,
  ClusterResult,
  ResponseHeader,
  V3Request,
  V3Result,
} from "../../../core/models/etcd/index.js";
import type { Wire } from "./fields.js";

/** Requests with one request message and one response message: all but watch streams and snapshots. */
export type CallName = Exclude<V3Request["op"], "watch-stream" | "snapshot">;

/** The request of this name. */
export type CallRequest<Name extends CallName> = Extract<V3Request, { readonly op: Name }>;

/** The result of a request of this name. */
export type CallResult<Name extends CallName> = Name extends AuthWrite["op"]
  ? { readonly op: Name }
  : Name extends ClusterRequest["op"]
    ? ClusterResult & { readonly op: Name }
    :
        | Extract<Exclude<V3Result, AuthResult | ClusterResult>, { readonly op: Name }>
        | Extract<AuthResult, { readonly op: Name }>;

/** One gRPC method: its path, and the conversion of its request and response between values and messages. */
export interface Call<Name extends CallName> {
  readonly path: string;
  /** Throws a `WireRefusal` for a message that etcd refuses and that has no equivalent value. */
  readRequest(message: Wire): CallRequest<Name>;
  /** Returns the response without its header, which all methods share. */
  writeResult(result: CallResult<Name>, header: ResponseHeader): Wire;
}

/** A method of the services KV and Lease. Its responses are read too, because users' servers claim them. */
export interface StoreCall<Name extends CallName> extends Call<Name> {
  readResult(message: Wire): CallResult<Name>;
}

/** The methods of a service by request name. */
export type Calls<Names extends CallName> = { readonly [Name in Names]: Call<Name> };
export type StoreCalls<Names extends CallName> = { readonly [Name in Names]: StoreCall<Name> };
