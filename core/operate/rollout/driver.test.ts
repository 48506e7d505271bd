import { describe, expect, test } from "vitest";
import { DAY, HOUR, MINUTE, SECOND } from "../../kernel/index.js";
import { fingerprint } from "./refusal.js";
import { type Defect, FakeHosts, rebooted, versions } from "./testing/hosts.js";

const mostDown = (world: FakeHosts) => Math.max(...world.reboots.map(({ down }) => down));
const UNIT = [{ kind: "unit", unit: "web.service" }] as const;

test("a good release reaches one host at a time, the leader last, and a second run writes nothing", () => {
  const world = new FakeHosts(3);
  expect(world.start().finish()).toMatchObject({ outcome: "done", done: 3 });
  expect([rebooted(world), versions(world), mostDown(world)]).toEqual(["h2 h3 h1", "2 2 2", 1]);
  expect(world.hosts.map(({ claim }) => claim)).toEqual([null, null, null]);
  const writes = world.writes.length;
  expect(world.start().finish().outcome).toBe("done");
  expect(world.writes).toHaveLength(writes);
});

const DEFECTS: readonly [Defect, string | null, string][] = [
  ["none", null, "h2 h3 h1"],
  ["panic", "fell-back", "h2"],
  ["sick", "unhealthy", "h2 h2"],
  ["damaged", "install-failed", ""],
  ["hang", "silent", "h2"],
];

describe.each(DEFECTS)("a release with the defect %s", (defect, cause, reboots) => {
  const policy = { healthyWithin: 5 * SECOND, silentAfter: MINUTE, poll: 4 * SECOND };
  const create = () => Object.assign(new FakeHosts(3), { defect });

  test("ends in the same way wherever its first driver is killed", () => {
    const whole = create().start(policy);
    expect(whole.finish().cause).toBe(cause);
    for (let lifetime = 1; lifetime < whole.stimuli; lifetime++) {
      const world = create();
      const first = Object.assign(world.start(policy), { lifetime });
      world.runUntil(() => first.stimuli >= lifetime);
      const { cause: found } = world.start(policy).finish();
      expect([found, rebooted(world)], `killed after ${lifetime}`).toEqual([cause, reboots]);
      expect(versions(world)).toBe(defect === "none" ? "2 2 2" : "1 1 1");
    }
  });

  test("reboots no host more often with a second driver, whenever it starts", () => {
    for (let delay = 0; delay < 100 * SECOND; delay += 3_010_000) {
      const world = create();
      const drivers = [world.start(policy)];
      world.after(delay, () => drivers.push(world.start(policy)));
      world.runUntil(() => drivers.length === 2 && drivers.every((driver) => driver.ended()));
      expect(rebooted(world)).toBe(reboots);
      expect(drivers.map((driver) => driver.ended()?.cause)).toContain(cause);
    }
  });
});

test("a release that has failed is tried again only on request", () => {
  const world = Object.assign(new FakeHosts(3), { defect: "panic" as Defect });
  world.start().finish();
  world.defect = "none";
  const writes = world.writes.length;
  expect(world.start().finish()).toMatchObject({
    outcome: "halted",
    host: "h2",
    cause: "fell-back",
  });
  expect(world.writes).toHaveLength(writes);
  expect(world.start({}, { version: "3" }).finish().outcome).toBe("done");
  expect(world.start().finish()).toMatchObject({ outcome: "halted", host: "h2", done: 0 });
  expect(world.start({}, { retry: true, allowsDowngrade: true }).finish().outcome).toBe("done");
});

test("a power cut during the installation halts the rollout", () => {
  const world = new FakeHosts(3);
  world.after(5 * SECOND, () => world.reset(world.host("h2")));
  expect(world.start().finish()).toMatchObject({ cause: "install-interrupted", host: "h2" });
  expect(versions(world)).toBe("1 1 1");
});

test("a driver that was only paused changes nothing after another took over", () => {
  const world = new FakeHosts(3);
  const first = world.start();
  world.runUntil(() => world.now > 5 * SECOND);
  first.lifetime = first.stimuli;
  const second = world.start();
  world.runUntil(() => world.reboots.length === 1);
  first.lifetime = Infinity;
  first.deliver({ kind: "changed", host: "h2", result: "ok", error: "" });
  expect(first.finish().cause).toBe("other-driver");
  expect([second.finish().outcome, rebooted(world)]).toEqual(["done", "h2 h3 h1"]);
});

test("wherever it is told to stop, it leaves no host armed, unconfirmed or claimed", () => {
  for (let delay = 0; delay < 100 * SECOND; delay += delay < SECOND / 4 ? 7_000 : 2_010_000) {
    const world = new FakeHosts(3);
    const driver = world.start();
    world.after(delay, () => driver.deliver({ kind: "stop" }));
    driver.finish();
    for (const { booted, next, claim, note } of world.hosts) {
      expect([next, claim, note?.phase ?? "confirmed"]).toEqual([booted, null, "confirmed"]);
    }
    expect([world.start().finish().outcome, rebooted(world)]).toEqual(["done", "h2 h3 h1"]);
  }
});

