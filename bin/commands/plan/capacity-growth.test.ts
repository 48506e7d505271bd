import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { Growth } from "../../../core/operate/capacity/index.js";
import { type Item, list, plan, pods } from "./testing/cluster.js";
import { type Machine, nodeOf, pricesText, requesting } from "./testing/generated-clusters.js";

const ZONE = "topology.kubernetes.io/zone";
const SMALL: Machine = { type: "small", cpu: 4, memory: 16, price: 2 };

const folder = mkdtempSync(join(tmpdir(), "orrery-growth-"));
afterAll(() => rmSync(folder, { recursive: true }));

function saved(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

/** Four nodes from the number `first` on, in two zones, with replicas of one core. So it has room for 16. */
function pool(name: string, first: number, replicas: number, spec: object = {}): Item[] {
  const on = Array.from({ length: replicas }, (_, i) => first + (i % 4));
  const nodes = [..."abab"].map((zone, i) =>
    nodeOf(`n${first + i}`, SMALL, { nodepool: name, [ZONE]: zone }),
  );
  const own = { ...requesting(1, 1), nodeSelector: { nodepool: name }, ...spec };
  return [...nodes, ...pods(name, on, {}, own)];
}

const TWO_POOLS = [...pool("db", 1, 4), ...pool("web", 5, 8)];

async function grow(flags: string, items: readonly Item[]): Promise<Growth & { code: number }> {
  const { code, text } = await plan(`capacity --json --growth ${flags}`, { a: list(...items) });
  return { ...JSON.parse(text).growth, code };
}

const periodsOf = ({ pools }: Growth): (number | null)[] =>
  pools.map(({ breaks }) => breaks?.period ?? null);

test.each([
  // 4 × 1.3⁶ and 8 × 1.3³ are the first above 16.
  ["30%/quarter", [6, 3], 1],
  ["30%/quarter --lose host", [5, 2], 1],
  ["30%/quarter --down 1", [5, 2], 1],
  ["30%/quarter --lose zone", [3, 1], 1],
  ["30%/quarter --horizon 6mo", [null, null], 0],
  ["30%/quarter --growth db=0%/year", [null, 3], 1],
  ["30%/quarter --add 2@pool=web", [6, 5], 1],
  ["+30,0%/Q", [6, 3], 1],
  ["100%/year", [null, 5], 1],
  ["10%/month", [15, 8], 1],
])("--growth %s gives each pool its own period", async (flags, periods, code) => {
  const growth = await grow(flags, TWO_POOLS);
  expect([periodsOf(growth), growth.code]).toEqual([periods, code]);
});

test("a pool that is short today hides nothing about another", async () => {
  const items = [...pool("db", 1, 4), ...pool("web", 5, 14)];
  expect(periodsOf(await grow("30%/quarter --lose zone", items))).toEqual([3, 0]);
});

test("single replicas grow by the rate in sum, and don't double at once", async () => {
  const singles = [1, 2, 3, 4, 1, 2, 3, 4, 1, 2].flatMap((node, i) =>
    pods(`app${i}`, [node], {}, requesting(1, 1)),
  );
  expect(periodsOf(await grow("10%/quarter", [...pool("web", 1, 0), ...singles]))).toEqual([5]);
});

test("harm that no node mends gets no date", async () => {
  const owner = { ownerReferences: [{ kind: "StatefulSet", name: "one", controller: true }] };
  const growth = await grow("10%/quarter --horizon 1q --lose host", [
    ...pool("web", 1, 4),
    ...pods("one", [1], owner),
  ]);
  expect([periodsOf(growth), growth.doubts, growth.code]).toEqual([[null], [], 1]);
});

test("a workload whose rules allow no further replica leaves the answer open", async () => {
  const term = { topologyKey: ZONE, labelSelector: { matchLabels: { app: "web" } } };
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
  const growth = await grow("30%/quarter", pool("web", 1, 2, { affinity }));
  expect([periodsOf(growth), growth.doubts[0]?.name, growth.code]).toEqual([[null], "replicas", 3]);
});

test("a cluster in which nothing can grow gets no pass", async () => {
  const bare = pods("bare", [1], { ownerReferences: [] });
  expect((await grow("30%/quarter", [...pool("web", 1, 0), ...bare])).code).toBe(3);
});

test("an autoscaler adds nodes up to its limit", async () => {
  const nodes = [1, 2].map((i) => nodeOf(`n${i}`, SMALL, { "karpenter.sh/nodepool": "web" }));
  const limited = {
    apiVersion: "karpenter.sh/v1",
    kind: "NodePool",
    metadata: { name: "web" },
    spec: { limits: { cpu: "18" } },
  };
  const items = [...nodes, limited, ...pods("web", [1, 1, 1, 1, 2, 2, 2, 2], {}, requesting(1, 1))];
  expect(periodsOf(await grow("30%/quarter", items))).toEqual([3]);
  expect(periodsOf(await grow("30%/quarter --fixed-pools", items))).toEqual([1]);
});

test("--find nodes buys what each quarter needs with one host to spare, and the page has the prices", async () => {
  const [prices, page] = [saved("prices.csv", pricesText([SMALL])), join(folder, "page.html")];
  const flags = `30%/quarter --horizon 1y --find nodes --prices ${prices}`;
  const growth = await grow(`${flags} --html ${page}`, pool("web", 1, 8));
  // 8, 11, 14, 18 and 23 replicas
  expect([growth.costs, growth.code]).toEqual([[8, 8, 10, 12, 14], 0]);
  expect(readFileSync(page, "utf8")).toMatch(/Growth by pool.*1 × small for pool web.*14\.00/s);
  const { text } = await plan(`capacity --growth ${flags}`, { a: list(...pool("web", 1, 8)) });
  expect(text).toContain(`by ${growth.dates[1]}, for quarter 2: 5 nodes in all, 10.00`);
});

const values = [
  [1767225600, "100"],
  [1798761600, "285.6"],
];

test.each([
  ["date,cpu,memory\n2026-01-01,10,1Gi\n2027-01-01,11,2925Mi", [6, 3]],
  ["Month;Pool;CPU\n2026-01;web;1,0\n2027-01;web;2,86\n2026-01;db;9\n2027-01;db;2", [null, 3]],
  ["Time,db,web\n2026-01-01 08:00:00,100,5\n2027-01-01 08:00:00,286,5", [6, null]],
  [JSON.stringify({ data: { result: [{ metric: {}, values }] } }), [6, 3]],
])("the rate is taken from the history %j", async (text, periods) => {
  expect(periodsOf(await grow(saved("usage.txt", text), TWO_POOLS))).toEqual(periods);
});

test("a table of hosts grows too", async () => {
  const services = saved("services.csv", "service,replicas,cpu,memory\nweb,8,1,1Gi");
  const { text } = await plan(`capacity --growth 30%/quarter --workload ${services}`, {
    "hosts.csv": "name,cpu,memory\na,8,32Gi\nb,8,32Gi",
  });
  expect(text).toMatch(/^Failed \(growth\): the cluster runs out in quarter 3 /);
});
