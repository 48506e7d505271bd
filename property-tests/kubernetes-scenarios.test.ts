import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { readInventory } from "../adapters/inventory/index.js";
import { DAY, HOUR, MINUTE } from "../core/kernel/index.js";
import { CONTROLLER_NAMES } from "../core/models/drain-controller/index.js";
import { judge } from "../sim/index.js";
import { counterfactual, scenarioFromJson } from "../sim/scenario/index.js";
import { problemsOf, scenarioOf } from "../sim/scenario/testing.js";
import { scenarioFromCluster } from "../sim/twin/index.js";
import { storyOf } from "../viz/analysis/incident/index.js";
import { facts, type Timeline } from "../viz/analysis/timeline/index.js";
import { healthOf } from "../viz/report/health.js";
import { logOf } from "./causes/judge.js";

const WEB = "web: { replicas: 3, budget: { max_unavailable: 1 } }";

const cluster = (kubernetes: string, more = "duration: 90m") => `orrery: 1
name: nodes
hosts: [{ group: node, count: 3, os: { version: 1.0.0, family: flatcar } }]
releases: [{ version: 1.0.0 }, { version: 2.0.0 }]
update: { version: 2.0.0, first_check: 2m..3m }
kubernetes: { period: 1m, ${kubernetes} }
${more}`;

const withEtcd = (more: string) => `orrery: 1
name: with-etcd
duration: 3h
quiet_time: skip
hosts:
  - group: etcd
    count: 1
    address: 10.3.0.1
    os: { version: 2.0.0 }
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          initial-cluster: etcd-1=http://10.3.0.1:2380
          initial-advertise-peer-urls: http://$private_ipv4:2380
        units: [{ name: etcd2.service, command: start }]
  - { group: node, count: 2, os: { version: 1.0.0 } }
releases: [{ version: 1.0.0 }, { version: 2.0.0 }]
update: { version: 2.0.0, first_check: 5m..6m }
kubernetes: { nodes: node, period: 1m, workloads: { ${WEB} }, ${more}`;

const all = (log: Timeline, kind: string) => [...facts(log, [kind])];
const violated = (log: Timeline) =>
  all(log, "invariant.violated").map(({ data }) => data.invariant);
const updated = (log: Timeline) => all(log, "host.up").filter(({ data }) => data.boot === 2).length;

test.each([
  ["blocked-drain", "drain-blocked", /default\/db-\d blocks the drain .* never allows an eviction/],
  ["lock-outlives-node", "stale-reboot-lock", /old holds the reboot lock .* hangs at boot/],
])("%s is explained, and its fix works", (name, cause, sentence) => {
  const text = readFileSync(`scenarios/kubernetes/${name}.yaml`, "utf8");
  const story = storyOf(logOf(text, 1));
  expect(story.rootCause.kind).toBe(cause);
  expect(story.sentence).toMatch(sentence);
  const scenario = scenarioOf(text);
  for (const each of [scenario, counterfactual(scenario) ?? scenario]) {
    expect(judge({ scenario: each, seed: 2 })).toMatchObject({ broken: [], crash: null });
  }
});

test.each(CONTROLLER_NAMES)("%s reboots each node once, after its drain", (controller) => {
  const log = logOf(cluster(`controller: ${controller}, workloads: { ${WEB} }`), 1);
  const kinds = ["kubernetes.drain-finished", "host.rebooting", "kubernetes.uncordoned"];
  expect([...facts(log, kinds)].map(({ kind }) => kind)).toEqual([...kinds, ...kinds, ...kinds]);
  expect([updated(log), violated(log), all(log, "kubernetes.workload-down")]).toEqual([3, [], []]);
});

test.each([
  ["no-place", "web: { replicas: 6, cpu: 2, budget: { max_unavailable: 1 } }"],
  ["unready-pods", "web: { replicas: 3, failing: 1, budget: { min_available: 2 } }"],
  ["no-controller", "web: { kind: pod }"],
])("a drain that kured tries again and again is stuck: %s", (cause, workload) => {
  const settings = `stuck_after: 30m, drain: { timeout: 5m, force: false }, workloads: { ${workload} }`;
  const log = logOf(cluster(settings), 1);
  expect(all(log, "kubernetes.drain-blocked").map(({ data }) => data.cause)).toContain(cause);
  expect(violated(log)).toContain("drain-finishes");
  const { rootCause, sentence, because, steps } = storyOf(log);
  expect(rootCause.kind).toBe("drain-blocked");
  expect(sentence).toMatch(/^the drain of \S+ has been stuck/);
  expect(sentence).toContain(`, because ${because}`);
  expect(steps.find(({ role }) => role === "loss")?.text).toContain("(invariant drain-finishes)");
});

