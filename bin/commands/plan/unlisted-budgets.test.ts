import { expect, test } from "vitest";
import { budget, documents, NO_BUDGETS, nodes, plainList, plan, pods } from "./testing/cluster.js";

const ownedBy = (kind: string) => ({
  ownerReferences: [{ apiVersion: "apps/v1", kind, name: "db", controller: true }],
});

const WEB = [...nodes(3), ...pods("web", [1, 2])];
const database = (...on: number[]) => [...WEB, ...pods("db", on, ownedBy("StatefulSet"))];
const AGENTS = [...WEB, ...pods("agent", [1, 2, 3], ownedBy("DaemonSet"))];
const ROLLOUT = "rollout --to 2.0.0 -n 1 -w 1 --policy kured";

test.each([
  ["drain", WEB],
  ["drain --node n1 --disable-eviction", database(1, 1, 2)],
  ["capacity --down 1", WEB],
  ["capacity --lose host", database(1, 1, 2)],
  [ROLLOUT, WEB],
])("%s cannot tell until the budgets are listed, and says how", async (words, items) => {
  const all = plainList(...items);
  const { code, text } = await plan(words, { all });
  expect(code).toBe(3);
  expect(text).toContain("kubectl get --raw /apis/policy/v1/poddisruptionbudgets > pdb.json");
  expect((await plan(words, { all, more: NO_BUDGETS })).code).toBe(0);
});

test.each([
  ["drain --node n3 --ignore-daemonsets", AGENTS],
  ["drain --disable-eviction", WEB],
  ["capacity", WEB],
  ["capacity --fit cpu=1", WEB],
  ["capacity --lose host", database(1, 2, 3)],
])("%s needs no budgets, because none could change its answer", async (words, items) => {
  expect((await plan(words, { all: plainList(...items) })).code).toBe(0);
});

const ONE_AWAY = budget("web", { maxUnavailable: 1 });

test.each<[string, Record<string, string | object>, number]>([
  ["a list with a budget", { all: plainList(...WEB, ONE_AWAY) }, 0],
  ["a budget in the file of the pods", { "all.yaml": documents(ONE_AWAY, ...WEB) }, 0],
  ["an empty list that is named pdb", { all: plainList(...WEB), "pdb.json": plainList() }, 0],
  ["an empty list of any kind", { all: plainList(...WEB), "pv.json": plainList() }, 3],
  ["the budget of a chart", { all: plainList(...WEB), "chart.yaml": documents(ONE_AWAY) }, 3],
  ["a chart before the dump", { "chart.yaml": documents(ONE_AWAY), all: plainList(...WEB) }, 3],
])("with %s, a drain exits with the right code", async (_, files, code) => {
  expect((await plan("drain", files)).code).toBe(code);
});

test("the first line of a drain says that no budget was read", async () => {
  const { text } = await plan("drain", { all: plainList(...WEB) });
  expect(text).toMatch(/^Could not tell .*; no disruption budget was read/);
});

test("a gate stays shut until the budgets are listed", async () => {
  const { code, text } = await plan("drain --gate", { all: plainList(...WEB) });
  expect([code, text]).toEqual([
    3,
    expect.stringContaining("whether there are disruption budgets"),
  ]);
});
