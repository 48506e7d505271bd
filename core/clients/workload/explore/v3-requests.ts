import type {
  ClientReply,
  Compare,
  KeyValue,
  LeaseId,
  RangeRequest,
  RequestOp,
  Revision,
  TxnRequest,
  V3Request,
  WatchMessage,
} from "../../../models/etcd/index.js";

/** What a client has learned of the v3 store. */
export interface V3Knowledge {
  /** The highest revision in any response. */
  revision: Revision;
  readonly keys: Map<string, KeyValue>;
  /** The last leases that it was granted. */
  leases: LeaseId[];
}

export function createV3Knowledge(): V3Knowledge {
  return { revision: 1, keys: new Map(), leases: [] };
}

const KEYS = ["a", "ab", "b", "b\0", "c", "d/1", "d/2"] as const;

/** Ranges of different width that overlap. */
const RANGES = [
  { key: "a", rangeEnd: "b" },
  { key: "ab", rangeEnd: "d" },
  { key: "d/", rangeEnd: "d0" },
  { key: "a", rangeEnd: "\0" },
  { key: "b" },
  { key: "\0", rangeEnd: "\0" },
] as const;

/** The kinds of requests; one that appears twice is twice as likely. */
const KINDS = [
  "put",
  "put",
  "put-lease",
  "put-lease",
  "put-lease",
  "put-lease",
  "put-lease",
  "keep",
  "delete",
  "range",
  "range",
  "range",
  "range",
  "page",
  "sort",
  "sort",
  "filter",
  "past",
  "past",
  "txn",
  "txn",
  "txn",
  "txn",
  "grant",
  "grant",
  "revoke",
  "renew",
  "renew",
  "renew",
  "renew",
  "time",
  "clear",
  "compact",
  "watch",
  "watch",
  "watch",
  "odd",
  "alarm",
  "alarm",
  "look",
] as const;

/** The request that numbers below 5040 select. `value` is unique in the run. */
export function v3RequestFor(
  choices: readonly number[],
  known: V3Knowledge,
  value: string,
): V3Request {
  const [kind = 0, first = 0, second = 0, one = 0, two = 0, three = 0] = choices;
  const key = pick(KEYS, first);
  const range = pick(RANGES, second);
  const lease = pick(known.leases, two);
  const serializable = one % 2 === 0;
  const list: RangeRequest = { op: "kv-range", ...range, serializable };
  switch (KINDS[kind % KINDS.length]) {
    case "put":
      return { op: "kv-put", key, value, prevKv: one % 2 === 0 };
    case "put-lease":
      return lease === undefined ? grant(value, one) : { op: "kv-put", key, value, lease };
    case "keep":
      return one % 2 === 0
        ? { op: "kv-put", key, value, ignoreLease: true, prevKv: true }
        : { op: "kv-put", key, value: "", ignoreValue: true, ...(lease && { lease }) };
    case "delete":
      return { op: "kv-delete-range", key, prevKv: one % 2 === 0 };
    case "clear":
      return { op: "kv-delete-range", ...range, prevKv: one % 2 === 0 };
    case "range":
      return one % 5 === 0 ? { ...list, countOnly: true } : list;
    case "page":
      return { ...list, limit: 1 + (two % 4), keysOnly: three % 2 === 0 };
    case "sort": {
      const sortTarget = pick(["key", "mod", "value", "create", "version"] as const, two);
      const sortOrder = pick(["ascend", "descend", "none"] as const, three);
      // Without an order, etcd cuts the list before it sorts it.
      return { ...list, sortTarget, sortOrder, limit: sortOrder === "none" ? 0 : one % 4 };
    }
    case "filter": {
      const bound = Math.max(1, known.revision - (three % 12));
      const field = pick(
        ["minModRevision", "maxModRevision", "minCreateRevision", "maxCreateRevision"] as const,
        two,
      );
      return { ...list, [field]: bound, limit: one % 3 };
    }
    case "past":
      return { ...list, revision: Math.max(1, known.revision + 2 - (three % 24)) };
    case "txn":
      return txnFor(choices, known, value, 0);
    case "grant":
      return grant(value, one);
    case "revoke":
      return lease === undefined ? grant(value, one) : { op: "lease-revoke", id: lease };
    case "renew":
      return { op: "lease-keep-alive", id: lease ?? "00000000000000ff" };
    case "time":
      return { op: "lease-time-to-live", id: lease ?? "00000000000000ff", keys: true };
    case "compact":
      return { op: "kv-compact", revision: Math.max(1, known.revision + 1 - (three % 20)) };
    case "alarm": {
      // Members refuse writes that need space until the alarm is disarmed.
      const action = one % 6 === 0 ? "activate" : "deactivate";
      return { op: "alarm", action, member: "00000000000000aa", alarm: "nospace" };
    }
    case "look":
      return pick(LOOKS, one);
    case "odd":
      return pick(ODD, one);
    default:
      return { op: "watch-stream" };
  }
}

/** What operators look at. */
const LOOKS: readonly V3Request[] = [
  { op: "lease-list" },
  { op: "hash-kv", revision: 0 },
  { op: "alarm", action: "get", member: "", alarm: "none" },
];

