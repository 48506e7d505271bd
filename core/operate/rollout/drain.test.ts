import { expect, test } from "vitest";
import { HOUR, MINUTE, SECOND } from "../../kernel/index.js";
import type { DrainPolicy, DriverPolicy } from "./config.js";
import { type Defect, FakeHosts, rebooted } from "./testing/hosts.js";
import { planeOf } from "./testing/nodes.js";
import { agentsOn } from "./testing/residents.js";

const DRAIN: DrainPolicy = {
  timeout: null,
  afterTimeout: "stop",
  force: false,
  deleteEmptyDirData: false,
};
const NAMES = ["h1", "h2", "h3"];
const POLICY = { healthyWithin: 20 * SECOND, poll: 4 * SECOND };

const start = (
  world: FakeHosts,
  drain: Partial<DrainPolicy> = {},
  policy: Partial<DriverPolicy> = {},
) => world.start({ ...POLICY, ...policy }, { drain: { ...DRAIN, ...drain } });

function blocked(): FakeHosts {
  const world = new FakeHosts(3);
  world.nodes.plane = planeOf(NAMES, { kept: "h2" });
  return world;
}

test("a node is drained before its reboot, and uncordoned when the kubelet of the new boot is ready", () => {
  const world = new FakeHosts(3);
  const driver = start(world);
  world.runUntil(() => world.nodes.writes.includes("h2 uncordon"));
  expect(world.nodes.boots.get("h2")).toBe("boot-1");
  expect(driver.finish().outcome).toBe("done");
  expect(world.nodes.writes).toEqual(
    ["h2", "h3", "h1"].flatMap((host) => [`${host} cordon`, `${host} evict`, `${host} uncordon`]),
  );
  expect(world.nodes.undrained).toEqual([]);
});

test("a plain reboot is drained too, and a host that is no node is only rebooted", () => {
  const world = new FakeHosts(3);
  for (const host of world.hosts)
    host.overrides = { system: "packages", slots: [], needsReboot: true };
  world.nodes.others.add("h3");
  expect(world.start(POLICY, { drain: DRAIN, version: "" }).finish().outcome).toBe("done");
  expect([rebooted(world), world.nodes.undrained, world.nodes.cordoned]).toEqual([
    "h2 h3 h1",
    ["h3"],
    [],
  ]);
});

test.each<[Defect, string | null, string]>([
  ["none", null, "h2 h3 h1"],
  ["panic", "fell-back", "h2"],
  ["sick", "unhealthy", "h2 h2"],
  ["no-kubelet", "unhealthy", "h2 h2"],
])(
  "with the defect %s, only the earlier cordon stays, wherever the driver is killed",
  (defect, cause, reboots) => {
    const create = () => {
      const world = Object.assign(new FakeHosts(3), { defect });
      world.nodes.plane.setCordoned(2, true);
      return world;
    };
    const whole = start(create());
    expect(whole.finish().cause).toBe(cause);
    for (let lifetime = 1; lifetime < whole.stimuli; lifetime++) {
      const world = create();
      const first = Object.assign(start(world), { lifetime });
      world.runUntil(() => first.stimuli >= lifetime);
      const found = [start(world).finish().cause, rebooted(world)];
      const { cordoned, undrained } = world.nodes;
      expect([...found, cordoned, undrained], `killed after ${lifetime}`).toEqual([
        cause,
        reboots,
        ["h3"],
        [],
      ]);
    }
  },
);

test.each([null, MINUTE])(
  "a blocked drain names pod and budget, and keeps its place with the timeout %s",
  (timeout) => {
    const world = blocked();
    const driver = start(world, { timeout, afterTimeout: "retry" });
    world.runUntil(() => world.now > HOUR);
    expect(rebooted(world)).toBe("");
    expect(
      driver.facts.filter((fact) => "reason" in fact && fact.reason === "drain"),
    ).toMatchObject([
      { host: "h2", detail: "web/h2 is kept by budget b, which needs 1 healthy pod and has 1" },
    ]);
    world.nodes.relieve("h2");
    expect([driver.finish().outcome, rebooted(world)]).toEqual(["done", "h2 h3 h1"]);
  },
);

