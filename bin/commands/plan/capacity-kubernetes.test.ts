import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { CapacityForecast } from "../../../core/operate/capacity/index.js";
import { budget, type Item, list, nodes, plan, pods } from "./testing/cluster.js";

const HOSTNAME = "kubernetes.io/hostname";
const ZONE = "topology.kubernetes.io/zone";
const MEMBER = { "node-role.kubernetes.io/control-plane": "" };

const hosts = (count: number, labels: (i: number) => object = () => ({})): Item[] =>
  nodes(count).map((node, i) => ({
    ...node,
    metadata: { name: `n${i + 1}`, labels: { [HOSTNAME]: `n${i + 1}`, ...labels(i) } },
  }));
const cores = (cpu: number): object => ({
  containers: [{ name: "main", resources: { requests: { cpu } } }],
});
const ownedBy = (kind: string): object => ({
  ownerReferences: [{ kind, name: "db", controller: true }],
});
const terms = [{ topologyKey: HOSTNAME, labelSelector: { matchLabels: { app: "web" } } }];
const APART = {
  affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
};

/** One pod, whose ReplicaSet has these fields in its template. */
const templated = (spec: object): Item[] => [
  ...pods("web", [1], { labels: {}, ...ownedBy("ReplicaSet") }),
  {
    kind: "ReplicaSet",
    metadata: { name: "db", namespace: "shop" },
    spec: { template: { spec: { ...cores(1), ...spec } } },
  },
];

const text = async (flags: string, ...items: readonly Item[][]): Promise<string> =>
  (await plan(`capacity ${flags}`, { a: list(...items.flat()) })).text;
const json = async (flags: string, ...items: readonly Item[][]): Promise<CapacityForecast> =>
  JSON.parse(await text(`--json ${flags}`.trim(), ...items));
const worstLoss = async (domain: string, ...items: readonly Item[][]) =>
  (await json(`--lose ${domain}`, ...items)).losses[0]?.losses[0];

describe("a loss is a failure", () => {
  test.each([
    ["a StatefulSet", pods("db", [1], ownedBy("StatefulSet")), ["stays-down", "terminating"]],
    [
      "a tolerating pod",
      pods("web", [1], {}, { tolerations: [{ operator: "Exists" }] }),
      ["stays-down", "tolerates"],
    ],
    ["a template with a node", templated({ nodeName: "n1" }), ["stays-down", "no-place"]],
    ["replicas on one node", pods("web", [1, 1]), ["down-for-a-time", undefined]],
    ["one replica on each node", pods("web", [1, 2, 3], {}, APART), ["runs-short", "no-place"]],
    ["replicas that can move", pods("web", [1, 2]), []],
    ["a DaemonSet", pods("db", [1], ownedBy("DaemonSet")), []],
    [
      "a catalog",
      pods("olm", [1], { ownerReferences: [], labels: { "olm.catalogSource": "a" } }),
      [],
    ],
  ])("of %s", async (_, items, expected) => {
    const loss = await worstLoss("host", hosts(3), items);
    expect(loss?.workloads?.flatMap(({ cause, fate }) => [fate, cause])).toEqual(expected);
    expect(loss?.gone).toEqual([]);
  });

  test("the answer has the workloads and the quorum", async () => {
    const items = [...pods("db", [1], ownedBy("StatefulSet")), ...pods("web", [2])];
    expect(
      await text(
        "--lose host",
        hosts(3, () => MEMBER),
        items,
      ),
    ).toMatch(
      /^Failed \(stays-down\).*\n.*n1 cannot be lost.*\n {2}change +host n1: StatefulSet shop\/db stays down.*\n.*\n {2}accept +host n2: Deployment shop\/web is down for a time\n/,
    );
    expect(
      await text(
        "--lose host",
        hosts(2, () => MEMBER),
        pods("web", [2]),
      ),
    ).toMatch(
      /^Failed \(quorum, stays-down\).*change +any host: etcd loses its quorum.*host n2: Deployment shop\/web stays down/s,
    );
  });

  test("either of two workloads may stay down if there is room for one", async () => {
    const items = ["a", "b"].map((app) => pods(app, [1], {}, cores(2)));
    const loss = await worstLoss(
      "host",
      hosts(2),
      ...items,
      pods("db", [2], ownedBy("DaemonSet"), cores(2)),
    );
    expect(loss?.workloads?.map(({ fate }) => fate)).toEqual(["may-stay-down", "may-stay-down"]);
  });

  test("nothing is evicted if most of a small zone is down", async () => {
    const loss = await worstLoss(
      "rack",
      hosts(5, (i) => ({ rack: i < 3 ? "a" : "b" })),
      pods("web", [1]),
    );
    expect(loss?.workloads).toMatchObject([{ fate: "stays-down", cause: "no-eviction" }]);
  });

  test("a pool replaces a lost host, but not in a lost zone", async () => {
    const items = [
      hosts(2, (i) => ({ [ZONE]: `z${i}`, "karpenter.sh/nodepool": "default" })),
      [
        {
          apiVersion: "karpenter.sh/v1",
          kind: "NodePool",
          metadata: { name: "default" },
          spec: {},
        },
      ],
      pods("web", [1], {}, { nodeSelector: { [ZONE]: "z0" } }),
    ];
    expect((await worstLoss("host", ...items))?.workloads).toMatchObject([
      { fate: "down-for-a-time" },
    ]);
    expect((await worstLoss("zone", ...items))?.workloads).toMatchObject([{ fate: "stays-down" }]);
  });
});

