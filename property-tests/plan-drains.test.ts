import { describe, expect, test } from "vitest";
import { readInventory } from "../adapters/inventory/index.js";
import { DAY, HOUR, MINUTE, type Parsed, SECOND } from "../core/kernel/index.js";
import type { RolloutForecast } from "../core/operate/plan/index.js";
import { forecastRollout, planRollout, type RolloutRequest } from "../sim/plan/index.js";
import { parseDriverPolicy, parsePolicyFile } from "../sim/scenario/index.js";
import { hangClause, rolloutPage } from "../viz/plan/index.js";
import { PASSED } from "../viz/plan/page/testing/judgement.js";

const READY = [{ type: "Ready", status: "True" }];

/** Nodes `n1`, `n2` and so on with 4 cores. The first `members` run etcd. */
function nodes(count: number, members = 0): object[] {
  return Array.from({ length: count }, (_, i) => node(`n${i + 1}`, i < members));
}

function node(name: string, isMember = false, ready = "True", annotations = {}): object {
  const role = isMember ? { "node-role.kubernetes.io/control-plane": "" } : {};
  return {
    kind: "Node",
    metadata: { name, annotations, labels: { "kubernetes.io/hostname": name, ...role } },
    status: {
      allocatable: { cpu: "4", memory: "16Gi", pods: "110" },
      conditions: [{ type: "Ready", status: ready }],
      nodeInfo: { osImage: "Talos (v1.7.0)" },
    },
  };
}

/** Pods of a ReplicaSet on these nodes, with a budget. */
function app(name: string, on: readonly string[], limit: object, cpu = "1", spec = {}): object[] {
  const ownerReferences = [{ kind: "ReplicaSet", name, controller: true }];
  const containers = [{ name, resources: { requests: { cpu } } }];
  return [
    ...on.map((nodeName, i) => ({
      kind: "Pod",
      metadata: { name: `${name}-${i + 1}`, namespace: "shop", labels: { name }, ownerReferences },
      spec: { nodeName, containers, ...spec },
      status: { phase: "Running", conditions: READY },
    })),
    {
      kind: "PodDisruptionBudget",
      metadata: { name, namespace: "shop" },
      spec: { selector: { matchLabels: { name } }, ...limit },
      status: { expectedPods: on.length },
    },
  ];
}

function valueIn<T>(parsed: Parsed<T>): T {
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  return parsed.value;
}

/** A Monday, 09:00 UTC. */
const START = Date.UTC(2027, 0, 11, 9) * 1_000;

/** Plain reboots of 20 minutes, with the limits `done=7d` and `quorum`. Without members that is unknown, so `down=3` takes its place. */
function forecast(
  items: readonly object[],
  policy: string,
  more: Partial<RolloutRequest> = {},
): Promise<RolloutForecast> {
  const text = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  const planned = planRollout({
    inventory: valueIn(readInventory(text, { file: "cluster.json" })),
    policy: valueIn(parsePolicyFile(policy, "policy.yaml")),
    version: "",
    start: START,
    staged: true,
    times: { reboot: { low: 20 * MINUTE, high: 20 * MINUTE } },
    ...more,
  });
  const second = text.includes("control-plane")
    ? ({ kind: "quorum" } as const)
    : ({ kind: "down", hosts: 3 } as const);
  const limits = [{ kind: "done", within: 7 * DAY }, second] as const;
  const options = { policy: "policy", futures: 8, seed: 1, foundAfter: HOUR, failures: null };
  return forecastRollout(planned, { ...options, limits }, 1);
}

const ROLLING = "reboot: { strategy: rolling }";
const ONE_AWAY = { maxUnavailable: 1 };

/** The only pod of `gate` may never be evicted. */
const BLOCKED = [...nodes(4), ...app("gate", ["n2"], { minAvailable: 1 })];

const firstHang = (answer: RolloutForecast): string | undefined =>
  answer.hangs[0] && hangClause(answer, answer.hangs[0]);
const holding = ({ limits }: RolloutForecast): boolean[] => limits.map(({ holds }) => holds);

