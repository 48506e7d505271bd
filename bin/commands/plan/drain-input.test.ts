import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { refusal, serveCluster } from "../../../adapters/clients/kubernetes/testing/stand-in.js";
import {
  budget,
  deployment,
  documents,
  type Item,
  list,
  nodes,
  plan,
  pods,
} from "./testing/cluster.js";

/** A list as the API writes it, whose items name no kind. */
const typed = (kind: string, all: readonly Item[], metadata = {}) => ({
  kind: `${kind}List`,
  apiVersion: "v1",
  metadata,
  items: all.filter((item) => item.kind === kind).map(({ apiVersion, kind, ...rest }) => rest),
});

const dump = (all: readonly Item[]) => ({
  "dump/nodes.json": typed("Node", all),
  "dump/kube-public/replication-controllers.json": typed("ReplicationController", []),
  "dump/shop/pods.json": typed("Pod", all),
});

/** What `kubectl cluster-info dump` prints for so many namespaces. */
function printedDump(
  all: readonly Item[],
  namespaces: number,
  write: (list: object) => string = JSON.stringify,
): string {
  const log = "==== START logs for container a ====\n{\n==== END logs for container a ====";
  const lists = Array.from({ length: namespaces }, (_, i) => [
    ...["Event", "ReplicationController", "Pod"].map((kind) =>
      write(typed(kind, i === 0 ? all : [])),
    ),
    log,
  ]);
  return `${[write(typed("Node", all)), ...lists.flat()].join("\n")}\n`;
}

const BUDGET = "PodDisruptionBudget";

// Files above 64 KiB are streamed, which once dropped the items of typed lists.
test.each([0, 70_000, 1_100_000])(
  "every form of a cluster gives the same answer, with %i more bytes of each kind",
  (bytes) => {
    const app = fc.record({
      on: fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 1, maxLength: 4 }),
      minAvailable: fc.nat(4),
    });
    const padded = (items: Item[]): Item[] =>
      items.map((item) => ({ ...item, padding: "x".repeat(bytes / items.length) }));
    const property = fc.property(fc.array(app, { minLength: 1, maxLength: 3 }), async (apps) => {
      const running = apps.flatMap(({ on }, i) => pods(`app${i}`, on));
      const budgets = apps.map(({ minAvailable }, i) => budget(`app${i}`, { minAvailable }));
      const all = [nodes(3), running, budgets].flatMap(padded);
      const lists = ["Node", "Pod", BUDGET].map((kind) => typed(kind, all));
      const kindLast = lists.map(({ items, kind }) => JSON.stringify({ items, kind })).join("\n");
      const expected = await plan("drain --json", { "all.json": list(...all) });
      expect(JSON.parse(expected.text)).toMatchObject({
        pods: running.length,
        budgets: budgets.length,
      });
      for (const files of [
        Object.fromEntries(lists.map((each) => [`${each.kind}.json`, each])),
        { "sorted.json": kindLast },
        { "nested.json": list(...lists) },
        { ...dump(all), "more.json": typed(BUDGET, all) },
        { "dump.txt": printedDump(all, 4), "more.json": typed(BUDGET, all) },
        { "dump.yaml": printedDump(all, 4, documents), "more.json": typed(BUDGET, all) },
        { "all.yaml": documents(...all) },
        { "lists.yaml": documents(...lists) },
      ]) {
        expect(await plan("drain --json", files), Object.keys(files).join()).toEqual(expected);
      }
    });
    return fc.assert(property, { numRuns: bytes > 1e6 ? 2 : 10 });
  },
);

const running = [...nodes(3), ...pods("web", [1, 2, 3])];
const ONE_AWAY = { maxUnavailable: 1 };

