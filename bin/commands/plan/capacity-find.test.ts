import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { CapacityForecast } from "../../../core/operate/capacity/index.js";
import { accept } from "../../terminal/refuse.js";
import { readQuestion } from "./capacity-answer.js";
import { budget, type Item, list, plan, pods } from "./testing/cluster.js";
import {
  breaksInPart,
  compareWithExhaustive,
  inventoryOf,
  passes,
} from "./testing/exhaustive-search.js";
import {
  generatedCluster,
  type Machine,
  nodeOf,
  pricesText,
  requesting,
} from "./testing/generated-clusters.js";

const ZONE = "topology.kubernetes.io/zone";
const SMALL: Machine = { type: "small", cpu: 4, memory: 16, price: 1 };
const LARGE: Machine = { type: "large", cpu: 16, memory: 64, price: 1.1 };

const folder = mkdtempSync(join(tmpdir(), "orrery-prices-"));
afterAll(() => rmSync(folder, { recursive: true }));

function pricesFlag(text: string): string {
  writeFileSync(join(folder, "prices.csv"), text);
  return `--prices ${join(folder, "prices.csv")}`;
}

/** One small node for each letter, in the zone of that name. */
const nodesIn = (zones: string, labels: object = {}): Item[] =>
  [...zones].map((zone, i) => nodeOf(`n${i + 1}`, SMALL, { [ZONE]: zone, ...labels }));

/** Pods of three cores, so that a small node takes one. */
const web = (on: readonly number[], spec: object = {}): Item[] =>
  pods("web", on, {}, { ...requesting(3, 1), ...spec });

const STATEFUL = { ownerReferences: [{ kind: "StatefulSet", name: "db", controller: true }] };

type Answer = CapacityForecast &
  Required<Pick<CapacityForecast, "found">> & { readonly code: number };

async function find(flags: string, ...items: readonly Item[][]): Promise<Answer> {
  const { code, text } = await plan(`capacity --json --find nodes ${flags}`.trim(), {
    a: list(...items.flat()),
  });
  return { ...JSON.parse(text), code };
}

const nodesOf = ({ found }: Answer): string[] =>
  found.pools.map(({ after }) => `${after.nodes} ${after.type.name}`);

test.each([
  ["the loss of a host", "", "aaaaaaaa", "5 small"],
  ["an update of three at once", "--down 3", "aaaaaaaa", "7 small"],
  ["the loss of a zone", "--lose zone", "abab", "4,4 small"],
  ["further pods", "--fit cpu=3 --require fit=20", "aaaa", "25 small"],
  ["a limit that allows some harm", "--down 0 --require unplaced=1", "aaaaaaaa", "4 small"],
])("four pods get just enough nodes for %s", async (_, flags, zones, expected) => {
  const answer = await find(flags, nodesIn(zones), web([1, 2, 3, 4]));
  expect([nodesOf(answer), answer.code]).toEqual([[expected], 0]);
});

test("the answer names each pool, and what was checked", async () => {
  const hosts = [..."aaaabbbb"].map((zone, i) =>
    nodeOf(`n${i + 1}`, SMALL, {
      [ZONE]: `eu-1${zone}`,
      "eks.amazonaws.com/nodegroup": `apps-${zone}`,
    }),
  );
  const { text } = await plan("capacity --find nodes --lose zone", {
    a: list(...hosts, ...web([1, 5])),
  });
  expect(text.split("\n").slice(1, 4)).toEqual([
    "That takes 4 nodes with 16 cores, in place of today's 8 with 32 (50 % less)",
    "  pool        apps: 4 × small in place of 8 (2 in each zone)",
    expect.stringContaining("the loss of any zone, an update of 1 node at a time"),
  ]);
});

const KARPENTER = { "karpenter.sh/nodepool": "default" };
const NODE_POOL: Item = {
  apiVersion: "karpenter.sh/v1",
  kind: "NodePool",
  metadata: { name: "default" },
  spec: {},
};

