import { expect, test } from "vitest";
import { capacityForecast } from "./capacity-forecast.js";
import type { CapacityQuestion } from "./forecast.js";
import type { Inventory } from "./inventory.js";
import { host, inventory, NO_RULES, pod, pods } from "./testing/inventory.js";

const NOTHING: CapacityQuestion = {
  fit: null,
  lose: [],
  down: null,
  packing: "best-fit",
  seed: 1,
};

const ask = (cluster: Inventory, question: Partial<CapacityQuestion> = {}) =>
  capacityForecast(cluster, { ...NOTHING, ...question });

test("the cluster of cluster-capacity's README has room for 52 pods, 13 on each host, and CPU limits them", () => {
  const resources = [
    { name: "cpu", unit: "milli" },
    { name: "memory", unit: "bytes" },
  ] as const;
  const hosts = ["a", "b", "c", "d"].map((name) =>
    host(name, { capacity: [2_000, 4_000_000_000] }),
  );
  const size = { cpu: 150, memory: 100 * 2 ** 20 };
  const { fit } = ask(inventory(hosts, [], { resources }), { fit: size });
  expect(fit).toMatchObject({ pods: 52, spread: [{ pods: 13, hosts: 4 }] });
  expect(fit?.limits).toEqual([{ resource: "cpu", hosts: 4, otherwise: 152 }]);
});

test("cordoned and tainted hosts take no more pods", () => {
  const taint = { key: "dedicated", value: "db", effect: "NoSchedule" } as const;
  const hosts = [host("a"), host("b", { isOpen: false }), host("c", { taints: [taint] })];
  expect(ask(inventory(hosts), { fit: { cpu: 1_000 } }).fit).toMatchObject({ pods: 4, closed: 2 });
});

test("a part of a GPU fits only where one GPU has it free", () => {
  const shared = host("a", { capacity: [4_000, 2_000], gpus: [1_000, 1_000] });
  const used = pods(2, 0, { requests: [0, 600] });
  const { fit } = ask(inventory([shared], used), { fit: { gpu: 500 } });
  expect(fit?.pods).toBe(0);
  expect(ask(inventory([shared], used), { fit: { gpu: 400 } }).fit?.pods).toBe(2);
});

test("a GPU that can't be shared is used up by a part", () => {
  const whole = host("a", { capacity: [4_000, 2_000] });
  expect(ask(inventory([whole]), { fit: { gpu: 500 } }).fit?.pods).toBe(2);
});

test("the worst host to lose is first, with the pods that have no place then", () => {
  const hosts = [host("a"), host("b"), host("c")];
  const cluster = inventory(hosts, [...pods(1, 0), ...pods(4, 1), ...pods(4, 2)]);
  const [{ losses = [] } = {}] = ask(cluster, { lose: ["host"] }).losses;
  expect(losses.map(({ name, unplaced }) => [name, unplaced.pods.length])).toEqual([
    ["b", 1],
    ["c", 1],
    ["a", 1],
  ]);
  expect(losses[0]?.unplaced.reasons).toEqual([
    { reason: { kind: "resource", resource: "cpu" }, pods: 1 },
  ]);
});

test("pods that are bound to a lost host need no other place", () => {
  const cluster = inventory(
    [host("a"), host("b")],
    [...pods(4, 0, { isBound: true }), ...pods(4, 1)],
  );
  const [{ losses = [] } = {}] = ask(cluster, { lose: ["host"] }).losses;
  expect(losses.find(({ name }) => name === "a")).toMatchObject({ moved: 0 });
  expect(losses.find(({ name }) => name === "b")?.unplaced.pods).toHaveLength(4);
});

test("a pod moves only to a host with its labels and without taints that it doesn't tolerate", () => {
  const ssd = { labels: { disk: "ssd" } };
  const taints = [{ key: "team", value: "x", effect: "NoExecute" }] as const;
  const hosts = [host("a", ssd), host("b"), host("c", { ...ssd, taints })];
  const labels = [{ key: "disk", values: ["ssd"] }];
  const picky = pod("picky", 0, { rules: { ...NO_RULES, labels } });
  const tolerates = [{ key: "team", value: "x", effect: null }];
  const tolerant = pod("tolerant", 0, { rules: { ...NO_RULES, labels, tolerates } });
  const [{ losses = [] } = {}] = ask(inventory(hosts, [picky, tolerant]), {
    lose: ["host"],
  }).losses;
  expect(losses[0]?.unplaced).toEqual({
    pods: ["picky"],
    reasons: [{ reason: { kind: "rules" }, pods: 1 }],
  });
});

