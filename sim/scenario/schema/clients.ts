import * as z from "zod";
import {
  duration,
  durationSpan,
  keys,
  name,
  oneOrMore,
  positiveCount,
  positiveCountSpan,
  positiveDuration,
  sizeSpan,
  text,
} from "./fields.js";

const weight = (what: string) => z.int().min(0).max(1_000).default(0).describe(`Weight of ${what}`);

/** Absent unless it is given, because logs of earlier releases don't have it. */
const laterWeight = (what: string) =>
  z.int().min(0).max(1_000).optional().describe(`Weight of ${what}. Default: 0`);

/** Relative frequency of each request; a request without a weight is never made. */
const mixSchema = keys({
  get: weight("linearizable reads of one key"),
  list: weight("linearizable reads of all keys"),
  "stale-get": weight("serializable reads of one key"),
  "stale-list": weight("serializable reads of all keys"),
  "past-get": weight("reads at an earlier revision"),
  put: weight("puts"),
  delete: weight("deletions"),
  txn: weight("transactions over several keys"),
  create: weight("puts of a key that does not exist"),
  update: weight("puts of a key that has not changed since it was read"),
  remove: weight("deletions of a key that has not changed since it was read"),
  "lease-put": weight("puts with a lease"),
  revoke: weight("lease revocations"),
  compact: weight("compactions"),
  session: laterWeight("requests of a client that renews a lease of one or two seconds"),
  page: laterWeight("reads of the first keys of a list"),
  swap: laterWeight("puts of two keys that have not changed since they were read"),
});

/** One group of etcd clients. They make requests, or with `watch` they watch. */
export const clientGroupSchema = keys({
  group: name.describe("Name of the group, and of its clients: with a count, GROUP-1, GROUP-2, …"),
  count: positiveCountSpan
    .optional()
    .describe("Number of clients, or a range from which each seed draws it. Default: 1"),
  members: z
    .union([z.enum(["any", "one"]), oneOrMore(text)])
    .default("any")
    .describe("any: each request goes to any member; one: to the client's own; or a list of hosts"),
  from: duration.prefault("0").describe("When the first request is made"),
  until: duration.optional().describe("When the last request is made. Default: the end of the run"),
  keys: positiveCount.prefault(6).describe("Number of keys that all clients share"),
  pause: durationSpan.prefault("20ms..80ms").describe("Time between two requests of a client"),
  timeout: positiveDuration.prefault("1s").describe("How long a client waits for a reply"),
  value_size: sizeSpan
    .optional()
    .describe("Least size of the values that they write. etcd refuses requests above 1.5 MiB"),
  mix: z
    .union([z.enum(["etcd", "kubernetes"]), mixSchema])
    .optional()
    .describe("Requests to make: etcd (default), kubernetes, or a weight for each request"),
  explore: z.string().optional().describe("No longer checked. The clients make the usual requests"),
  watch: keys({
    from: z
      .enum(["record", "list", "revision"])
      .describe(
        "record: every change from the first; list: changes after a list; revision: from a revision near the last known",
      ),
    before: z
      .int()
      .min(0)
      .max(1_000_000)
      .default(20)
      .describe("With revision: at most this many revisions before the last known one"),
    after: z
      .int()
      .min(0)
      .max(1_000_000)
      .default(10)
      .describe("With revision: at most this many revisions after the last known one"),
    lasts: durationSpan.prefault("1s..5s").describe("How long each watch lasts"),
    progress: positiveDuration.prefault("400ms").describe("Time between two progress requests"),
    stalls: z
      .boolean()
      .default(false)
      .describe("Read nothing in every other interval between progress requests"),
  })
    .optional()
    .describe("Watch instead of making requests"),
});

export type RawClientGroup = z.output<typeof clientGroupSchema>;
