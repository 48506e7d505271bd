import { type Micros, SECOND } from "../../../kernel/index.js";
import type { LeaseId } from "../api/index.js";
import { type LeaseQueue, popDue, pushLease } from "./queue.js";

/** A lease, as every member knows it. */
export interface Lease {
  readonly id: LeaseId;
  /** Granted time to live in seconds. */
  readonly ttl: number;
  /** Seconds left at the last checkpoint; 0 if there was none since the lease was granted or renewed. */
  remainingTtl: number;
  /** The same, as restored from a snapshot or after a restart. */
  savedRemainingTtl: number;
}

/** Expiry of a lease on the primary lessor. */
interface Clock {
  expiresAt: Micros;
  /** When the lessor checks the lease next; later than its expiry once a revocation was proposed. */
  lookAt: Micros;
}

/**
 * Leases and their keys. Only the leader's lessor is primary and lets leases expire; on other members they
 * never do. Source: etcd's lease/lessor.go.
 */
export interface Lessor {
  leases: Map<LeaseId, Lease>;
  /** The lease of each key that has one. */
  byKey: Map<string, LeaseId>;
  keys: Map<LeaseId, Set<string>>;
  primary: boolean;
  clocks: Map<LeaseId, Clock>;
  /** Has at least one entry for every clock, at or before its `lookAt`. */
  expiries: LeaseQueue;
  checkpoints: LeaseQueue;
}

/** Leases in a snapshot. Their keys are restored from the key space. */
export interface LessorImage {
  readonly leases: readonly {
    readonly id: LeaseId;
    readonly ttl: number;
    readonly remainingTtl: number;
  }[];
}

/** Settings that the lessor takes from its member's configuration. */
export interface LeaseSettings {
  /** Shortest time to live, in seconds. */
  readonly minTtl: number;
  /** Time between two checkpoints of a lease; null if there are none. */
  readonly checkpointInterval: Micros | null;
}

/** etcd's longest time to live, in seconds. */
export const LEASE_TTL_MAX = 9_000_000_000;

/** Revocations that a lessor proposes per second. */
export const REVOKES_PER_SECOND = 1000;

export function createLessor(): Lessor {
  return {
    leases: new Map(),
    byKey: new Map(),
    keys: new Map(),
    primary: false,
    clocks: new Map(),
    expiries: [],
    checkpoints: [],
  };
}

/** Grants a new lease; returns its time to live in seconds, which is at least `minTtl`. */
export function grantLease(
  lessor: Lessor,
  id: LeaseId,
  ttl: number,
  settings: LeaseSettings,
  now: Micros,
): number {
  const lease = newLease(lessor, id, Math.max(ttl, settings.minTtl), 0);
  if (!lessor.primary) return lease.ttl;
  refresh(lessor, lease, 0, now);
  planCheckpoint(lessor, lease, settings, now);
  return lease.ttl;
}

function newLease(lessor: Lessor, id: LeaseId, ttl: number, remainingTtl: number): Lease {
  const lease: Lease = { id, ttl, remainingTtl, savedRemainingTtl: remainingTtl };
  lessor.leases.set(id, lease);
  lessor.keys.set(id, new Set());
  return lease;
}

/** Removes a lease and returns its keys, ascending. The caller deletes them. */
export function dropLease(lessor: Lessor, id: LeaseId): readonly string[] {
  const keys = keysOfLease(lessor, id);
  for (const key of keys) lessor.byKey.delete(key);
  lessor.keys.delete(id);
  lessor.leases.delete(id);
  lessor.clocks.delete(id);
  return keys;
}

/** The keys of a lease, ascending. */
export function keysOfLease(lessor: Lessor, id: LeaseId): string[] {
  return [...(lessor.keys.get(id) ?? [])].sort();
}

/** Attaches a key to a lease, or ("") detaches it. */
export function attachKey(lessor: Lessor, key: string, id: LeaseId): void {
  const old = lessor.byKey.get(key);
  if (old !== undefined) {
    lessor.keys.get(old)?.delete(key);
    lessor.byKey.delete(key);
  }
  if (id === "") return;
  lessor.byKey.set(key, id);
  lessor.keys.get(id)?.add(key);
}

/**
 * Makes the lessor of a new leader primary. Every lease gets its remaining time by the last checkpoint, or
 * its full time, plus `extend`. If too many would expire at once, they are spread out.
 */
export function promoteLessor(
  lessor: Lessor,
  extend: Micros,
  settings: LeaseSettings,
  now: Micros,
): void {
  lessor.primary = true;
  for (const lease of lessor.leases.values()) {
    refresh(lessor, lease, extend, now);
    planCheckpoint(lessor, lease, settings, now);
  }
  if (lessor.leases.size >= REVOKES_PER_SECOND) spread(lessor, extend, settings, now);
}

/**
 * Lets at most three quarters of the possible revocations expire within one second, and extends the other
 * leases.
 */
function spread(lessor: Lessor, extend: Micros, settings: LeaseSettings, now: Micros): void {
  const rate = (3 * REVOKES_PER_SECOND) / 4;
  const leases = leasesByExpiry(lessor);
  let base = leftOf(lessor, leases[0], now);
  let windowEnd = base + SECOND;
  let expiring = 0;
  for (const lease of leases) {
    const left = leftOf(lessor, lease, now);
    if (left > windowEnd) {
      base = left;
      windowEnd = base + SECOND;
      expiring = 1;
      continue;
    }
    expiring++;
    if (expiring <= rate) continue;
    const delay = Math.floor((SECOND * expiring) / rate) - (left - base);
    windowEnd = base + delay;
    refresh(lessor, lease, delay + extend, now);
    planCheckpoint(lessor, lease, settings, now);
  }
}

