import { type Micros, SECOND } from "../../kernel/index.js";
import type { LeaseId, V3Response } from "../../models/etcd/index.js";
import type { ClientCall, ClientHistory } from "./history.js";

/** When a lease of a history can expire. */
interface LeaseLife {
  readonly id: LeaseId;
  readonly ttl: Micros;
  /** It cannot expire before: its time to live after the last grant or renewal that was answered. */
  readonly notBefore: Micros;
  /** The last time at which a request may have renewed it. */
  readonly touchedUntil: Micros;
}

/** How wrong the clocks of members were in a run. */
export interface ClockError {
  /** Largest error of a duration, as a part of it. */
  readonly drift: number;
  /** Sum of all jumps, and of all pauses, after which a member believes for a moment that it still leads. */
  readonly jumps: Micros;
}

/** An error that covers what fault plans usually do to clocks. */
export const UNSTEADY_CLOCKS: ClockError = { drift: 0.25, jumps: 10 * SECOND };

/** How long a request without a reply may still take effect. */
const LATE_EFFECT: Micros = 8 * SECOND;

/**
 * The lives of all leases that were granted with a reply. A renewal is effective at some time between its
 * request and its reply, so the lease lasts at least its time to live after the request.
 */
function leaseLives(calls: readonly ClientCall[], { drift, jumps }: ClockError): LeaseLife[] {
  const shortest = (ttl: Micros): Micros => Math.max(0, Math.floor(ttl * (1 - drift)) - jumps);
  const lives = new Map<LeaseId, LeaseLife>();
  for (const call of calls) {
    const grant = grantOf(call.response);
    if (grant !== null) {
      const ttl = grant.ttl * SECOND;
      const notBefore = call.invoked + shortest(ttl);
      const touchedUntil = call.returned ?? call.invoked;
      lives.set(grant.id, { id: grant.id, ttl, notBefore, touchedUntil });
    }
    if (call.request.op !== "lease-keep-alive" || !call.sent) continue;
    const life = lives.get(call.request.id);
    if (life === undefined) continue;
    const touchedUntil = call.returned ?? call.invoked + LATE_EFFECT;
    const notBefore = isRenewed(call.response) ? call.invoked + shortest(life.ttl) : 0;
    lives.set(life.id, {
      ...life,
      notBefore: Math.max(life.notBefore, notBefore),
      touchedUntil: Math.max(life.touchedUntil, touchedUntil),
    });
  }
  return [...lives.values()];
}

/**
 * The expiry of each lease, as a revocation without a known outcome that cannot take effect too early. The
 * search for an order then places it where its keys disappeared.
 */
export function expiriesOf({ calls, watches }: ClientHistory, clocks: ClockError): ClientCall[] {
  let end: Micros = 0;
  for (const { invoked, returned } of calls) end = Math.max(end, returned ?? invoked);
  for (const { told } of watches) end = Math.max(end, told.at(-1)?.at ?? 0);
  const expiring = leaseLives(calls, clocks).filter(({ notBefore }) => notBefore <= end);
  return expiring.map(({ id, notBefore }) => ({
    client: `lease ${id}`,
    member: "",
    request: { op: "lease-revoke", id },
    invoked: notBefore,
    returned: null,
    response: null,
    sent: true,
  }));
}

/** Time for the leader to notice and revoke expired leases. */
const REVOKED_WITHIN: Micros = 3 * SECOND;

/**
 * The leases that must have expired by `at`. A new leader starts all leases anew, so their time counts from
 * `quietFrom`, when the last fault and the last leader's extension ended.
 */
export function overdueLeases(
  calls: readonly ClientCall[],
  clocks: ClockError,
  quietFrom: Micros,
  at: Micros,
): LeaseId[] {
  return leaseLives(calls, clocks).flatMap(({ id, ttl, touchedUntil }) => {
    const last = Math.max(touchedUntil, quietFrom) + ttl * (1 + clocks.drift) + REVOKED_WITHIN;
    return last < at ? [id] : [];
  });
}

function grantOf(response: V3Response | null): { id: LeaseId; ttl: number } | null {
  if (response?.ok !== true || response.result.op !== "lease-grant") return null;
  return response.result;
}

/** A reply with a time to live of 0 says that the lease does not exist. */
function isRenewed(response: V3Response | null): boolean {
  return (
    response?.ok === true && response.result.op === "lease-keep-alive" && response.result.ttl > 0
  );
}
