import type { KeyValue, LeaseId, Revision } from "../../models/etcd/index.js";
import type { StoreRange, StoreRequest } from "./request.js";

/**
 * The kinds of requests that clients make, as in etcd's robustness tests (tests/robustness/traffic):
 *
 * - `get`, `list`: linearizable reads of one key, or all; `stale-get`, `stale-list`: serializable ones;
 *   `past-get`: all keys at an earlier revision
 * - `put`, `delete`: one key; `txn`: several keys at once, if one of them has a certain version
 * - `create`, `update`, `remove`: like Kubernetes, if the key is missing or as it was last read
 * - `lease-put`, `revoke`: a key with a lease, and the end of the lease
 * - `compact`: up to an earlier revision
 * - `session`: a key with a lease of one or two seconds, which the client renews, or gives up for a new one
 * - `page`: the first keys of a list
 * - `swap`: two keys at once, if both are as they were last read
 */
export const WORKLOAD_OPS = [
  "get",
  "list",
  "stale-get",
  "stale-list",
  "past-get",
  "put",
  "delete",
  "txn",
  "create",
  "update",
  "remove",
  "lease-put",
  "revoke",
  "compact",
  "session",
  "page",
  "swap",
] as const;

export type WorkloadOp = (typeof WORKLOAD_OPS)[number];

/** Operations that logs of earlier releases don't have in their mixes. */
type LaterOp = "session" | "page" | "swap";

/** Relative frequency of each operation. */
export type Mix = Readonly<Record<Exclude<WorkloadOp, LaterOp>, number>> & {
  readonly [Op in LaterOp]?: number | undefined;
};

/** A mix without any requests, to which others are added. */
export const NO_REQUESTS: Mix = {
  get: 0,
  list: 0,
  "stale-get": 0,
  "stale-list": 0,
  "past-get": 0,
  put: 0,
  delete: 0,
  txn: 0,
  create: 0,
  update: 0,
  remove: 0,
  "lease-put": 0,
  revoke: 0,
  compact: 0,
};

/** What a client knows about the store. */
export interface Knowledge {
  /** The highest revision in any response. */
  revision: Revision;
  /** The last known state of keys, by name. */
  keys: Map<string, KeyValue>;
  /** The client's lease; "" for none. */
  lease: LeaseId;
}

/** The numbers that determine one request. */
export interface Choice {
  /** Below the sum of the frequencies. */
  readonly op: number;
  /** Two keys, each below the number of keys. */
  readonly key: number;
  readonly other: number;
  /** Below `OFFSETS`: how many revisions back, or which version. */
  readonly offset: number;
}

export const OFFSETS = 32;

/** Prefix of all keys. */
const PREFIX = "/k";
export const keyName = (index: number): string => `${PREFIX}${index}`;
export const ALL_KEYS = { key: PREFIX, rangeEnd: "/l" } as const;

/** Longer than any run, so that only `revoke` ends a lease. */
const LEASE_TTL_SECONDS = 3600;

export function weightOf(mix: Mix): number {
  return WORKLOAD_OPS.reduce((sum, op) => sum + (mix[op] ?? 0), 0);
}

function chosenOp(mix: Mix, choice: number): WorkloadOp {
  let left = choice;
  for (const op of WORKLOAD_OPS) {
    left -= mix[op] ?? 0;
    if (left < 0) return op;
  }
  return "get";
}

/**
 * The request for a choice. If the client first needs something for it (a lease, or the revision of a key),
 * that is requested instead. `value` is unique in the run.
 */
