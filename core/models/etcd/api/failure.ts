/** gRPC status codes that etcd returns. */
export type GrpcCode =
  | "InvalidArgument"
  | "NotFound"
  | "AlreadyExists"
  | "FailedPrecondition"
  | "OutOfRange"
  | "PermissionDenied"
  | "ResourceExhausted"
  | "Unauthenticated"
  | "Unavailable"
  | "Unimplemented"
  | "Internal"
  | "DataLoss"
  | "DeadlineExceeded"
  | "Unknown";

/** An error with etcd's text, such as `etcdserver: mvcc: required revision has been compacted`. */
export interface V3Failure {
  readonly ok: false;
  readonly code: GrpcCode;
  readonly message: string;
}

/** Makes an error. */
export function v3Failure(code: GrpcCode, message: string): V3Failure {
  return { ok: false, code, message };
}
