import { expect, test } from "vitest";
import { HOUR, MINUTE, SECOND } from "../../kernel/index.js";
import { lastRelease } from "./back.js";
import type { DriverPolicy, RolloutConfig } from "./config.js";
import { type FakeHost, FakeHosts, rebooted, versions } from "./testing/hosts.js";

/** Hosts that all run release 2, with empty lists of writes and reboots. */
function updated(): FakeHosts {
  const world = new FakeHosts(3);
  world.start().finish();
  world.reboots.length = 0;
  world.writes.length = 0;
  return world;
}

const goBack = (world: FakeHosts, policy: Partial<DriverPolicy> = {}) =>
  world.start({ poll: 4 * SECOND, ...policy }, { back: true });

const lastOf = (world: FakeHosts): string | null =>
  lastRelease(
    world.hosts.map((host) => ({
      reading: { name: host.name, status: world.status(host) },
      claim: null,
      note: host.note,
    })),
  );

test("hosts boot their kept slots one at a time, without an installation or a wait for a wave", () => {
  const world = updated();
  const waves = [{ at: 5 * HOUR, share: 1_000_000 }];
  expect(goBack(world, { waves }).finish()).toMatchObject({ outcome: "done", done: 3, back: true });
  expect([rebooted(world), versions(world)]).toEqual(["h2 h3 h1", "1 1 1"]);
  expect(world.reboots.map(({ down }) => down)).toEqual([1, 1, 1]);
  expect(world.writes.filter((write) => write.endsWith("install"))).toEqual([]);
  expect(world.now).toBeLessThan(HOUR);
});

test("hosts go back although etcd is dead on all of them", () => {
  const world = updated();
  world.defect = "sick";
  const since = world.now;
  expect(goBack(world).finish().outcome).toBe("done");
  expect([versions(world), world.reboots.length]).toEqual(["1 1 1", 3]);
  expect(world.now - since).toBeLessThan(2 * MINUTE);
});

test("a host whose member is dead goes first, because the quorum needs the others", () => {
  const world = updated();
  const host = world.host("h3");
  host.role = "down";
  const driver = goBack(world);
  world.runUntil(() => world.reboots.length > 0);
  host.role = "follower";
  expect([driver.finish().outcome, rebooted(world)]).toEqual(["done", "h3 h2 h1"]);
});

test("a host without a kept slot is left as it is, and the others go back", () => {
  const world = updated();
  world.host("h2").bad.add("A");
  expect(goBack(world).finish()).toMatchObject({
    outcome: "halted",
    cause: "no-kept-slot",
    host: "h2",
    detail: "it has kept no good slot from before 2",
  });
  expect([rebooted(world), versions(world)]).toEqual(["h3 h1", "1 2 1"]);
});

test("a second way back means the same release, and changes nothing", () => {
  const world = updated();
  expect(lastOf(world)).toBe("2");
  goBack(world).finish();
  const writes = world.writes.length;
  expect(lastOf(world)).toBe("2");
  expect(goBack(world).finish().outcome).toBe("done");
  expect(world.writes).toHaveLength(writes);
});

test("wherever its driver is killed, each host goes back with one reboot", () => {
  const whole = goBack(updated());
  whole.finish();
  for (let lifetime = 1; lifetime < whole.stimuli; lifetime++) {
    const world = updated();
    const first = Object.assign(goBack(world), { lifetime });
    world.runUntil(() => first.stimuli >= lifetime);
    const release = lastOf(world);
    const ended = goBack(world).finish();
    expect(
      [release, ended.outcome, world.reboots.map(({ down }) => down), versions(world)],
      `killed after ${lifetime}`,
    ).toEqual(["2", "done", [1, 1, 1], "1 1 1"]);
  }
});

test("a host that is off does not delay the others, but the way back is not done without it", () => {
  const world = updated();
  for (const host of world.hosts) host.role = null;
  world.host("h1").isUp = false;
  const start = world.now;
  expect(goBack(world).finish()).toMatchObject({ outcome: "halted", cause: "silent", host: "h1" });
  expect(versions(world)).toBe("2 1 1");
  expect(world.reboots.at(-1)?.at).toBeLessThan(start + 2 * MINUTE);
});

test("a release that was taken back is installed again only on request", () => {
  const world = updated();
  goBack(world).finish();
  expect(world.start().finish()).toMatchObject({ outcome: "halted", cause: "taken-back" });
  expect(versions(world)).toBe("1 1 1");
  expect(world.start({}, { retry: true }).finish().outcome).toBe("done");
});

test("hosts that were never updated have no release to take back", () => {
  expect(lastOf(new FakeHosts(3))).toBeNull();
});

