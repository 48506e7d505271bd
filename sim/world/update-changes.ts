/** A scenario's update service and the orders of its timeline, as the changes that an operator of the real service makes. */

import { APP_ID as appId } from "../../core/host/index.js";
import { unreachable } from "../../core/kernel/index.js";
import {
  isVersion,
  type NebraskaPolicy,
  type ServiceConfig,
  type ServiceStimulus,
} from "../../core/models/update/index.js";
import {
  type AppScope,
  type Change,
  type GroupSpec,
  groupScope,
  type ReleaseSpec,
} from "../../core/operate/update-server/index.js";
import type { Scenario } from "../scenario/index.js";

/** The simulation knows no processors. */
export const ARCH = "amd64";

/** Simulated hosts download no bytes, but the service offers no release without the name of a file, a hash or a commit. */
export function simulatedRelease(
  own: Pick<ReleaseSpec, "id" | "version" | "description" | "sizeBytes">,
): ReleaseSpec {
  const hash = "0".repeat(64);
  return {
    ...own,
    arch: ARCH,
    url: "http://update.invalid/",
    filename: "update.gz",
    sha1: "",
    sha256: hash,
    commit: hash,
    extraFiles: [],
    channelsBlacklist: [],
    type: 1,
  };
}

/** Returns the changes that give an empty service the scenario's releases, channels and groups. */
export function firstChangesOf({ releases }: Scenario, config: ServiceConfig): Change[] {
  const hasFourNumbers = releases.some(
    ({ version }) => !isVersion("flatcar", version) && isVersion("zincati", version),
  );
  const dialect = hasFourNumbers ? "zincati" : "flatcar";
  const name = "Simulated OS";
  const changes: Change[] = [
    { kind: "put-app", app: { id: appId, name, description: "", productId: null, dialect } },
  ];
  for (const { version, size: sizeBytes, defects } of releases) {
    const kinds = defects.map(({ kind }) => kind).join(", ");
    const description = kinds && `Bad in this scenario: ${kinds}`;
    changes.push(putRelease(simulatedRelease({ id: version, version, description, sizeBytes })));
  }
  for (const { channels, groups } of config.applications) {
    for (const { id, packageId, floors = [] } of channels)
      changes.push(putChannel(id, packageId), ...floors.map((floor) => setFloor(id, floor, "")));
    for (const group of groups)
      changes.push(putGroup({ ...group, name: group.id, description: "" }));
  }
  return changes;
}

/** Returns the changes that have the effect of an order. A group or a release that an operator has deleted gets none. */
export function changesFor(
  order: Exclude<ServiceStimulus, { kind: "omaha-request" | "timer" }>,
  scope: AppScope,
): Change[] {
  switch (order.kind) {
    case "set-channel":
      return [publish(order.channelId, order.packageId)];
    case "add-channel":
      return [putChannel(order.channelId, order.packageId)];
    case "set-floors":
      return order.floors.map((floor) => setFloor(order.channelId, floor, ""));
    case "add-package":
      return bar(scope, order.package.id, order.package.channelsBlacklist);
    case "set-policy":
      return changeGroup(scope, order.groupId, { policy: order.policy });
    case "set-group-channel":
      return changeGroup(scope, order.groupId, { channelId: order.channelId });
    case "set-updates": {
      const rollout = scope.records.groups.get(order.groupId)?.rollout ?? null;
      const action = order.enabled ? "resume" : "pause";
      return rollout === null ? [] : [{ kind: "steer-rollout", rollout, action }];
    }
    case "steer-group":
    case "add-zone":
      // Only the server gives these orders.
      return [];
    default:
      return unreachable(order);
  }
}

/** The service bars no release from a channel that offers it, so the channel first loses the release. */
function bar({ app, records }: AppScope, id: string, channelIds: readonly string[]): Change[] {
  const spec = records.releases.get(id)?.spec;
  if (spec === undefined) return [];
  const changes: Change[] = [];
  for (const channelId of channelIds) {
    const channel = app.channels.get(channelId);
    if (channel?.packageId === id) changes.push(publish(channelId, null));
    if (channel?.floors.includes(id)) changes.push(setFloor(channelId, id, null));
  }
  return [...changes, putRelease({ ...spec, channelsBlacklist: channelIds })];
}

function changeGroup(scope: AppScope, id: string, changed: Partial<GroupSpec>): Change[] {
  const known = groupScope(scope, id);
  if (known === undefined) return [];
  const { channelId, policy } = known.group;
  return [putGroup({ ...known.record.spec, channelId, policy, ...changed })];
}

function putGroup(group: GroupSpec): Change {
  return { kind: "put-group", appId, group: { ...group, policy: withOnePace(group.policy) } };
}

/** A scenario may have waves in any order, and a throttle beside them. The service takes only the plain form of that. */
function withOnePace(policy: NebraskaPolicy): NebraskaPolicy {
  const { waves, throttle: _, ...rest } = policy;
  if (waves === undefined) return policy;
  let reached = 0;
  const ordered = waves
    .toSorted((a, b) => a.at - b.at)
    .map((wave) => {
      if (wave.machines !== undefined) return wave;
      reached = Math.max(reached, wave.share);
      return { ...wave, share: reached };
    });
  return { ...rest, waves: ordered };
}

function putRelease(release: ReleaseSpec): Change {
  return { kind: "put-release", appId, release, isApproved: true };
}

function putChannel(id: string, releaseId: string | null): Change {
  const channel = { id, name: id, color: "", arch: ARCH } as const;
  return { kind: "put-channel", appId, channel, releaseId };
}

function publish(channelId: string, releaseId: string | null): Change {
  return { kind: "publish", appId, channelId, releaseId };
}

function setFloor(channelId: string, releaseId: string, reason: string | null): Change {
  return { kind: "set-floor", appId, channelId, releaseId, reason };
}