export function requestFor(
  mix: Mix,
  keys: number,
  choice: Choice,
  known: Knowledge,
  value: string,
): StoreRequest {
  const key = keyName(choice.key);
  const other = keyName(choice.other === choice.key ? (choice.key + 1) % keys : choice.other);
  const get: StoreRange = { op: "kv-range", key };
  const seen = known.keys.get(key);
  const unchanged = {
    key,
    result: "equal",
    target: { field: "mod", operand: seen?.modRevision ?? 0 },
  } as const;
  switch (chosenOp(mix, choice.op)) {
    case "get":
      return get;
    case "list":
      return { op: "kv-range", ...ALL_KEYS };
    case "stale-get":
      return { ...get, serializable: true };
    case "stale-list":
      return { op: "kv-range", ...ALL_KEYS, serializable: true };
    case "past-get": {
      const revision = Math.max(1, known.revision - choice.offset);
      const serializable = choice.other % 2 === 0;
      return { op: "kv-range", ...ALL_KEYS, revision, ...(serializable ? { serializable } : {}) };
    }
    case "put":
      return { op: "kv-put", key, value, prevKv: choice.offset % 2 === 0 };
    case "delete":
      return { op: "kv-delete-range", key, prevKv: choice.offset % 2 === 0 };
    case "txn":
      return severalKeys(key, other, choice.offset % 4, value);
    case "create":
      return guarded(
        { ...unchanged, target: { field: "create", operand: 0 } },
        { op: "kv-put", key, value },
      );
    case "update":
      return seen === undefined ? get : guarded(unchanged, { op: "kv-put", key, value });
    case "remove":
      return seen === undefined ? get : guarded(unchanged, { op: "kv-delete-range", key });
    case "lease-put":
      return known.lease === ""
        ? { op: "lease-grant", ttl: LEASE_TTL_SECONDS }
        : { op: "kv-put", key, value, lease: known.lease };
    case "revoke":
      return known.lease === "" ? get : { op: "lease-revoke", id: known.lease };
    case "compact": {
      const revision = known.revision - 4 * choice.offset;
      return revision < 2 ? get : { op: "kv-compact", revision };
    }
    case "session":
      return session(key, choice.offset, known.lease, value);
    case "page":
      return { op: "kv-range", ...ALL_KEYS, limit: 1 + (choice.offset % 4) };
    case "swap": {
      const theirs = known.keys.get(other)?.modRevision ?? 0;
      const otherUnchanged = {
        ...unchanged,
        key: other,
        target: { field: "mod", operand: theirs },
      } as const;
      return {
        op: "kv-txn",
        compare: [unchanged, otherUnchanged],
        success: [
          { op: "kv-put", key, value: `${value}a` },
          { op: "kv-put", key: other, value: `${value}b` },
          { op: "kv-range", ...ALL_KEYS },
        ],
        failure: [{ op: "kv-range", ...ALL_KEYS }],
      };
    }
  }
}

/** Mostly renews the lease. One request in 16 gives it up, so that it expires. */
function session(key: string, choice: number, lease: LeaseId, value: string): StoreRequest {
  if (lease === "" || choice % 16 === 0) return { op: "lease-grant", ttl: 1 + (choice >> 4) };
  if (choice % 4 === 1) return { op: "kv-put", key, value, lease };
  return { op: "lease-keep-alive", id: lease };
}

function guarded(
  compare: Extract<StoreRequest, { readonly op: "kv-txn" }>["compare"][number],
  op: Extract<StoreRequest, { readonly op: "kv-txn" }>["success"][number],
): StoreRequest {
  const failure = [{ op: "kv-range", key: compare.key }] as const;
  return { op: "kv-txn", compare: [compare], success: [op], failure };
}

/**
 * Changes two keys in one revision: puts one and deletes the other if the first has a later version,
 * otherwise puts both.
 */
function severalKeys(key: string, other: string, version: number, value: string): StoreRequest {
  return {
    op: "kv-txn",
    compare: [{ key, result: "greater", target: { field: "version", operand: version } }],
    success: [
      { op: "kv-put", key, value: `${value}a` },
      { op: "kv-delete-range", key: other },
      { op: "kv-range", key: other },
    ],
    failure: [
      { op: "kv-put", key, value: `${value}b` },
      { op: "kv-put", key: other, value: `${value}c` },
    ],
  };
}