describe("an update is a drain", () => {
  test("a replica may wait for its own node, but its budget allows only one", async () => {
    const items = [
      ...pods("web", [1, 2, 3], {}, { ...APART, ...cores(3) }),
      budget("web", { maxUnavailable: 1 }),
    ];
    expect(await text("--down 1", hosts(3), items)).toMatch(
      /^Passed.*\nA rolling update may take 1 host at once\n/,
    );
    expect((await json("--down 2", hosts(3), items)).rolling).toMatchObject({
      most: 1,
      worst: { harm: "hangs" },
    });
  });

  test.each([{ nodeName: "n1" }, { nodeSelector: { [HOSTNAME]: "n1" } }])(
    "the host of the only replica with %j is named",
    async (spec) => {
      expect(await text("--down 1", hosts(3), templated(spec))).toMatch(
        /^Failed \(update\).*\nA rolling update cannot take n1: ReplicaSet shop\/db would be down.*2 of the other hosts can be down at once/s,
      );
    },
  );

  test("hosts with few large pods are tried together", async () => {
    const large = pods("large", [1, 3], {}, cores(3));
    const small = pods("small", [2, 2, 4, 4], {}, cores(0.75));
    const { rolling } = await json("--down 2", hosts(5), large, small);
    expect(rolling).toMatchObject({ most: 1, worst: { hosts: ["n1", "n3"], harm: "no-place" } });
  });
});

test("the lower bound is never above the hosts that are enough", async () => {
  const pod = fc.record({ node: fc.integer({ min: 1, max: 4 }), cpu: fc.nat(3) });
  const limits = nodes(4).map(({ metadata }) => ({
    kind: "CSINode",
    metadata,
    spec: { drivers: [{ name: "disk", allocatable: { count: 3 } }] },
  }));
  const property = fc.property(fc.array(pod, { minLength: 1 }), async (all) => {
    const items = all.map(({ cpu, node }, i): Item[] => {
      const name = `app${i}`;
      const volumes = [{ persistentVolumeClaim: { claimName: name } }];
      return [
        ...pods(name, [node], {}, { ...cores(cpu), volumes }),
        {
          kind: "PersistentVolumeClaim",
          metadata: { name, namespace: "shop" },
          spec: { volumeName: name },
        },
        { kind: "PersistentVolume", metadata: { name }, spec: { csi: { driver: "disk" } } },
      ];
    });
    const { fewest } = await json("", hosts(4), limits, ...items);
    expect(fewest.bound).toBeGreaterThan(0);
    expect(fewest.bound).toBeLessThanOrEqual(fewest.hosts);
  });
  await fc.assert(property, { numRuns: 20 });
});

test("the loss of the only node blames neither labels nor resources", async () => {
  const { losses } = await json("--lose host", hosts(1), pods("web", [1]));
  expect(losses[0]?.losses[0]?.unplaced.reasons).toMatchObject([
    { reason: { refusal: "no node is ready" } },
  ]);
});
