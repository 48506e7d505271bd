import { expect, test } from "vitest";
import { longhornNodes } from "../../../adapters/inventory/kubernetes/testing/longhorn.js";
import { HOUR, MINUTE } from "../../../core/kernel/index.js";
import type { RolloutForecast } from "../../../core/operate/plan/index.js";
import { budget, list, nodes, plan, pods } from "./testing/cluster.js";

const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";
/** A Monday. */
const START = "--start 2027-01-11T09:00Z";

/** `n1` to `n3` are members of etcd. */
const cluster = (count: number, osImage: string, kubeletVersion: string, dead = "") =>
  nodes(count).map((node, i) => ({
    ...node,
    metadata: { name: `n${i + 1}`, labels: i < 3 ? { [CONTROL_PLANE]: "true" } : {} },
    status: {
      allocatable: { cpu: "4", memory: "8Gi" },
      conditions: [{ type: "Ready", status: dead === `n${i + 1}` ? "False" : "True" }],
      nodeInfo: { osImage, kubeletVersion },
    },
  }));
const talos = (count = 3, version = "v1.13.7", dead = "") =>
  cluster(count, `Talos (${version})`, "v1.34.1", dead);
const k3s = (dead = "") => cluster(5, "Ubuntu 24.04.3 LTS", "v1.33.4+k3s1", dead);

const apiVersion = "tuppr.home-operations.com/v1alpha1";
const tuppr = (spec = {}, rest = {}) => ({
  apiVersion,
  kind: "TalosUpgrade",
  metadata: { name: "talos" },
  spec: { talos: { version: "v1.13.8" }, ...spec },
  ...rest,
});
const kubernetesUpgrade = (version: string) => ({
  apiVersion,
  kind: "KubernetesUpgrade",
  metadata: { name: "kubernetes" },
  spec: { kubernetes: { version } },
});
const having = (operator: string) => ({ matchExpressions: [{ key: CONTROL_PLANE, operator }] });
const planOf = (name: string, spec: object, status?: object) => ({
  apiVersion: "upgrade.cattle.io/v1",
  kind: "Plan",
  metadata: { name, namespace: "system-upgrade" },
  spec: { concurrency: 1, upgrade: { image: "rancher/k3s-upgrade" }, ...spec },
  status,
});
const k3sPlans = (spec: object = { version: "v1.34.1+k3s1" }, status?: object) => [
  planOf("server", { ...spec, cordon: true, nodeSelector: having("Exists") }, status),
  planOf(
    "agent",
    { ...spec, nodeSelector: having("DoesNotExist"), prepare: { args: ["prepare", "server"] } },
    status,
  ),
];
const blocked = [...pods("db", [1]), budget("db", { minAvailable: 1 })];

async function forecasts(items: readonly object[], flags = ""): Promise<RolloutForecast[]> {
  const words = `rollout -n 4 -w 1 --json --require quorum ${START} ${flags}`.trim();
  return JSON.parse((await plan(words, { a: list(...items) })).text).rollouts;
}

async function forecast(items: readonly object[], flags = ""): Promise<RolloutForecast> {
  const all = await forecasts(items, flags);
  expect(all).toHaveLength(1);
  return all[0] as RolloutForecast;
}

test.each([
  [1, true],
  [3, false],
])("tuppr with a parallelism of %i keeps the quorum: %s", async (parallelism, holds) => {
  const { limits, version } = await forecast([...talos(), tuppr({ parallelism })]);
  expect(limits).toMatchObject([{ holds, isUnknown: false }]);
  expect(version).toBe("v1.13.8");
});

test("tuppr takes its own node first", async () => {
  const own = pods("tuppr", [3], {}, { containers: [{ image: "ghcr.io/x/tuppr:0.1" }] });
  const { never } = await forecast([...talos(), ...own, ...blocked, tuppr()]);
  expect(never.flatMap(({ hosts }) => hosts)).toEqual(["n1", "n2"]);
});

