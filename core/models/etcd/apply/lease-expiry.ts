import type { Micros } from "../../../kernel/index.js";
import { dueCheckpoints, expiredLeases, keysOfLease, REVOKES_PER_SECOND } from "../lease/index.js";
import type { EtcdFact, EtcdOut, EtcdState, Running } from "../server/index.js";
import { mayExpireLeases, proposeLeaseWrite, requestTimeout } from "../server/index.js";
import type { LogData } from "../storage/index.js";

/** Most revocations of one round that are proposed and not yet applied. */
const REVOKES_PENDING = 16;

/** Most checkpoints in one entry. */
const CHECKPOINTS_PER_ENTRY = 1000;
const CHECKPOINT_ENTRIES_PER_ROUND = 500;

/** Keys that the fact about an expired lease names. */
const KEYS_MAX = 5;

/** Rounds per second in which expired leases are revoked. */
const ROUNDS_PER_SECOND = 2;

/**
 * Revokes expired leases, and checkpoints those that are due. Source: the lessor's loop, which runs every 500
 * ms.
 */
export function checkLeases(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  const { lessor } = run.stores;
  if (!lessor.primary) return;
  if (mayExpireLeases(state, run, now)) {
    const limit = REVOKES_PER_SECOND / ROUNDS_PER_SECOND;
    const waiting = expiredLeases(lessor, limit, requestTimeout(state), now);
    if (waiting.length > 0) run.revokes.push({ waiting, pending: [] });
    proposeCheckpoints(state, run, now, out);
  }
  continueRevokes(state, run, now, out);
}

/** Proposes more revocations of a round whenever fewer than 16 are pending. */
export function continueRevokes(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  if (run.revokes.length === 0) return;
  for (const round of run.revokes) {
    round.pending = round.pending.filter((request) => run.requests.has(request));
    while (round.pending.length < REVOKES_PENDING) {
      const id = round.waiting.shift();
      if (id === undefined) break;
      const request = proposeLeaseWrite(state, run, { op: "lease-revoke", id }, now, out);
      if (request !== null) round.pending.push(request);
    }
  }
  run.revokes = run.revokes.filter((round) => round.pending.length > 0);
}

/**
 * The fact about a lease that is revoked because it ran out, before the entry is applied. Only the member that decided
 * it records one, so that a cluster has one fact for each lease.
 */
export function expiryFact(
  run: Running,
  { write, expired, origin }: Extract<LogData, { readonly kind: "v3" }>,
): EtcdFact | null {
  if (expired !== true || write.op !== "lease-revoke" || origin.member !== run.id) return null;
  const { lessor } = run.stores;
  const lease = lessor.leases.get(write.id);
  if (lease === undefined) return null;
  const keys = keysOfLease(lessor, lease.id);
  const { id, ttl } = lease;
  const shown = keys.slice(0, KEYS_MAX);
  return { kind: "etcd.lease-expired", lease: id, ttl, keys: shown, keyCount: keys.length };
}

function proposeCheckpoints(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  for (let entries = 0; entries < CHECKPOINT_ENTRIES_PER_ROUND; entries++) {
    const checkpoints = dueCheckpoints(run.stores.lessor, CHECKPOINTS_PER_ENTRY, now);
    if (checkpoints.length === 0) return;
    proposeLeaseWrite(state, run, { op: "lease-checkpoint", checkpoints }, now, out);
  }
}
