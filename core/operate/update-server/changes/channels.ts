import { compareNebraskaVersions, createChannel, targetOf } from "../../../models/update/index.js";
import type { ChannelSpec, ReleaseSpec } from "../catalog.js";
import { recordProgress, retire } from "../rollouts.js";
import type { ChannelRecord, ReleaseRecord } from "../state.js";
import { type AppScope, type GroupScope, groupScopes, rolloutOf, type Step } from "../step.js";
import { checkUsable, findRelease } from "./releases.js";
import {
  admit,
  expectValid,
  findApp,
  missing,
  others,
  type Rows,
  refuse,
  type Told,
} from "./row.js";

const CHANNELS_MAX = 200;

export function findChannel({ records }: AppScope, id: string): ChannelRecord {
  return records.channels.get(id) ?? missing("channel", id);
}

function followers(scope: AppScope, channelId: string): GroupScope[] {
  return groupScopes(scope).filter(({ group }) => group.channelId === channelId);
}

function checkFit({ id, name, arch }: ChannelSpec, spec: ReleaseSpec): void {
  if (spec.arch !== arch && spec.arch !== "all") {
    refuse(
      "invalid",
      `${spec.version} is for ${spec.arch}, but the channel ${name} is for ${arch}.`,
    );
  }
  if (spec.channelsBlacklist.includes(id))
    refuse("conflict", `${spec.version} is barred from the channel ${name}.`);
}

/** A floor may wait for approval only while no host would pass it on its way to the target. */
function checkFloor({ spec, approvedBy }: ReleaseRecord, target: string): void {
  if (approvedBy !== null || compareNebraskaVersions(spec.version, target) > 0) return;
  refuse(
    "conflict",
    `The floor ${spec.version} on the way to ${target} waits for approval. Approve it first.`,
  );
}

/** Refuses a release that the channel must not offer. */
function checkOffer(
  step: Step,
  scope: AppScope,
  channel: ChannelSpec,
  releaseId: string | null,
): void {
  if (releaseId === null) return;
  const { spec, approvedBy } = findRelease(scope, releaseId);
  if (approvedBy === null)
    refuse("conflict", `${spec.version} waits for approval. Approve it first.`);
  checkFit(channel, spec);
  if (scope.app.channels.get(channel.id)?.packageId !== releaseId) checkUsable(step, scope, spec);
  for (const id of scope.records.channels.get(channel.id)?.floors.keys() ?? []) {
    checkFloor(findRelease(scope, id), spec.version);
  }
}

/** Publishing a release again where it was aborted ends the abort. In another channel, its rollouts are aborted at once. */
function liftAbort(
  { state }: Step,
  scope: AppScope,
  channelId: string,
  releaseId: string | null,
): void {
  const { releases, stops } = scope.records;
  const version = releases.get(releaseId ?? "")?.spec.version ?? "";
  const groups = followers(scope, channelId).map(({ group }) => group.id);
  const wasHere = [...state.rollouts.values()].some(
    (rollout) =>
      rollout.releaseId === releaseId &&
      rollout.status === "aborted" &&
      groups.includes(rollout.groupId),
  );
  if (wasHere && stops?.get(version)?.status === "aborted") stops.delete(version);
}

function publish(
  step: Step,
  scope: AppScope,
  { id: channelId, name }: ChannelSpec,
  packageId: string | null,
): Told {
  // The rollouts that end here keep their last counts.
  recordProgress(step, scope);
  step.order({ kind: "set-channel", appId: scope.app.id, channelId, packageId });
  if (packageId === null) return { text: `took the release from the channel ${name}`, channelId };
  const { version } = findRelease(scope, packageId).spec;
  return { text: `published ${version} to the channel ${name}`, channelId, version };
}

export const CHANNELS: Rows<"put-channel" | "delete-channel" | "publish" | "set-floor"> = {
  "put-channel"(step, { appId, channel: spec, releaseId }) {
    const scope = findApp(step, appId);
    const { app, records } = scope;
    const { id, name, arch } = spec;
    const verb = admit(records.channels, id, "channels", CHANNELS_MAX);
    const before = records.channels.get(id);
    const first = before?.spec.arch ?? arch;
    expectValid(arch === first, "arch", arch, `${first}, because a channel keeps its processor`);
    if (others(records.channels, id).some((other) => other.name === name && other.arch === arch)) {
      refuse("conflict", `There is a channel ${name} for ${arch} already. Choose another name.`);
    }
    checkOffer(step, scope, spec, releaseId);
    records.channels.set(id, { createdAt: step.now, floors: new Map(), ...before, spec });
    if (before === undefined) app.channels.set(id, createChannel({ id, packageId: null }));
    // Nebraska's API can publish again only by way of an empty channel.
    if (app.channels.get(id)?.packageId === null) liftAbort(step, scope, id, releaseId);
    if (app.channels.get(id)?.packageId !== releaseId) return publish(step, scope, spec, releaseId);
    return { text: `${verb} the channel ${name}`, channelId: id };
  },

  "delete-channel"(step, { appId, channelId }) {
    const scope = findApp(step, appId);
    const { name } = findChannel(scope, channelId).spec;
    for (const { group } of followers(scope, channelId)) {
      step.order({ kind: "set-group-channel", appId, groupId: group.id, channelId: null });
    }
    scope.records.channels.delete(channelId);
    scope.app.channels.delete(channelId);
    return { text: `deleted the channel ${name}` };
  },

  publish(step, { appId, channelId, releaseId }) {
    const scope = findApp(step, appId);
    const { spec } = findChannel(scope, channelId);
    checkOffer(step, scope, spec, releaseId);
    liftAbort(step, scope, channelId, releaseId);
    for (const inGroup of followers(scope, channelId)) {
      if (rolloutOf(step.state, inGroup)?.status === "aborted") retire(step, inGroup, step.author);
    }
    return publish(step, scope, spec, releaseId);
  },

  "set-floor"(step, { appId, channelId, releaseId, reason }) {
    const scope = findApp(step, appId);
    const { spec, floors } = findChannel(scope, channelId);
    const floor = findRelease(scope, releaseId);
    const { version } = floor.spec;
    if (reason !== null) {
      checkFit(spec, floor.spec);
      if (!floors.has(releaseId)) checkUsable(step, scope, floor.spec);
      const { app } = scope;
      const own = app.packages.get(app.channels.get(channelId)?.packageId ?? "");
      const targets = followers(scope, channelId).map(({ group }) => targetOf(app, group));
      for (const target of [own, ...targets]) if (target) checkFloor(floor, target.version);
      floors.set(releaseId, { createdAt: floors.get(releaseId)?.createdAt ?? step.now, reason });
    } else if (!floors.delete(releaseId)) return null;
    step.order({ kind: "set-floors", appId, channelId, floors: [...floors.keys()] });
    const text =
      reason === null ? `removed the floor ${version} from` : `made ${version} a floor of`;
    return { text: `${text} the channel ${spec.name}`, channelId, version };
  },
};
