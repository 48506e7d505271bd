import { expect, test } from "vitest";
import { HOUR, MINUTE, type Micros, SECOND } from "../../kernel/index.js";
import type { RolloutConfig } from "./config.js";
import { FakeHosts, rebooted, versions } from "./testing/hosts.js";

const SOAK = 10 * MINUTE;
const POLICY = { gates: [{ kind: "unit", unit: "web.service" }], soak: SOAK } as const;

function pass(world: FakeHosts, time: Micros): void {
  const until = world.now + time;
  world.after(time, () => {});
  world.runUntil(() => world.now >= until);
}

/** A rollout whose canary has just broken, half way through its soak time. */
function brokenCanary(config: Partial<RolloutConfig> = {}, world = new FakeHosts(3)) {
  const driver = world.start(POLICY, config);
  pass(world, SOAK / 2);
  const canary = world.host("h2");
  world.gate = (host) => (host === canary ? "web is down" : "");
  return { world, driver, canary };
}

function repairLater(world: FakeHosts): void {
  pass(world, 2 * HOUR);
  world.gate = () => "";
}

/** Runs a driver to its end, and expects that the second host waits one soak time from `since`. */
function expectSoak(world: FakeHosts, retry: boolean, since = world.now): void {
  expect(world.start(POLICY, { retry }).finish().outcome).toBe("done");
  const waited = (world.reboots[1]?.at ?? 0) - since;
  expect(waited).toBeGreaterThan(SOAK);
  expect(waited).toBeLessThan(SOAK + MINUTE);
}

test("a repaired canary halts the next run, and soaks again with a retry", () => {
  const { world, driver, canary } = brokenCanary();
  driver.finish();
  expect(canary.claim).toBeNull();
  repairLater(world);
  expect(world.start().finish()).toMatchObject({ cause: "failed-late", detail: "web is down" });
  expectSoak(world, true);
  expect(world.start(POLICY).finish().outcome).toBe("done");
});

test("a retry without a repair leaves the failure in place, even if it is killed", () => {
  const { world, driver } = brokenCanary();
  driver.finish();
  expect(world.start(POLICY, { retry: true }).finish().cause).toBe("failed-late");
  const killed = world.start(POLICY, { retry: true });
  pass(world, 10 * SECOND);
  killed.lifetime = 0;
  repairLater(world);
  expect(world.start(POLICY).finish().cause).toBe("failed-late");
  expect(rebooted(world)).toBe("h2");
});

test("a canary soaks again if the driver was killed before it counted as failed", () => {
  const { world, driver, canary } = brokenCanary();
  world.runUntil(() => canary.note?.verdict !== undefined);
  driver.lifetime = 0;
  repairLater(world);
  expectSoak(world, false);
});

test("the next driver counts the soak time from a recovery", () => {
  const { world, driver, canary } = brokenCanary();
  world.runUntil(() => canary.note?.verdict !== undefined);
  world.gate = () => "";
  const since = world.now;
  pass(world, 3 * MINUTE);
  driver.lifetime = 0;
  expectSoak(world, false, since);
});

test("a unit that was started by hand while no driver ran soaks again", () => {
  const { world, driver, canary } = brokenCanary();
  driver.lifetime = 0;
  repairLater(world);
  canary.startedAt = world.now;
  expectSoak(world, false);
});

test("a canary that never became healthy soaks from its retry, not from its boot", () => {
  const world = new FakeHosts(3);
  world.gate = ({ booted }) => (booted === "B" ? "web is down" : "");
  expect(world.start({ ...POLICY, otherwise: "halt" }).finish().cause).toBe("unhealthy");
  repairLater(world);
  expectSoak(world, true);
});

test("a canary that was updated by hand stores its failure, and keeps its way back", () => {
  const world = new FakeHosts(3);
  const updated = { versions: { A: "1", B: "2" }, bad: new Set(), booted: "B", next: "B" };
  Object.assign(world.host("h2"), updated);
  brokenCanary({}, world).driver.finish();
  repairLater(world);
  expect(world.start(POLICY).finish().cause).toBe("failed-late");
  expect(world.start(POLICY, { back: true }).finish().outcome).toBe("done");
  expect(versions(world)).toBe("1 1 1");
});

test("a newer release needs no retry, and the failed one stays barred", () => {
  const { world, driver } = brokenCanary();
  driver.finish();
  repairLater(world);
  expect(world.start({}, { version: "3" }).finish().outcome).toBe("done");
  expect(world.start({}, { allowsDowngrade: true }).finish().detail).toBe("web is down");
});

test.each(["failed", "stale"] as const)("the halt says so if each write is %s", (result) => {
  const { driver, canary } = brokenCanary();
  canary.claimResult = result;
  expect(driver.finish().detail).toMatch(/^web is down; .* could not store it: disk full$/);
});

test("a host that cannot store its recovery soaks only once", () => {
  const { world, driver, canary } = brokenCanary();
  driver.finish();
  repairLater(world);
  canary.claimResult = "failed";
  expectSoak(world, true);
});

test("a host that is only looked at is not written to", () => {
  const { world, driver, canary } = brokenCanary();
  driver.lifetime = 0;
  expect(world.start(POLICY, { observed: ["h2"] }).finish().cause).toBe("failed-late");
  expect(canary.note?.verdict).toBeUndefined();
});

test("the driver asks the gates of each host after `before`", () => {
  const world = new FakeHosts(3);
  let checks = 0;
  world.gate = ({ note }) => {
    if (note?.isOut && note.phase === "installed") checks++;
    return "";
  };
  const before = [{ command: "out", where: "host" }] as const;
  world.start({ gates: POLICY.gates, before }).finish();
  expect(checks).toBe(3);
});