describe("drains in a rollout", () => {
  test("a budget is free again when the replacement is ready, not when the host is back", async () => {
    const items = [...nodes(6), ...app("web", ["n1", "n2", "n3"], ONE_AWAY)];
    const answer = await forecast(items, "reboot: { strategy: rolling, max_reboots: 50% }");
    expect(answer).toMatchObject({ verdict: "done", away: { most: { low: 3, high: 3 } } });
    expect(answer.all.high).toBeLessThan(50 * MINUTE);
    expect(holding(answer)).toEqual([true, true]);
  });

  test("a replacement without a place keeps the budget used up for ever", async () => {
    const items = [...nodes(2), ...app("web", ["n1", "n1", "n2", "n2"], ONE_AWAY, "2")];
    const answer = await forecast(items, ROLLING);
    expect(answer.hangs).toMatchObject([
      { host: "n1", ppm: 1e6, pods: [{ cause: "no-place" }, { cause: "no-place" }] },
    ]);
    expect(firstHang(answer)).toMatch(/^the rollout hangs on n1: shop\/web-.*too little cpu/);
    expect(holding(answer)).toEqual([false, true]);
  });

  test("a hang that depends on the scheduler's choice is reported as such", async () => {
    // `big` fits only on n3, and only if `small` has gone to n2.
    const items = [
      ...nodes(3),
      ...app("small", ["n1"], ONE_AWAY, "1"),
      ...app("big", ["n1", "n1"], ONE_AWAY, "1500m"),
      ...app("filler", ["n2"], ONE_AWAY, "3"),
      ...app("other", ["n3"], ONE_AWAY, "2"),
    ];
    const answer = await forecast(
      items,
      "reboot: { pools: [{ name: rest, hosts: [n2, n3], paused: true }] }",
    );
    expect(answer.verdict).toBe("may-hang");
    expect(firstHang(answer)).toMatch(/may hang.* on n1 in \d+ % of the runs: shop\/big-/);
  });

  test.each([
    ["strategy: rolling", "hangs", 3, "hang"],
    ["drain: { timeout: 10m, then: retry }", "hangs", 3, "hang"],
    ["drain: { timeout: 10m, then: stop }", "hangs", 3, "hang"],
    ["drain: { timeout: 10m, then: skip }", "incomplete", 1, "skipped"],
    ["drain: { timeout: 10m, then: reboot }", "done", 0, "forced"],
    ["controller: kured, drain: { timeout: 10m }", "hangs", 1, "hang"],
    ["controller: fluo", "done", 0, "forced"],
    ["controller: talos", "hangs", 3, "hang"],
  ])("with %s, a blocked host leads to %s", async (keys, verdict, missing, kind) => {
    const answer = await forecast(BLOCKED, `reboot: { ${keys} }`);
    expect(answer).toMatchObject({ verdict, missing: { middle: missing } });
    const [first] = [...answer.hangs, ...answer.troubles];
    expect(first).toMatchObject({
      kind,
      host: "n2",
      pods: [{ pod: "shop/gate-1", cause: "budget-needs-all" }],
    });
  });

  test("emptyDir data is deleted with a warning, unless the policy forbids it", async () => {
    const volumes = [{ name: "cache", emptyDir: {} }];
    const items = [...nodes(2), ...app("web", ["n1"], ONE_AWAY, "1", { volumes })];
    const { warnings } = await forecast(items, ROLLING);
    expect(warnings).toEqual([expect.stringMatching(/shop\/web-1.*delete_emptydir_data/)]);
    const { hangs } = await forecast(items, "reboot: { drain: { delete_emptydir_data: false } }");
    expect(hangs).toMatchObject([{ host: "n1", pods: [{ cause: "empty-dir" }] }]);
  });

  test("a policy can say that an operator releases a budget", async () => {
    const answer = await forecast(
      BLOCKED,
      "reboot: { budgets: [{ name: shop/ga*, released_after: 1h }] }",
    );
    expect(answer.verdict).toBe("done");
    expect(answer.all.low).toBeGreaterThan(HOUR + 4 * 20 * MINUTE);
  });
});

describe("policies of controllers", () => {
  test("pools reboot members one at a time, and workers together", async () => {
    const policy = "reboot: { max_reboots: 5, pools: [{ name: etcd, members: true }] }";
    const answer = await forecast(nodes(13, 3), policy);
    expect(answer).toMatchObject({ all: { high: HOUR }, away: { most: { high: 6 } } });
    expect(holding(answer)).toEqual([true, true]);
  });

  test("hosts reboot only on the given days", async () => {
    const policy = 'reboot: { days: [wed, Friday], window_start: "10:00", window_length: 30m }';
    const { example } = await forecast(nodes(3), policy);
    const wednesday = 2 * DAY + HOUR;
    expect(example.down).toEqual([wednesday, wednesday + 20 * MINUTE, wednesday + 2 * DAY]);
  });

  test("failing updates make a halt rule stop the rollout", async () => {
    const answer = await forecast(
      nodes(9),
      `${ROLLING}\nfails: { rollback: 100% }\nhalt: { failures: 2 }`,
    );
    expect(answer.failures).toEqual({ hosts: { low: 2, middle: 2, high: 2 }, haltedPpm: 1e6 });
    expect(answer.never.at(-1)?.why).toMatch(/halt rule/);
  });

  test("a host that doesn't boot keeps kured's lock until that expires", async () => {
    const failed = async (keys: string) =>
      (await forecast(nodes(3), `reboot: { controller: kured, ${keys} }\nfails: { no_boot: 100% }`))
        .failures?.hosts.middle;
    expect([await failed("period: 5m"), await failed("lock_expires: 30m")]).toEqual([1, 3]);
  });

  test.each([
    ["strategy: etcd-lock, days: [Mon]", /rolling, which days needs/],
    ["drain: { then: skip }", /without a timeout/],
    ["days: [Mon], window_start: Sat 22:00, window_length: 1h", /time of day/],
    ["days: [Moon]", /Moon/],
    ["max_reboots: 120%", /120%/],
  ])("%s is refused", (keys, message) => {
    const parsed = parsePolicyFile(`reboot: { ${keys} }`, "policy.yaml");
    expect(JSON.stringify(parsed.ok || parsed.diagnostics)).toMatch(message);
  });

  test("orrery rollout takes a share, and refuses what only plans know", () => {
    const hosts = Array.from({ length: 25 }, (_, i) => ({ name: `n${i}`, groups: [] }));
    const parse = (keys: string) =>
      parseDriverPolicy(`reboot: { ${keys} }`, "", { hosts, start: START });
    expect(valueIn(parse("max_reboots: 10%")).policy.maxReboots).toBe(2);
    expect(parse("days: [Mon]").ok).toBe(false);
  });
});

