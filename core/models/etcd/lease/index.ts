/**
 * Leases and their keys: etcd's lessor. Every member has the same leases, but only the leader's lessor is primary and
 * lets them expire.
 *
 * ```ts
 * const lessor = createLessor();
 * grantLease(lessor, "00000000000000a1", 60, settings, now); // 60 s
 * attachKey(lessor, "k", "00000000000000a1");
 * promoteLessor(lessor, electionTimeout, settings, now);     // this member leads
 * expiredLeases(lessor, 500, retry, now + 90 * SECOND);      // ["00000000000000a1"]: propose its revocation
 * ```
 *
 * `apply` calls it for grants, revocations and checkpoints, `rpc` for keep-alives.
 */
export {
  attachKey,
  checkpointLease,
  createLessor,
  demoteLessor,
  dropLease,
  dueCheckpoints,
  expiredLeases,
  expiryOf,
  grantLease,
  imageOfLessor,
  keysOfLease,
  LEASE_TTL_MAX,
  type Lease,
  type LeaseSettings,
  type Lessor,
  type LessorImage,
  leasesByExpiry,
  promoteLessor,
  REVOKES_PER_SECOND,
  renewLease,
  restoreLessor,
} from "./lessor.js";