describe("what the input lacks", () => {
  const web = budget("web", ONE_AWAY);
  test.each([
    [
      dump(running),
      /^Could not tell .*: as far as .*\n +open .*\n +unknown .* no disruption budgets/,
    ],
    [
      { ...dump(running), "chart.yaml": documents(web) },
      /^Could not tell .*: as far as .*\n +open .*\n +unknown .* no disruption budgets/,
    ],
    [
      { ...dump(running), "pv.json": list() },
      /^Could not tell .*: as far as .*\n +open .*\n +unknown .* no disruption budgets/,
    ],
    [{ ...dump(running), "pdb.json": list() }, /^Passed: all 3 .*; no disruption budget was read;/],
    [
      { ...dump(running), "dump/pdb.json": list(web) },
      /^Passed: all 3 nodes can be drained; each pod/,
    ],
    [
      { dump: printedDump(running, 4) },
      /^Could not tell .*: as far as .*\n +open .*\n +unknown .* no disruption budgets/,
    ],
    [
      { dump: printedDump(running, 2), more: list(web) },
      /^Could not tell .*: as far as .*\n +open .*\n +unknown .* without --all-namespaces/,
    ],
    [
      { a: list(...running), b: typed(BUDGET, [web], { continue: "x" }) },
      /^Could not tell .*: as far as .*\n +open .*\n +unknown .* last pages/,
    ],
    [
      { a: list(...running, deployment("web", 3), deployment("new", 1)) },
      /no pods yet: Deployment shop\/new$/m,
    ],
  ])("is in the answer (%#)", async (files, answer) => {
    expect((await plan("drain", files)).text).toMatch(answer);
  });
});

const CLAIM = { volumes: [{ persistentVolumeClaim: { claimName: "data" } }] };

test.each([
  ["nothing", {}, 0, /^(?!.*not checked)/s],
  [
    "persistentvolumes|csi.*|priority.*|.*webhook.*",
    {},
    0,
    /not checked kubectl may not list validating/,
  ],
  ["persistentvolumes", CLAIM, 3, /^Could not tell .*: unknown for 1 of 2 nodes .*claim data/],
  [
    "poddis.*",
    {},
    3,
    /^Could not tell .*: as far as [\s\S]*\n +unknown .* may not list poddisruptionbudgets/,
  ],
])(
  "a user who is forbidden %s gets an answer if that doesn't matter",
  async (forbidden, spec, code, text) => {
    const lists: Record<string, object[]> = {
      nodes: nodes(2),
      pods: pods("web", [1, 1], {}, spec),
      poddisruptionbudgets: [budget("web", ONE_AWAY)],
    };
    await serveCluster((name) =>
      new RegExp(`^(?:${forbidden})$`).test(name) ? refusal(403, "Forbidden") : lists[name],
    );
    expect(await plan("drain --context view", {})).toEqual({
      code,
      text: expect.stringMatching(text),
    });
  },
);

describe("a later file", () => {
  const status = { disruptionsAllowed: 1, expectedPods: 3 };
  const cluster = [...running, { ...budget("web", { minAvailable: 2 }), status }];
  const unnamed = { namespace: undefined };
  const hook = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "test", annotations: { "helm.sh/hook": "test" } },
  };
  test.each([
    ["tightens a budget", [budget("web", { minAvailable: 3 })], 1, /budget shop\/web is replaced/],
    [
      "names no namespace",
      [budget("web", { minAvailable: 3 }, unnamed)],
      1,
      /^Failed \(ends\): none of/,
    ],
    [
      "adds a second budget",
      [budget("web", ONE_AWAY, { ...unnamed, name: "b" })],
      1,
      /several budgets/,
    ],
    [
      "scales down",
      [deployment("web", 2)],
      1,
      /^Failed \(ends\): 2 of 3 nodes cannot.*from 3 to 2 pods/s,
    ],
    [
      "scales up",
      [deployment("web", 5), budget("web", { minAvailable: 4 })],
      0,
      /5 pods, 1 budget/,
    ],
    ["leaves the size to an autoscaler", [deployment("web"), hook], 0, /3 pods, 1 budget/],
    [
      "adds a workload that can never move",
      [deployment("db", 1), budget("db", { minAvailable: 1 })],
      1,
      /Deployment shop\/db has no pods yet/,
    ],
    [
      "cordons nodes",
      nodes(2).map(({ status, ...node }) => ({ ...node, spec: { unschedulable: true } })),
      0,
      /3 nodes: cordoned/,
    ],
  ])("%s", async (_, change, code, text) => {
    const answer = await plan("drain", { a: list(...cluster), b: documents(...change) });
    expect(answer).toEqual({ code, text: expect.stringMatching(text) });
  });

  test("needs --namespace if it fits into two", async () => {
    const files = {
      a: list(...running, ...pods("web", [1], { namespace: "test" })),
      b: documents(budget("web", { minAvailable: 1 }, unnamed)),
    };
    expect((await plan("drain", files)).text).toMatch(
      /^Could not tell \(ends\): .* shop or test \(pass --namespace/,
    );
    expect((await plan("drain --namespace shop", files)).code).toBe(0);
    expect((await plan("drain --namespace test", files)).text).toMatch(
      /^Failed \(ends\): 1 of 3 nodes cannot/,
    );
  });
});