test("the printed command repeats the forecast, in which no autoscaler helps", async () => {
  const items = [...nodesIn("ababab", KARPENTER), NODE_POOL, ...web([1, 2, 3, 4, 5])];
  const answer = await find(
    `--lose zone --require outages=1 ${pricesFlag(pricesText([SMALL, LARGE]))}`,
    items,
  );
  const { code: _, found, ...forecast } = answer;
  expect(nodesOf(answer)).toEqual(["1,1 large"]);
  const words = found.command
    .replace(/.* plan capacity /, "")
    .replaceAll("'", "")
    .split(" ");
  const flags = words.filter((word) => !word.startsWith("/")).join(" ");
  expect(flags).toMatch(
    /^--require outages=1 --lose zone --down 1 --fixed-pools --without pool=default --add /,
  );
  expect(JSON.parse((await plan(`capacity --json ${flags}`, { a: list(...items) })).text)).toEqual(
    forecast,
  );
});

test("a pool that could grow still gets a spare node", async () => {
  const items = [...nodesIn("aa", KARPENTER), NODE_POOL, ...web([1, 2])];
  expect(nodesOf(await find("", items))).toEqual(["3 small"]);
  const codes: number[] = [];
  for (const flag of ["", " --fixed-pools"])
    codes.push((await plan(`capacity --lose host${flag}`, { a: list(...items) })).code);
  expect(codes).toEqual([0, 1]);
});

test("harm that no node mends fails the plan, and hides no other harm", async () => {
  const db = pods("db", [1], STATEFUL);
  const flags = "--down 0 --require unplaced=9";
  const answer = await find(
    flags,
    nodesIn("aaaaa"),
    db,
    pods("api", [2], {}, requesting(3, 1)),
    web([3]),
  );
  expect([nodesOf(answer), answer.found.unmended, answer.code]).toEqual([
    ["3 small"],
    ["stays-down"],
    1,
  ]);
});

test("a budget that blocks every drain hides no lack of room", async () => {
  const blocked = [...pods("old", [1]), budget("old", { maxUnavailable: 0 })];
  const answer = await find("--down 2", nodesIn("aaaaaaaa"), blocked, web([2, 3, 4]));
  expect([nodesOf(answer), answer.found.unmended]).toEqual([["5 small"], ["update"]]);
});

test("pods that their spread keeps from moving hide no lack of room", async () => {
  const spread = {
    maxSkew: 1,
    topologyKey: ZONE,
    whenUnsatisfiable: "DoNotSchedule",
    labelSelector: { matchLabels: { app: "even" } },
  };
  const even = pods("even", [1, 2, 1, 2], {}, { topologySpreadConstraints: [spread] });
  const answer = await find(
    "--lose zone --require unplaced=0",
    nodesIn("abababab"),
    even,
    web([3, 4, 5]),
  );
  expect([nodesOf(answer), answer.found.unmended]).toEqual([["3,3 small"], ["unplaced"]]);
});

test("a doubt makes the answer unknown", async () => {
  const answer = await find("", nodesIn("aaaaa"), web([1, 2], { schedulerName: "other" }));
  expect([nodesOf(answer), answer.code]).toEqual([["3 small"], 3]);
});

test("the memory in use counts", async () => {
  const usage = [0, 1, 2].map((i) => ({
    apiVersion: "metrics.k8s.io/v1beta1",
    kind: "PodMetrics",
    metadata: { name: `app-${i}`, namespace: "shop" },
    containers: [{ name: "main", usage: { memory: "10Gi" } }],
  }));
  const items = [...nodesIn("aaaaaa"), ...pods("app", [1, 2, 3])];
  expect([nodesOf(await find("", items)), nodesOf(await find("", items, usage))]).toEqual([
    ["2 small"],
    ["4 small"],
  ]);
});

test("the node of a pod that cannot leave is the last to go", async () => {
  const tied = pods("tied", [5], {}, { nodeSelector: { "kubernetes.io/hostname": "n5" } });
  const { resize } = await find("", nodesIn("aaaaa"), tied, pods("app", [1, 2, 3, 4]));
  expect(resize?.removed).toEqual(["n2", "n3", "n4"]);
});

test("nodes are added for a large pod that has room only until the next deploy", async () => {
  const small = pods("api", [2, 2, 2, 2, 3, 3, 3, 3], {}, requesting(1, 1));
  const answer = await find("--down 0", nodesIn("aaaa"), web([1]), small);
  expect([nodesOf(answer), answer.found.spare, answer.code]).toEqual([["6 small"], 8, 0]);
});

