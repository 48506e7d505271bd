import { status } from "@grpc/grpc-js";
import type { ClientReply, V3Failure, V3Response } from "../../../core/models/etcd/index.js";
import { statusOf } from "../../clients/etcd-wire/index.js";

/** A failed call: its gRPC status code and error text. */
export class CallFailure extends Error {
  /** @param cause - the unexpected error behind the failure, if any */
  constructor(
    readonly code: number,
    readonly details: string,
    override readonly cause?: unknown,
  ) {
    super(details);
  }
}

/** Converts an error of the member. */
export function failureFrom(failure: V3Failure): CallFailure {
  const { code, details } = statusOf(failure);
  return new CallFailure(code, details);
}

/** Returns the member's successful reply to a v3 request; throws a `CallFailure` for any other. */
export function resultOf(reply: ClientReply): V3Response & { readonly ok: true } {
  if ("result" in reply) return reply;
  if ("code" in reply) throw failureFrom(reply);
  throw new CallFailure(status.UNAVAILABLE, "transport is closing");
}

/** The status of a call that the client cancelled or whose deadline expired. The client doesn't receive it. */
export function cancelled(): CallFailure {
  return new CallFailure(status.CANCELLED, "context canceled");
}

/** The error of Go's gRPC for a method that the server does not have. */
export function unknownMethod(path: string): CallFailure {
  const [, service = "", method = ""] = path.split("/");
  return new CallFailure(status.UNIMPLEMENTED, `unknown method ${method} for service ${service}`);
}