test.each<[string, Partial<FakeHost>, string]>([
  ["cannot store a claim", { claimResult: "failed" }, "disk full"],
  ["has a step that hangs", { isChanging: true }, "an earlier step still runs"],
  ["never answers a claim", { claimResult: "unknown" }, "cannot be claimed"],
  ["has lost its kept slot", { bad: new Set(["A"]) }, "no good slot"],
])("a host that %s is named, and holds up no other", (_, trouble, reason) => {
  const world = updated();
  Object.assign(world.host("h1"), trouble);
  const start = world.now;
  expect(goBack(world).finish()).toMatchObject({
    outcome: "halted",
    host: "h1",
    stranded: [{ host: "h1", detail: expect.stringContaining(reason) }],
  });
  expect(versions(world)).toBe("2 1 1");
  expect(world.reboots.at(-1)?.at).toBeLessThan(start + 2 * MINUTE);
});

test("a host goes back too once its hung step has ended", () => {
  const world = updated();
  world.host("h2").isChanging = true;
  world.after(5 * MINUTE, () => Object.assign(world.host("h2"), { isChanging: false }));
  expect([goBack(world).finish().outcome, rebooted(world)]).toEqual(["done", "h3 h1 h2"]);
});

test("a host that is unhealthy on its old slot too does not keep the others on the release", () => {
  const world = updated();
  world.gate = ({ name }) => (name === "h2" ? "down" : "");
  const ended = goBack(world, { gates: [{ kind: "port", port: 80 }] }).finish();
  expect([ended.outcome, ended.host, ended.stranded]).toEqual(["halted", "h2", undefined]);
  expect(versions(world)).toBe("1 1 1");
});

test("a group keeps the hosts that it needs, and the leader does not wait for them", () => {
  const world = updated();
  const groups = [{ name: "web", machines: ["h2", "h3"], min: 2 }];
  const detail = expect.stringContaining("web needs 2");
  expect(goBack(world, { groups }).finish().stranded).toEqual([
    { host: "h2", detail },
    { host: "h3", detail },
  ]);
  expect(versions(world)).toBe("1 2 2");
});

test("a host that waits for the quorum gives its place to the member that has just died", () => {
  const world = updated();
  const driver = goBack(world);
  world.runUntil(() => world.writes.includes("h2 go-back"));
  world.host("h3").role = "down";
  world.runUntil(() => world.reboots.length > 0);
  world.host("h3").role = "follower";
  expect([driver.finish().outcome, rebooted(world)]).toEqual(["done", "h3 h2 h1"]);
  expect(world.reboots.map(({ down }) => down)).toEqual([1, 1, 1]);
});

test("a member whose `after` fails on its old slot holds up no other", () => {
  const world = updated();
  world.hook = ({ name }) => (name === "h2" ? "no such backend" : "");
  const ended = goBack(world, { after: [{ command: "lb in", where: "host" }] }).finish();
  expect([ended.cause, ended.host, versions(world)]).toEqual(["hook", "h2", "1 1 1"]);
});

/** Like Flatcar, the hosts say only the version of the slot that runs. */
function withUnnamedSlots(world: FakeHosts): FakeHosts {
  const read = world.status.bind(world);
  world.status = (host) => {
    const status = read(host);
    const slots = status.slots.map((slot) => (slot.isBooted ? slot : { ...slot, version: null }));
    return { ...status, slots };
  };
  return world;
}

function plainReboot(world: FakeHosts, config: Partial<RolloutConfig> = {}) {
  for (const host of world.hosts) host.overrides = { needsReboot: true };
  return world.start({}, { version: "", ...config });
}

test("plain reboots keep the way back, and the release that it has taken back", () => {
  const world = withUnnamedSlots(updated());
  plainReboot(world).finish();
  plainReboot(world).finish();
  expect([world.reboots.length, lastOf(world)]).toEqual([6, "2"]);
  expect([goBack(world).finish().outcome, versions(world)]).toEqual(["done", "1 1 1"]);
  plainReboot(world).finish();
  expect(lastOf(world)).toBe("2");
});

test("a plain reboot that fails doesn't roll back, but keeps the way back", () => {
  const world = withUnnamedSlots(updated());
  const driver = plainReboot(world);
  world.runUntil(() => world.reboots.length > 0);
  world.host("h2").role = "down";
  expect([driver.finish().outcome, versions(world)]).toEqual(["halted", "2 2 2"]);
  world.host("h2").role = "follower";
  expect([goBack(world).finish().outcome, versions(world)]).toEqual(["done", "1 1 1"]);
});

test("a plain reboot that is withdrawn keeps the way back", () => {
  const world = withUnnamedSlots(updated());
  const driver = plainReboot(world);
  world.runUntil(() => world.hosts.some(({ note }) => note?.phase === "installed"));
  driver.lifetime = 0;
  expect([goBack(world).finish().outcome, versions(world)]).toEqual(["done", "1 1 1"]);
});

test("a plain reboot into a release that an agent has installed can be taken back", () => {
  const world = withUnnamedSlots(new FakeHosts(3));
  for (const host of world.hosts) {
    host.versions.B = "2";
    host.bad.clear();
    host.next = "B";
  }
  plainReboot(world).finish();
  expect([versions(world), lastOf(world)]).toEqual(["2 2 2", "2"]);
  expect([goBack(world).finish().outcome, versions(world)]).toEqual(["done", "1 1 1"]);
});
