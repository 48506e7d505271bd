import { type Micros, SECOND } from "../../../kernel/index.js";
import type { LeaseWrite } from "../api/index.js";
import type { LeaseSettings } from "../lease/index.js";
import { asRoot } from "./auth-check.js";
import type { ResolvedEtcdConfig } from "./config.js";
import { newOrigin, proposeFor } from "./propose.js";
import type { EtcdOut } from "./reply.js";
import type { EtcdState, Running } from "./state.js";

/** After so many ticks in one disk write a leader no longer trusts that it leads. */
const ACTIVE_TICKS = 3;

/**
 * Whether the server believes to be the leader. It learns of a lost lead only after a disk write, so on a
 * slow disk its lessor stays primary for longer.
 */
export function believesToLead(run: Running): boolean {
  return run.node.role === "leader" || (run.saving !== null && run.stores.lessor.primary);
}

/** Whether the member may expire and renew leases. Releases with bug #17465 never doubt that they lead. */
export function mayExpireLeases(state: EtcdState, run: Running, now: Micros): boolean {
  if (!believesToLead(run)) return false;
  const { profile, tick } = state.config;
  if (profile.leasesKeptByOldLeader || run.saving === null) return true;
  return now - run.saving.since < ACTIVE_TICKS * tick;
}

/** Proposes a request of the lessor. Returns its number, or null if raft dropped it. */
export function proposeLeaseWrite(
  state: EtcdState,
  run: Running,
  write: LeaseWrite,
  now: Micros,
  out: EtcdOut,
): number | null {
  const origin = newOrigin(run);
  const auth = write.op === "lease-revoke" ? asRoot(run) : null;
  const expired = write.op === "lease-revoke" && ({ expired: true } as const);
  const data = { kind: "v3", origin, write, ...(auth && { auth }), ...expired } as const;
  const error = proposeFor(state, run, null, "lease", data, now, out);
  if (error === null) return origin.request;
  run.requests.delete(origin.request);
  return null;
}

export function leaseSettings(config: ResolvedEtcdConfig): LeaseSettings {
  const { electionTicks, tick, leaseCheckpoint, leaseCheckpointInterval } = config;
  return {
    minTtl: Math.ceil((Math.floor((3 * electionTicks) / 2) * tick) / SECOND),
    checkpointInterval: leaseCheckpoint ? leaseCheckpointInterval : null,
  };
}