test("tuppr ends each batch before the next", async () => {
  const ofNodes = [
    ...talos(5),
    ...pods(
      "slow",
      [1],
      {},
      {
        terminationGracePeriodSeconds: 500,
        containers: [{ lifecycle: { preStop: { sleep: { seconds: 400 } } } }],
      },
    ),
  ];
  const selector = { nodeSelector: having("Exists"), parallelism: 2 };
  const flags = "--reboot 1m --pod-stop 1s";
  const { half, quorum } = await forecast([...ofNodes, tuppr(selector)], flags);
  // n2 is back before n1 has been drained, and n3 waits for both.
  expect(quorum?.lostPpm).toBe(0);
  expect(half.low).toBeGreaterThan(8.5 * MINUTE);
});

test("only one TalosUpgrade is active at a time", async () => {
  const workers = tuppr({ nodeSelector: having("DoesNotExist") }, { metadata: { name: "w" } });
  const answer = await forecast([...talos(5), tuppr({ nodeSelector: having("Exists") }), workers]);
  expect(answer).toMatchObject({ verdict: "done", away: { most: { high: 1 } } });
});

test.each([
  [[{ start: "0 2 * * 0", duration: "4h" }], 5 * 24 + 17],
  [[{ start: "0 2 * * 7", duration: "4h", timezone: "Europe/Berlin" }], 5 * 24 + 16],
  [[{ start: "CRON_TZ=Asia/Tokyo 0 20 * * *", duration: "4h" }], 2],
  [[{ start: "0 22 * * SUN", duration: "12h" }], 0],
  [[{ start: "0 */6 * * FRI-MON", duration: "1h" }], 3],
  [[{ start: "0 9 1-7 * 2", duration: "1h" }], 22 * 24],
  [
    [
      { start: "0 9 1 feb,mar ?", duration: "1h" },
      { start: "0 9 * * 2-5", duration: "1h", timezone: "America/New_York" },
    ],
    29,
  ],
])("with the windows %j, tuppr waits %i hours", async (windows, hours) => {
  const { all } = await forecast([...talos(), tuppr({ maintenance: { windows } })]);
  expect(Math.floor(all.middle / HOUR)).toBe(hours);
});

test.each([
  [tuppr({ maintenance: { windows: [{ start: "@daily", duration: "1h" }] } }), "@daily"],
  [tuppr({ maintenance: { windows: [{ start: "0 24 * * *", duration: "1h" }] } }), "0 24"],
  [tuppr({ parallelism: "$N" }), "parallelism $N"],
  [tuppr({}, { status: { phase: "Failed" } }), "has failed"],
  [{ apiVersion: "example.com/v1", kind: "NodeReboot", metadata: { name: "a" } }, "NodeReboot"],
  [planOf("os", { nodeSelector: {}, upgrade: { image: "siderolabs/talosctl" } }), "asks Talos"],
])("%j makes the limit unknown", async (object, reason) => {
  const { limits, unknown } = await forecast([...talos(), ...pods("web", [1]), object]);
  expect(limits).toMatchObject([{ isUnknown: true }]);
  expect(unknown.join()).toContain(reason);
});

test("health checks are assumed to pass", async () => {
  const upgrade = tuppr({ healthChecks: [{ kind: "CephCluster" }] });
  const { code, text } = await plan("rollout -n 2 -w 1 --require quorum", {
    a: list(...talos(), upgrade),
  });
  expect(text).toMatch(/assumed .*health checks of CephCluster pass at once/);
  expect(code).toBe(0);
});

test.each([
  ["v1.13.7", {}, "hangs"],
  ["v1.13.7", { policy: { nodrain: true } }, "done"],
  ["v1.12.4", {}, "done"],
  ["v1.12.4", { drain: { enabled: true } }, "hangs"],
  ["v1.13.7", { drain: { enabled: true, disableEviction: true } }, "done"],
  // Between two upgrades, the next one is planned.
  ["v1.13.8", {}, "hangs"],
])("on Talos %s with %j, a budget that blocks: %s", async (version, spec, verdict) => {
  expect(await forecast([...talos(3, version), ...blocked, tuppr(spec)])).toMatchObject({
    verdict,
  });
});

