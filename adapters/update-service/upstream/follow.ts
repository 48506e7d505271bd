import { createHash, randomUUID } from "node:crypto";
import { compareNebraskaVersions } from "../../../core/models/update/index.js";
import {
  type Change,
  type ChannelSpec,
  FLATCAR_APP_ID,
  type ReleaseRecord,
  type ServerState,
} from "../../../core/operate/update-server/index.js";
import { post, reasonOf } from "../../live/index.js";
import { digestIn } from "../../protocols/etcd/index.js";
import { type BackgroundTask, repeated } from "../background.js";
import { flawOf, ownFolderOf, type PayloadFolder } from "../hosts/index.js";
import type { ServicePort } from "../port.js";
import { ProxiedClient } from "./client.js";
import { Copier } from "./copy.js";
import { type Mirror, mirrored } from "./mirror.js";
import { BOARDS, type Check, type Offer, readOffer, writeCheck } from "./omaha.js";

interface UpstreamOptions {
  readonly url: string | URL;
  readonly intervalMs: number;
  /** A release that was found waits for approval, is approved, or is also published to its channel. */
  readonly mode: "wait" | "approve" | "publish";
  /** Copies the files of a release into this folder before the release is added. */
  readonly mirror?: ({ readonly payloads: PayloadFolder } & Pick<Mirror, "extras">) | undefined;
  readonly client?: ProxiedClient;
}

/** One look at the upstream. */
interface Round extends Pick<UpstreamOptions, "url" | "mode"> {
  readonly port: ServicePort;
  readonly client: ProxiedClient;
  readonly mirror: Mirror | undefined;
  readonly closed: AbortSignal;
}

/** Flatcar's own channels. The names of other channels are not sent anywhere. */
const TRACKS = /^(stable|beta|alpha|edge|lts(-.+)?)$/;

const RETRY_MS = 60_000;

/** Releases of one channel in one round. */
const HOPS_MAX = 32;

const appId = FLATCAR_APP_ID;

/** Asks for the releases of each of Flatcar's channels, now and at every interval. */
export function followUpstream(port: ServicePort, options: UpstreamOptions): BackgroundTask {
  const { url, mode, client = new ProxiedClient() } = options;
  const upstream = new URL(url);
  const { host } = upstream;
  return repeated({ intervalMs: options.intervalMs, retryMs: RETRY_MS }, async (closed) => {
    const mirror = options.mirror && {
      copier: new Copier(options.mirror.payloads, client),
      extras: options.mirror.extras,
      upstream,
      signal: closed,
    };
    const round = { port, url, mode, client, mirror, closed };
    const failed = new Map<string, string[]>();
    for (const { spec } of [...(port.state.apps.get(appId)?.channels.values() ?? [])]) {
      if (!TRACKS.test(spec.name) || !(spec.arch in BOARDS)) continue;
      for (const work of [followChannel, mirrorEarlier]) {
        await work(round, spec).catch((error) => {
          const reason = reasonOf(error).replace(/\.$/, "");
          failed.set(reason, [...(failed.get(reason) ?? []), `${spec.name} (${spec.arch})`]);
        });
      }
    }
    const sentences = [...failed].map(
      ([reason, channels]) =>
        `Cannot get the releases of ${channels.join(", ")} from ${host}: ${reason}.`,
    );
    if (sentences.length > 0) throw new Error(sentences.join(" "));
  });
}

/** Goes from floor to floor, because a reply of Nebraska names at most five, and only has the URL of its last release. */
async function followChannel(round: Round, channel: ChannelSpec): Promise<void> {
  const { port, url, mode, client, closed } = round;
  const via = { dispatcher: await client.dispatcher() };
  const asker = {
    track: channel.name,
    arch: channel.arch,
    machineId: machineIdOf(port.state, channel),
  };
  let version = newestKnown(port.state, channel);
  const ask = async (as: Check["as"]): Promise<Offer | null> =>
    readOffer(await post(url, "text/xml", writeCheck({ ...asker, version, as }), closed, via));
  for (let hop = 0; hop < HOPS_MAX; hop++) {
    const offer = await ask("server");
    if (offer === null || compareNebraskaVersions(offer.release.version, version) <= 0) return;
    const release = (offer.isTarget ? offer : await ask("host"))?.release;
    if (release?.version !== offer.release.version) {
      throw new Error(
        `found ${release?.version ?? "no update"} for a host on ${version}; expected the floor ${offer.release.version}`,
      );
    }
    const usable = await madeUsable(round, channel, { ...offer, release });
    await makeChanges(round, changesFor(port.state, channel, usable, mode));
    if (offer.isTarget) return;
    version = release.version;
  }
  throw new Error(`found ${HOPS_MAX} floors in a row; expected the release of the channel`);
}

/** Copies the files of a release that is new, if the service mirrors. @throws Error if no host could use it */
async function madeUsable(
  { port, mirror }: Round,
  channel: ChannelSpec,
  offer: Offer,
): Promise<Offer> {
  const found = { ...offer.release, arch: channel.arch };
  if (releasesFor(port.state, channel).some(({ spec }) => spec.version === found.version))
    return offer;
  const release = mirror === undefined ? found : await mirrored(mirror, found, !offer.isTarget);
  const flaw = flawOf(release);
  if (flaw !== null) throw new Error(`no host could use ${found.version}, because ${flaw.what}`);
  return { ...offer, release };
}

/** Copies what was found before the service began to mirror: the floors and the release of a channel, and the newest release for it. */
async function mirrorEarlier(round: Round, channel: ChannelSpec): Promise<void> {
  const { port, mirror } = round;
  if (mirror === undefined) return;
  const { packageId, floors = [] } =
    port.state.service.applications.get(appId)?.channels.get(channel.id) ?? {};
  const newest = newestKnown(port.state, channel);
  for (const { spec } of releasesFor(port.state, channel)) {
    const isTarget = spec.id === packageId || spec.version === newest;
    const isNeeded = isTarget || floors.includes(spec.id);
    if (!isNeeded || spec.foundOn === undefined || ownFolderOf(spec.url) !== null) continue;
    const release = await mirrored(mirror, spec, !isTarget);
    // An operator may have edited or deleted it in the meantime.
    if (port.state.apps.get(appId)?.releases.get(spec.id)?.spec === spec)
      await makeChanges(round, [{ kind: "put-release", appId, release, isApproved: false }]);
  }
}

/** They are not awaited one by one, so that the log gets a release together with its mark as a floor. */
async function makeChanges({ port, closed }: Round, changes: readonly Change[]): Promise<void> {
  closed.throwIfAborted();
  const results = await Promise.all(
    changes.map((change) => port.ask({ kind: "change", change, author: "upstream" })),
  );
  for (const result of results) if (!result.ok) throw new Error(result.message);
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
  return versions.sort(compareNebraskaVersions).at(-1) ?? "0.0.0";
}

/** A release that an operator has withdrawn from the channel, or deleted, must not be published again. */
function wasRolledOut(
  { service, rollouts }: ServerState,
  { id }: ChannelSpec,
  wanted: string,
): boolean {
  const groups = service.applications.get(appId)?.groups;
  return rollouts
    .values()
    .some(({ groupId, version }) => version === wanted && groups?.get(groupId)?.channelId === id);
}

const inHex = (sha256: string): string => digestIn("hex", "sha256", sha256) ?? sha256;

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
  } else if (inHex(known.spec.sha256) !== inHex(sha256)) {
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
