import { expect, test } from "vitest";
import { HOUR, MINUTE, SECOND } from "../../kernel/index.js";
import { Cluster, ControlPlane, outlookBeforeCordon } from "../../models/kubernetes/index.js";
import type { DrainPolicy, DriverPolicy, RolloutConfig } from "./config.js";
import { FakeHosts, rebooted } from "./testing/hosts.js";
import { planeOf } from "./testing/nodes.js";

const DRAIN: DrainPolicy = {
  timeout: null,
  afterTimeout: "retry",
  force: false,
  deleteEmptyDirData: false,
  forecasts: true,
};
const NAMES = ["h1", "h2", "h3"];

const start = (
  world: FakeHosts,
  drain: Partial<DrainPolicy> = {},
  policy: Partial<DriverPolicy> = {},
  config: Partial<RolloutConfig> = {},
) =>
  world.start(
    { poll: 4 * SECOND, blockedAfter: 5 * MINUTE, ...policy },
    { ...config, drain: { ...DRAIN, ...drain } },
  );

const drainWaits = ({ facts }: ReturnType<typeof start>): string[] =>
  facts.flatMap((fact) =>
    fact.kind === "rollout.waiting" && fact.reason === "drain"
      ? `${fact.host}: ${fact.detail}`
      : [],
  );

function worldOf(plane = planeOf(NAMES, { kept: "h2" })): FakeHosts {
  const world = new FakeHosts(3);
  world.nodes.plane = plane;
  return world;
}

/** A budget needs two of the three pods. */
function sharedBudget(): ControlPlane {
  const { cluster, behaviour } = planeOf(NAMES);
  const limit = { kind: "minAvailable", value: 2, isPercent: false } as const;
  const budgets = cluster.initial.budgets.map((budget) => ({ ...budget, selector: [], limit }));
  return new ControlPlane(new Cluster({ ...cluster.initial, budgets }), behaviour);
}

const HANGS =
  "h2: its drain would hang: web/h2: budget b never allows an eviction: it needs 1 healthy pod and has 1";

test("a host whose drain would hang lets the others go, and waits untouched until that is mended", () => {
  const world = worldOf();
  const driver = start(world);
  world.runUntil(() => world.now > 12 * MINUTE);
  expect([rebooted(world), drainWaits(driver)[0]]).toEqual(["h3 h1", HANGS]);
  expect(world.nodes.writes).not.toContain("h2 cordon");
  expect(world.hosts.filter(({ next, booted }) => next !== booted)).toEqual([]);
  world.nodes.relieve("h2");
  expect([driver.finish().outcome, world.nodes.undrained]).toEqual(["done", []]);
});

test("a budget that begins to block during the installation holds the cordon", () => {
  const world = new FakeHosts(3);
  const driver = start(world);
  world.runUntil(() => driver.facts.some((fact) => "step" in fact && fact.step === "install"));
  world.nodes.plane = planeOf(NAMES, { kept: "h2" });
  world.runUntil(() => world.now > 12 * MINUTE);
  expect([world.nodes.writes, drainWaits(driver)]).toEqual([[], [HANGS]]);
  world.nodes.relieve("h2");
  expect([driver.finish().outcome, rebooted(world)]).toEqual(["done", "h2 h3 h1"]);
});

test.each(["stop", "skip"] as const)("%s ends the wait after the timeout", (afterTimeout) => {
  const world = worldOf();
  const ended = start(world, { timeout: 10 * MINUTE, afterTimeout }).finish();
  expect(ended).toMatchObject({ cause: "blocked", host: "h2", done: 2 });
  expect(ended.detail).toContain("budget b");
  expect(world.nodes.writes).not.toContain("h2 cordon");
});

test.each<[string, Partial<DrainPolicy>, Partial<RolloutConfig>]>([
  ["an accepted drain", {}, { acceptedDrains: ["h2"] }],
  ["a drain that ends in a reboot anyway", { timeout: HOUR, afterTimeout: "reboot" }, {}],
])("%s is tried last", (_, drain, config) => {
  const world = worldOf();
  const driver = start(world, drain, {}, config);
  world.runUntil(() => world.now > 10 * MINUTE);
  expect([rebooted(world), world.nodes.cordoned]).toEqual(["h3 h1", ["h2"]]);
  expect(driver.facts).toContainEqual(expect.objectContaining({ host: "h2", step: "doubted" }));
});

