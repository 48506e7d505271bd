/** What a service has and Nebraska has not, and the other way round. */

import { isDeepStrictEqual } from "node:util";
import * as z from "zod";
import type { NebraskaPolicy } from "../../../core/models/update/index.js";
import {
  type AppScope,
  type Change,
  firstChanges,
  type GroupSpec,
  groupScope,
  type ReleaseSpec,
} from "../../../core/operate/update-server/index.js";
import { codebaseOf, ownFolderOf } from "../hosts/index.js";

export function groupSpecOf(scope: AppScope, id: string): GroupSpec | undefined {
  const found = groupScope(scope, id);
  return (
    found && { ...found.record.spec, channelId: found.group.channelId, policy: found.group.policy }
  );
}

const withoutSoak = ({ safeModeSoak: _, ...policy }: NebraskaPolicy): NebraskaPolicy => policy;

/** Whether a group is as a new service made it. Up to 0.2.0, that was without a soak time. */
function isUnedited(group: GroupSpec | undefined): boolean {
  return firstChanges()
    .flatMap((change) => (change.kind === "put-group" ? [change.group] : []))
    .flatMap((first) => [first, { ...first, policy: withoutSoak(first.policy) }])
    .some((first) => isDeepStrictEqual(group, first));
}

/** The policy that an import builds on. The first group has Nebraska's id, but must not pass on a soak time that nobody chose. */
export function inheritedPolicy(group: GroupSpec): NebraskaPolicy {
  return isUnedited(group) ? withoutSoak(group.policy) : group.policy;
}

interface Removal {
  readonly change: Change;
  readonly note: string;
}

/**
 * Returns the removal of the first group and channel of a new service, if Nebraska doesn't have their ids and nobody has used them.
 * They would take the name and the track `stable` from Nebraska's own.
 */
export function unusedDefaults(scope: AppScope, theirs: ReadonlySet<string>): Removal[] {
  const { app, records } = scope;
  const appId = app.id;
  const isIdle = (channelId: string | null): boolean => {
    const channel = app.channels.get(channelId ?? "");
    return channel?.packageId === null && channel.floors.length === 0;
  };
  const removals: Removal[] = [];
  const remove = (change: Change, what: string): number =>
    removals.push({
      change,
      note: `The unused ${what} of a new service was deleted, because Nebraska doesn't have it.`,
    });
  const groups = new Map(app.groups);
  // The group goes before its channel.
  for (const first of firstChanges().reverse()) {
    if (first.kind === "put-group" && !theirs.has(first.group.id)) {
      const { id: groupId, name, channelId } = first.group;
      if (!isUnedited(groupSpecOf(scope, groupId)) || !isIdle(channelId)) continue;
      groups.delete(groupId);
      remove({ kind: "delete-group", appId, groupId }, `group ${name}`);
    } else if (first.kind === "put-channel" && !theirs.has(first.channel.id)) {
      const { id: channelId, name } = first.channel;
      const isFollowed = groups
        .values()
        .some((group) => group.channelId === channelId && !theirs.has(group.id));
      if (
        isDeepStrictEqual(records.channels.get(channelId)?.spec, first.channel) &&
        isIdle(channelId) &&
        !isFollowed
      )
        remove({ kind: "delete-channel", appId, channelId }, `channel ${name}`);
    }
  }
  return removals;
}

/** Returns the id of a release from the upstream that has the version and the processor of `wanted`, unless it is offered or stopped. */
export function unusedTwin(
  { app, records }: AppScope,
  { version, arch }: ReleaseSpec,
): string | undefined {
  if (records.stops?.has(version)) return undefined;
  const offered = [...app.channels.values()].flatMap(({ packageId, floors }) => [
    packageId,
    ...floors,
  ]);
  return records.releases
    .values()
    .find(
      ({ spec }) =>
        spec.version === version &&
        spec.arch === arch &&
        spec.foundOn !== undefined &&
        !offered.includes(spec.id),
    )?.spec.id;
}

const NAMED_MAX = 20;

/** Names the objects that were made here, or that Nebraska has deleted since the last import. */
export function onlyHere({ records }: AppScope, theirs: ReadonlySet<string>): string[] {
  const { releases, channels, groups } = records;
  const all: (readonly [id: string, name: string])[] = [];
  for (const [id, { spec }] of groups) all.push([id, `group ${spec.name}`]);
  for (const [id, { spec, floors }] of channels) {
    const name = `channel ${spec.name} (${spec.arch})`;
    all.push([id, name]);
    for (const floor of floors.keys())
      all.push([`${id}/${floor}`, `floor ${releases.get(floor)?.spec.version} of ${name}`]);
  }
  for (const [id, { spec }] of releases) all.push([id, `package ${spec.version} (${spec.arch})`]);
  const names = all.filter(([id]) => !theirs.has(id)).map(([, name]) => name);
  if (names.length === 0) return [];
  const more = names.length > NAMED_MAX ? `, and ${names.length - NAMED_MAX} more` : "";
  return [
    `Kept, although Nebraska doesn't have them: ${names.slice(0, NAMED_MAX).join(", ")}${more}.`,
  ];
}

/** What the service sends in every action. Only Nebraska's syncer and its database can set other values. */
const ACTION = {
  event: "postinstall",
  chromeos_version: "",
  needs_admin: false,
  is_delta: false,
  disable_payload_backoff: true,
  metadata_signature_rsa: "",
  metadata_size: "",
  deadline: "",
};

const withAction = z.object({ flatcar_action: z.record(z.string(), z.unknown()) });

/** Says how the offer of a package differs from Nebraska's. */
export function lossesOf(json: unknown, { url, filename }: ReleaseSpec): string[] {
  const action = withAction.safeParse(json).data?.flatcar_action ?? {};
  const losses = Object.entries(ACTION)
    .filter(([key, ours]) => (action[key] ?? ours) !== ours)
    .map(
      ([key, ours]) =>
        `Its flatcar_action.${key} is ${JSON.stringify(action[key])}, but hosts get ${JSON.stringify(ours)}.`,
    );
  if (ownFolderOf(url) !== null)
    losses.push("Its URL has no scheme, so this service takes it for a folder below payloads/.");
  else if (codebaseOf(url, filename, "") !== url)
    losses.push("Its URL doesn't end with a slash. Unlike Nebraska, this service adds one.");
  return losses;
}