test.each([
  ["stuck_after: 2m", "8m", "unhealthy"],
  ["stuck_after: 1h", "8m", "healthy"],
  ["stuck_after: 1h", "20m", "unhealthy"],
  ["stuck_after: 2m, drain: { timeout: 6m, then: reboot }", "25m", "recovered"],
])("with a blocked drain and %s, the cluster after %s is %s", (settings, duration, state) => {
  const db = "db: { kind: statefulset, budget: { min_available: 1 } }";
  const text = cluster(`${settings}, workloads: { ${db} }`, `duration: ${duration}`);
  expect(healthOf(logOf(text.replace("count: 3", "count: 1"), 1)).state).toBe(state);
});

test("a reboot after a drain's timeout takes down the pod that its budget protects", () => {
  const db = "db: { kind: statefulset, budget: { min_available: 1 } }";
  const log = logOf(cluster(`drain: { timeout: 5m, then: reboot }, workloads: { ${db} }`), 1);
  expect([updated(log), violated(log)]).toEqual([3, []]);
  expect(all(log, "kubernetes.workload-down")).toHaveLength(1);
  expect(all(log, "kubernetes.workload-up")).toHaveLength(1);
});

test("nodes wait for the day and the time zone of their window", () => {
  // The run begins on a Wednesday.
  const window = "days: thu, window_start: '02:00', timezone: Europe/Berlin";
  const [first] = all(logOf(cluster(window, "duration: 26h"), 1), "kubernetes.lock-taken");
  expect(Math.floor((first?.at ?? 0) / MINUTE) * MINUTE).toBe(DAY + HOUR);
});

test("nothing is drained without etcd's quorum, and the outage doesn't move the window", () => {
  const outage = "timeline: [{ at: 2m, do: power-off, hosts: etcd }";
  const stuck = logOf(withEtcd(`}\n${outage}]`), 1);
  expect(all(stuck, "kubernetes.lock-taken")).toEqual([]);
  expect(all(stuck, "kubernetes.api-down")).toHaveLength(1);
  const back = `window_start: '02:00' }\n${outage}, { at: 1h, do: power-on, hosts: etcd }]`;
  const log = logOf(withEtcd(back), 1);
  const [first] = all(log, "kubernetes.lock-taken");
  expect(Math.floor((first?.at ?? 0) / MINUTE)).toBe(120);
  expect(all(log, "kubernetes.lock-released")).toHaveLength(2);
});

test("etcd sleeps while nodes are drained, and misses nothing", () => {
  const text = withEtcd("}").replace("3h", "20m");
  const log = logOf(text, 1);
  expect(all(log, "kubernetes.lock-released")).toHaveLength(2);
  expect(all(log, "quiet.began").length).toBeGreaterThan(0);
  expect(violated(logOf(text.replace("skip", "audit"), 1))).toEqual([]);
});

test("a node that is cut off from etcd is NotReady, and gets no lock until it is back", () => {
  const fault = "faults: { plan: [{ at: 3m, for: 10m, kind: partition, isolate: node-1 }] }";
  const log = logOf(withEtcd(`}\n${fault}`), 1);
  const [lost] = all(log, "kubernetes.node-not-ready");
  expect(lost).toMatchObject({ host: "node-1", at: 3 * MINUTE + 50_000_000 });
  expect(all(log, "kubernetes.lock-taken").map(({ host }) => host)).toEqual(["node-2", "node-1"]);
});

test("a scenario from an inventory keeps its pods, also in the header of a log", () => {
  const status = { allocatable: { cpu: "2", memory: "4Gi", pods: "110" } };
  const items = [
    ...["a", "b"].map((name) => ({ kind: "Node", metadata: { name }, status })),
    {
      kind: "Pod",
      metadata: { name: "debug", namespace: "ops" },
      spec: { nodeName: "b", containers: [{ name: "sh" }] },
      status: { phase: "Running" },
    },
  ].map((item) => ({ apiVersion: "v1", ...item }));
  const read = readInventory(JSON.stringify({ kind: "List", items }), { file: "cluster.json" });
  if (!read.ok || read.value.kubernetes === undefined) throw new Error("no cluster");
  const options = { source: "x", file: "s.json", doubts: [], duration: 3 * HOUR };
  const written = scenarioFromCluster(read.value.kubernetes, { ...options, controller: "fluo" });
  const scenario = scenarioOf(written.scenario, { "s.json": written.snapshot });
  expect(judge({ scenario, seed: 1 }).broken).toEqual(["drain-finishes"]);
  const stored = scenarioFromJson(JSON.parse(JSON.stringify(scenario)), "log");
  expect(stored.ok && stored.value.kubernetes).toEqual(scenario.kubernetes);
});

test.each([
  ["workloads: { a: { budget: {} } }", "an empty budget"],
  ["workloads: { a: { replicas: 20000 } }", "20000 pods"],
  ["nodes: node-1, workloads: { a: { hosts: node-2 } }", "hosts that are no nodes"],
  ["snapshot: s.json", "a file of another kind"],
])("%s is refused at its line", (written, found) => {
  const problems = problemsOf(cluster(written), { "s.json": "{}" });
  expect(problems).toMatchObject([{ found, position: { line: 6 } }]);
});