test("the answer is unknown if a deploy leaves a pod no room on twice the nodes", async () => {
  const small = pods("api", Array(30).fill(2), {}, requesting(0.1, 0.1));
  const large = pods("big", [1], {}, requesting(4, 1));
  const answer = await find("--down 0", nodesIn("aaa"), large, small);
  expect([nodesOf(answer), answer.code]).toEqual([["3 small"], 3]);
  expect(answer.doubts).toEqual([expect.stringContaining("after a deploy")]);
});

test("a host is added if the count holds only when the emptiest hosts go", async () => {
  // If the empty hosts go, one stays empty for the large pod. Otherwise the small pods may take half of each.
  const table = "name,cpu,host\nbig,4,a\np,2,b\nq,2,b\nr,2,c\ns,2,c";
  writeFileSync(join(folder, "placed.csv"), table);
  const { text } = await plan(
    `capacity --find nodes --down 0 --packing random --json --workload ${join(folder, "placed.csv")}`,
    { "a.csv": "name,cpu\na,4\nb,4\nc,4\nd,4\ne,4\nf,4\ng,4\nh,4" },
  );
  expect(JSON.parse(text).found).toMatchObject({ cost: { after: 20 }, spare: 4 });
});

test("members of etcd and zones are kept", async () => {
  const members = nodesIn("aaaaa", { "node-role.kubernetes.io/control-plane": "" });
  expect(nodesOf(await find("", members, web([1])))).toEqual(["5 small"]);
  expect(nodesOf(await find("", nodesIn("aabbcc"), web([1])))).toEqual(["1,1,1 small"]);
});

test("a pending pod gets a type that is large enough", async () => {
  const [pod] = pods("big", [1], {}, { ...requesting(10, 1), nodeName: undefined });
  const items = [...nodesIn("aa"), { ...(pod as Item), status: { phase: "Pending" } }];
  const answer = await find(pricesFlag(pricesText([SMALL, LARGE])), items);
  expect([nodesOf(answer), answer.code]).toEqual([["2 large"], 0]);
});

test.each([
  [
    "a pod selects the type",
    { nodeSelector: { "node.kubernetes.io/instance-type": "small" } },
    "amd64",
  ],
  ["the other type has another CPU", {}, "arm64"],
])("a pool keeps its type if %s", async (_, spec, arch) => {
  const prices = `type,cpu,memory_gib,price,arch\nsmall,4,16,1,amd64\nlarge,16,64,1.1,${arch}`;
  const answer = await find(pricesFlag(prices), nodesIn("aaaaa"), web([1, 2, 3, 4], spec));
  expect([nodesOf(answer), answer.found.untried]).toEqual([["5 small"], ["large"]]);
});

test("a new type loses to the kubelet what the present one does", async () => {
  const prices = pricesText([
    { ...SMALL, cpu: 5, memory: 20 },
    { ...LARGE, cpu: 20, memory: 40 },
  ]);
  const { found } = await find(pricesFlag(prices), nodesIn("aaaaa"), web([1, 2, 3, 4]));
  expect(found.pools[0]?.after.type).toMatchObject({
    isEstimated: true,
    size: { cpu: 16_000, memory: 32 * 2 ** 30, pods: 110 },
  });
});

test("the hosts of a table are found too", async () => {
  writeFileSync(join(folder, "pods.csv"), "name,replicas,cpu\nweb,2,3");
  const hosts = "name,cpu\na,4\nb,4\nc,4\nd,4\ne,4";
  const { code, text } = await plan(
    `capacity --find nodes --workload ${join(folder, "pods.csv")}`,
    { "a.csv": hosts },
  );
  expect([code, text]).toEqual([0, expect.stringContaining("3 × cpu=4 in place of 5")]);
});

test.each([1, 2, 3, 4, 5, 6])(
  "the nodes for the generated cluster %i hold, and no cheaper ones do",
  (seed) => {
    const { cheapest, found, holds } = compareWithExhaustive(generatedCluster(seed));
    expect(holds).toBe(true);
    expect(found).toBeLessThanOrEqual(cheapest * 1.05);
  },
);

test("a forecast never passes if one of its parts is broken", () => {
  const broken = Array.from({ length: 30 }, (_, seed) => generatedCluster(seed)).flatMap(
    (cluster) => {
      const inventory = inventoryOf(cluster);
      const question = accept(readQuestion(inventory, cluster.flags));
      return breaksInPart(inventory, question) ? [passes(inventory, question)] : [];
    },
  );
  expect(broken.length).toBeGreaterThan(10);
  expect(broken).not.toContain(true);
});
