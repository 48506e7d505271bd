import { expect, test } from "vitest";
import { HOUR, MINUTE, type Micros, SECOND } from "../../kernel/index.js";
import type { Steer } from "./events.js";
import { type Defect, FakeHosts, rebooted } from "./testing/hosts.js";

const POLICY = { healthyWithin: 20 * SECOND, poll: 4 * SECOND, blockedAfter: MINUTE };
const drain = {
  timeout: null,
  afterTimeout: "stop",
  force: false,
  deleteEmptyDirData: false,
} as const;

const steer = (action: Steer["action"]) => ({ kind: "steer", action, author: "ada" }) as const;

function pass(world: FakeHosts, time: Micros): void {
  const until = world.now + time;
  world.after(time, () => {});
  world.runUntil(() => world.now >= until);
}

/** The same rollout with drains, after each of its stimuli until a second host has rebooted. */
function* moments(defect: Defect) {
  for (let stimuli = 1; ; stimuli++) {
    const world = Object.assign(new FakeHosts(3), { defect });
    const driver = world.start(POLICY, { drain });
    world.runUntil(() => driver.stimuli >= stimuli);
    if (driver.ended() !== undefined || world.host("h3").boots > 0) return;
    yield { world, driver };
  }
}

test.each(["pause", "abort"] as const)(
  "after %s at any moment, no host installs or reboots, or stays armed, unconfirmed or cordoned",
  (action) => {
    for (const { world, driver } of moments("none")) {
      const before = driver.facts.length;
      driver.deliver(steer(action));
      pass(world, 3 * MINUTE);
      const steps = driver.facts.slice(before).flatMap((fact) => ("step" in fact ? fact.step : []));
      expect(steps.join()).not.toMatch(/install|reboot/);
      for (const { booted, next, note } of world.hosts)
        expect([next, note?.phase ?? "confirmed"]).toEqual([booted, "confirmed"]);
      expect(world.nodes.cordoned).toEqual([]);
      expect(driver.ended()?.detail).toBe(action === "abort" ? "ada aborted it" : undefined);
      driver.deliver(steer("resume"));
      const { outcome } = (action === "abort" ? world.start(POLICY, { drain }) : driver).finish();
      expect([outcome, rebooted(world), world.nodes.undrained]).toEqual(["done", "h2 h3 h1", []]);
    }
  },
);

test("a pause that ends while a host is being disarmed changes no result", () => {
  for (const time of [0, 15_000, 50_000]) {
    for (const { world, driver } of moments("none")) {
      driver.deliver(steer("pause"));
      world.after(time, () => driver.deliver(steer("resume")));
      const { outcome } = driver.finish();
      expect([outcome, rebooted(world), world.nodes.undrained]).toEqual(["done", "h2 h3 h1", []]);
    }
  }
});

test("a bad release is rolled back during a pause, and halts the rollout", () => {
  for (const { world, driver } of moments("sick")) {
    if (world.reboots.length === 0) continue;
    driver.deliver(steer("pause"));
    expect([driver.finish().cause, world.host("h2").booted]).toEqual(["unhealthy", "A"]);
  }
});

test("a member that has failed during a pause is noticed before a host begins", () => {
  for (const { world, driver } of moments("none")) {
    if (world.writes.includes("h2 install")) break;
    driver.deliver(steer("pause"));
    pass(world, MINUTE);
    world.host("h1").role = "down";
    const before = world.writes.length;
    driver.deliver(steer("resume"));
    expect([driver.finish().cause, world.writes.slice(before)]).toEqual(["blocked", []]);
  }
});

test("a pause moves the waves, and keeps other drivers out", () => {
  const world = new FakeHosts(3);
  const waves = [
    { at: 0, share: 10_000 },
    { at: 2 * HOUR, share: 1_000_000 },
  ];
  const driver = world.start({ waves });
  for (const hours of [1, 2]) world.after(hours * HOUR, () => driver.deliver(steer("pause")));
  world.after(4 * HOUR, () => driver.deliver(steer("resume")));
  pass(world, 3 * HOUR);
  expect([world.start().finish().cause, driver.finish().cause]).toEqual(["other-driver", null]);
  expect(world.reboots.map(({ at }) => Math.floor(at / HOUR))).toEqual([0, 5, 5]);
});

test("an abort doesn't wait for the claims of another driver to expire", () => {
  const world = new FakeHosts(3);
  world.host("h2").claim = { driver: "gone", beat: 1, expires: HOUR };
  const driver = world.start();
  world.after(SECOND, () => driver.deliver(steer("abort")));
  expect([driver.finish().cause, world.now, world.writes]).toEqual(["aborted", SECOND, []]);
});
