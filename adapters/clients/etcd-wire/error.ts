import { type GrpcCode, type V3Failure, v3Failure } from "../../../core/models/etcd/index.js";

/** Numbers of the gRPC status codes. */
export const CODES = {
  Unknown: 2,
  InvalidArgument: 3,
  DeadlineExceeded: 4,
  NotFound: 5,
  AlreadyExists: 6,
  PermissionDenied: 7,
  ResourceExhausted: 8,
  FailedPrecondition: 9,
  OutOfRange: 11,
  Unimplemented: 12,
  Internal: 13,
  Unavailable: 14,
  DataLoss: 15,
  Unauthenticated: 16,
} as const satisfies Record<GrpcCode, number>;

/** A request that is refused while its message is read, before it reaches the member. */
export class WireRefusal extends Error {
  constructor(
    readonly code: GrpcCode,
    message: string,
  ) {
    super(message);
  }

  get failure(): V3Failure {
    return v3Failure(this.code, this.message);
  }
}

/** Converts an error of a member to a gRPC status. etcd's clients distinguish errors by their text. */
export function statusOf(failure: V3Failure): { readonly code: number; readonly details: string } {
  return { code: CODES[failure.code], details: failure.message };
}
