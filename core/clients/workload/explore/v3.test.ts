import { expect, test } from "vitest";
import { SECOND } from "../../../kernel/index.js";
import type {
  LogData,
  Permission,
  V3Request,
  V3Result,
  V3Write,
} from "../../../models/etcd/index.js";
import type { Entry } from "../../../models/raft/index.js";
import { changeAccess, DENIED, NO_AUTH, refusalFor } from "./auth-model.js";
import { checkExploration } from "./check.js";
import { type ExploredRequest, ExploredRequests } from "./explored-request.js";

const LEASE = "0000000000000007";
const ORIGIN = { member: 1, request: 1 };

/** Writes that the log has, one per second, each applied half a second after it was requested. */
const WRITES: readonly V3Write[] = [
  { op: "lease-grant", id: LEASE, ttl: 5 },
  { op: "kv-put", key: "a", value: "1", lease: LEASE },
  { op: "kv-put", key: "b", value: "2", lease: LEASE },
  { op: "kv-put", key: "c", value: "3" },
  { op: "lease-revoke", id: LEASE },
];

function entryOf(write: V3Write, i: number): { entry: Entry<LogData>; at: number } {
  const data: LogData = { kind: "v3", origin: ORIGIN, write };
  const entry = { type: "EntryNormal", index: i + 1, term: 1, data } as Entry<LogData>;
  return { entry, at: (i + 0.5) * SECOND };
}

function findingsFor(trials: readonly ExploredRequest[], writes = WRITES, end = 10 * SECOND) {
  const log = writes.map(entryOf);
  const calm = { restores: [], calm: true, clockError: 0, quietFrom: 0, ttlMin: 1 };
  return checkExploration({ trials, log, end, ...calm }).map(({ check }) => check);
}

/** A request at a second, and its reply most of a second later. */
function exchange(
  second: number,
  request: V3Request,
  revision: number,
  result: V3Result,
): ExploredRequest[] {
  const trials = new ExploredRequests();
  const client = { client: "app", call: second };
  trials.add({ kind: "explorer.asked", ...client, member: "m", request }, second * SECOND);
  const header = { clusterId: "", memberId: "", revision, raftTerm: 1 };
  const reply = { ok: true, header, result } as const;
  trials.add({ kind: "explorer.told", ...client, reply }, (second + 0.9) * SECOND);
  return trials.all;
}

const REVOKE: V3Request = { op: "lease-revoke", id: LEASE };
const ALL: V3Request = { op: "kv-range", key: "\0", rangeEnd: "\0", countOnly: true };
const counted = (count: number): V3Result => ({ op: "kv-range", kvs: [], more: false, count });

test("a revoked lease takes all its keys with it, at one revision", () => {
  const revoked = exchange(4, REVOKE, 5, { op: "lease-revoke" });
  expect(findingsFor([...revoked, ...exchange(6, ALL, 5, counted(1))])).toEqual([]);
  expect(findingsFor([...revoked, ...exchange(6, ALL, 5, counted(2))])).toEqual([
    "etcd-v3-replies",
  ]);
  expect(findingsFor(exchange(4, REVOKE, 6, { op: "lease-revoke" }))).toEqual(["etcd-v3-replies"]);
});

test("a read that misses an applied write is stale, unless it is serializable", () => {
  const revoked = exchange(4, REVOKE, 5, { op: "lease-revoke" });
  expect(findingsFor([...revoked, ...exchange(6, ALL, 4, counted(3))])).toEqual([
    "etcd-v3-replies",
  ]);
  const own: V3Request = { ...ALL, serializable: true };
  expect(findingsFor([...revoked, ...exchange(6, own, 4, counted(3))])).toEqual([]);
});

test("a reply to a write that is not in the log is found", () => {
  const put: V3Request = { op: "kv-put", key: "c", value: "4" };
  const revoked = exchange(4, REVOKE, 5, { op: "lease-revoke" });
  expect(findingsFor([...revoked, ...exchange(3, put, 4, { op: "kv-put" })])).toEqual([
    "etcd-v3-replies",
  ]);
});

test("a lease may not end before its time to live, unless a client revokes it", () => {
  expect(findingsFor([])).toEqual(["etcd-v3-leases"]);
  expect(findingsFor(exchange(4, REVOKE, 5, { op: "lease-revoke" }))).toEqual([]);
});

