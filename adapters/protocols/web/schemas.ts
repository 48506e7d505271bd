import * as z from "zod";
import {
  CHANGED_HOSTS_MAX,
  type ForecastQuestion,
  HOST_MARKS,
  HOST_SORTS,
  type HostQuery,
} from "../../../core/dashboard/index.js";
import type { NebraskaPolicy } from "../../../core/models/update/index.js";
import { ARCHES, type Change } from "../../../core/operate/update-server/index.js";
import { paceJson } from "../../../sim/scenario/index.js";
import {
  bytes,
  count,
  description,
  digits,
  duration,
  flag,
  id,
  list,
  name,
  parameter,
  payloadFolder,
  share,
  text,
  webUrl,
  whole,
} from "./fields.js";
import { read } from "./read.js";

// These check shapes and sizes. The machine checks whether a change makes sense.

const arch = z.enum(ARCHES);

const pace = paceJson({ duration, share, count, names: list(id, 1_000) });

// A misspelt rule must not be dropped, so policies may have no other fields.
const policy: z.ZodType<NebraskaPolicy> = z.strictObject({
  updatesEnabled: flag,
  safeMode: flag,
  officeHours: flag,
  timezone: text(64),
  maxUpdatesPerPeriod: whole(0, Number.MAX_SAFE_INTEGER),
  periodInterval: duration,
  updateTimeout: duration,
  waves: list(pace.wave, 100).exactOptional(),
  throttle: pace.throttle.exactOptional(),
  halt: pace.halt.exactOptional(),
  remembersFailures: flag.exactOptional(),
  stage: whole(1, 100).exactOptional(),
  soak: duration.exactOptional(),
  safeModeSoak: duration.exactOptional(),
  keepsPlaces: flag.exactOptional(),
  slowStart: flag.exactOptional(),
});

const app = z.object({
  id,
  name,
  description,
  productId: id.nullable(),
  dialect: z.enum(["flatcar", "omaha", "zincati"]),
});

const release = z.object({
  id,
  version: name,
  arch,
  description,
  url: payloadFolder,
  // It may end in the query of a signed URL.
  filename: text(2_048),
  sizeBytes: bytes,
  sha1: text(128),
  sha256: text(128),
  typedInHex: list(z.enum(["sha1", "sha256"]), 2).exactOptional(),
  extraFiles: list(z.object({ name, sizeBytes: bytes, sha1: text(128), sha256: text(128) }), 256),
  channelsBlacklist: list(id, 256),
  type: count,
  commit: text(128).exactOptional(),
  image: text(1_024).exactOptional(),
  foundOn: name.exactOptional(),
  wasOffered: z.literal(true).exactOptional(),
});

const channel = z.object({ id, name, color: text(64), arch });
const group = z.object({
  id,
  name,
  description,
  track: text(256),
  channelId: id.nullable(),
  policy,
  intervals: z.object({ period: text(64), timeout: text(64) }).exactOptional(),
});
export const rebootGroup = z.object({
  name,
  slots: count,
  gates: list(webUrl, 32),
  etcd: list(webUrl, 32),
});

const action = z.enum(["pause", "resume", "abort"]);
const hosts = list(id, CHANGED_HOSTS_MAX);

const of = <Kind extends string, Shape extends z.ZodRawShape>(kind: Kind, shape: Shape) =>
  z.object({ kind: z.literal(kind), ...shape });

/** The changes that people make. Only the service itself makes the others. */
export type OperatorChange = Exclude<
  Change,
  {
    readonly kind:
      | "restore"
      | "set-clock"
      | "configure"
      | "set-forecast"
      | "mark-notified"
      | "withhold-release";
  }
>;

