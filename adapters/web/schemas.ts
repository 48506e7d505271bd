import * as z from "zod";
import type { ForecastQuestion, HostQuery } from "../../core/dashboard/index.js";
import type { RolloutPolicy } from "../../core/update/index.js";
import { ARCHES, type Change } from "../../core/update-server/index.js";
import { HttpProblem } from "./problem.js";

// These check shapes and sizes. The machine checks whether a change makes sense. Each message says what was expected.

function text(max: number, min = 0): z.ZodString {
  const error = `a text of ${min === 0 ? "at most" : `${min} to`} ${max} characters`;
  return z.string({ error }).min(min, { error }).max(max, { error });
}

function whole(min: number, max: number, unit = ""): z.ZodInt {
  const error = `a whole number from ${min} to ${max}${unit}`;
  return z.int({ error }).min(min, { error }).max(max, { error });
}

function list<Item extends z.ZodType>(item: Item, max: number): z.ZodArray<Item> {
  const error = `a list of at most ${max} items`;
  return z.array(item, { error }).max(max, { error });
}

function isWebUrl(url: string): boolean {
  return /^https?:\/\/[^\s\p{Cc}]+$/iu.test(url) && URL.canParse(url);
}

/** Without a scheme or a host. */
const PATH = /^(?!\/\/)[^:\\\p{Cc}]*$/u;

const TEN_YEARS = 3_653 * 86_400 * 1_000_000;

const id = text(256, 1);
const name = text(256, 1);
const description = text(4_096);
const flag = z.boolean({ error: "true or false" });
const arch = z.enum(ARCHES);
const count = whole(0, 2 ** 31 - 1);
const bytes = whole(0, Number.MAX_SAFE_INTEGER);
const duration = whole(0, TEN_YEARS, " (microseconds)");
const share = whole(0, 1_000_000, " (parts per million)");
const webUrl = text(2_048).refine(isWebUrl, { error: "a URL with http:// or https://" });

// A misspelt rule must not be dropped, so policies may have no other fields.
const policy: z.ZodType<RolloutPolicy> = z.strictObject({
  updatesEnabled: flag,
  safeMode: flag,
  officeHours: flag,
  timezone: text(64),
  maxUpdatesPerPeriod: whole(0, Number.MAX_SAFE_INTEGER),
  periodInterval: duration,
  updateTimeout: duration,
  waves: list(
    z.strictObject({ at: duration, share, machines: list(id, 1_000).exactOptional() }),
    100,
  ).exactOptional(),
  throttle: z.strictObject({ over: duration, from: share }).exactOptional(),
  halt: z
    .strictObject({
      failures: count.exactOptional(),
      rate: share.exactOptional(),
      silent: count.exactOptional(),
    })
    .exactOptional(),
  remembersFailures: flag.exactOptional(),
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
  url: text(2_048).refine((url) => isWebUrl(url) || PATH.test(url), {
    error: "a URL with http:// or https://, or the path of a payload of this service",
  }),
  filename: text(256),
  sizeBytes: bytes,
  sha1: text(128),
  sha256: text(128),
  extraFiles: list(z.object({ name, sizeBytes: bytes, sha1: text(128), sha256: text(128) }), 256),
  channelsBlacklist: list(id, 256),
  type: count,
  commit: text(128).exactOptional(),
  image: text(1_024).exactOptional(),
  foundOn: name.exactOptional(),
});

const channel = z.object({ id, name, color: text(64), arch });
const group = z.object({
  id,
  name,
  description,
  track: text(256),
  channelId: id.nullable(),
  policy,
});
const rebootGroup = z.object({
  name,
  slots: count,
  gates: list(webUrl, 32),
  etcd: list(webUrl, 32),
});

const of = <Kind extends string, Shape extends z.ZodRawShape>(kind: Kind, shape: Shape) =>
  z.object({ kind: z.literal(kind), ...shape });

/** The changes that people make. Only the service itself makes the others. */
export type OperatorChange = Exclude<
  Change,
  { readonly kind: "configure" | "set-forecast" | "mark-notified" }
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
  "steer-rollout": of("steer-rollout", {
    rollout: count,
    action: z.enum(["pause", "resume", "abort"]),
  }),
  "rename-host": of("rename-host", { appId: id, host: id, alias: text(256) }),
  "forget-host": of("forget-host", { appId: id, host: id }),
  "retry-host": of("retry-host", { appId: id, host: id }),
  "put-reboot-group": of("put-reboot-group", { group: rebootGroup }),
  "delete-reboot-group": of("delete-reboot-group", { name }),
  "free-slot": of("free-slot", { name, host: id }),
} satisfies Record<OperatorChange["kind"], z.ZodType<OperatorChange>>;

const kindOfChange = z.object({ kind: z.object(CHANGES).keyof() });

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

/** A parameter of a query. An empty one counts as missing. */
const parameter = <Value extends z.ZodType>(value: Value) =>
  z.preprocess((given) => (given === "" ? undefined : given), value);

const digits = <Value extends z.ZodType>(value: Value) =>
  parameter(z.preprocess((given) => (/^\d+$/.test(String(given)) ? Number(given) : given), value));

export const hostQuery: z.ZodType<HostQuery> = z.object({
  appId: parameter(id.optional()),
  groupId: parameter(id.optional()),
  standing: parameter(z.enum(["done", "updating", "failed", "waiting", "silent"]).optional()),
  search: parameter(text(256).optional()),
  offset: digits(count.default(0)),
  limit: digits(whole(0, 1_000).default(100)),
});

export const rolloutQuery = z.object({ id: digits(count) });
export const oneHostQuery = z.object({ appId: id, id });
export const payloadQuery = z.object({ path: text(2_048).optional() });
export const controlWords = z.object({ words: list(text(1_024), 64) });

const ISSUES_MAX = 5;
const FOUND_LENGTH_MAX = 80;

/** Checks a body or a query. @throws HttpProblem that says what was found and expected, and where */
export function read<T>(schema: z.ZodType<T>, given: unknown): T {
  const result = schema.safeParse(given, { reportInput: true, error: expectation });
  if (result.success) return result.data;
  const sentences = result.error.issues.slice(0, ISSUES_MAX).map(({ path, input, ...issue }) => {
    const found =
      issue.code === "unrecognized_keys" ? `the field ${shown(issue.keys[0])}` : shown(input);
    const place = path.length === 0 ? "The request" : z.core.toDotPath(path);
    return `${place}: found ${found}; expected ${issue.message}.`;
  });
  throw new HttpProblem(400, [...new Set(sentences)].join(" "));
}

/** For the schemas that have no message of their own. */
function expectation(issue: z.core.$ZodRawIssue): string {
  if (issue.code === "invalid_value") return `one of ${issue.values.join(", ")}`;
  if (issue.inst instanceof z.ZodObject && issue.code === "unrecognized_keys") {
    return `only ${Object.keys(issue.inst.shape).join(", ")}`;
  }
  return "an object";
}

function shown(value: unknown): string {
  if (value === undefined) return "nothing";
  if (Array.isArray(value)) return `a list of ${value.length}`;
  if (typeof value === "object" && value !== null) return "an object";
  const json = JSON.stringify(value);
  return json.length > FOUND_LENGTH_MAX ? `${json.slice(0, FOUND_LENGTH_MAX)}…` : json;
}