describe("answers that aren't green", () => {
  test("a dead member counts against the quorum", async () => {
    const answer = await forecast([...nodes(2, 2), node("n3", true, "Unknown")], ROLLING);
    expect(answer).toMatchObject({ verdict: "incomplete", quorum: { down: ["n3"], lostPpm: 1e6 } });
    expect(holding(answer)).toEqual([false, false]);
  });

  test("a paused host never reboots", async () => {
    const paused = { "flatcar-linux-update.v1.flatcar-linux.net/reboot-paused": "true" };
    const { never } = await forecast([...nodes(1), node("n2", false, "True", paused)], ROLLING);
    expect(never).toEqual([{ hosts: ["n2"], why: "reboots are paused by an annotation" }]);
  });

  test("a missing claim makes the answer unknown only if a budget waits for its pod", async () => {
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
    const withLimit = (limit: object) =>
      forecast([...nodes(3), ...app("db", ["n1", "n2"], limit, "1", { volumes })], ROLLING);
    const answer = await withLimit(ONE_AWAY);
    expect(answer.verdict).toBe("unknown");
    expect(answer.unknown[0]).toMatch(/shop\/db-1.*claim/);
    expect(answer.limits).toMatchObject([{ holds: false, isUnknown: true }, { holds: true }]);
    expect((await withLimit({ minAvailable: 0 })).verdict).toBe("done");
  });

  test("a pod that is tied to a host makes its replacement unknown", async () => {
    const nodeSelector = { "kubernetes.io/hostname": "n1" };
    const items = [...nodes(2), ...app("db", ["n1"], ONE_AWAY, "1", { nodeSelector })];
    expect((await forecast(items, ROLLING)).verdict).toBe("done");
    expect((await forecast(items, "reboot: { replace: true }")).verdict).toBe("unknown");
  });

  test("no limit holds if the input lacks something", async () => {
    const answer = await forecast(nodes(3), ROLLING, { doubts: ["kubectl may not list pods"] });
    expect(holding(answer)).toEqual([false, false]);
  });

  test.each([
    ["v1.8.0", "done", 0],
    ["1.7.0", "done", 3],
    ["1.6.0", "unknown", 3],
    ["41.20241027.3.0", "done", 0],
    ["noble", "done", 0],
  ])("hosts with v1.7.0 and the release %s: %s", async (version, verdict, done) => {
    expect(await forecast(nodes(3), ROLLING, { version })).toMatchObject({ verdict, done });
  });

  test("parts of a policy without effect get a warning", async () => {
    const policy =
      "update: { groups: { stabel: {} } }\nreboot: { pools: [{ name: gpu, hosts: gpu-* }] }";
    expect((await forecast(nodes(1), policy)).warnings).toEqual([
      "no host is in the group stabel",
      "no host is in the pool gpu",
    ]);
    expect((await forecast(nodes(1), "# nothing")).warnings).toEqual([
      expect.stringMatching(/empty/),
    ]);
  });
});

test("the page has the inputs, the rules, the schedule and the blocking pod", async () => {
  const policy = "reboot: { strategy: rolling, timezone: Asia/Tokyo }";
  const times = { pod_stop: { low: SECOND, high: SECOND } };
  const origin = { inventory: "<prod>.json", command: "orrery plan rollout x", version: "9.9.9" };
  const page = rolloutPage([await forecast(BLOCKED, policy, { times })], PASSED, origin);
  for (const text of [
    "&lt;prod&gt;.json",
    origin.command,
    "9.9.9",
    "no timeout",
    "2027-01-11 18:00",
    "shop/gate-1",
  ]) {
    expect(page).toContain(text);
  }
});
