import { type Dialect, isVersion } from "../../../models/update/index.js";
import { hasSameDownloads, type ReleaseSpec } from "../catalog.js";
import { forgetFailuresOf } from "../hosts.js";
import type { ChannelRecord, ReleaseRecord } from "../state.js";
import { type AppScope, groupScopes, groupsFor, type Step } from "../step.js";
import { endStop } from "../stops.js";
import { admit, expectValid, findApp, missing, others, type Rows, refuse } from "./row.js";

const RELEASES_MAX = 2_000;
const VERSION_LENGTH_MAX = 64;

export function findRelease({ records }: AppScope, id: string): ReleaseRecord {
  return records.releases.get(id) ?? missing("release", id);
}

/** Returns the channels that offer a release, as their own or as a floor. */
function channelsWith({ app, records }: AppScope, releaseId: string): ChannelRecord[] {
  return [...records.channels.values()].filter(
    ({ spec, floors }) =>
      floors.has(releaseId) || app.channels.get(spec.id)?.packageId === releaseId,
  );
}

function checkRelease(dialect: Dialect, release: ReleaseSpec): void {
  const { version, commit = "", image = "", url } = release;
  const example = dialect === "zincati" ? "41.20250105.3.0" : "4152.2.0";
  const isValid = isVersion(dialect, version) && version.length <= VERSION_LENGTH_MAX;
  expectValid(isValid, "version", version, `a version such as ${example}`);
  if (dialect === "zincati") {
    expectValid(commit + image !== "", "image", image, "an image as NAME@sha256:…, or a commit");
    return;
  }
  expectValid(url !== "", "url", url, "the folder of the payload");
}

/** Refuses a release whose offer update_engine would reject with error 34 (omaha_request_action.cc), which halts nothing. */
export function checkUsable({ decided }: Step, { app }: AppScope, spec: ReleaseSpec): void {
  if (app.dialect !== "flatcar" || decided !== undefined) return;
  const { version, filename, sizeBytes, sha256 } = spec;
  const lacks = [
    filename === "" && "the name of its file",
    sizeBytes <= 0 && "its size",
    sha256 === "" && "its SHA-256",
  ].filter((what) => what !== false);
  if (lacks.length > 0)
    refuse(
      "invalid",
      `No host could use ${version}, because it lacks ${lacks.join(" and ")}. Edit the release first.`,
    );
}

const contentOf = ({ sha256, commit, image }: ReleaseSpec): string =>
  JSON.stringify([sha256, commit, image]);

const hasVersion = ({ records }: AppScope, version: string): boolean =>
  [...records.releases.values()].some(({ spec }) => spec.version === version);

export const RELEASES: Rows<
  "put-release" | "approve-release" | "withhold-release" | "delete-release"
> = {
  "put-release"(step, { appId, release: spec, isApproved, losesApproval }) {
    const scope = findApp(step, appId);
    const { releases } = scope.records;
    const { id, version, arch, filename, sizeBytes, sha256, channelsBlacklist } = spec;
    const verb = admit(releases, id, "releases", RELEASES_MAX);
    checkRelease(scope.app.dialect, spec);
    if (others(releases, id).some((other) => other.version === version && other.arch === arch)) {
      refuse("conflict", `There is a release ${version} for ${arch} already. Change that one.`);
    }
    const before = releases.get(id);
    for (const { spec: channel } of channelsWith(scope, id)) {
      const isSame = before?.spec.arch === arch && before.spec.version === version;
      if (isSame && !channelsBlacklist.includes(channel.id)) continue;
      const rule = isSame ? "it cannot be barred from it" : "its version and processor must stay";
      refuse("conflict", `The channel ${channel.name} offers this release, so ${rule}.`);
    }
    const isNewPayload = before !== undefined && !hasSameDownloads(before.spec, spec);
    if (isNewPayload && channelsWith(scope, id).length > 0) checkUsable(step, scope, spec);
    if (isNewPayload) {
      delete before.wasDownloaded;
      delete before.failedDownloads;
    }
    // Hosts have succeeded with other bytes, or rolled back from them.
    if (before !== undefined && contentOf(before.spec) !== contentOf(spec)) {
      forgetFailuresOf(step.state, scope, version);
      for (const { trials } of groupsFor(scope, arch)) {
        trials.get(version)?.ended.clear();
        trials.get(version)?.failed.clear();
      }
    }
    const deleted = scope.records.stops?.get(version)?.deleted;
    if (deleted?.includes(contentOf(spec)) === false && !hasVersion(scope, version)) {
      endStop(scope, version);
      forgetFailuresOf(step.state, scope, version);
    }
    const kept = losesApproval ? null : before?.approvedBy;
    const approvedBy = kept ?? (isApproved ? step.author : null);
    releases.set(id, { createdAt: step.now, createdBy: step.author, ...before, spec, approvedBy });
    const item = { id, version, urls: [spec.url], filename, sizeBytes, sha256, channelsBlacklist };
    step.order({ kind: "add-package", appId, package: { ...item, disablePayloadBackoff: true } });
    const waits = approvedBy === null ? ", which waits for approval" : "";
    return { text: `${verb} the release ${version}${waits}`, version };
  },

  "approve-release"(step, { appId, releaseId }) {
    const scope = findApp(step, appId);
    const release = findRelease(scope, releaseId);
    if (release.approvedBy !== null) return null;
    checkUsable(step, scope, release.spec);
    release.approvedBy = step.author;
    const { version } = release.spec;
    return { text: `approved the release ${version}`, version };
  },

  "withhold-release"(step, { appId, releaseId, isWithheld }) {
    const release = findRelease(findApp(step, appId), releaseId);
    release.isWithheld = isWithheld;
    const { version } = release.spec;
    const text = isWithheld
      ? `withheld the release ${version}, because no host could use its files`
      : `found the files of the release ${version} usable again`;
    return { text, version };
  },

  "delete-release"(step, { appId, releaseId }) {
    const scope = findApp(step, appId);
    const { spec } = findRelease(scope, releaseId);
    const { version } = spec;
    const channels = channelsWith(scope, releaseId);
    const floorOf = channels.find(({ floors }) => floors.has(releaseId))?.spec.name;
    if (floorOf !== undefined) {
      refuse(
        "conflict",
        `${version} is a floor of the channel ${floorOf}. Remove the floor first.`,
      );
    }
    for (const { spec } of channels)
      step.order({ kind: "set-channel", appId, channelId: spec.id, packageId: null });
    for (const { record } of groupScopes(scope)) {
      if (record.provenRelease === releaseId) record.provenRelease = null;
    }
    scope.records.releases.delete(releaseId);
    scope.app.packages.delete(releaseId);
    const stop = scope.records.stops?.get(version);
    if (stop !== undefined) stop.deleted = [...(stop.deleted ?? []), contentOf(spec)];
    else if (!hasVersion(scope, version)) forgetFailuresOf(step.state, scope, version);
    return { text: `deleted the release ${version}`, version };
  },
};