describe("the quorum", () => {
  test("limits max_reboots", () => {
    const world = new FakeHosts(5);
    expect(world.start({ maxReboots: 4 }).finish().outcome).toBe("done");
    expect([mostDown(world), world.reboots.at(-1)?.host]).toEqual([2, "h1"]);
  });

  test("counts members that are not in the list as down", () => {
    const world = Object.assign(new FakeHosts(2), { voters: 3 });
    expect(world.start().finish()).toMatchObject({ outcome: "refused", cause: "quorum" });
    expect(world.writes).toEqual([]);
  });

  test("is checked again before the reboot, and a host that waits too long is disarmed", () => {
    const world = new FakeHosts(3);
    world.after(5 * SECOND, () => Object.assign(world.host("h3"), { role: "down" }));
    const ended = world.start().finish();
    expect(ended).toMatchObject({ outcome: "halted", cause: "blocked", host: "h2" });
    expect(ended.detail).toContain("h3 is down");
    expect([rebooted(world), world.host("h2").next]).toEqual(["", "A"]);
  });
});

describe("gates", () => {
  test("must pass for the whole time", () => {
    const world = new FakeHosts(3);
    world.gate = ({ booted }) =>
      booted === "B" && world.now % (20 * SECOND) < 5 * SECOND ? "down" : "";
    expect(world.start({ gates: UNIT, healthyFor: 30 * SECOND }).finish().cause).toBe("unhealthy");
    expect(versions(world)).toBe("1 1 1");
  });

  test("keep a release from overwriting the last good slot", () => {
    const world = new FakeHosts(3);
    world.gate = ({ booted }) => (booted === "B" ? "down" : "");
    world.start({ gates: UNIT, otherwise: "halt" }).finish();
    expect(versions(world)).toBe("1 2 1");
    const ended = world.start({ gates: UNIT }, { version: "3" }).finish();
    expect(ended).toMatchObject({ cause: "blocked", host: "h2" });
    expect(world.host("h2").versions.A).toBe("1");
  });
});

describe("the policy", () => {
  const hours = (world: FakeHosts) => world.reboots.map(({ at }) => Math.floor(at / HOUR));
  const slow = { claimExpires: HOUR };

  test("waves go on at their time under the next driver", () => {
    const world = new FakeHosts(3);
    const waves = [
      { at: 0, share: 10_000 },
      { at: 5 * HOUR, share: 1_000_000 },
    ];
    const first = world.start({ ...slow, waves });
    world.after(2 * HOUR, () => first.deliver({ kind: "stop" }));
    first.finish();
    expect(world.start({ ...slow, waves }).finish().outcome).toBe("done");
    expect(hours(world)).toEqual([0, 5, 5]);
  });

  test("a limit for each period, and a window, delay hosts", () => {
    const world = new FakeHosts(3);
    const window = { dayOfWeek: -1, hour: 4, minute: 0, lengthNs: 90 * MINUTE * 1_000 };
    world.start({ ...slow, window, maxPerPeriod: 1, period: HOUR }).finish();
    expect(hours(world)).toEqual([4, 5, DAY / HOUR + 4]);
  });

  test("halt.failures lets so many hosts fail", () => {
    const world = Object.assign(new FakeHosts(5), { defect: "panic" as Defect });
    expect(world.start({ halt: { failures: 2 } }).finish().outcome).toBe("halted");
    expect(rebooted(world)).toBe("h2 h3");
  });
});

test("without a release, only hosts that need it are rebooted", () => {
  const world = new FakeHosts(3);
  for (const host of world.hosts) {
    host.overrides = { system: "packages", slots: [], needsReboot: host.name !== "h3" };
  }
  expect(world.start({}, { version: "" }).finish().outcome).toBe("done");
  expect(rebooted(world)).toBe("h2 h1");
  expect(world.writes.filter((write) => write.startsWith("h3"))).toEqual([]);
});

test("a host whose need of a reboot is unknown is left out, and the rollout is not done", () => {
  const world = new FakeHosts(3);
  for (const host of world.hosts)
    host.overrides = { system: "unknown", slots: [], needsReboot: true };
  world.host("h3").overrides = { system: "unknown", slots: [], rebootDoubt: "updates: none known" };
  expect(world.start({}, { version: "" }).finish()).toMatchObject({
    outcome: "stopped",
    cause: "unsupported",
    host: "h3",
    detail: "it is unknown whether it needs a reboot (updates: none known)",
  });
  expect(rebooted(world)).toBe("h2 h1");
});

test("it refuses a host that has an agent, or that differs from the rehearsal", () => {
  const world = new FakeHosts(3);
  const host = world.host("h3");
  const reading = { name: "h3", status: world.status(host) };
  const rehearsed = [{ host: "h3", fingerprint: fingerprint({ reading, note: null }) }];
  host.overrides = { agents: [{ name: "locksmithd", state: "", reboots: true, askedAgo: null }] };
  expect(world.start().finish()).toMatchObject({ outcome: "refused", cause: "agent", host: "h3" });
  host.overrides = { version: "1.1" };
  expect(world.start({}, { rehearsed }).finish().detail).toBe(
    "rehearsed with: version 1. Now: version 1.1",
  );
  expect(world.writes).toEqual([]);
});
