import { expect, test } from "vitest";
import { HOUR, MINUTE, SECOND } from "../../kernel/index.js";
import type { DriverPolicy, RolloutConfig } from "./config.js";
import { FakeHosts } from "./testing/hosts.js";

const ALL = 1_000_000;
const CANARY = [
  { at: 0, share: 1 },
  { at: 10 * MINUTE, share: ALL },
];
const AT_TWO = { dayOfWeek: -1, hour: 2, minute: 0, lengthNs: 6 * HOUR * 1_000 };

function fleet(count: number): FakeHosts {
  const world = new FakeHosts(count);
  for (const host of world.hosts) host.role = null;
  return world;
}

/** The minute in which each host began; null if it didn't. */
const minutes = ({ hosts }: FakeHosts) =>
  hosts.map(({ note }) => note && Math.floor(note.hostAt / MINUTE));

function run(count: number, policy: Partial<DriverPolicy>, config: Partial<RolloutConfig> = {}) {
  const world = fleet(count);
  world.start({ maxReboots: count, ...policy }, config).finish();
  return minutes(world);
}

test("a canary that waits for its window still soaks for the time between the waves", () => {
  expect(run(3, { waves: CANARY, window: AT_TWO })).toEqual([120, 130, 130]);
});

test("a canary that is named is not overtaken when the window opens", () => {
  const waves = [{ at: 0, share: ALL, machines: ["h3"] }, ...CANARY.slice(1)];
  expect(run(3, { waves, window: AT_TWO })).toEqual([130, 130, 120]);
});

test("soak replaces the time between the waves, but opens none early", () => {
  expect(run(2, { waves: CANARY, soak: 20 * MINUTE })).toEqual([0, 20]);
  expect(run(2, { waves: CANARY, soak: MINUTE })).toEqual([0, 10]);
});

test("with soak and no waves, the first host is a wave of its own", () => {
  expect(run(3, { soak: 5 * MINUTE })).toEqual([0, 5, 5]);
});

test("waves with the same time open together unless they share a host", () => {
  const waves = [
    { at: 0, share: 1, machines: ["h1", "h2"] },
    { at: 0, share: 1, machines: ["h3", "h4"] },
    { at: 0, share: ALL },
  ];
  expect(run(4, { waves, soak: 5 * MINUTE })).toEqual([0, 5, 0, 5]);
});

test("hosts that are only observed neither take the canary's place nor add places", () => {
  const waves = [{ at: 0, share: ALL / 2 }, ...CANARY.slice(1)];
  expect(run(4, { waves }, { observed: ["h1", "h2"] })).toEqual([null, null, 0, 10]);
});

test("a host that needs no reboot is no canary of the reboots", () => {
  const world = fleet(3);
  for (const host of world.hosts.slice(1)) host.overrides = { needsReboot: true };
  world.start({ waves: CANARY, maxReboots: 3 }, { version: "" }).finish();
  expect(minutes(world)).toEqual([null, 0, 10]);
});

test("the next driver counts the soak from the canary's boot, even if it starts during that reboot", () => {
  const world = fleet(2);
  const policy = { soak: 10 * MINUTE, maxReboots: 2, claimExpires: 3 * SECOND };
  const first = world.start(policy);
  world.runUntil(() => !world.host("h1").isUp);
  first.lifetime = 0;
  expect(world.start(policy).finish().outcome).toBe("done");
  const soaked = (world.host("h2").note?.hostAt ?? 0) - world.host("h1").bootedAt;
  expect(Math.floor(soaked / MINUTE)).toBe(10);
});

test("the wait for a canary that hangs is quiet, and ends when it is silent", () => {
  const world = fleet(2);
  world.defect = "hang";
  const driver = world.start({ soak: 0, maxReboots: 2, halt: { silent: 2 } });
  // The halt rule would tolerate it, but the release has worked nowhere.
  expect(driver.finish()).toMatchObject({ outcome: "halted", cause: "silent" });
  expect([world.reboots.length, Math.floor(world.now / MINUTE)]).toEqual([1, 15]);
  expect(driver.facts.length).toBeLessThan(40);
});

test("the waves of a retry count from its own start if the release has worked nowhere", () => {
  const world = new FakeHosts(3);
  const waves = [
    { at: 0, share: 300_000 },
    { at: HOUR, share: 1_000_000 },
  ];
  world.defect = "damaged";
  expect(world.start({ waves }).finish().outcome).toBe("halted");
  world.defect = "none";
  const retry = world.start({ waves, soak: MINUTE }, { retry: true, epoch: 2 * HOUR });
  expect(retry.finish().outcome).toBe("done");
  expect(world.reboots[1]?.at).toBeGreaterThan(HOUR);
});
