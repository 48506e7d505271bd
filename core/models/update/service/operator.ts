import type { Micros } from "../../../kernel/index.js";
import { targetOf } from "./floors.js";
import type { ServiceOut } from "./instances.js";
import type { Application, Channel, Group, NebraskaPolicy } from "./state.js";
import { compareNebraskaVersions } from "./version.js";

/** Points a channel at another package. Its rollout begins, also if the version was tried before. */
export function setChannel(
  app: Application,
  channel: Channel,
  packageId: string | null,
  since: Micros,
  out: ServiceOut,
): void {
  if (channel.packageId !== packageId) {
    channel.packageId = packageId;
    channel.since = since;
    for (const group of app.groups.values()) {
      if (group.channelId === channel.id) beginAnew(group);
    }
  }
  const version = app.packages.get(packageId ?? "")?.version ?? "";
  out.facts.push({ kind: "service.channel", channel: channel.id, version });
}

/** Forgets the course of a group's last rollout. */
export function beginAnew(group: Group): void {
  group.trials.clear();
  delete group.steering;
}

export function setPolicy(group: Group, policy: NebraskaPolicy, now: Micros): void {
  if (policy.updatesEnabled && !group.policy.updatesEnabled) resume(group, now);
  group.policy = { ...policy };
}

/** Enables or disables updates. Enabling them also lets the group try versions again that a halt rule has stopped. */
export function setUpdates(
  app: Application,
  group: Group,
  enabled: boolean,
  now: Micros,
  out: ServiceOut,
): void {
  group.policy.updatesEnabled = enabled;
  if (enabled) resume(group, now);
  const version = targetOf(app, group)?.version ?? "";
  const rollout = enabled ? "enabled" : "disabled";
  out.facts.push({ kind: "service.rollout", group: group.id, rollout, version });
}

function resume(group: Group, now: Micros): void {
  group.trials.clear();
  group.resumedAt = now;
}

/**
 * Promotes packages to the channels that follow others, as far as it is time, and arms timers for the rest. The time begins
 * again if the rollout in the followed channel was stopped in between.
 */
export function promote(app: Application, now: Micros, out: ServiceOut): void {
  for (const channel of app.channels.values()) {
    channel.since ??= now;
    const { follows } = channel;
    const source = app.channels.get(follows?.channelId ?? "");
    if (follows === null || source === undefined) continue;
    const testedSince = testedSinceOf(app, channel, source);
    const due = testedSince === null ? null : testedSince + follows.after;
    if (due !== null && due <= now) {
      channel.promotionAt = null;
      setChannel(app, channel, source.packageId, now, out);
    } else if (due !== null && channel.promotionAt !== due) {
      channel.promotionAt = due;
      const timer = `promote/${app.id}/${channel.id}`;
      out.effects.push({ kind: "arm-timer", timer, delay: due - now });
    }
  }
}

/** Returns since when the followed channel rolls out its package. Null if that is stopped, or no newer one. */
function testedSinceOf(app: Application, channel: Channel, source: Channel): Micros | null {
  const next = app.packages.get(source.packageId ?? "");
  if (next === undefined || next.channelsBlacklist.includes(channel.id)) return null;
  const current = app.packages.get(channel.packageId ?? "");
  if (current !== undefined && compareNebraskaVersions(next.version, current.version) <= 0)
    return null;
  let since = source.since;
  for (const { channelId, policy, resumedAt, steering, trials } of app.groups.values()) {
    if (channelId !== source.id) continue;
    if (!policy.updatesEnabled || (trials.get(next.version)?.halted ?? null) !== null) return null;
    if (steering?.isPaused === true || steering?.pinned !== undefined) return null;
    if (since !== null && resumedAt > since) since = resumedAt;
  }
  return since;
}
