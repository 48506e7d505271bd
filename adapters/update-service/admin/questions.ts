import type { Response } from "express";
import * as z from "zod";
import type { Outlook } from "../../../core/dashboard/index.js";
import { type DashboardSource, fields, forecastOf } from "../../protocols/web/index.js";
import { type Call, type Json, missing, type Route } from "./call.js";
import { GROUP, groupFrom, groupJson, groupOf } from "./groups.js";
import { approve, edit, PACKAGE } from "./packages.js";
import { bandJson, secondsJson } from "./rollouts.js";
import { interval, writeInterval } from "./values.js";

/** What a service has beside its state. */
export type Beside = Partial<
  Pick<DashboardSource, "overview" | "forecast" | "payloads" | "verify">
>;

const span = z
  .tuple([interval, interval], { error: "a list of two durations" })
  .refine(([low, high]) => low <= high, { error: "the shorter duration first" });

const question = z.strictObject({
  version: fields.name.optional(),
  group: z.record(z.string(), z.unknown()).optional(),
  install: span.exactOptional(),
  reboot: span.exactOptional(),
  found_after: interval.optional(),
});

const payloadQuery = z.object({ path: fields.text(2_048).optional() });

/** The requests of the web interface that need more than the state. */
export const questions = (beside: Beside): readonly Route[] => [
  [
    "get",
    "/status",
    (_, response) => ({
      ...response.locals.identity,
      problems: beside.overview?.().problems ?? [],
    }),
  ],
  ["get", "/payloads", (call) => payloads(beside, call)],
  ["post", `${GROUP}/forecast`, (call, response) => forecast(beside, call, response)],
  ["put", PACKAGE, (call, response) => edit(beside, call, response)],
  ["post", `${PACKAGE}/approve`, (call, response) => approve(beside, call, response)],
];

/** A payload comes with the fields of a package, so a script only adds version, type and processor. */
async function payloads({ payloads: folder }: Beside, call: Call): Promise<Json> {
  const { path } = call.query(payloadQuery);
  if (path === undefined) return { payloads: (await folder?.list()) ?? [] };
  const { url, filename, sizeBytes, sha1, sha256, extraFiles } =
    (await folder?.describe(path)) ?? missing("payload", path);
  return {
    url,
    filename,
    size: String(sizeBytes),
    hash: sha1,
    flatcar_action: { sha256 },
    extra_files: extraFiles.map((file) => ({
      name: file.name,
      size: String(file.sizeBytes),
      hash: file.sha1,
      hash256: file.sha256,
    })),
  };
}

async function forecast(beside: Beside, call: Call, response: Response): Promise<Json> {
  const app = call.app();
  const { id, policy: present } = groupOf(app, call.part("group"));
  const { version, group, found_after: foundAfter, ...spans } = call.body(question);
  // As if a script had read the group, changed some fields and written it back.
  const saved: Json = JSON.parse(JSON.stringify(groupJson(call, app, id)));
  const policy = group && groupFrom({ ...saved, ...group }, id, present).policy;
  const assume = { ...spans, ...(foundAfter !== undefined && { foundAfter }) };
  const answer = await forecastOf(
    beside,
    { appId: app.id, groupId: id, version, policy, assume },
    response,
  );
  const { install, reboot } = answer.assumed;
  return {
    present: outlookJson(answer.present),
    proposed: answer.proposed && outlookJson(answer.proposed),
    install: install.map((length) => writeInterval(length)),
    reboot: reboot.map((length) => writeInterval(length)),
    found_after: writeInterval(answer.assumed.foundAfter),
    notes: answer.notes,
  };
}

function outlookJson(outlook: Outlook): Json {
  const { sentence, done, exposed, exposedUntilHalt, exposedUntilMissed, limits, band } = outlook;
  return {
    text: sentence,
    done_after_s: done && secondsJson(done),
    exposed,
    exposed_until_halt: exposedUntilHalt,
    exposed_until_missed: exposedUntilMissed ?? null,
    limits,
    ...bandJson(band),
  };
}
