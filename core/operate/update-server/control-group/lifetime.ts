/** What the requests of one host say about its life. */

import { DAY, HOUR, MINUTE, type Micros } from "../../../kernel/index.js";
import type { Instance, NebraskaPolicy } from "../../../models/update/index.js";
import { MISSED_AFTER, silenceOf } from "../silence.js";
import type { HostRecord } from "../state.js";
import type { Step } from "../step.js";
import { loopingSince } from "./crashes.js";

type Moment = Pick<Step, "state" | "now">;

/** For so long after an update, a loss may be due to it. */
export const WATCHED_FOR: Micros = DAY;

/** A host is lost at some time between its last request and its next check. This is the time that is assumed. */
export const LOST_AFTER: Micros = 15 * MINUTE;

/** A host that has returned from so long an absence is known to sleep. */
const NIGHT: Micros = 6 * HOUR;

/** Longer than a week, because some hosts sleep only on weekends. */
const ABSENCE_KEPT: Micros = 8 * DAY;

const absenceOf = ({ absence, heardAt }: HostRecord): Micros =>
  absence !== undefined && heardAt - absence.until < ABSENCE_KEPT ? absence.lasted : 0;

/** Remembers that a host has returned by itself. Call it before the request is noted. */
export function noteReturn({ state, now }: Moment, host: HostRecord): void {
  const beforeBreak = Math.max(0, (state.breakSince ?? 0) - host.heardAt);
  const lasted = beforeBreak + silenceOf(state, host.heardAt, now);
  if (lasted > MISSED_AFTER && lasted >= Math.min(absenceOf(host), NIGHT))
    host.absence = { lasted, until: now };
}

export const isSleeper = (host: HostRecord): boolean => absenceOf(host) >= NIGHT;

/** How long a host may be silent before it counts as lost. An outage of the network makes that longer, but excuses no host for good. */
export const patienceWith = (host: HostRecord): Micros =>
  Math.max(MISSED_AFTER, 2 * absenceOf(host));

export interface Lifetime {
  /** When it was lost. Otherwise the latest time at which a loss would be known by now. */
  readonly end: Micros;
  readonly isLost: boolean;
  /** It is lost to a crash loop, and not to silence. */
  readonly isRebooting?: true;
  /** From the grant of its last update to the first request with that release. Null without an update, or if that has failed. */
  readonly update: { readonly from: Micros; readonly to: Micros } | null;
}

export function lifetimeOf(
  { state, now }: Moment,
  policy: NebraskaPolicy,
  { updateInProgress, lastGranted: from, lastUpdateVersion, version }: Instance,
  host: HostRecord,
): Lifetime {
  const { heardAt, updatedAt = -Infinity } = host;
  // A host that keeps its place holds the rollout back by itself.
  const timeout = policy.keepsPlaces ? Infinity : policy.updateTimeout;
  const patience = Math.max(patienceWith(host), updateInProgress ? timeout : 0);
  const isLost = silenceOf(state, heardAt, now) > patience;
  const end = Math.min(heardAt, now - patienceWith(host)) + LOST_AFTER;
  if (updateInProgress) return { end, isLost, update: { from, to: Infinity } };
  const hasUpdated = updatedAt >= from && version === lastUpdateVersion;
  const update = hasUpdated ? { from, to: updatedAt } : null;
  const since = loopingSince(host);
  // A loop from before the update says nothing about the release, and must not hide a later silence.
  if (isLost || since === null || since < updatedAt) return { end, isLost, update };
  return { end: since, isLost: true, isRebooting: true, update };
}

/** Whether a host has fallen silent during its last update, or soon enough after it to count against the release. */
export function isLostAfterUpdate(
  moment: Moment,
  policy: NebraskaPolicy,
  instance: Instance,
  host: HostRecord,
): boolean {
  const { end, isLost, isRebooting, update } = lifetimeOf(moment, policy, instance, host);
  return (
    isLost && !isRebooting && !isSleeper(host) && update !== null && end <= update.to + WATCHED_FOR
  );
}
