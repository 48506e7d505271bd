import { returnsAll } from "./back.js";
import type { Claim } from "./events.js";
import {
  type Context,
  type DriverState,
  isHeld,
  isObserved,
  isReady,
  isSilent,
  isStoring,
  standingOf,
  wait,
} from "./state.js";
import { isUnclaimable } from "./stranded.js";
import type { Tracked } from "./tracked.js";
import { rolloutStart } from "./turn.js";

/** A driver renews so many of its claims. One new beat shows that it is alive. */
const RENEWED = 3;

function nextClaim(state: DriverState): Claim {
  const { driver, patch, policy } = state.config;
  const claim = { driver, beat: ++state.beat, expires: policy.claimExpires };
  return patch === undefined ? claim : { ...claim, rolloutAt: rolloutStart(state) };
}

/** Leaves the hosts to another driver, or to none. */
export function fence(state: DriverState, host: string, detail: string): void {
  if (state.isFenced) return;
  state.isFenced = true;
  state.ending = { outcome: "refused", cause: "other-driver", host, detail };
}

/** Stores the claim that a look showed. */
export function sawClaim({ state, now }: Context, host: Tracked, claim: Claim | null): void {
  const old = host.claim;
  const isRival = claim !== null && claim.driver !== state.config.driver;
  const isNew = old?.driver !== claim?.driver || old?.beat !== claim?.beat;
  if (isHeld(state, host) && claim === null) {
    fence(
      state,
      host.name,
      "its claim is gone: another driver took over, or the host lost its state folder",
    );
  } else if (isRival && isHeld(state, host)) {
    fence(state, host.name, `the driver ${claim.driver} took over`);
  } else if (isRival && isNew && host.status !== null && !state.expired.includes(claim.driver)) {
    // The first change may be the last request of a driver that was killed.
    if (++host.claiming.beats > 1) fence(state, host.name, `the driver ${claim.driver} is at work`);
  }
  if (isNew) host.claiming.unchangedSince = now;
  host.claim = claim;
  if (isHeld(state, host)) delete host.claiming.askedSince;
}

/** Watches the claims of other drivers until they expire. Returns whether any is left. */
export function watchRivals(context: Context): boolean {
  const { state, out } = context;
  const rivalOf = ({ claim, silence }: Tracked): Claim | null => {
    if (claim === null || silence !== null || claim.driver === state.config.driver) return null;
    return state.expired.includes(claim.driver) ? null : claim;
  };
  const isStale = (host: Tracked) =>
    host.pending === null &&
    host.askedAt - host.claiming.unchangedSince >= (host.claim?.expires ?? 0);
  const claimed = state.hosts.filter((host) => rivalOf(host) !== null);
  if (claimed.every(isStale)) {
    for (const host of claimed) {
      const driver = rivalOf(host)?.driver;
      if (driver === undefined) continue;
      state.expired.push(driver);
      out.facts.push({ kind: "rollout.took-over", driver });
    }
    return false;
  }
  for (const host of claimed) {
    if (!isReady(host) || isStale(host) || host.claim === null) continue;
    const { driver, expires } = host.claim;
    wait(
      context,
      host,
      "driver",
      `to see whether ${driver} is still at work`,
      Math.ceil(expires / 4),
    );
  }
  return true;
}

/** Whether the driver may still have to change a host. */
function isNeeded(state: DriverState, host: Tracked): boolean {
  if (isStoring(host)) return true;
  const standing = standingOf(state, host);
  return standing === "updating" || (standing === "todo" && state.ending === null);
}

/**
 * Claims the hosts that need work, and those with an expired claim. Returns whether all that answer are claimed. All
 * drivers claim the same host first, so that one of two wins.
 */
export function claimHosts(context: Context): boolean {
  const { state, out } = context;
  const missing = state.hosts.filter((host) => {
    if (host.silence !== null || host.update.isAbandoned || isHeld(state, host)) return false;
    if (isObserved(state, host)) return false;
    return !isSilent(context, host) && (host.claim !== null || isNeeded(state, host));
  });
  const idOf = ({ status }: Tracked) => status?.machineId ?? "";
  missing.sort(
    (left, right) => Number(idOf(left) > idOf(right)) - Number(idOf(left) < idOf(right)),
  );
  const hasAny = state.hosts.some((host) => isHeld(state, host));
  const awaited = missing.findIndex((host) => !isUnclaimable(context, host));
  for (const host of hasAny || awaited < 0 ? missing : missing.slice(0, awaited + 1)) {
    // A host that is done and unhealthy is never ready, because each checkup is followed by a wait.
    if (host.soak.unhealthy === null ? !isReady(host) : host.pending !== null) continue;
    host.pending = "claim";
    if (returnsAll(state.config)) host.claiming.askedSince ??= context.now;
    out.effects.push({
      kind: "claim",
      host: host.name,
      claim: nextClaim(state),
      replaces: host.claim,
    });
  }
  // What a host showed before it was claimed may be outdated.
  const isOutdated = (host: Tracked) =>
    isHeld(state, host) && host.claim?.beat === 0 && host.silence === null;
  return awaited < 0 && !state.hosts.some(isOutdated);
}

export function renewClaims({ state, out }: Context): void {
  const held = state.hosts.filter((host) => isHeld(state, host) && host.silence === null);
  for (const { name } of held.slice(0, RENEWED)) {
    out.effects.push({ kind: "renew", host: name, claim: nextClaim(state) });
  }
}

/** Releases the hosts that need no more work, or all. Returns whether none that answers is claimed. */
export function releaseHosts({ state, out }: Context, isEnd: boolean): boolean {
  const held = state.hosts.filter((host) => isHeld(state, host) && host.silence === null);
  for (const host of held) {
    if (isEnd ? host.pending !== null : !isReady(host) || isNeeded(state, host)) continue;
    host.pending = "release";
    host.dueAt = null;
    out.effects.push({ kind: "release", host: host.name, driver: state.config.driver });
  }
  return held.length === 0;
}
