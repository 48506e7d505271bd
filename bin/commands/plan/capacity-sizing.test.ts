import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { CapacityForecast } from "../../../core/operate/capacity/index.js";
import { budget, type Item, list, nodes, plan, pods } from "./testing/cluster.js";

/** Four cores each, n1 and n2 in zone a and n3 in zone b. */
const hosts = (labels = {}): Item[] =>
  nodes(3).map((node, i) => ({
    ...node,
    metadata: {
      name: `n${i + 1}`,
      labels: {
        "kubernetes.io/hostname": `n${i + 1}`,
        "topology.kubernetes.io/zone": "aab"[i],
        "example.com/node-pool": "apps",
        ...labels,
      },
    },
  }));
const cores = (cpu: number): object => ({
  containers: [{ name: "main", resources: { requests: { cpu } } }],
});
const ownedBy = (kind: string): object => ({
  ownerReferences: [{ kind, name: "db", controller: true }],
});
const web = pods("web", [1, 2, 3], {}, cores(2));
const CLUSTERS = {
  web: [...hosts(), ...web],
  empty: hosts(),
  members: [...hosts({ "node-role.kubernetes.io/control-plane": "" }), ...web],
  single: [...hosts(), ...pods("web", [1])],
  stateful: [...hosts(), ...pods("db", [1], ownedBy("StatefulSet"))],
  tied: [...hosts(), ...pods("web", [1], {}, { nodeSelector: { "kubernetes.io/hostname": "n1" } })],
  doubted: [
    ...hosts(),
    ...pods("web", [1, 2], {}, { schedulerName: "other" }),
    budget("web", { minAvailable: 2 }),
  ],
  strict: [...hosts(), ...web, budget("web", { maxUnavailable: 0 })],
};
const json = async (flags: string, a: string | object, name = "a"): Promise<CapacityForecast> =>
  JSON.parse((await plan(`capacity --json ${flags}`, { [name]: a })).text);

test.each([
  ["web", "--lose zone", "outages=0", "holds"],
  ["single", "--lose host", "outages=0", "BROKEN: 1 workload goes down if host n1 fails"],
  ["single", "--down 1", "outages=0", "BROKEN: 1 workload goes down during the update"],
  ["single", "--lose host", "stays-down=0", "holds"],
  ["stateful", "--lose host", "stays-down=0", "BROKEN"],
  ["stateful", "--without n1", "stays-down=0", "holds"],
  [
    "tied",
    "--without n1 --add 1",
    "stays-down=0",
    "BROKEN: 1 workload stays down with the changed hosts",
  ],
  ["web", "--lose host", "unplaced=0", "holds"],
  ["web", "--lose zone", "unplaced=0", "BROKEN: 1 pod cannot be scheduled if zone a fails"],
  ["web", "--lose zone --add 1@zone=b", "unplaced=0", "holds"],
  ["web", "--without pool=apps --add 12:cpu=1", "unplaced=0", "BROKEN: 3 pods cannot be scheduled"],
  ["web", "--lose rack", "unplaced=0", "UNKNOWN"],
  ["empty", "--lose host", "outages=0", "UNKNOWN"],
  ["doubted", "--lose host", "unplaced=0", "UNKNOWN"],
  ["doubted", "--without n1", "unplaced=0", "UNKNOWN"],
  ["members", "--lose host --down 1", "quorum", "holds"],
  ["members", "--lose zone", "quorum", "BROKEN"],
  ["members", "--down 2", "quorum", "BROKEN"],
  ["web", "--lose host", "quorum", "UNKNOWN"],
  ["web", "--fit cpu=1", "fit=6", "holds"],
  ["web", "--fit cpu=1 --lose host", "fit=3", "BROKEN: room for only 2 if host"],
  ["web", "--down 1", "update", "holds"],
  ["web", "--down 2", "update", "BROKEN"],
  ["strict", "--down 1", "update", "BROKEN"],
] as const)("%s %s --require %s: %s", async (cluster, flags, limit, result) => {
  const files = { a: list(...CLUSTERS[cluster]) };
  const others = ["quorum", "stays-down", "unplaced"].filter((name) => !limit.startsWith(name));
  const { code, text } = await plan(
    `capacity ${flags} --require ${limit} --accept ${others}`,
    files,
  );
  expect(text).toContain(`${limit}: ${result}`);
  expect(code).toBe({ holds: 0, UNKNOWN: 3 }[result as string] ?? 1);
});

