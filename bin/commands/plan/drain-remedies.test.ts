import { expect, test } from "vitest";
import { budget, deployment, type Item, list, nodes, plan, pods } from "./testing/cluster.js";

async function commandsFor(...items: readonly object[]): Promise<string[] | undefined> {
  const { text } = await plan("drain --json --node n1", { a: list(...items) });
  return JSON.parse(text).drains[0].remedy?.commands.map((words: string[]) => words.join(" "));
}

const patch = (name: string, spec: object) =>
  `patch pdb/${name} --namespace=shop --type=merge -p ${JSON.stringify({ spec })}`;
const allowing = (maxUnavailable: number) => ({ minAvailable: null, maxUnavailable });
const SCALE = "scale deployment/web --namespace=shop --replicas=2";

const LARGE = { containers: [{ name: "main", resources: { requests: { cpu: "1800m" } } }] };
const CLAIM = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
const single = [...nodes(2), ...pods("web", [1]), budget("web", { minAvailable: 1 })];
const packed = [...pods("web", [1, 1, 2, 2], {}, LARGE), budget("web", { maxUnavailable: 1 })];
const ownedBy = (apiVersion: string, kind: string) => ({
  ownerReferences: [{ apiVersion, kind, name: "db", controller: true }],
});
const crashing = (pod: Item) => ({
  ...pod,
  status: { phase: "Running", conditions: [{ type: "Ready", status: "False" }] },
});

test.each([
  ["a single replica gets a second", single, [SCALE]],
  [
    "a replica with a claim gets none",
    [...nodes(2), ...pods("web", [1], {}, CLAIM), budget("web", { minAvailable: 1 })],
    [patch("web", allowing(1))],
  ],
  [
    "a Deployment that lacks pods already gets none",
    [...single, deployment("web", 2)],
    [patch("web", allowing(2))],
  ],
  [
    "more replicas don't help a budget that allows none",
    [...nodes(2), ...pods("web", [1, 2]), budget("web", { maxUnavailable: 0 })],
    [patch("web", allowing(1))],
  ],
  ["a full cluster needs a looser budget", [...nodes(2), ...packed], [patch("web", allowing(2))]],
  [
    "a cordoned node comes first",
    [...nodes(2), { ...nodes(3)[2], spec: { unschedulable: true } }, ...packed],
    ["uncordon node/n3"],
  ],
  [
    "crashing pods may be evicted",
    [...nodes(2), ...pods("web", [1, 2]).map(crashing), budget("web", { minAvailable: 1 })],
    [patch("web", { unhealthyPodEvictionPolicy: "AlwaysAllow" })],
  ],
  [
    "pods without a scale need minAvailable",
    [
      ...nodes(2),
      ...pods("db", [1, 2], { ownerReferences: [] }),
      budget("db", { maxUnavailable: 1 }),
    ],
    [patch("db", { minAvailable: 1, maxUnavailable: null })],
  ],
  [
    "each blocker gets its command",
    [
      ...single,
      ...pods("db", [1, 2]),
      budget("db", { maxUnavailable: 1 }),
      budget("db", { maxUnavailable: 1 }, { name: "old" }),
    ],
    ["delete pdb/db --namespace=shop", SCALE],
  ],
  [
    "a drain that a finalizer would still hold gets none",
    [...single, ...pods("job", [1], { finalizers: ["example.com/keep"] })],
    undefined,
  ],
  [
    "an operator's budget is left alone",
    [
      ...nodes(2),
      ...pods("mon", [1]),
      budget("mon", { minAvailable: 1 }, ownedBy("ceph.rook.io/v1", "CephCluster")),
    ],
    undefined,
  ],
])("%s", async (_, items, commands) => {
  expect(await commandsFor(...items)).toEqual(commands);
});

test("a command is quoted for a shell, and its price is named", async () => {
  const { text } = await plan("drain --node n1", { a: list(...nodes(2), ...packed) });
  expect(text).toContain(`-p '{"spec":{"minAvailable":null,"maxUnavailable":2}}'`);
  expect(text).toContain("the simulated drain ends, but leaves 2 pods without a place");
});