function leftOf(lessor: Lessor, lease: Lease | undefined, now: Micros): Micros {
  return (lessor.clocks.get(lease?.id ?? "")?.expiresAt ?? now) - now;
}

/** Makes the lessor secondary, where leases don't expire. */
export function demoteLessor(lessor: Lessor): void {
  lessor.primary = false;
  if (lessor.clocks.size > 0) lessor.clocks.clear();
  lessor.expiries = [];
  lessor.checkpoints = [];
}

/** Leases ordered by expiry, then by id. Those that don't expire come last. */
export function leasesByExpiry(lessor: Lessor): Lease[] {
  const at = ({ id }: Lease): number =>
    lessor.clocks.get(id)?.expiresAt ?? Number.POSITIVE_INFINITY;
  const leases = [...lessor.leases.values()].map((lease) => ({ lease, at: at(lease) }));
  leases.sort((left, right) => {
    if (left.at !== right.at) return left.at - right.at;
    return left.lease.id < right.lease.id ? -1 : 1;
  });
  return leases.map(({ lease }) => lease);
}

/** When a lease expires; null if it does not expire here, or does not exist. */
export function expiryOf(lessor: Lessor, id: LeaseId): Micros | null {
  return lessor.clocks.get(id)?.expiresAt ?? null;
}

/** Renews a lease on a primary lessor. */
export function renewLease(lessor: Lessor, lease: Lease, now: Micros): void {
  refresh(lessor, lease, 0, now);
}

function refresh(lessor: Lessor, lease: Lease, extend: Micros, now: Micros): void {
  const expiresAt = now + extend + (lease.remainingTtl || lease.ttl) * SECOND;
  const clock = lessor.clocks.get(lease.id);
  lessor.clocks.set(lease.id, { expiresAt, lookAt: expiresAt });
  // An older queue entry finds the new time when it comes up.
  if (clock === undefined || expiresAt < clock.lookAt) {
    pushLease(lessor.expiries, { id: lease.id, at: expiresAt });
  }
}

/** At most `limit` expired leases. Each is returned again after `retry` if it still exists. */
export function expiredLeases(
  lessor: Lessor,
  limit: number,
  retry: Micros,
  now: Micros,
): LeaseId[] {
  const expired: LeaseId[] = [];
  while (expired.length < limit) {
    const due = popDue(lessor.expiries, now);
    if (due === null) break;
    const clock = lessor.clocks.get(due.id);
    if (clock === undefined) continue;
    if (clock.lookAt <= now) {
      clock.lookAt = now + retry;
      if (clock.expiresAt <= now) expired.push(due.id);
    }
    pushLease(lessor.expiries, { id: due.id, at: clock.lookAt });
  }
  return expired;
}

/** Plans a checkpoint for leases that last longer than the checkpoint interval. */
function planCheckpoint(
  lessor: Lessor,
  lease: Lease,
  { checkpointInterval }: LeaseSettings,
  now: Micros,
): void {
  if (checkpointInterval === null) return;
  if ((lease.remainingTtl || lease.ttl) * SECOND <= checkpointInterval) return;
  pushLease(lessor.checkpoints, { id: lease.id, at: now + checkpointInterval });
}

/** At most `limit` leases that are due for a checkpoint, with their remaining seconds. */
export function dueCheckpoints(
  lessor: Lessor,
  limit: number,
  now: Micros,
): { readonly id: LeaseId; readonly remainingTtl: number }[] {
  const due: { id: LeaseId; remainingTtl: number }[] = [];
  while (due.length < limit) {
    const item = popDue(lessor.checkpoints, now);
    if (item === null) break;
    const lease = lessor.leases.get(item.id);
    const expiresAt = expiryOf(lessor, item.id);
    if (lease === undefined || expiresAt === null || expiresAt <= now) continue;
    const remainingTtl = Math.ceil((expiresAt - now) / SECOND);
    if (remainingTtl < lease.ttl) due.push({ id: lease.id, remainingTtl });
  }
  return due;
}

/**
 * Applies a checkpoint, which takes effect when a lessor becomes primary. `saved` means that it survives a
 * restart.
 */
export function checkpointLease(
  lessor: Lessor,
  id: LeaseId,
  remainingTtl: number,
  saved: boolean,
  settings: LeaseSettings,
  now: Micros,
): void {
  const lease = lessor.leases.get(id);
  if (lease === undefined) return;
  lease.remainingTtl = remainingTtl;
  if (saved) lease.savedRemainingTtl = remainingTtl;
  if (lessor.primary) planCheckpoint(lessor, lease, settings, now);
}

export function imageOfLessor(lessor: Lessor): LessorImage {
  const leases = [...lessor.leases.values()];
  return {
    leases: leases.map(({ id, ttl, savedRemainingTtl }) => ({
      id,
      ttl,
      remainingTtl: savedRemainingTtl,
    })),
  };
}

/** Replaces all leases with those of an image. The caller attaches their keys. */
export function restoreLessor(lessor: Lessor, image: LessorImage): void {
  lessor.leases = new Map();
  lessor.byKey = new Map();
  lessor.keys = new Map();
  for (const { id, ttl, remainingTtl } of image.leases) newLease(lessor, id, ttl, remainingTtl);
  demoteLessor(lessor);
}
