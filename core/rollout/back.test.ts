import { expect, test } from "vitest";
import { HOUR, MINUTE, SECOND } from "../kernel/index.js";
import { lastRelease } from "./back.js";
import type { DriverPolicy } from "./config.js";
import { FakeHosts, rebooted, versions } from "./testing/hosts.js";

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
