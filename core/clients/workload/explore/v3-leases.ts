import { MILLISECOND, type Micros, SECOND } from "../../../kernel/index.js";
import type { LeaseId } from "../../../models/etcd/index.js";
import type { ExploredRequest } from "./explored-request.js";
import type { V3Timeline } from "./v3-timeline.js";

/** The leader looks for expired leases twice a second, and needs a moment to revoke them. */
const REVOKED_WITHIN: Micros = 3 * SECOND;

/** Times between which leases may not, or must, have expired. */
export interface LeaseTimes {
  /** When the last fault and the last leader's extension of leases ended. */
  readonly quietFrom: Micros;
  readonly end: Micros;
  readonly clockError: Micros;
  /** Whether all members and links worked all the time. */
  readonly calm: boolean;
  /** A new leader adds this to every lease. Absent if it is unknown. */
  readonly electionTimeout?: Micros;
}

/** A renewal that succeeded. */
interface Renewal {
  readonly id: LeaseId;
  readonly asked: Micros;
  readonly told: Micros;
}

/** The leader applies a grant at most this long after the first member. */
const GRANTED_WITHIN: Micros = 100 * MILLISECOND;

/** Finds leases that ended although they were renewed, and those that still exist long after they should have expired. */
export function wrongLeases(
  trials: readonly ExploredRequest[],
  timeline: V3Timeline,
  { quietFrom, end, clockError, calm, electionTimeout = 0 }: LeaseTimes,
): string[] {
  const lives = new Map<LeaseId, { touched: Micros; known: Micros; ended: Micros }>();
  const lifeOf = (id: LeaseId) => {
    const life = lives.get(id) ?? { touched: 0, known: 0, ended: Number.POSITIVE_INFINITY };
    lives.set(id, life);
    return life;
  };
  // When it was renewed for the last time, at the latest, and when a client wanted its end.
  const renewals: Renewal[] = [];
  for (const { request, asked, told, hungUp } of trials) {
    if (request.op === "lease-revoke") {
      const life = lifeOf(request.id);
      life.ended = Math.min(life.ended, asked);
    }
    if (request.op !== "lease-keep-alive") continue;
    const reply = told[0]?.reply;
    const isKnown = reply !== undefined && "header" in reply;
    const touched = isKnown ? told[0]?.at : Number.POSITIVE_INFINITY;
    const life = lifeOf(request.id);
    life.touched = Math.max(life.touched, touched ?? hungUp?.at ?? 0);
    const isRenewed = isKnown && reply.result.op === "lease-keep-alive" && reply.result.ttl > 0;
    if (isRenewed) renewals.push({ id: request.id, asked, told: touched ?? asked });
  }
  const findings: string[] = [];
  const hasCheckpoints = timeline.moments.some(({ write }) => write.op === "lease-checkpoint");
  for (const { write, at, effect } of timeline.moments) {
    if (write.op === "lease-grant" && typeof effect.reply !== "string") {
      const life = lifeOf(write.id);
      life.known = at;
      life.touched = Math.max(life.touched, at);
    }
    if (write.op !== "lease-revoke" || typeof effect.reply === "string") continue;
    const { known, touched, ended } = lifeOf(write.id);
    if (ended <= at) continue;
    const ttl = ttlOf(timeline, write.id) * SECOND;
    const last = renewals.reduce(
      (latest, one) =>
        one.id === write.id && one.asked < at ? Math.max(latest, one.asked) : latest,
      known,
    );
    if (at + clockError < last + ttl) {
      findings.push(`lease ${write.id} ended ${last + ttl - at} µs before it should have expired`);
    }
    // An end before its whole time to live may have been proposed by the old leader.
    const extra = at - timeline.ledSince - ttl;
    const isExtended = touched < timeline.ledSince && extra >= 0 && !hasCheckpoints;
    if (isExtended && extra + clockError < electionTimeout) {
      findings.push(
        `lease ${write.id} ended although a new leader had to extend it by an election timeout`,
      );
    }
  }
  for (const [id, ttl] of timeline.last.leases) {
    const since = Math.max(lifeOf(id).touched, timeline.ledSince + electionTimeout, quietFrom);
    if (since + ttl * SECOND + REVOKED_WITHIN + clockError >= end) continue;
    findings.push(
      `lease ${id} still exists, although nobody has renewed it for longer than it lasts`,
    );
  }
  if (calm) findings.push(...revivedLeases(renewals, timeline, clockError));
  return findings;
}

/** Finds leases that were renewed after they had expired. etcd waits until they are revoked, and says that they are gone. */
function revivedLeases(
  renewals: readonly Renewal[],
  timeline: V3Timeline,
  clockError: Micros,
): string[] {
  const granted = new Map<LeaseId, Micros>();
  for (const { write, at } of timeline.moments) {
    if (write.op === "lease-grant" && !granted.has(write.id)) granted.set(write.id, at);
  }
  // A new leader starts all leases anew.
  if ([...granted.values()].some((at) => at < timeline.ledSince)) return [];
  return renewals.flatMap((renewal) => {
    const { id, asked, told } = renewal;
    const others = renewals.filter((one) => one.id === id && one !== renewal && one.asked < told);
    const grantedBy = (granted.get(id) ?? told) + GRANTED_WITHIN;
    const touched = Math.max(grantedBy, ...others.map((one) => one.told));
    const late = asked - touched - ttlOf(timeline, id) * SECOND;
    if (late <= clockError) return [];
    return [`lease ${id} was renewed ${late} µs after it had expired`];
  });
}

/** The time to live of a lease in seconds, also of one that has ended. */
function ttlOf({ moments }: V3Timeline, id: LeaseId): number {
  const grant = moments.find(({ write }) => write.op === "lease-grant" && write.id === id);
  return grant?.effect.state.leases.get(id) ?? 0;
}