test("members of a set that stay apart need as many zones as they are", () => {
  const hosts = ["x", "y", "z", "z"].map((zone, i) => host(`h${i}`, { zone }));
  const rules = { ...NO_RULES, apart: [{ set: "db", domain: "zone" }] } as const;
  const members = [0, 1, 2].map((on) => pod(`db-${on}`, on, { rules }));
  const forecast = ask(inventory(hosts, members), { lose: ["host", "zone"] });
  const unplaced = forecast.losses.map(({ losses }) =>
    losses.map((loss) => `${loss.name}: ${loss.unplaced.pods}`),
  );
  // The zone z has another host, which may take db-2 once the first one is gone.
  expect(unplaced[0]).toEqual(["h0: db-0", "h1: db-1", "h2: ", "h3: "]);
  expect(forecast.losses[1]?.losses[0]?.unplaced.reasons[0]?.reason).toEqual({ kind: "apart" });
});

test("a rolling update takes as many hosts as the others can replace, but etcd may allow fewer", () => {
  const hosts = ["a", "b", "c", "d", "e", "f"].map((name, i) => host(name, { isMember: i < 3 }));
  const cluster = inventory(
    hosts,
    hosts.flatMap((_, i) => pods(2, i)),
  );
  const { rolling } = ask(cluster, { down: 4 });
  expect(rolling).toMatchObject({ most: 3, asked: 4, members: { count: 3, most: 1 } });
  expect(rolling?.worst.unplaced.pods).toHaveLength(4);
});

test("a budget that allows no disruption blocks the hosts of its pods", () => {
  const budgets = [{ name: "shop/db", allowed: 0 }];
  const cluster = inventory([host("a"), host("b")], [pod("db", 1, { budgets: [0] })], { budgets });
  expect(ask(cluster, { down: 1 }).rolling?.blocked).toEqual([{ budget: "shop/db", hosts: ["b"] }]);
});

test("half-empty hosts can be replaced by half of them", () => {
  const hosts = Array.from({ length: 10 }, (_, i) => host(`h${i}`));
  const cluster = inventory(
    hosts,
    hosts.flatMap((_, i) => pods(2, i)),
  );
  expect(ask(cluster).fewest).toEqual({ hosts: 5, bound: 5, resource: "cpu" });
});

test("free GPUs are stranded where the CPU is used up", () => {
  const hosts = [0, 1].map((i) =>
    host(`h${i}`, { capacity: [4_000, 2_000], gpus: [1_000, 1_000] }),
  );
  const trainer = pod("trainer", 1, { requests: [2_000, 1_000] });
  const { stranded } = ask(inventory(hosts, [...pods(4, 0), trainer]));
  expect(stranded[1]).toEqual({ resource: "gpu", capacity: 4_000, free: 3_000, stranded: 2_000 });
});

test("hosts of unknown size are named and not counted", () => {
  const cluster = inventory([host("a"), host("b", { capacity: null })]);
  const { fit, hosts, unsized } = ask(cluster, { fit: { cpu: 1_000 } });
  expect([fit?.pods, hosts.length, unsized]).toEqual([4, 1, ["b"]]);
});

test("the answer leaves no trace: losing hosts one after another gives each the same cluster", () => {
  const hosts = Array.from({ length: 8 }, (_, i) => host(`h${i}`, { rack: `r${i % 3}` }));
  const cluster = inventory(
    hosts,
    hosts.flatMap((_, i) => pods(1 + (i % 4), i)),
  );
  const alone = ask(cluster, { lose: ["host"] }).losses[0];
  const after = ask(cluster, { lose: ["rack", "host"], down: 3 }).losses[1];
  expect(after).toEqual(alone);
});