test("a lease can't be renewed after it has expired", () => {
  const granted = WRITES.slice(0, 1);
  const renewal = { op: "lease-keep-alive", id: LEASE } as const;
  const renewed = (second: number) => exchange(second, renewal, 1, { ...renewal, ttl: 5 });
  expect(findingsFor(renewed(5), granted)).toEqual([]);
  expect(findingsFor(renewed(6), granted)).toEqual(["etcd-v3-leases"]);
});

test("a lease that nobody renews may not stay", () => {
  const granted = WRITES.slice(0, 2);
  expect(findingsFor([], granted, 8 * SECOND)).toEqual([]);
  expect(findingsFor([], granted, 9 * SECOND)).toEqual(["etcd-v3-leases"]);
});

test("a role's permissions decide about each request, also about the branch that is not taken", () => {
  const writes: V3Write[] = [
    { op: "auth-user-add", name: "root", password: "" },
    { op: "auth-user-grant-role", user: "root", role: "root" },
    { op: "auth-user-add", name: "ann", password: "" },
    { op: "auth-role-add", name: "first" },
    { op: "auth-user-grant-role", user: "ann", role: "first" },
    { op: "auth-role-grant-permission", name: "first", permission: permissionFor("a", "c") },
    { op: "auth-role-grant-permission", name: "first", permission: permissionFor("b", "d") },
    { op: "auth-enable" },
  ];
  let state = NO_AUTH;
  for (const write of writes) state = changeAccess(state, write) as typeof state;
  const refusal = (request: V3Request, user = "ann") =>
    refusalFor(state, new Map(), request, { user, revision: state.revision });
  const put = (key: string) => ({ op: "kv-put", key, value: "" }) as const;
  expect(refusal(put("c"))).toBeNull();
  expect(refusal(put("d"))).toBe(DENIED);
  expect(refusal(put("a"), "bob")).toBe(DENIED);
  expect(refusal({ op: "kv-delete-range", key: "a", rangeEnd: "d" })).toBeNull();
  expect(refusal({ op: "kv-range", key: "a", rangeEnd: "d\0" })).toBe(DENIED);
  const txn = { op: "kv-txn", compare: [], success: [put("a")] } as const;
  expect(refusal({ ...txn, failure: [put("b")] })).toBeNull();
  expect(refusal({ ...txn, failure: [{ ...txn, failure: [put("d")] }] })).toBe(DENIED);
});

function permissionFor(key: string, rangeEnd: string): Permission {
  return { type: "read-write", key, rangeEnd };
}

test("a new leader must extend a lease by an election timeout", () => {
  const endingAt = (at: number) => {
    const log = [
      entryOf({ op: "lease-grant", id: LEASE, ttl: 5 }, 0),
      ...[
        entryOf({ op: "kv-put", key: "a", value: "1" }, 1),
        { ...entryOf({ op: "lease-revoke", id: LEASE }, 2), at },
      ].map(({ entry, at }) => ({ entry: { ...entry, term: 2 }, at })),
    ];
    const times = { end: 10 * SECOND, clockError: 0, quietFrom: 0, electionTimeout: SECOND };
    return checkExploration({ trials: [], log, restores: [], calm: false, ttlMin: 1, ...times });
  };
  expect(endingAt(7.6 * SECOND)).toEqual([]);
  expect(JSON.stringify(endingAt(6.6 * SECOND))).toContain("a new leader had to extend it");
});

test("a lease is overdue only after the election timeout that a new leader has added", () => {
  const { entry, at } = entryOf({ op: "kv-put", key: "a", value: "1" }, 1);
  const log = [
    entryOf({ op: "lease-grant", id: LEASE, ttl: 8 }, 0),
    { entry: { ...entry, term: 2 }, at },
  ];
  const times = { clockError: 0, quietFrom: 0, electionTimeout: 5 * SECOND, ttlMin: 8 };
  const existingAt = (end: number) =>
    checkExploration({ trials: [], log, restores: [], calm: false, end, ...times });
  expect(existingAt(15 * SECOND)).toEqual([]);
  expect(JSON.stringify(existingAt(18 * SECOND))).toContain("still exists");
});
