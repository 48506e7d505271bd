import * as z from "zod";
import {
  CHANGED_HOSTS_MAX,
  countOf,
  everyHost,
  type HostFilter,
  hostChanges,
  hostFields,
  hostPage,
  hostView,
  strayViews,
} from "../../../core/dashboard/index.js";
import { ARCHES } from "../../../core/operate/update-server/index.js";
import {
  fields,
  HttpProblem,
  hostConditions,
  readIds,
  sendCsv,
  timeText,
} from "../../protocols/web/index.js";
import { type Call, type Json, missing, type Route } from "./call.js";

// A misspelt condition must not be dropped, because more hosts would match.
const conditions = z.strictObject({
  appIDorProductID: fields.parameter(fields.id.optional()),
  groupID: fields.parameter(fields.id.optional()),
  ...hostConditions,
});

const pagedConditions = conditions.extend({
  page: z.unknown().optional(),
  perpage: z.unknown().optional(),
});

const selection = conditions.omit({ sort: true, order: true }).extend({
  ids: fields.list(fields.id, CHANGED_HOSTS_MAX).optional(),
  all: z.literal(true).optional(),
});

/** The hosts of all groups as the web interface shows them, and those that are refused. Nebraska has none of this. */
export const HOSTS: readonly Route[] = [
  ["get", "/hosts", list],
  [
    "get",
    "/hosts.csv",
    (call, response) =>
      sendCsv(response, everyHost(call.state, filterOf(call, call.query(conditions)), call.now)),
  ],
  ["post", "/hosts/retry", (call) => changeAll(call, "retry-hosts")],
  ["post", "/hosts/forget", (call) => changeAll(call, "forget-hosts")],
  ["get", "/apps/:app/hosts/:instance", one],
  ["get", "/refused", refused],
];

function filterOf(
  call: Call,
  { appIDorProductID, groupID, ...rest }: z.infer<typeof conditions>,
): HostFilter {
  return { ...rest, appId: appIDorProductID && call.app(appIDorProductID).id, groupId: groupID };
}

function list(call: Call): Json {
  const query = { ...filterOf(call, call.query(pagedConditions)), ...call.window() };
  const { total, hosts } = hostPage(call.state, query, call.now);
  return {
    totalCount: total,
    count: hosts.length,
    hosts: hosts.map((row) => hostFields(row, timeText)),
  };
}

function one(call: Call): Json {
  const id = call.part("instance");
  const host = hostView(call.state, call.app().id, id, call.now) ?? missing("host", id);
  return {
    ...hostFields(host, timeText),
    barred: host.actions.includes("retry-host"),
    history: host.history.map(({ at, text }) => ({ created_ts: timeText(at), text })),
  };
}

async function changeAll(call: Call, kind: "retry-hosts" | "forget-hosts"): Promise<Json> {
  const { ids, all: _, ...given } = call.body(selection);
  const named = Object.entries(call.body(z.record(z.string(), z.unknown())));
  // A shell variable that is not set must not select every host.
  const [empty] = named.find(([, value]) => typeof value === "string" && value.trim() === "") ?? [];
  if (empty !== undefined)
    throw new HttpProblem(
      400,
      `${empty}: found an empty text; expected a value, or no such field.`,
    );
  if (named.length === 0)
    throw new HttpProblem(
      400,
      'The request: found no condition; expected a body with ids, conditions or "all": true.',
    );
  const wanted = ids && new Set(ids);
  const found = (await readIds(everyHost(call.state, filterOf(call, given), call.now))).map(
    ({ appId, hosts }) => ({
      appId,
      hosts: hosts.filter((id) => wanted?.has(id) ?? true),
    }),
  );
  for (const change of hostChanges(kind, found)) await call.change(change);
  return { count: countOf(found) };
}

function refused({ state, now }: Call): Json {
  const strays = strayViews({ state, now, epoch: state.service.config.epoch });
  return {
    refused: strays.map(
      ({
        reason = "no-group",
        appId,
        track,
        arch,
        requests,
        at,
        hosts,
        sentence,
        advice,
        waits,
      }) => ({
        reason,
        application_id: appId,
        track,
        arch: ARCHES.indexOf(arch),
        requests,
        last_ts: timeText(at),
        hosts,
        text: `${sentence}. ${advice}`,
        ...(waits && {
          waits: waits.map(({ since, ...wait }) => ({ ...wait, since_ts: timeText(since) })),
        }),
      }),
    ),
  };
}
