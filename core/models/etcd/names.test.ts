import { expect, test } from "vitest";
import type { PutRequest } from "./api/index.js";
import { imageOfStores, restoreStores } from "./storage/index.js";
import { call, settleCluster, startCluster, stateOf } from "./testing/cluster.js";
import { openWatches, receivedInShort, watch } from "./testing/watching.js";

/** Names that every JavaScript object has, which a store must not confuse with its own. */
const NAMES = ["__proto__", "constructor", "hasOwnProperty", "toString"];

test("names of JavaScript's own properties are ordinary keys, users and roles", () => {
  const cluster = startCluster({ names: ["a"] });
  settleCluster(cluster);
  const stream = openWatches(cluster, "a");
  for (const name of NAMES) {
    watch(stream, { key: name });
    const get = { op: "get", key: `/${name}/${name}` } as const;
    expect(call(cluster, "a", get)).toMatchObject({ errorCode: 100 });
    expect(call(cluster, "a", { ...get, op: "put", value: name })).toMatchObject({ status: 201 });
    expect(call(cluster, "a", get)).toMatchObject({ node: { value: name } });
    const range = { op: "kv-range", key: name } as const;
    expect(call(cluster, "a", range)).toMatchObject({ result: { kvs: [] } });
    const put: PutRequest = { op: "kv-put", key: name, value: name };
    call(cluster, "a", { op: "kv-txn", compare: [], success: [put], failure: [] });
    expect(call(cluster, "a", range)).toMatchObject({ result: { kvs: [{ value: name }] } });
    const add = { op: "auth-user-add", name, password: name } as const;
    expect(call(cluster, "a", add)).toMatchObject({ ok: true });
    expect(call(cluster, "a", add)).toMatchObject({ ok: false });
    expect(call(cluster, "a", { op: "auth-role-add", name })).toMatchObject({ ok: true });
  }
  expect(receivedInShort(stream).filter((text) => text.includes("="))).toHaveLength(NAMES.length);
  const { stores } = stateOf(cluster, "a").run ?? {};
  if (stores === undefined) throw new Error("the member is down");
  restoreStores(stores, imageOfStores(stores));
  for (const name of NAMES) {
    const get = { op: "get", key: `/${name}/${name}` } as const;
    expect(call(cluster, "a", get)).toMatchObject({ node: { value: name } });
    expect(call(cluster, "a", { op: "kv-range", key: name })).toMatchObject({
      result: { kvs: [{ value: name }] },
    });
  }
});