test("a suspended upgrade takes no node", async () => {
  const annotations = { "tuppr.home-operations.com/suspend": "" };
  const upgrade = tuppr({}, { metadata: { name: "talos", annotations } });
  expect((await forecast([...talos(), upgrade])).missing.low).toBe(3);
});

const OWN_DRAIN = { drain: { enabled: true } };

test.each([
  ["0.5.12", OWN_DRAIN, true],
  ["latest", { policy: { waitForVolumeDetach: true } }, true],
  ["0.5.13", OWN_DRAIN, false],
  ["0.5.12", { drain: { enabled: true, disableEviction: true } }, false],
  ["0.5.12", {}, false],
])("tuppr %s with %j races with Longhorn for the cordon: %s", async (tag, spec, races) => {
  const own = pods("tuppr", [3], {}, { containers: [{ image: `ghcr.io/x/tuppr:${tag}` }] });
  const longhorn = longhornNodes(3).filter(({ kind }) => kind !== "Node");
  const { verdict } = await forecast([...talos(), ...own, ...longhorn, tuppr(spec)]);
  expect(verdict === "unknown").toBe(races);
  expect((await forecast([...talos(), ...own, tuppr(spec)])).verdict).not.toBe("unknown");
});

test("tuppr takes no node while one is down", async () => {
  const answer = await forecast([...talos(5, "v1.13.7", "n5"), tuppr({ parallelism: 2 })]);
  expect(answer).toMatchObject({ hangs: [{ host: "n5", isDown: true }], missing: { low: 5 } });
});

test("a KubernetesUpgrade is planned if it has work, and spares pods and etcd", async () => {
  const both = (version: string) => [...talos(1), ...blocked, tuppr(), kubernetesUpgrade(version)];
  expect((await forecast(both("v1.34.1"))).leftOut.join()).toContain("KubernetesUpgrade");
  expect((await forecasts(both("v1.35.0"))).map(({ version }) => version)).toEqual([
    "v1.13.8",
    "v1.35.0",
  ]);
  const answer = await forecast(both("v1.34.1"), "--to v1.35.0");
  expect(answer).toMatchObject({ done: 0, interrupted: [], limits: [{ holds: true }] });
});

test.each([
  [{ version: "v1.34.1+k3s1" }, undefined, "v1.34.1+k3s1"],
  [{ channel: "https://example.com/stable" }, { latestVersion: "v1.34.1-k3s1" }, "v1.34.1+k3s1"],
  [{ channel: "https://example.com/stable" }, undefined, ""],
  [{ version: "v1.33.4+k3s1" }, undefined, ""],
])("Plans of k3s with %j and %j restart all nodes, and no pod", async (spec, status, version) => {
  const answer = await forecast([...k3s(), ...blocked, ...k3sPlans(spec, status)]);
  expect(answer).toMatchObject({ version, verdict: "done", done: 0, interrupted: [] });
});

test("a dead server holds its Plan, so the agents wait for ever", async () => {
  const { never, verdict } = await forecast([...k3s("n3"), ...k3sPlans()]);
  expect(verdict).toBe("hangs");
  expect(never).toContainEqual({ hosts: ["n4", "n5"], why: "they wait for pool server" });
});

test("Plans for the OS and for k3s are planned apart, and can act together", async () => {
  const os = planOf("os", { nodeSelector: {}, upgrade: { image: "ubuntu" } });
  const items = [...k3s(), os, ...k3sPlans()];
  const all = await forecasts(items);
  const together = expect.stringContaining("at the same time");
  expect(all).toMatchObject([{ warnings: [together] }, { warnings: [together] }]);
  expect((await forecast(items, "--to 26.04")).policy).toBe("Plan system-upgrade/os");
});

test.each(["", "--policy talos"])("nodes of Talos ask no update service %s", async (flags) => {
  const { waits } = await forecast(talos(), `--to v1.13.8 ${flags}`);
  expect(waits.map(({ wait }) => wait)).not.toContain("check");
});

