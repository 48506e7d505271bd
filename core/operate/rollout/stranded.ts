/** Promise 5: on a way back, one host's trouble holds up no other host. Only the quorum and the groups do. */
import { bootedSlot } from "../status/index.js";
import { returnsAll } from "./back.js";
import type { Stranded } from "./events.js";
import {
  type Context,
  failureOf,
  isHeld,
  isObserved,
  isSilent,
  isStuckOut,
  leftBecause,
  standingOf,
  TRANSIENT,
} from "./state.js";
import type { Tracked } from "./tracked.js";

export const UNCLAIMED =
  "it cannot be claimed, because an earlier step still runs or its disk hangs";

/** Whether the others go on without a host's claim. The driver keeps asking for it. */
export function isUnclaimable({ state, now }: Context, host: Tracked): boolean {
  const patience = Math.min(TRANSIENT, state.config.policy.blockedAfter / 2);
  const { askedSince } = host.claiming;
  return askedSince !== undefined && !isHeld(state, host) && now - askedSince >= patience;
}

/** Whether a claim has had no reply for so long that no survey waits for the host. */
export function isClaimHung({ now }: Context, host: Tracked): boolean {
  const { pending, askedAt } = host;
  const { askedSince = now } = host.claiming;
  return pending === "claim" && now - Math.max(askedSince, askedAt) >= TRANSIENT;
}

/** Whether a host runs its old slot again, but a failed step or hook keeps its note open. Nobody reboots it, so the others can count on it. */
export function isBackUnfinished(context: Context, host: Tracked): boolean {
  const { status, silence, note, update } = host;
  if (!returnsAll(context.state.config) || status === null || silence !== null) return false;
  if (!update.isAbandoned && !isStuckOut(host) && !isUnclaimable(context, host)) return false;
  return note !== null && note.bootId !== status.bootId && bootedSlot(status)?.name === note.from;
}

/** Whether a host that nothing has held up so far waits for gates. Those that hang slow a way back down, but must not halt it. */
export function awaitsGates({ state }: Context, host: Tracked): boolean {
  if (!returnsAll(state.config) || host.waiting !== null) return false;
  const { survey } = host;
  if (survey === null) return host.pending === "check" && host.health === null;
  return state.hosts.some(
    ({ name, pending, health }) =>
      pending === "check" && (health?.lookNo ?? 0) < survey.from && survey.examined.includes(name),
  );
}

/** Whether a host takes one of the places of `maxReboots`. One that waits for the cluster may need another to go first. */
export function isOnItsWay(context: Context, host: Tracked): boolean {
  const { reason } = host.waiting ?? {};
  const isWaiting =
    reason === "quorum" || reason === "group" || (reason === "node" && isOverdue(context, host));
  const isStalled =
    isWaiting || isStuckOut(host) || isUnclaimable(context, host) || isSilent(context, host);
  return standingOf(context.state, host) === "updating" && !isStalled;
}

/** Whether the next host waits for one that has just gone back and is not healthy yet. */
export function isRecovering(context: Context, host: Tracked): boolean {
  return host.soak.unhealthy !== null && host.note?.failure != null && !isOverdue(context, host);
}

/** A host's time to recover ends before the wait for it would halt the driver. */
function isOverdue({ state, now }: Context, host: Tracked): boolean {
  const { healthyWithin, blockedAfter } = state.config.policy;
  return now - host.update.phaseSince >= Math.min(healthyWithin, blockedAfter / 2);
}

/** The hosts that still run the release, would boot it, or may. Empty unless it is a way back. */
export function strandedHosts(
  context: Context,
  objectionTo: (host: Tracked) => string | undefined,
): Stranded[] {
  const { state } = context;
  if (!returnsAll(state.config)) return [];
  const { version } = state.config;
  const hasRelease = ({ status }: Tracked): boolean =>
    status === null ||
    status.version === version ||
    status.slots.some((slot) => slot.isNext && slot.version === version);
  return state.hosts
    .filter((host) => !isObserved(state, host) && hasRelease(host))
    .map((host) => ({
      host: host.name,
      detail: troubleOf(context, host) ?? objectionTo(host) ?? "the driver ended before its turn",
    }));
}

function troubleOf(context: Context, host: Tracked): string | undefined {
  const { state } = context;
  const failure = failureOf(state, host);
  if (failure !== null) return failure.detail;
  if (host.silence !== null) return `it does not answer: ${host.silence.error}`;
  if (standingOf(state, host) === "left") return leftBecause(state, host);
  if (isUnclaimable(context, host)) return UNCLAIMED;
  if (isSilent(context, host)) return "its step does not end";
  return host.node?.gaveUp ?? (host.waiting?.detail || undefined);
}
