import { expect, test } from "vitest";
import { MINUTE, SECOND } from "../../kernel/index.js";
import { FakeHosts, rebooted } from "./testing/hosts.js";

const web = (min: number) => ({
  gates: [{ kind: "unit", unit: "web.service" }] as const,
  groups: [{ name: "web", machines: ["h1", "h2", "h3"], min }],
  blockedAfter: 2 * MINUTE,
});

function withoutEtcd(count: number): FakeHosts {
  const world = new FakeHosts(count);
  for (const host of world.hosts) host.role = null;
  return world;
}

test.each([
  [2, 1],
  [1, 2],
])("a minimum of %i of three hosts lets %i reboot at once", (min, most) => {
  const world = withoutEtcd(3);
  expect(world.start({ ...web(min), maxReboots: 3 }).finish().outcome).toBe("done");
  expect(Math.max(...world.reboots.map(({ down }) => down))).toBe(most);
});

test("a group that can spare no host holds only its own hosts", () => {
  const world = withoutEtcd(4);
  expect(world.start(web(3)).finish()).toMatchObject({
    cause: "blocked",
    detail: "web needs 3 healthy hosts, and would have 2",
  });
  expect(rebooted(world)).toBe("h4");
});

test("the minimum is checked again before the reboot, and the halt names the unhealthy host", () => {
  const world = withoutEtcd(3);
  world.gate = ({ name }) => (name === "h3" && world.now > 5 * SECOND ? "web is down" : "");
  expect(world.start(web(2)).finish()).toMatchObject({
    cause: "blocked",
    host: "h1",
    detail: "web needs 2 healthy hosts, and would have 1 (not in service: h3; on h3, web is down)",
  });
  expect([rebooted(world), world.host("h1").next]).toEqual(["", "A"]);
});

test("a rollout goes on when the group has recovered", () => {
  const world = withoutEtcd(3);
  world.gate = ({ name }) => (name === "h3" && world.now < MINUTE ? "web is down" : "");
  expect(world.start(web(2), { observed: ["h3"] }).finish().outcome).toBe("done");
  expect(world.reboots[0]?.at).toBeGreaterThan(MINUTE);
});

test("an unhealthy host goes first if the group needs the others", () => {
  const world = withoutEtcd(3);
  world.gate = ({ name, booted }) => (name === "h3" && booted === "A" ? "web is down" : "");
  expect([world.start(web(2)).finish().outcome, rebooted(world)]).toEqual(["done", "h3 h1 h2"]);
});

test.each([
  ["a member of its etcd", () => new FakeHosts(3), {}, "h2"],
  ["a host of its group", () => withoutEtcd(3), { groups: web(1).groups }, "h1"],
  ["an unrelated host", () => withoutEtcd(3), {}, "h1 h2 h3"],
])(
  "a host waits for a reboot that logind schedules on %s only if they share something",
  (_, create, policy, reboots) => {
    const world = create();
    const driver = world.start({ ...policy, blockedAfter: 2 * MINUTE });
    world.runUntil(() => world.reboots.length === 1);
    const logind = {
      name: "logind",
      state: "scheduled a reboot for 02:00",
      reboots: true,
      askedAgo: null,
    };
    world.host(rebooted(world)).overrides = { agents: [logind] };
    const { outcome, detail } = driver.finish();
    expect(rebooted(world)).toBe(reboots);
    if (reboots.includes(" ")) expect(outcome).toBe("done");
    else
      expect(detail).toContain(`on ${reboots}, logind has scheduled a reboot for 02:00; cancel it`);
  },
);

const TEN = Array.from({ length: 10 }, (_, index) => `h${index + 1}`);
const tenWithMinimum = (min: number) => ({
  ...web(min),
  groups: [{ name: "web", machines: TEN, min }],
});

test("a healthy group is not asked as a whole before a host goes", () => {
  const world = withoutEtcd(10);
  const asked = new Set<string>();
  world.gate = ({ name }) => {
    asked.add(name);
    return "";
  };
  world.start(tenWithMinimum(1));
  world.runUntil(() => world.reboots.length === 1);
  expect([...asked].sort()).toEqual(["h1", "h2", "h3", "h4"]);
});

test("the only healthy host of a group is found, although it is not among the first that are asked", () => {
  const world = withoutEtcd(10);
  world.gate = ({ name, booted }) => (name !== "h10" && booted === "A" ? "web is down" : "");
  expect(world.start(tenWithMinimum(1), { acceptsUnhealthy: true }).finish().outcome).toBe("done");
  expect(rebooted(world)).toMatch(/^h1 /);
});