const withSpec = (object: { spec: object }, spec: object) => ({
  ...object,
  spec: { ...object.spec, ...spec },
});

/** The Plans of k3s, with more keys for the servers and the agents. */
const changed = (server: object, agent: object = {}) =>
  k3sPlans().map((each, i) => withSpec(each, i === 0 ? server : agent));

const tainted = (key: string, effect: string) =>
  k3s().map((node, i) => (i === 0 ? { ...node, spec: { taints: [{ key, effect }] } } : node));

/** The verdict, and its first reason. */
async function outcome(items: readonly object[], flags = ""): Promise<string> {
  const { hangs, unknown, verdict } = await forecast([...items, ...pods("web", [4, 5])], flags);
  return `${verdict}: ${unknown[0] ?? hangs[0]?.stall ?? hangs[0]?.pods[0]?.cause ?? ""}`;
}

test.each([
  [tuppr({ surge: 1 }), "TalosUpgrade talos has spec.surge"],
  [tuppr({ policy: { constructor: true } }), "spec.policy.constructor"],
  [tuppr({ drain: { force: false } }), "spec.drain.force"],
  [
    tuppr({ maintenance: { windows: [{ start: "0 2 * * *", duration: "4h", end: 1 }] } }),
    "windows.end",
  ],
  [tuppr({ policy: { timeout: "1m" } }), "policy.timeout"],
  [withSpec(kubernetesUpgrade("v1.35.0"), { drain: {} }), "spec.drain"],
  [planOf("os", { nodeSelector: { pool: "a" } }), "spec.nodeSelector.pool"],
])("with %j, a plan cannot tell", async (object, reason) => {
  const { code, text } = await plan("rollout -n 2 -w 1", {
    a: list(...talos(), ...pods("web", [1, 2]), object),
  });
  expect(text).toContain(reason);
  expect(code).toBe(3);
});

test("the keys that people write raise no alarm", async () => {
  const policy = {
    debug: true,
    force: false,
    placement: "hard",
    rebootMode: "powercycle",
    stage: false,
    timeout: "30m",
  };
  const upgrade = tuppr({
    talos: { version: "v1.13.8", prePull: true },
    policy: { ...policy, priorityClassName: "system-node-critical" },
    talosctl: { image: { repository: "ghcr.io/siderolabs/talosctl", pullPolicy: "IfNotPresent" } },
    healthChecks: [{ apiVersion: "v1", kind: "Node", expr: "true", timeout: "10m" }],
    drain: { deleteLocalData: true, force: true, ignoreDaemonSets: true },
    silences: [{ matchers: [{ name: "alertname", value: "CephMonDown" }] }],
  });
  expect(await outcome([...talos(5), upgrade])).toBe("done: ");
  const usual = {
    serviceAccountName: "system-upgrade",
    exclusive: true,
    secrets: [{ name: "a", path: "/a" }],
    postCompleteLabels: { upgraded: "$(LATEST_VERSION)" },
    drain: { force: true, gracePeriod: 60, deleteLocalData: true, ignoreDaemonSets: true },
    window: null,
  };
  expect(await outcome([...k3s(), ...changed(usual, usual)])).toBe("done: ");
});

test.each([
  ["CriticalAddonsOnly", "NoExecute", [], /^hangs: .*Plan server .*CriticalAddonsOnly:NoExecute/],
  ["CriticalAddonsOnly", "NoExecute", [{ operator: "Exists", effect: "NoSchedule" }], /^hangs/],
  ["CriticalAddonsOnly", "NoExecute", [{ key: "CriticalAddonsOnly", operator: "Exists" }], /^done/],
  ["spot", "PreferNoSchedule", [], /^done/],
  ["node.kubernetes.io/unschedulable", "NoSchedule", [], /^done/],
  ["node.kubernetes.io/disk-pressure", "NoSchedule", [], /^unknown: .*disk-pressure/],
  ["tier", "NoSchedule", [{ key: "tier", operator: "Gt", value: "1" }], /^unknown: .*Gt/],
])(
  "a Job on a node with the taint %s:%s that tolerates %j: %s",
  async (key, effect, tolerations, expected) => {
    expect(await outcome([...tainted(key, effect), ...changed({ tolerations })])).toMatch(expected);
  },
);