test("the commands of before get their chance to free a drain", () => {
  const world = worldOf();
  const driver = start(world, {}, { before: [{ command: "switch-over", where: "host" }] });
  world.runUntil(() => world.now > 10 * MINUTE);
  expect(driver.facts).toContainEqual(expect.objectContaining({ host: "h2", when: "before" }));
  expect(world.nodes.writes).not.toContain("h2 cordon");
  world.nodes.relieve("h2");
  expect(driver.finish().outcome).toBe("done");
});

test("nodes that drain only one at a time are never cordoned together, wherever the driver is killed", () => {
  const policy = { maxReboots: 3, keepsQuorum: false };
  const whole = start(worldOf(sharedBudget()), {}, policy);
  expect(whole.finish().outcome).toBe("done");
  expect(drainWaits(whole)[0]).toContain("h3: with h2 away, its drain would hang");
  for (let lifetime = 1; lifetime < whole.stimuli; lifetime += 17) {
    const world = worldOf(sharedBudget());
    const first = Object.assign(start(world, {}, policy), { lifetime });
    world.runUntil(() => first.stimuli >= lifetime);
    expect(start(world, {}, policy).finish().outcome).toBe("done");
    const cordons = world.nodes.writes.filter((write) => write.endsWith("cordon"));
    expect(cordons.join()).toMatch(/^(?:(h\d) cordon,\1 uncordon,?){3}$/);
  }
});

test("of two installed hosts that cannot go together, one goes first", () => {
  const world = new FakeHosts(3);
  const driver = start(world, {}, { maxReboots: 2, keepsQuorum: false });
  const installs = () => driver.facts.filter((fact) => "step" in fact && fact.step === "install");
  world.runUntil(() => installs().length === 2);
  world.nodes.plane = sharedBudget();
  expect(driver.finish().outcome).toBe("done");
  const cordons = world.nodes.writes.filter((write) => write.endsWith("cordon"));
  expect(cordons.join()).toMatch(/^(?:(h\d) cordon,\1 uncordon,?){3}$/);
});

test("an API that falls silent while a host is held halts the rollout", () => {
  const world = worldOf();
  world.after(10 * MINUTE, () => Object.assign(world.nodes, { error: "refused" }));
  expect(start(world).finish()).toMatchObject({ cause: "blocked", detail: "refused" });
});

test("a drain that hangs by itself is not blamed on another node", () => {
  const snapshot = planeOf(NAMES, { kept: "h2" }).cluster.snapshot();
  expect(outlookBeforeCordon(snapshot, "h1", ["h2"]).verdict).toBe("drains");
});

test("the next node waits for a moved workload without a budget", () => {
  const { cluster, behaviour } = planeOf(NAMES);
  const slow = { ...behaviour, startTime: () => 10 * MINUTE };
  const world = worldOf(new ControlPlane(new Cluster({ ...cluster.initial, budgets: [] }), slow));
  const driver = start(world);
  expect(driver.finish().outcome).toBe("done");
  expect(drainWaits(driver).some((wait) => wait.includes("2 ready pods, and had 3"))).toBe(true);
});

test.each([
  ["before the installation", "retry", false],
  ["before the cordon", "retry", true],
  ["before the cordon", "reboot", true],
] as const)(
  "a listing that fails %s holds all hosts and halts the rollout, with after_timeout %s",
  (_, afterTimeout, hasBegun) => {
    const world = worldOf(planeOf(NAMES));
    const detail = "kubectl may not list replicas.longhorn.io";
    if (!hasBegun) world.nodes.forecastError = detail;
    const driver = start(world, { afterTimeout, timeout: MINUTE });
    if (hasBegun) world.runUntil(() => world.hosts.some(({ next, booted }) => next !== booted));
    world.nodes.forecastError = detail;
    expect(driver.finish()).toMatchObject({
      outcome: "halted",
      cause: "blocked",
      detail: expect.stringContaining(detail),
    });
    expect([rebooted(world), world.nodes.writes]).toEqual(["", []]);
  },
);
