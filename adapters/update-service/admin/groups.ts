import { randomUUID } from "node:crypto";
import * as z from "zod";
import type { Group, NebraskaPolicy } from "../../../core/models/update/index.js";
import type { GroupSpec } from "../../../core/operate/update-server/index.js";
import { fields, read } from "../../protocols/web/index.js";
import { type App, type Call, type Json, lookUp, type Route } from "./call.js";
import { channelJson } from "./channels.js";
import { ownRules, ownRulesJson, withOwnRules } from "./rules.js";
import { anyText, orEmpty, reference, wordedInterval, writeInterval } from "./values.js";

const config = ownRules.extend({
  name: fields.name,
  description: orEmpty(fields.description, ""),
  track: anyText,
  channel_id: reference,
  policy_updates_enabled: orEmpty(fields.flag, false),
  policy_safe_mode: orEmpty(fields.flag, false),
  policy_office_hours: orEmpty(fields.flag, false),
  policy_timezone: orEmpty(fields.text(64), ""),
  policy_period_interval: wordedInterval,
  policy_max_updates_per_period: fields.whole(0, Number.MAX_SAFE_INTEGER),
  policy_update_timeout: wordedInterval,
});

/** The path of a group. */
export const GROUP = "/apps/:app/groups/:group";

/** Groups and their policies. */
export const GROUPS: readonly Route[] = [
  ["get", "/apps/:app/groups", list],
  ["post", "/apps/:app/groups", (call) => put(call, null)],
  ["get", GROUP, (call) => groupJson(call, call.app(), call.part("group"))],
  ["put", GROUP, (call) => put(call, groupOf(call.app(), call.part("group")))],
  [
    "delete",
    GROUP,
    (call) =>
      call.change({ kind: "delete-group", appId: call.app().id, groupId: call.part("group") }),
  ],
];

/** @throws HttpProblem */
export const groupOf = (app: App, id: string): Group => lookUp(app.service.groups, "group", id);

/** The newest first. */
export const groupIds = (app: App): string[] => [...app.groups.keys()].reverse();

/** Nebraska's `group`. */
export function groupJson(call: Call, app: App, id: string): Json {
  const { spec, createdAt, rollout } = lookUp(app.groups, "group", id);
  const { channelId, policy, rolloutInProgress } = groupOf(app, id);
  return {
    id,
    name: spec.name,
    description: spec.description,
    created_ts: call.time(createdAt),
    rollout_in_progress: rolloutInProgress,
    application_id: app.id,
    channel_id: channelId ?? "",
    policy_updates_enabled: policy.updatesEnabled,
    policy_safe_mode: policy.safeMode,
    policy_office_hours: policy.officeHours,
    policy_timezone: policy.timezone,
    policy_period_interval: writeInterval(policy.periodInterval, spec.intervals?.period),
    policy_max_updates_per_period: policy.maxUpdatesPerPeriod,
    policy_update_timeout: writeInterval(policy.updateTimeout, spec.intervals?.timeout),
    ...ownRulesJson(policy),
    ...(channelId !== null && { channel: channelJson(call, app, channelId) }),
    track: spec.track,
    rollout_id: rollout,
  };
}

function list(call: Call): Json {
  const app = call.app();
  return call.page("groups", groupIds(app), (id) => groupJson(call, app, id));
}

async function put(call: Call, old: Group | null): Promise<Json> {
  const appId = call.app().id;
  const group = groupFrom(call.body(z.unknown()), old?.id ?? randomUUID(), old?.policy);
  await call.change({ kind: "put-group", appId, group });
  return groupJson(call, call.app(appId), group.id);
}

/** Reads Nebraska's `group`. @throws HttpProblem */
export function groupFrom(json: unknown, id: string, old: NebraskaPolicy | undefined): GroupSpec {
  const { name, description, track, channel_id: channelId, ...given } = read(config, json);
  const { policy_period_interval: period, policy_update_timeout: timeout } = given;
  const policy: NebraskaPolicy = {
    ...old,
    updatesEnabled: given.policy_updates_enabled,
    safeMode: given.policy_safe_mode,
    officeHours: given.policy_office_hours,
    timezone: given.policy_timezone,
    periodInterval: period.length,
    maxUpdatesPerPeriod: given.policy_max_updates_per_period,
    updateTimeout: timeout.length,
  };
  return {
    id,
    name,
    description,
    track: track || id,
    channelId,
    policy: withOwnRules(policy, given),
    intervals: { period: period.words, timeout: timeout.words },
  };
}