const CHANGES = {
  "put-app": of("put-app", { app }),
  "delete-app": of("delete-app", { appId: id }),
  "put-release": of("put-release", { appId: id, release, isApproved: flag }),
  "approve-release": of("approve-release", { appId: id, releaseId: id }),
  "delete-release": of("delete-release", { appId: id, releaseId: id }),
  "put-channel": of("put-channel", { appId: id, channel, releaseId: id.nullable() }),
  "delete-channel": of("delete-channel", { appId: id, channelId: id }),
  publish: of("publish", { appId: id, channelId: id, releaseId: id.nullable() }),
  "set-floor": of("set-floor", {
    appId: id,
    channelId: id,
    releaseId: id,
    reason: description.nullable(),
  }),
  "put-group": of("put-group", { appId: id, group }),
  "delete-group": of("delete-group", { appId: id, groupId: id }),
  "steer-rollout": of("steer-rollout", { rollout: count, action }),
  "steer-release": of("steer-release", { appId: id, version: name, action }),
  "rename-host": of("rename-host", { appId: id, host: id, alias: text(256) }),
  "forget-host": of("forget-host", { appId: id, host: id }),
  "retry-host": of("retry-host", { appId: id, host: id }),
  "forget-hosts": of("forget-hosts", { appId: id, hosts }),
  "retry-hosts": of("retry-hosts", { appId: id, hosts }),
  "put-reboot-group": of("put-reboot-group", { group: rebootGroup }),
  "delete-reboot-group": of("delete-reboot-group", { name }),
  "free-slot": of("free-slot", { name, host: id }),
} satisfies Record<OperatorChange["kind"], z.ZodType<OperatorChange>>;

const kindOfChange = z.object({ kind: z.object(CHANGES).keyof() });

export const OPERATOR_CHANGES: readonly OperatorChange["kind"][] = kindOfChange.shape.kind.options;

/** @throws HttpProblem */
export function readChange(body: unknown): OperatorChange {
  return read<OperatorChange>(CHANGES[read(kindOfChange, body).kind], body);
}

const span = z
  .tuple([duration, duration], { error: "a list of two durations" })
  .refine(([low, high]) => low <= high, { error: "the shorter duration first" });

export const forecastQuestion: z.ZodType<ForecastQuestion> = z.strictObject({
  appId: id,
  groupId: id,
  version: name.optional(),
  policy: policy.optional(),
  assume: z
    .strictObject({
      install: span.exactOptional(),
      reboot: span.exactOptional(),
      foundAfter: duration.exactOptional(),
    })
    .optional(),
});

/** The conditions for hosts, apart from their application and group. */
export const hostConditions = {
  standing: parameter(z.enum(["done", "updating", "failed", "waiting", "silent"]).optional()),
  search: parameter(text(256).optional()),
  platform: parameter(text(256).optional()),
  version: parameter(text(256).optional()),
  failedOn: parameter(text(256).optional()),
  cause: parameter(
    text(16)
      .regex(/^(-?\d+|rollback|silence|unknown|reported)$/, {
        error: "an error code, or one of rollback, silence, unknown, reported",
      })
      .optional(),
  ),
  mark: parameter(z.enum(HOST_MARKS).optional()),
  silentHours: digits(count.optional()),
  sort: parameter(z.enum(HOST_SORTS).optional()),
  order: parameter(z.enum(["ascending", "descending"]).optional()),
};

export const hostFilter = z.object({
  appId: parameter(id.optional()),
  groupId: parameter(id.optional()),
  ...hostConditions,
});

export const hostQuery: z.ZodType<HostQuery> = hostFilter.extend({
  offset: digits(count.default(0)),
  limit: digits(whole(0, 1_000).default(100)),
});

export const releaseIds = z.object({ appId: id, releaseId: id });
export const releaseQuery = z.object({ appId: id, version: name });
export const rolloutQuery = z.object({ id: digits(count) });
export const oneHostQuery = z.object({ appId: id, id });
export const payloadQuery = z.object({ path: text(2_048).optional() });
export const controlWords = z.object({ words: list(text(1_024), 64) });