const awaiting = (...names: string[]) => ({ prepare: { args: ["prepare", ...names] } });
const channel = (name: string) => ({ version: undefined, channel: `https://example.com/${name}` });

test.each<[object, object, RegExp]>([
  [{ version: "v1.32.9+k3s1" }, { version: "v1.32.9+k3s1" }, /^hangs: .*refuses v1.32.9/],
  [{ version: "v1.33.3+k3s1" }, { version: "v1.33.3+k3s1" }, /^hangs: .*refuses v1.33.3/],
  [{ upgrade: { image: "rancher/k3s-upgrade:v1.32.9-k3s1" } }, {}, /^hangs: .*refuses v1.32.9/],
  [{ version: "v1.34.2+k3s1" }, {}, /^hangs: .*run v1.34.1.k3s1, but n1 gets v1.34.2/],
  [{ version: "v1.33.4+k3s1" }, {}, /^hangs: .*but n1 gets v1.33.4/],
  [{}, { version: "v1.33.4+k3s1" }, /^done/],
  [{ version: "v1.34.2+k3s1" }, { prepare: undefined }, /^done/],
  [{ nodeSelector: { matchLabels: { a: "b" } } }, {}, /^hangs: .*n1 stays on v1.33.4/],
  [channel("stable"), channel("latest"), /^unknown: .*may get another/],
  [{}, awaiting("k3s-server"), /^hangs: .*the Plan k3s-server, which isn't/],
  [{}, awaiting("agent"), /^hangs: .*its own Plan/],
  [{}, awaiting(), /^hangs: .*names no Plan/],
  [
    {},
    { drain: { deleteLocalData: true, deleteEmptydirData: true } },
    /^hangs: .*rejects Plan agent/,
  ],
  [{ postCompleteLabels: { [CONTROL_PLANE]: "true" } }, {}, /^unknown: .*sets the label/],
])("Plans with %j for servers and %j for agents: %s", async (server, agent, expected) => {
  expect(await outcome([...k3s(), ...changed(server, agent)])).toMatch(expected);
});

test.each([
  ["abc", /^done/],
  ["old", /^hangs/],
])("a Plan of a lower version, on nodes with its label %s: %s", async (hash, expected) => {
  const labels = { "plan.upgrade.cattle.io/all": hash };
  const done = k3s().map((node) => ({ ...node, metadata: { ...node.metadata, labels } }));
  const status = { latestVersion: "v1.32.9-k3s1", latestHash: "abc" };
  const object = planOf("all", { version: "v1.32.9+k3s1", nodeSelector: {} }, status);
  expect(await outcome([...done, object])).toMatch(expected);
});

test("--to replaces the versions of all Plans", async () => {
  const items = [...k3s(), ...changed({ version: "v1.32.9+k3s1" })];
  expect(await outcome(items, "--to v1.34.3+k3s1")).toBe("done: ");
});

test("a failed Job is a failure, even beside a key that isn't read", async () => {
  const items = [...k3s(), ...changed({ version: "v1.32.9+k3s1", surge: 1 })];
  const { code, text } = await plan("rollout -n 2 -w 1", { a: list(...items) });
  expect(text).toMatch(/^Failed \(ends\): .* refuses v1.32.9/);
  expect(code).toBe(1);
});

test.each([
  [{}, "done: "],
  [{ deleteLocalData: false }, "hangs: empty-dir"],
  [{ ignoreDaemonSets: false }, "hangs: daemon-set"],
])("a Plan that drains with %j: %s", async (drain, expected) => {
  const ownerReferences = [{ kind: "DaemonSet", name: "lb", controller: true }];
  const cache = pods("cache", [4], {}, { volumes: [{ name: "tmp", emptyDir: {} }] });
  const items = [
    ...k3s(),
    ...cache,
    ...pods("lb", [4], { ownerReferences }),
    ...changed({}, { drain }),
  ];
  expect(await outcome(items)).toBe(expected);
});

test.each([
  ["v1.11.5", "v1.13.8", /^done/],
  ["v1.10.5", "v1.13.8", /^hangs: Talos refuses/],
  ["v1.14.1", "v1.13.8", /^done/],
  ["v1.14.1", "v1.12.8", /^hangs: Talos refuses/],
  ["v1.11.5", "v1.10.8", /^hangs: .*1.28 to 1.33, and not v1.34.1/],
  ["v1.13.7", "v1.16.0", /^unknown: .*Talos refuses/],
])("Talos from %s to %s: %s", async (from, version, expected) => {
  expect(await outcome([...talos(5, from), tuppr({ talos: { version } })])).toMatch(expected);
});

test("tuppr installs a lower version, and only where it is missing", async () => {
  const items = [...talos(3, "v1.13.9").slice(0, 1), ...talos(3, "v1.13.8").slice(1), tuppr()];
  const onSecond = [...pods("db", [2]), budget("db", { minAvailable: 1 })];
  expect(await forecast([...items, ...onSecond])).toMatchObject({
    version: "v1.13.8",
    verdict: "done",
  });
  expect((await forecast([...items, ...blocked])).verdict).toBe("hangs");
});

test.each([
  ["v1.13.7", "v1.34.0", /^done/],
  ["v1.13.7", "v1.36.0", /^hangs: talosctl refuses/],
  ["v1.13.7", "v1.33.5", /^hangs: talosctl refuses/],
  ["v1.11.5", "v1.35.0", /^hangs: .*1.29 to 1.34, and not v1.35.0/],
])("on Talos %s, Kubernetes from v1.34.1 to %s: %s", async (os, version, expected) => {
  expect(await outcome([...talos(5, os), kubernetesUpgrade(version)])).toMatch(expected);
});

test("a version of Kubernetes that needs the pending Talos depends on the order", async () => {
  const items = [...talos(5, "v1.11.5"), tuppr(), kubernetesUpgrade("v1.35.0")];
  expect(await outcome(items, "--to v1.35.0")).toMatch(/^unknown: .*and not v1.35.0/);
});

test.each([
  [{}, "done"],
  [{ drainTimeout: "1m" }, "hangs"],
])("with the policy %j, a pod that stops in 400 s: %s", async (policy, verdict) => {
  const lifecycle = { preStop: { sleep: { seconds: 400 } } };
  const slow = pods(
    "slow",
    [1],
    {},
    { terminationGracePeriodSeconds: 500, containers: [{ lifecycle }] },
  );
  expect((await forecast([...talos(), ...slow, tuppr({ policy })])).verdict).toBe(verdict);
});

test.each([
  ["0.5.12", false],
  ["0.5.13", true],
])("tuppr %s takes each node of the control plane alone: %s", async (tag, holds) => {
  const own = pods("tuppr", [3], {}, { containers: [{ image: `ghcr.io/x/tuppr:${tag}` }] });
  const { limits } = await forecast([...talos(5), ...own, tuppr({ parallelism: 3 })]);
  expect(limits).toMatchObject([{ holds }]);
});

const [, AGENT_PLAN] = k3sPlans({ version: "v1.34.1+k3s1" });

test.each([
  ["the next minor version", k3sPlans(), ""],
  ["the one after it", k3sPlans({ version: "v1.35.1+k3s1" }), "must not skip a minor version"],
  [
    "only the agents",
    [planOf("agent", { ...AGENT_PLAN?.spec, prepare: undefined })],
    "must not be newer than an API server",
  ],
])("k3s upgrades %s", async (_, plans, objection) => {
  const items = [...k3s(), ...pods("web", [4]), ...plans];
  const { code, text } = await plan("rollout -n 1 -w 1 --json", { a: list(...items) });
  const found = JSON.parse(text).properties.find(
    ({ name }: { name: string }) => name === "may-begin",
  );
  expect(found?.detail ?? "").toContain(objection);
  expect([found?.state, code]).toEqual(objection === "" ? [undefined, 0] : ["broken", 1]);
});
