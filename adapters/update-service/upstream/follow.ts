import { createHash, randomUUID } from "node:crypto";
import { compareVersions } from "../../../core/update/index.js";
import {
  type Change,
  type ChannelSpec,
  FLATCAR_APP_ID,
  type ReleaseRecord,
  type ServerState,
} from "../../../core/update-server/index.js";
import { post, reasonOf } from "../../live/index.js";
import { type BackgroundTask, repeated } from "../background.js";
import type { ServicePort } from "../port.js";
import { BOARDS, type Check, type Offer, readOffer, writeCheck } from "./omaha.js";

interface UpstreamOptions {
  readonly url: string | URL;
  readonly intervalMs: number;
  /** A release that was found waits for approval, is approved, or is also published to its channel. */
  readonly mode: "wait" | "approve" | "publish";
}

/** Flatcar's own channels. The names of other channels are not sent anywhere. */
const TRACKS = /^(stable|beta|alpha|edge|lts(-.+)?)$/;

const RETRY_MS = 60_000;

/** Releases of one channel in one round. */
const HOPS_MAX = 32;

const appId = FLATCAR_APP_ID;

/** Asks for the releases of each of Flatcar's channels, now and at every interval. */
export function followUpstream(port: ServicePort, options: UpstreamOptions): BackgroundTask {
  const { host } = new URL(options.url);
  return repeated({ intervalMs: options.intervalMs, retryMs: RETRY_MS }, async (closed) => {
    const failed = new Map<string, string[]>();
    for (const { spec } of [...(port.state.apps.get(appId)?.channels.values() ?? [])]) {
      if (!TRACKS.test(spec.name) || !(spec.arch in BOARDS)) continue;
      await followChannel(port, spec, options, closed).catch((error) => {
        const reason = reasonOf(error).replace(/\.$/, "");
        failed.set(reason, [...(failed.get(reason) ?? []), `${spec.name} (${spec.arch})`]);
      });
    }
    const sentences = [...failed].map(
      ([reason, channels]) =>
        `Cannot get the releases of ${channels.join(", ")} from ${host}: ${reason}.`,
    );
    if (sentences.length > 0) throw new Error(sentences.join(" "));
  });
}

/** Goes from floor to floor, because a reply of Nebraska names at most five, and only has the URL of its last release. */
async function followChannel(
  port: ServicePort,
  channel: ChannelSpec,
  { url, mode }: UpstreamOptions,
  closed: AbortSignal,
): Promise<void> {
  const asker = {
    track: channel.name,
    arch: channel.arch,
    machineId: machineIdOf(port.state, channel),
  };
  let version = newestKnown(port.state, channel);
  const ask = async (as: Check["as"]): Promise<Offer | null> =>
    readOffer(await post(url, "text/xml", writeCheck({ ...asker, version, as }), closed));
  for (let hop = 0; hop < HOPS_MAX; hop++) {
    const offer = await ask("server");
    if (offer === null || compareVersions(offer.release.version, version) <= 0) return;
    const release = (offer.isTarget ? offer : await ask("host"))?.release;
    if (release?.version !== offer.release.version) {
      throw new Error(
        `found ${release?.version ?? "no update"} for a host on ${version}; expected the floor ${offer.release.version}`,
      );
    }
    closed.throwIfAborted();
    // They are not awaited one by one, so that the log gets a release together with its mark as a floor.
    const changes = changesFor(port.state, channel, { ...offer, release }, mode);
    const results = await Promise.all(
      changes.map((change) => port.ask({ kind: "change", change, author: "upstream" })),
    );
    for (const result of results) if (!result.ok) throw new Error(result.message);
    if (offer.isTarget) return;
    version = release.version;
  }
  throw new Error(`found ${HOPS_MAX} floors in a row; expected the release of the channel`);
}

/** It stays the same across restarts. Nebraska doesn't count a UUID in braces as a host. */
function machineIdOf({ service }: ServerState, { id }: ChannelSpec): string {
  const hex = createHash("sha256").update(`${service.config.epoch} ${id}`).digest("hex");
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, "{$1-$2-$3-$4-$5}");
}

function releasesFor({ apps }: ServerState, { arch }: ChannelSpec): ReleaseRecord[] {
  return [...(apps.get(appId)?.releases.values() ?? [])].filter(({ spec }) => spec.arch === arch);
}

/** The highest version that the channel has, or that was found for it. */
function newestKnown(state: ServerState, channel: ChannelSpec): string {
  const app = state.service.applications.get(appId);
  const current = app?.channels.get(channel.id)?.packageId;
  const versions = releasesFor(state, channel)
    .filter(({ spec }) => spec.foundOn === channel.name || spec.id === current)
    .map(({ spec }) => spec.version);
  return versions.sort(compareVersions).at(-1) ?? "0.0.0";
}

/** A release that an operator has withdrawn from the channel, or deleted, must not be published again. */
function wasRolledOut(
  { service, rollouts }: ServerState,
  { id }: ChannelSpec,
  wanted: string,
): boolean {
  const groups = service.applications.get(appId)?.groups;
  return [...rollouts.values()].some(
    ({ groupId, version }) => version === wanted && groups?.get(groupId)?.channelId === id,
  );
}

function changesFor(
  state: ServerState,
  channel: ChannelSpec,
  offer: Offer,
  mode: UpstreamOptions["mode"],
): Change[] {
  const { version, sha256 } = offer.release;
  const { id: channelId, arch, name: foundOn } = channel;
  const known = releasesFor(state, channel).find(({ spec }) => spec.version === version);
  const releaseId = known?.spec.id ?? randomUUID();
  const isApproved = mode !== "wait";
  const changes: Change[] = [];
  if (known === undefined) {
    const release = {
      ...offer.release,
      id: releaseId,
      arch,
      foundOn,
      description: "",
      channelsBlacklist: [],
      type: 1,
    };
    changes.push({ kind: "put-release", appId, release, isApproved });
  } else if (known.spec.sha256 !== sha256) {
    const hashes = `the SHA-256 ${JSON.stringify(sha256)}; expected ${JSON.stringify(known.spec.sha256)}`;
    throw new Error(`found ${version} with ${hashes}. If the release here is wrong, delete it`);
  } else if (isApproved && known.approvedBy === null) {
    changes.push({ kind: "approve-release", appId, releaseId });
  }
  const isMarked = state.apps.get(appId)?.channels.get(channelId)?.floors.has(releaseId);
  if (offer.floorReason !== null && !isMarked) {
    changes.push({ kind: "set-floor", appId, channelId, releaseId, reason: offer.floorReason });
  }
  if (offer.isTarget && mode === "publish" && !wasRolledOut(state, channel, version))
    changes.push({ kind: "publish", appId, channelId, releaseId });
  return changes;
}