const PUT: RequestOp = { op: "kv-put", key: "a", value: "a" };

/** Requests that members refuse without a look at the store. */
const ODD: readonly V3Request[] = [
  { op: "kv-put", key: "", value: "a" },
  { op: "kv-range", key: "" },
  { op: "kv-delete-range", key: "" },
  { op: "kv-txn", compare: [], success: [PUT, PUT], failure: [] },
  { op: "kv-txn", compare: [], success: [], failure: [PUT, { op: "kv-delete-range", key: "a" }] },
  { op: "kv-put", key: "a", value: "a", ignoreValue: true },
];

function pick<T>(list: readonly [T, ...T[]], choice: number): T;
function pick<T>(list: readonly T[], choice: number): T;
function pick<T>(list: readonly T[], choice: number): T {
  return list[choice % Math.max(1, list.length)] as T;
}

/** A lease of one to three seconds, with an id made from the unique `value`. */
function grant(value: string, choice: number): V3Request {
  let id = 7;
  for (let i = 0; i < value.length; i++) id = (id * 31 + value.charCodeAt(i)) % 0x1_0000_0000_0000;
  return { op: "lease-grant", id: id.toString(16).padStart(16, "0"), ttl: 1 + (choice % 3) };
}

/** Puts, deletes and reads different keys in both branches. Some branches have a transaction of their own. */
function txnFor(
  choices: readonly number[],
  known: V3Knowledge,
  value: string,
  depth: number,
): TxnRequest {
  const [, first = 0, second = 0, one = 0, two = 0, three = 0] = choices;
  const start = first % KEYS.length;
  const at = (offset: number): string => pick(KEYS, start + offset);
  const compare = [compareFor(at(0), known, one, two)];
  if (three % 3 === 0) compare.push(compareFor(at(1), known, two, three));
  const lease = three % 4 === 0 ? pick(known.leases, two) : undefined;
  const put: RequestOp = {
    op: "kv-put",
    key: at(depth),
    value,
    prevKv: true,
    ...(lease && { lease }),
  };
  const list: RequestOp = { op: "kv-range", ...pick(RANGES, second) };
  const gone: RequestOp = { op: "kv-delete-range", key: at(3 + depth), prevKv: two % 2 === 0 };
  const inner = depth === 0 && one % 3 === 0;
  // Other keys than those of the outer transaction.
  const nested = inner ? [txnFor([0, start, first, two, three, one], known, `${value}n`, 1)] : [];
  const success = [put, list, ...nested, ...(two % 2 === 0 ? [gone] : [])];
  const failure = three % 2 === 0 ? [list] : [gone, list, ...nested];
  // Some write only if a comparison fails.
  if (second % 5 === 0) return { op: "kv-txn", compare, success: failure, failure: success };
  return { op: "kv-txn", compare, success, failure };
}

function compareFor(key: string, known: V3Knowledge, one: number, two: number): Compare {
  const kv = known.keys.get(key);
  const result = pick(["equal", "equal", "not-equal", "greater", "less"] as const, one);
  const wrong = two % 5 === 0 ? 1 : 0;
  const target = pick<Compare["target"]>(
    [
      { field: "mod", operand: (kv?.modRevision ?? 0) + wrong },
      { field: "create", operand: (kv?.createRevision ?? 0) + wrong },
      { field: "version", operand: (kv?.version ?? 0) + wrong },
      { field: "value", operand: kv?.value ?? "none" },
      { field: "lease", operand: kv?.lease ?? "" },
    ],
    two,
  );
  return { key, result, target, ...(one % 7 === 0 ? { rangeEnd: "\0" } : {}) };
}

/** Up to three watches of one stream: of different ranges, from now on or from a revision in the past or future. */
export function watchesFor(choices: readonly number[], known: V3Knowledge): WatchMessage[] {
  const [, first = 0, second = 0, one = 0, two = 0, three = 0] = choices;
  return [first, second, one].slice(0, 1 + (three % 3)).map((choice, i) => {
    const startRevision = Math.max(1, known.revision + 3 - ((two + 5 * i) % 20));
    return {
      type: "create",
      ...pick(RANGES, choice),
      watchId: i + 1,
      prevKv: (choice + i) % 2 === 0,
      // Only a response of several megabytes is split.
      ...(choice % 3 === 0 ? { fragment: true } : {}),
      ...((two + i) % 3 === 0 ? {} : { startRevision }),
      ...(choice % 5 === 0 ? { noPut: true } : choice % 5 === 1 ? { noDelete: true } : {}),
    };
  });
}

const LEASES_KEPT = 3;

/** Remembers revisions, keys and leases of a reply. */
export function learnV3(known: V3Knowledge, reply: ClientReply): void {
  if (!("header" in reply)) return;
  known.revision = Math.max(known.revision, reply.header.revision);
  const { result } = reply;
  if (result.op === "kv-range") for (const kv of result.kvs) known.keys.set(kv.key, kv);
  if (result.op === "lease-grant") {
    known.leases = [...known.leases, result.id].slice(-LEASES_KEPT);
  }
}