test.each([
  ["stop", "halted", "", []],
  ["skip", "halted", "h3 h1", []],
  ["reboot", "done", "h2 h3 h1", ["h2"]],
] as const)(
  "%s after a timeout leaves no cordon and no armed slot",
  (afterTimeout, outcome, reboots, undrained) => {
    const world = blocked();
    const ended = start(world, { timeout: MINUTE, afterTimeout }).finish();
    expect([ended.outcome, rebooted(world), world.nodes.undrained]).toEqual([
      outcome,
      reboots,
      undrained,
    ]);
    if (outcome === "halted") expect(ended.detail).toContain("web/h2 is kept by budget b");
    expect(world.nodes.cordoned).toEqual([]);
    expect(world.hosts.filter(({ next, booted }) => next !== booted)).toEqual([]);
  },
);

test("a pod that the policy doesn't allow to evict keeps its node from being cordoned", () => {
  const world = new FakeHosts(3);
  world.nodes.plane = planeOf(NAMES, { bare: "h2" });
  expect(start(world, { timeout: MINUTE }).finish().detail).toContain("web/h2 has no controller");
  expect(world.nodes.writes).toEqual([]);
});

test("a driver that is told to stop during a drain uncordons the node", () => {
  const world = blocked();
  const driver = start(world);
  world.after(5 * MINUTE, () => driver.deliver({ kind: "stop" }));
  expect([driver.finish().cause, rebooted(world), world.nodes.cordoned]).toEqual([
    "interrupted",
    "",
    [],
  ]);
});

test("no host reboots while the API is silent, and the next driver needs the cluster to go on", () => {
  const world = blocked();
  world.after(MINUTE, () => Object.assign(world.nodes, { error: "refused" }).relieve("h2"));
  expect(start(world).finish()).toMatchObject({ cause: "blocked", host: "h2", detail: "refused" });
  expect(world.start().finish()).toMatchObject({ outcome: "refused", cause: "cordoned" });
  expect(rebooted(world)).toBe("");
  world.nodes.error = "";
  expect([start(world).finish().outcome, world.nodes.cordoned]).toEqual(["done", []]);
});

test("the node of a host that is left unhealthy stays cordoned until a later update works", () => {
  const world = Object.assign(new FakeHosts(3), { defect: "no-kubelet" as Defect });
  expect(start(world, {}, { otherwise: "halt" }).finish().detail).toContain("h2 stays cordoned");
  expect(world.nodes.cordoned).toEqual(["h2"]);
  world.defect = "none";
  world.nodes.boots.set("h2", "boot-1");
  expect(world.start(POLICY, { drain: DRAIN, retry: true }).finish().outcome).toBe("done");
  expect(world.nodes.cordoned).toEqual([]);
});

test("a window that opens during the look for an uncordon does not make the node count as drained", () => {
  const world = blocked();
  // It is closed for the ten seconds before 00:03.
  const window = { dayOfWeek: -1, hour: 0, minute: 3, lengthNs: (24 * HOUR - 10 * SECOND) * 1_000 };
  const perform = world.nodes.perform.bind(world.nodes);
  let slowLooks = 0;
  world.nodes.perform = (effect, ...rest) => {
    const { request } = effect;
    if (request.kind === "look" && !request.withPods && world.nodes.cordoned.length > 0) {
      world.now += 10 * SECOND;
      slowLooks += 1;
    }
    return perform(effect, ...rest);
  };
  start(world, {}, { window });
  world.runUntil(() => world.now > 4 * MINUTE);
  expect([world.nodes.undrained, slowLooks]).toEqual([[], 1]);
});

test.each([
  [["logs"], null, "h2 h3 h1"],
  [["logs", "network"], "unhealthy", "h2 h2"],
])(
  "only a pod that was ready before the reboot fails a host, also for the next driver (%j)",
  (broken, cause, reboots) => {
    const world = new FakeHosts(3);
    world.nodes.residents.set("h2", agentsOn("h2", ["logs"]));
    const first = start(world);
    world.runUntil(() => rebooted(world) === "h2");
    Object.assign(first, { lifetime: first.stimuli });
    world.nodes.residents.set("h2", agentsOn("h2", broken));
    const end = start(world).finish();
    expect([end.cause, rebooted(world), world.nodes.cordoned]).toEqual([cause, reboots, []]);
    expect(end.detail.includes("the pod network-h2 was ready before")).toBe(cause !== null);
  },
);

test("pods that are still ready from the last boot confirm no host", () => {
  const world = new FakeHosts(3);
  world.nodes.residents.set("h2", agentsOn("h2"));
  const driver = start(world, {}, { poll: SECOND });
  world.runUntil(() => world.nodes.boots.has("h2"));
  const staleUntil = world.now + 2 * SECOND;
  world.runUntil(() => world.now >= staleUntil);
  world.nodes.residents.set("h2", agentsOn("h2", ["network"]));
  expect(driver.finish().cause).toBe("unhealthy");
});
