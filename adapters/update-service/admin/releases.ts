import * as z from "zod";
import { versionView } from "../../../core/dashboard/index.js";
import type { RolloutAction } from "../../../core/operate/update-server/index.js";
import { fields } from "../../protocols/web/index.js";
import { type Call, type Json, missing, type Route } from "./call.js";
import { channelJson } from "./channels.js";
import { PACKAGE } from "./packages.js";
import { failuresJson, rolloutJson } from "./rollouts.js";

const RELEASE = "/apps/:app/releases/:version";

const target = z.object({ channel_id: fields.id });

/** A release is a version with the packages for all its processors. Nebraska has no such thing. */
export const RELEASES: readonly Route[] = [
  ["get", RELEASE, releaseJson],
  ["post", `${RELEASE}/pause`, (call) => steer(call, "pause")],
  ["post", `${RELEASE}/resume`, (call) => steer(call, "resume")],
  ["post", `${RELEASE}/abort`, (call) => steer(call, "abort")],
  ["post", `${PACKAGE}/publish`, publish],
];

function releaseJson(call: Call): Json {
  const { state, now } = call;
  const [app, version] = [call.app(), call.part("version")];
  const release = versionView(state, app.id, version, now) ?? missing("release", version);
  const stop = app.stops?.get(version);
  return {
    application_id: app.id,
    version,
    package_ids: [...app.releases.values()].flatMap(({ spec }) =>
      spec.version === version ? spec.id : [],
    ),
    status: release.status,
    text: release.sentence,
    stop: stop
      ? { status: stop.status, created_ts: call.time(stop.at), group_name: stop.group }
      : null,
    hosts: release.counts,
    running: release.running,
    failures: failuresJson(release.causes),
    rollouts: release.rollouts.flatMap(({ id, stage, counts, sentence }) => {
      const rollout = state.rollouts.get(id);
      return rollout
        ? { ...rolloutJson(state, rollout), stage, hosts: counts, text: sentence }
        : [];
    }),
    actions: release.actions,
  };
}

async function steer(call: Call, action: RolloutAction): Promise<Json> {
  await call.change({
    kind: "steer-release",
    appId: call.app().id,
    version: call.part("version"),
    action,
  });
  return releaseJson(call);
}

/** Unlike a PUT of the channel, this is a decision: it starts an aborted release again. */
async function publish(call: Call): Promise<Json> {
  const appId = call.app().id;
  const { channel_id: channelId } = call.body(target);
  await call.change({ kind: "publish", appId, channelId, releaseId: call.part("package") });
  return channelJson(call, call.app(appId), channelId);
}
