import { randomUUID } from "node:crypto";
import * as z from "zod";
import { DAY } from "../../../core/kernel/index.js";
import type { AppSpec, Change } from "../../../core/operate/update-server/index.js";
import { fields, read } from "../../protocols/web/index.js";
import type { App, Call, Json, Route } from "./call.js";
import { channelIds, channelJson } from "./channels.js";
import { groupIds, groupJson, groupOf } from "./groups.js";
import { orEmpty, reference } from "./values.js";

const config = z.object({
  name: fields.name,
  description: orEmpty(fields.description, ""),
  product_id: reference,
});

const cloning = z.object({ clone_from: reference });

/** Applications. */
export const APPS: readonly Route[] = [
  [
    "get",
    "/apps",
    (call) => call.page("applications", call.apps().reverse(), (app) => appJson(call, app)),
  ],
  ["post", "/apps", create],
  ["get", "/apps/:app", (call) => appJson(call, call.app())],
  ["put", "/apps/:app", (call) => put(call, call.app().spec, [])],
  ["delete", "/apps/:app", (call) => call.change({ kind: "delete-app", appId: call.app().id })],
];

function appJson(call: Call, app: App): Json {
  const { id, name, description, productId } = app.spec;
  let count = 0;
  for (const { lastCheck } of app.service.instances.values())
    if (lastCheck > call.now - DAY) count++;
  return {
    id,
    product_id: productId ?? "",
    name,
    description,
    created_ts: call.time(app.createdAt),
    groups: groupIds(app).map((group) => groupJson(call, app, group)),
    channels: channelIds(app).map((channel) => channelJson(call, app, channel)),
    instances: { count },
  };
}

function create(call: Call): Promise<Json> {
  const id = randomUUID();
  const source = call.query(cloning).clone_from;
  return put(call, { id, dialect: "omaha" }, source === null ? [] : copies(call.app(source), id));
}

type Identity = Pick<AppSpec, "id" | "dialect">;

async function put(call: Call, identity: Identity, contents: readonly Change[]): Promise<Json> {
  await call.change({ kind: "put-app", app: appFrom(call.body(z.unknown()), identity) });
  await Promise.all(contents.map((change) => call.change(change)));
  return appJson(call, call.app(identity.id));
}

/** Reads Nebraska's `application`. @throws HttpProblem */
export function appFrom(json: unknown, { id, dialect }: Identity): AppSpec {
  const { name, description, product_id: productId } = read(config, json);
  return { id, name, description, productId, dialect };
}

/** A clone has the channels without their releases, and the groups with updates enabled. */
function copies(source: App, appId: string): Change[] {
  const changes: Change[] = [];
  const newIds = new Map<string | null, string>();
  for (const { spec } of source.channels.values()) {
    const channel = { ...spec, id: randomUUID() };
    newIds.set(spec.id, channel.id);
    changes.push({ kind: "put-channel", appId, channel, releaseId: null });
  }
  for (const { spec } of source.groups.values()) {
    const old = groupOf(source, spec.id);
    const policy = { ...old.policy, updatesEnabled: true };
    const channelId = newIds.get(old.channelId) ?? null;
    changes.push({
      kind: "put-group",
      appId,
      group: { ...spec, id: randomUUID(), channelId, policy },
    });
  }
  return changes;
}
