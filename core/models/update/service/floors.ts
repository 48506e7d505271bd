import type { Micros } from "../../../kernel/index.js";
import type { Application, Channel, Group, Package, ServiceProfile } from "./state.js";
import { compareNebraskaVersions, compareReleases } from "./version.js";

/** Floors in one reply of Nebraska. */
const FLOORS_MAX = 5;

/** One update on the way to a channel's version. */
export interface Hop {
  readonly item: Package;
  readonly isFloor: boolean;
}

/** Returns the package that a group's channel points to, unless the group is pinned to another one. */
export function targetOf(app: Application, group: Group): Package | null {
  const pinned = group.steering?.pinned;
  const id = pinned === undefined ? channelOf(app, group)?.packageId : pinned;
  return app.packages.get(id ?? "") ?? null;
}

/** Returns the time from which a group's waves and its throttle count. */
export function wavesSince(app: Application, group: Group, now: Micros): Micros {
  return group.steering?.since ?? channelOf(app, group)?.since ?? now;
}

/**
 * Returns the updates that a host on `version` has to install one after the other: floors, and then the target. Nebraska
 * names at most five floors, and compares them without prerelease parts, so a host on 2.0.0-rc.1 passes the floor 2.0.0.
 */
export function pathTo(
  profile: ServiceProfile,
  app: Application,
  group: Group,
  target: Package,
  version: string,
): readonly [Hop, ...Hop[]] {
  const compare = profile === "fixed" ? compareNebraskaVersions : compareReleases;
  const floors = (channelOf(app, group)?.floors ?? [])
    .flatMap((id) => app.packages.get(id) ?? [])
    .filter((floor) => compare(floor.version, version) > 0)
    .filter((floor) => compare(floor.version, target.version) <= 0)
    .sort((left, right) => compare(left.version, right.version))
    .slice(0, profile === "fixed" ? undefined : FLOORS_MAX);
  const isTargetFloor = floors.at(-1)?.id === target.id;
  if (isTargetFloor) floors.pop();
  const last: Hop = { item: target, isFloor: isTargetFloor };
  const [first, ...rest] = floors.map((item): Hop => ({ item, isFloor: true }));
  return first === undefined ? [last] : [first, ...rest, last];
}

/** Returns the next version for a host on `version`: the lowest floor on the way to the target, or the target. */
export function nextPackage(
  profile: ServiceProfile,
  app: Application,
  group: Group,
  target: Package,
  version: string,
): Package {
  return pathTo(profile, app, group, target, version)[0].item;
}

/** Whether the group's channel must not offer a package. */
export function isBlacklisted(group: Group, item: Package): boolean {
  return group.channelId !== null && item.channelsBlacklist.includes(group.channelId);
}

function channelOf(app: Application, group: Group): Channel | undefined {
  return group.channelId === null ? undefined : app.channels.get(group.channelId);
}
