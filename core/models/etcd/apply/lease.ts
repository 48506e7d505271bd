import type { Micros, Sink } from "../../../kernel/index.js";
import type { LeaseId, LeaseResult, LeaseWrite, V3Failure } from "../api/index.js";
import { checkpointLease, dropLease, grantLease, LEASE_TTL_MAX } from "../lease/index.js";
import type { Row } from "../mvcc/index.js";
import { deleteLeasedKeys, KV_ERROR } from "../mvcc/index.js";
import type { EtcdState, Running } from "../server/index.js";
import { leaseSettings } from "../server/index.js";

/** Whether an id names a lease. Id 0 means no lease. */
export function isLeaseId(id: LeaseId | undefined): id is LeaseId {
  return id !== undefined && /[^0]/.test(id);
}

/** Applies a grant, revocation or checkpoint. `isNews` is false if the entry is replayed after a restart. */
export function applyLease(
  state: EtcdState,
  run: Running,
  write: LeaseWrite,
  isNews: boolean,
  now: Micros,
  changed: Sink<readonly Row[]>,
): LeaseResult | V3Failure {
  const { mvcc, lessor, clusterVersion } = run.stores;
  const settings = leaseSettings(state.config);
  switch (write.op) {
    case "lease-grant": {
      const { id } = write;
      if (!isLeaseId(id)) return KV_ERROR.leaseNotFound;
      if (write.ttl > LEASE_TTL_MAX) return KV_ERROR.leaseTtlTooLarge;
      if (lessor.leases.has(id)) return KV_ERROR.leaseExists;
      const ttl = grantLease(lessor, id, write.ttl, settings, now);
      return { op: "lease-grant", id, ttl };
    }
    case "lease-revoke":
      if (!lessor.leases.has(write.id)) return KV_ERROR.leaseNotFound;
      deleteLeasedKeys(mvcc, dropLease(lessor, write.id), changed);
      return { op: "lease-revoke" };
    case "lease-checkpoint": {
      const saved = state.config.leaseCheckpointPersist || isAtLeast36(clusterVersion);
      // A checkpoint that was not persisted is lost with the process, though its entry is still in the log.
      if (!saved && !isNews) return { op: "lease-checkpoint" };
      for (const { id, remainingTtl } of write.checkpoints) {
        checkpointLease(lessor, id, remainingTtl, saved, settings, now);
      }
      return { op: "lease-checkpoint" };
    }
  }
}

/** Since 3.6 checkpoints are persisted, whatever the flag says. */
function isAtLeast36(clusterVersion: string): boolean {
  const [major = 0, minor = 0] = clusterVersion.split(".").map(Number);
  return major > 3 || (major === 3 && minor >= 6);
}
