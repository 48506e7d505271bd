import * as z from "zod";
import { DAY, type Micros } from "../../../core/kernel/index.js";
import type { Activity } from "../../../core/operate/update-server/index.js";
import { fields } from "../../protocols/web/index.js";
import type { Call, Json, Route } from "./call.js";
import { anyText } from "./values.js";

const [SUCCESS, INFO, WARNING, ERROR] = [1, 2, 3, 4];

type Numbers = { readonly class: number; readonly severity: number };

/** Nebraska's numbers. Class 0 is for what it doesn't have. */
const NUMBERS: Readonly<Partial<Record<Activity["kind"], Numbers>>> = {
  "rollout-stalled": { class: 0, severity: WARNING },
  "rollout-started": { class: 2, severity: INFO },
  "rollout-done": { class: 3, severity: SUCCESS },
  "rollout-halted": { class: 4, severity: ERROR },
  "update-failed": { class: 5, severity: ERROR },
  publish: { class: 6, severity: INFO },
  "put-channel": { class: 6, severity: INFO },
};

/** A change of a channel has a version only if it published one. */
const numbersOf = ({ kind, version }: Activity): Numbers =>
  (version === undefined && kind !== "rollout-stalled" ? undefined : NUMBERS[kind]) ?? {
    class: 0,
    severity: INFO,
  };

const time = fields.parameter(
  z.iso.datetime({ offset: true, error: "a time such as 2026-01-31T12:00:00Z" }).optional(),
);

const filter = z.object({
  appIDorProductID: anyText,
  groupID: anyText,
  channelID: anyText,
  instanceID: anyText,
  version: anyText,
  severity: fields.digits(fields.count.default(0)),
  start: time,
  end: time,
  all: z.enum(["true", "false"]).optional(),
});

/** The feed of what has happened, the latest first. */
export const ACTIVITY: readonly Route[] = [["get", "/activity", list]];

function list(call: Call): Json {
  const query = call.query(filter);
  const { activity, service } = call.state;
  const clock = (utc: string): Micros => Date.parse(utc) * 1_000 - service.config.epoch;
  const start = query.start === undefined ? call.now - 3 * DAY : clock(query.start);
  const end = query.end === undefined ? Number.POSITIVE_INFINITY : clock(query.end);
  const wanted = [
    ["appId", query.appIDorProductID && call.app(query.appIDorProductID).id],
    ["groupId", query.groupID],
    ["channelId", query.channelID],
    ["host", query.instanceID],
    ["version", query.version],
  ] as const;
  const found = activity
    .filter(({ at }) => start <= at && at < end)
    .filter((entry) => query.all === "true" || numbersOf(entry).class !== 0)
    .filter((entry) => query.severity === 0 || numbersOf(entry).severity === query.severity)
    .filter((entry) => wanted.every(([key, value]) => value === "" || entry[key] === value));
  return call.page("activities", found.reverse(), (entry) => activityJson(call, entry));
}

function activityJson(call: Call, entry: Activity): Json {
  const { appId = "", groupId = "", channelId = "", version = "", host = "" } = entry;
  const app = call.state.apps.get(appId);
  return {
    id: String(entry.id),
    app_id: appId,
    group_id: groupId,
    created_ts: call.time(entry.at),
    ...numbersOf(entry),
    version,
    application_name: app?.spec.name ?? "",
    group_name: app?.groups.get(groupId)?.spec.name ?? "",
    channel_name: app?.channels.get(channelId)?.spec.name ?? "",
    instance_id: host,
    kind: entry.kind,
    author: entry.author,
    text: entry.text,
  };
}
