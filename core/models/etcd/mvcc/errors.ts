import { type V3Failure, v3Failure } from "../api/index.js";

/** etcd's errors about key-value requests. */
export const KV_ERROR = {
  emptyKey: v3Failure("InvalidArgument", "etcdserver: key is not provided"),
  keyNotFound: v3Failure("InvalidArgument", "etcdserver: key not found"),
  valueProvided: v3Failure("InvalidArgument", "etcdserver: value is provided"),
  leaseProvided: v3Failure("InvalidArgument", "etcdserver: lease is provided"),
  tooManyOps: v3Failure("InvalidArgument", "etcdserver: too many operations in txn request"),
  duplicateKey: v3Failure("InvalidArgument", "etcdserver: duplicate key given in txn request"),
  compacted: v3Failure("OutOfRange", "etcdserver: mvcc: required revision has been compacted"),
  future: v3Failure("OutOfRange", "etcdserver: mvcc: required revision is a future revision"),
  leaseNotFound: v3Failure("NotFound", "etcdserver: requested lease not found"),
  leaseExists: v3Failure("FailedPrecondition", "etcdserver: lease already exists"),
  leaseTtlTooLarge: v3Failure("OutOfRange", "etcdserver: too large lease TTL"),
} as const satisfies Record<string, V3Failure>;
