import { randomUUID } from "node:crypto";
import * as z from "zod";
import { ascending } from "../../../core/kernel/index.js";
import {
  ARCHES,
  type ChannelRecord,
  type ChannelSpec,
} from "../../../core/operate/update-server/index.js";
import { fields, read } from "../../protocols/web/index.js";
import { type App, type Call, type Json, lookUp, missing, type Route } from "./call.js";
import { newestReleases, PACKAGE, packageJson, releaseOf } from "./packages.js";
import { arch, orEmpty, reference } from "./values.js";

const config = z.object({
  name: fields.text(50, 1),
  color: orEmpty(fields.text(64), ""),
  arch,
  package_id: reference,
});

const floorConfig = z.object({ floor_reason: orEmpty(fields.text(500), "") });

const CHANNEL = "/apps/:app/channels/:channel";

/** Channels and their floors. */
export const CHANNELS: readonly Route[] = [
  ["get", "/apps/:app/channels", list],
  ["post", "/apps/:app/channels", (call) => put(call, undefined)],
  ["get", CHANNEL, (call) => channelJson(call, call.app(), call.part("channel"))],
  ["put", CHANNEL, (call) => put(call, channelOf(call.app(), call.part("channel")).spec)],
  [
    "delete",
    CHANNEL,
    (call) =>
      call.change({
        kind: "delete-channel",
        appId: call.app().id,
        channelId: call.part("channel"),
      }),
  ],
  ["get", "/channels/:channel/floors", listFloors],
  ["put", "/channels/:channel/floors/:package", putFloor],
  ["delete", "/channels/:channel/floors/:package", (call) => setFloor(call, null)],
  ["get", `${PACKAGE}/floor-channels`, floorChannels],
];

const channelOf = (app: App, id: string): ChannelRecord => lookUp(app.channels, "channel", id);

/** In the order of the names. */
export function channelIds(app: App): string[] {
  const specs = [...app.channels.values()].map(({ spec }) => spec);
  return specs.sort((left, right) => ascending(left.name, right.name)).map(({ id }) => id);
}

/** Nebraska's `channel`. */
export function channelJson(call: Call, app: App, id: string): Json {
  const { spec, createdAt } = channelOf(app, id);
  const release = app.releases.get(app.service.channels.get(id)?.packageId ?? "");
  return {
    id,
    name: spec.name,
    color: spec.color,
    created_ts: call.time(createdAt),
    application_id: app.id,
    package_id: release?.spec.id ?? "",
    ...(release !== undefined && { package: packageJson(call, app, release) }),
    arch: ARCHES.indexOf(spec.arch),
  };
}

function list(call: Call): Json {
  const app = call.app();
  return call.page("channels", channelIds(app), (id) => channelJson(call, app, id));
}

async function put(call: Call, old: ChannelSpec | undefined): Promise<Json> {
  const appId = call.app().id;
  const given = channelFrom(call.body(z.unknown()), old?.id ?? randomUUID(), old);
  await call.change({ kind: "put-channel", appId, ...given });
  return channelJson(call, call.app(appId), given.channel.id);
}

/** Reads Nebraska's `channel`. As there, it keeps its processor. @throws HttpProblem */
export function channelFrom(
  json: unknown,
  id: string,
  old: ChannelSpec | undefined,
): { readonly channel: ChannelSpec; readonly releaseId: string | null } {
  const { package_id: releaseId, ...given } = read(config, json);
  return { channel: { ...given, id, arch: old?.arch ?? given.arch }, releaseId };
}

/** Reads the reason of a floor. @throws HttpProblem */
export const reasonFrom = (json: unknown): string => read(floorConfig, json).floor_reason;

/** The paths of floors name no application. */
function findChannel(call: Call): readonly [App, ChannelRecord] {
  const id = call.part("channel");
  const app = call.apps().find(({ channels }) => channels.has(id)) ?? missing("channel", id);
  return [app, channelOf(app, id)];
}

function listFloors(call: Call): Json {
  const [app, { floors }] = findChannel(call);
  const all = newestReleases(app).filter(({ spec }) => floors.has(spec.id));
  const { items, page, pages } = call.slice(all.reverse(), 100);
  return {
    totalCount: all.length,
    count: items.length,
    packages: items.map((release) => ({
      ...packageJson(call, app, release),
      is_floor: true,
      floor_reason: floors.get(release.spec.id)?.reason || null,
    })),
    // Nebraska sends the fields above, but its description demands these.
    total_count: all.length,
    current_page: page,
    last_page: pages,
  };
}

async function putFloor(call: Call): Promise<Json> {
  await setFloor(call, call.body(floorConfig).floor_reason);
  return { channel_id: call.part("channel"), package_id: call.part("package"), status: "ok" };
}

function setFloor(call: Call, reason: string | null): Promise<void> {
  const [app, { spec, floors }] = findChannel(call);
  const releaseId = call.part("package");
  if (reason === null && !floors.has(releaseId)) missing("floor", releaseId);
  return call.change({ kind: "set-floor", appId: app.id, channelId: spec.id, releaseId, reason });
}

function floorChannels(call: Call): Json {
  const app = call.app();
  const { spec } = releaseOf(call);
  const channels = channelIds(app).flatMap((id) => {
    const floor = channelOf(app, id).floors.get(spec.id);
    if (floor === undefined) return [];
    return { channel: channelJson(call, app, id), floor_reason: floor.reason || null };
  });
  return { channels, count: channels.length };
}
