import { describe, expect, test } from "vitest";
import { HOUR, MINUTE, SECOND } from "../../kernel/index.js";
import { DEFAULT_DRIVER_POLICY } from "./config.js";
import { nextProbeAfter } from "./probes.js";
import { FakeHosts, rebooted, versions } from "./testing/hosts.js";

const gates = [{ kind: "unit", unit: "web.service" }] as const;
const waves = [
  { at: 0, share: 10_000 },
  { at: HOUR, share: 1_000_000 },
];

/** A rollout whose canary is done, and whose next wave is an hour away. */
function afterCanary() {
  const world = new FakeHosts(3);
  const driver = world.start({ gates, waves, claimExpires: HOUR });
  world.runUntil(() => world.now > MINUTE);
  const canary = world.host(rebooted(world));
  /** Lets the canary's gate fail for a time. */
  const breakFor = (time: number): void => {
    const until = world.now + time;
    world.gate = (host) => (host === canary && world.now < until ? "web is down" : "");
  };
  return { world, driver, canary, breakFor };
}

describe("a host that is done", () => {
  test("halts the rollout if it fails before the next wave, and is not rolled back", () => {
    const { world, driver, canary, breakFor } = afterCanary();
    const writes = world.writes.length;
    breakFor(Infinity);
    expect(driver.finish()).toMatchObject({
      outcome: "halted",
      cause: "failed-late",
      host: canary.name,
      detail: "web is down",
    });
    expect(world.now).toBeLessThan(2 * MINUTE);
    expect(new Set(world.writes.slice(writes))).toEqual(new Set(["h2 claim", "h2 note"]));
  });

  test("keeps the next host from rebooting if it fails during that host's installation", () => {
    const world = new FakeHosts(3);
    world.gate = ({ name }) =>
      name === "h2" && world.writes.includes("h3 install") ? "web is down" : "";
    expect(world.start({ gates }).finish()).toMatchObject({ cause: "failed-late", host: "h2" });
    expect([rebooted(world), world.host("h3").next]).toEqual(["h2", "A"]);
  });

  test("keeps the rollout from being done if it fails during the last reboot", () => {
    const world = new FakeHosts(3);
    world.gate = ({ name }) => (name === "h2" && world.reboots.length === 3 ? "web is down" : "");
    expect(world.start({ gates }).finish()).toMatchObject({ cause: "failed-late", host: "h2" });
    expect(versions(world)).toBe("2 2 2");
  });

  test("halts the next driver too", () => {
    const { world, driver, canary, breakFor } = afterCanary();
    breakFor(Infinity);
    driver.finish();
    expect(world.start({ gates }).finish()).toMatchObject({ cause: "failed-late" });
    expect(rebooted(world)).toBe(canary.name);
  });

  test("may fail briefly once", () => {
    const { driver, breakFor } = afterCanary();
    breakFor(15 * SECOND);
    expect(driver.finish().outcome).toBe("done");
    expect(driver.facts).toContainEqual(expect.objectContaining({ detail: "web is down" }));
  });

  test("has failed if it fails briefly twice", () => {
    const { world, driver, breakFor } = afterCanary();
    breakFor(15 * SECOND);
    world.after(MINUTE, () => breakFor(15 * SECOND));
    expect(driver.finish()).toMatchObject({
      cause: "failed-late",
      detail: "web is down, for the second time",
    });
  });

  test("has failed if it keeps rebooting", () => {
    const { world, driver, canary } = afterCanary();
    for (const delay of [0, 2 * MINUTE]) world.after(delay, () => world.reset(canary));
    expect(driver.finish()).toMatchObject({ cause: "failed-late", host: canary.name });
    expect(rebooted(world)).toBe([canary.name, canary.name, canary.name].join(" "));
  });
});

describe("a failed probe", () => {
  /** Of every five probes of the release on a host, the last `failing` fail. */
  function flaky(failing: number): FakeHosts {
    const world = new FakeHosts(3);
    const probes = new Map<string, number>();
    world.gate = ({ name, booted }) => {
      if (booted === "A") return "";
      const count = probes.get(name) ?? 0;
      probes.set(name, count + 1);
      return count % 5 >= 5 - failing ? "status 503" : "";
    };
    return world;
  }

  test.each([
    [2, {}, null],
    [3, {}, "failed-late"],
    [1, { healthyTries: 1 }, "failed-late"],
    [3, { healthyTries: 4 }, null],
    [2, { healthyFor: MINUTE }, null],
    [3, { healthyFor: MINUTE }, "unhealthy"],
    [5, {}, "unhealthy"],
  ])("%i times in a row with %j ends with the cause %s", (failing, policy, cause) => {
    const ended = flaky(failing)
      .start({ gates, waves, ...policy })
      .finish();
    expect(ended.cause).toBe(cause);
    expect(ended.repeatedProbes !== undefined).toBe(cause === null);
  });

  test("is not repeated if it ran out of time", () => {
    expect(
      nextProbeAfter(DEFAULT_DRIVER_POLICY, { problem: "late", isTimedOut: true }, 1),
    ).toBeNull();
  });

  test("counts if its unit was restarted before the repeat", () => {
    const { world, driver } = afterCanary();
    let probes = 0;
    world.gate = (host) => {
      if (++probes % 4 !== 0) return "";
      host.restarts++;
      return "activating";
    };
    expect(driver.finish().detail).toContain("was restarted, for the second time");
  });
});

describe("a unit that is active at each check", () => {
  test("fails a host that is done if it keeps restarting", () => {
    const { world, driver, canary } = afterCanary();
    world.gate = (host) => {
      if (host === canary) host.restarts++;
      return "";
    };
    expect(driver.finish()).toMatchObject({
      cause: "failed-late",
      detail: "web.service has ended, and was restarted",
    });
    expect(rebooted(world)).toBe(canary.name);
  });

  test("sends a new host back if it keeps restarting", () => {
    const world = new FakeHosts(3);
    world.gate = (host) => {
      host.restarts = host.booted === "B" ? host.restarts + 1 : 0;
      return "";
    };
    const policy = { gates, healthyFor: 10 * SECOND, healthyWithin: 30 * SECOND };
    expect(world.start(policy).finish()).toMatchObject({ cause: "unhealthy", host: "h2" });
    expect(versions(world)).toBe("1 1 1");
  });

  test("passes if its restarts are over", () => {
    const world = new FakeHosts(3);
    for (const host of world.hosts) host.restarts = 3;
    expect(world.start({ gates, healthyFor: 10 * SECOND }).finish().outcome).toBe("done");
  });
});