test("the loss of a zone that no host has gets no other answer in its place", async () => {
  const { text } = await plan("capacity --lose zone,rack", { a: list(...nodes(3), ...web) });
  expect(text).toMatch(/^Could not tell.*\nNo answer: no host has a zone or rack\n/);
});

test("a doubt that leaves the properties open is printed once", async () => {
  const a = list(...CLUSTERS.web);
  const files = { a: { ...a, kind: "PodList", metadata: { continue: "next" } } };
  const { text } = await plan("capacity --lose host", files);
  expect(text).toMatch(/^Could not tell \(stays-down, unplaced\): .*last pages/);
  expect(text.match(/last pages/g)).toHaveLength(1);
});

test("new nodes take turns in the zones, and run the DaemonSets", async () => {
  const items = list(...CLUSTERS.web, ...pods("log", [1, 2, 3], ownedBy("DaemonSet"), cores(1)));
  const { fit, pools } = await json("--without pool=apps --add 2:cpu=16 --fit cpu=1", items);
  expect(fit?.pods).toBe(2 * 15 - 6);
  expect(pools?.map(({ capacity, pool, zone }) => [pool, zone, capacity[0]])).toEqual([
    ["apps", "a", 16_000],
    ["apps", "b", 16_000],
  ]);
});

test("the hosts of a table can be changed and lost too", async () => {
  const { fit, losses } = await json(
    "--without a --add 2:cpu=8 --fit cpu=1 --lose host",
    "name,cpu\na,4\nb,2\n",
    "a.csv",
  );
  expect([fit?.pods, ...(losses[0]?.losses.map((loss) => loss.fit?.pods) ?? [])]).toEqual([
    18, 16, 10, 10,
  ]);
});

test("the room after a loss is that of the cluster without the host", async () => {
  const places = fc.shuffledSubarray([1, 1, 1, 2, 2, 2, 3, 3, 3], { minLength: 1 });
  const property = fc.property(places, async (on) => {
    const items = list(...hosts(), ...pods("web", on, {}, cores(1)));
    const { losses } = await json("--fit cpu=1 --lose host", items);
    const { fit } = await json("--fit cpu=1 --without n1", items);
    expect(fit?.pods).toBe(Math.max(0, 8 - on.length));
    expect(losses[0]?.losses.find(({ name }) => name === "n1")?.fit?.pods).toBe(fit?.pods);
  });
  await fc.assert(property, { numRuns: 10 });
});

test("the rules of a manifest count after a loss", async () => {
  const containers = [{ name: "main", ports: [{ hostPort: 80 }] }];
  const files = {
    "new.json": { kind: "Pod", metadata: { name: "new" }, spec: { containers } },
    a: list(...CLUSTERS.web),
  };
  expect((await plan("capacity --lose host,zone --fit", files)).text).toMatch(
    /^3 more pods.*; 1 fits after the worst loss \(zone a\)/m,
  );
});

test("an unknown rollout exits with 3, unless a limit is broken", async () => {
  const files = {
    a: list(...hosts(), ...pods("web", [1, 2], { finalizers: ["example.com/keep"] })),
  };
  expect((await plan("rollout -n 2 -w 1", files)).code).toBe(3);
  expect((await plan("rollout -n 2 -w 1 --require down=3", files)).code).toBe(3);
  expect((await plan("rollout -n 2 -w 1 --require down=0", files)).code).toBe(1);
});

test("nothing else limits a fit if hosts state one resource only", async () => {
  const { fit } = await json("--fit cpu=1", "name,cpu\na,4\nb,2\n", "a.csv");
  expect(fit?.limits).toEqual([{ resource: "cpu", hosts: 2, otherwise: null }]);
});
