import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DAY, HOUR, MINUTE, SECOND, stepImmutable } from "../../../kernel/index.js";
import { runs } from "../../../kernel/testing/sample.js";
import { fcosGraph, installedSlots, zincati } from "../index.js";
import { type Host, streamOf, World } from "./testing/world.js";

const versionOf = (host: Host) => host.running && host.disk[host.running].version;

function scheduleOf(periodic: zincati.PeriodicSettings): zincati.WeeklySchedule {
  const read = zincati.readSchedule(periodic, [], "fixed");
  if (!read.ok) throw new Error(read.error);
  return read.schedule;
}

test("a host updates to the newest release, one barrier at a time", () => {
  const world = new World(streamOf(["1", "2", "3", "4", "5"], ["3"]));
  const host = world.addHost("a", "1");
  world.run(DAY);
  expect(host.booted).toEqual(["1", "3", "5"]);
});

test("a host on a dead end reports the reason, although its own release is on the denylist", () => {
  const { releases, updates } = streamOf(["1", "2"]);
  const deadEnd = { version: "1", metadata: { deadend: { reason: "reinstall it" } } };
  const marked = { ...updates, releases: [deadEnd, ...updates.releases.slice(1)] };
  const world = new World({ releases, updates: marked });
  const host = world.addHost("a", "1");
  world.run(HOUR);
  expect(host.agent.denylist).toContain(host.agent.booted.payload);
  expect(
    host.facts.map(({ fact }) => fact).filter(({ kind }) => kind === "zincati.waiting"),
  ).toEqual([
    { kind: "zincati.waiting", rule: "no-update", earliest: null, deadEnd: "reinstall it" },
  ]);
});

test("the reason of a dead end is found in a release without a scheme", () => {
  const { deadend, deadendReason } = fcosGraph.METADATA;
  const metadata = { [deadend]: "true", [deadendReason]: "why" };
  const graph = { nodes: [{ version: "1", payload: "c1", metadata }], edges: [] };
  expect(zincati.deadEndReason(graph, "c1")).toBe("why");
});

/** Ten minutes of every hour. */
const HOURLY = scheduleOf({
  window: [...Array(24).keys()].map((hour) => ({
    days: ["mon", "tuesday", "wed", "thu", "fri", "sat", "sun"],
    start_time: `${hour}:30`,
    length_minutes: 10,
  })),
});

const STRATEGIES = {
  immediate: { kind: "immediate" },
  lock: { kind: "fleet_lock" },
  hourly: { kind: "periodic", schedule: HOURLY },
} as const;

test("a restart at any moment doesn't change where a host ends", async () => {
  const disturbance = fc.record({
    at: fc.integer({ min: 0, max: 4 * 3_600 }),
    index: fc.nat({ max: 2 }),
    what: fc.constantFrom("power", "agent", "log-in", "log-out", "offline", "online"),
  });
  const strategies = fc.array(fc.constantFrom("immediate", "lock", "hourly"), {
    minLength: 1,
    maxLength: 3,
  });
  await fc.assert(
    fc.property(strategies, fc.array(disturbance, { maxLength: 12 }), (names, disturbances) => {
      const world = new World(streamOf(["1", "2", "3"], ["2"]));
      const hosts = names.map((name, i) =>
        world.addHost(`h${i}`, "1", { profile: "fixed", strategy: STRATEGIES[name] }),
      );
      for (const { at, index, what } of disturbances) {
        const host = hosts[index];
        world.later(at * SECOND, () => {
          if (what === "offline" || what === "online") world.isOnline = what === "online";
          else if (host === undefined) return;
          else if (what === "power") world.reset(host);
          else if (what === "agent") world.startAgent(host);
          else world.tell(host, { kind: "sessions", count: what === "log-in" ? 1 : 0 });
        });
      }
      world.later(4 * HOUR, () => {
        world.isOnline = true;
      });
      world.run(8 * HOUR);
      for (const host of hosts) {
        expect(versionOf(host)).toBe("3");
        expect(host.agent.phase).toEqual({ name: "NoNewUpdate" });
        expect(host.booted).toEqual(host.booted.toSorted());
      }
      expect(world.lock).toMatch(/^$|"holders":\[\]/);
    }),
    { numRuns: runs(30) },
  );
});

test("a user who stays logged in prevents updates in short windows, except in profile fixed", () => {
  const versionAfterDay = (profile: "faithful" | "fixed") => {
    const world = new World(streamOf(["1", "2"]));
    const host = world.addHost("a", "1", { profile, strategy: STRATEGIES.hourly });
    world.run(MINUTE);
    world.tell(host, { kind: "sessions", count: 1 });
    world.run(DAY);
    return versionOf(host);
  };
  expect(versionAfterDay("faithful")).toBe("1");
  expect(versionAfterDay("fixed")).toBe("2");
});

test("only one host of a group with one slot is away for an update", () => {
  const world = new World(streamOf(["1", "2"]));
  const hosts = ["a", "b", "c"].map((name) =>
    world.addHost(name, "1", { strategy: { kind: "fleet_lock" } }),
  );
  const away: number[] = [];
  for (let at = 0; at < 3 * HOUR; at += SECOND) {
    world.run(at);
    if (at > MINUTE) away.push(hosts.filter(({ running }) => running === null).length);
  }
  expect(Math.max(...away)).toBe(1);
  expect(hosts.map(versionOf)).toEqual(["2", "2", "2"]);
});

test("a host waits for its window, and knows when that opens", () => {
  const window = [{ days: ["Thursday"], start_time: "02:00", length_minutes: 60 }];
  const world = new World(streamOf(["1", "2"]));
  const strategy = { kind: "periodic", schedule: scheduleOf({ window }) } as const;
  const host = world.addHost("a", "1", { strategy });
  world.run(HOUR);
  expect(host.agent.denial).toEqual({ allowed: false, rule: "window", earliest: 2 * HOUR });
  world.run(2 * HOUR - 1);
  expect(versionOf(host)).toBe("1");
  world.run(2 * HOUR + 10 * MINUTE);
  expect(versionOf(host)).toBe("2");
});

test("logged-in users delay the reboot by ten minutes", () => {
  const world = new World(streamOf(["1", "2"]));
  const host = world.addHost("a", "1");
  world.run(40 * SECOND);
  world.tell(host, { kind: "sessions", count: 1 });
  world.run(HOUR);
  const state = (name: string) =>
    host.facts.find(({ fact }) => fact.kind === "zincati.state" && fact.state === name)?.at ?? 0;
  expect(state("UpdateFinalized") - state("UpdateStaged")).toBe(10 * MINUTE);
  expect(versionOf(host)).toBe("2");
});

test("a host doesn't return by itself to a release that was rolled back", () => {
  const world = new World(streamOf(["1", "2"]));
  const host = world.addHost("a", "1");
  world.run(HOUR);
  expect(versionOf(host)).toBe("2");
  host.disk["USR-A"].priority = 3;
  world.reset(host);
  world.run(DAY);
  expect(host.booted).toEqual(["1", "2", "1"]);
  world.publish(streamOf(["1", "2", "3"]));
  world.run(DAY + HOUR);
  expect(versionOf(host)).toBe("3");
});

test("a release that can't be deployed is tried for ever, and in profile fixed replaced by another", () => {
  const attempts = (profile: "faithful" | "fixed") => {
    const world = new World(streamOf(["1", "2", "3"]));
    world.broken.add(zincati.releaseOf("3").payload);
    const host = world.addHost("a", "1", { profile });
    world.run(DAY);
    const gaveUp = host.facts.filter(({ fact }) => fact.kind === "zincati.abandoned");
    return [gaveUp.length, versionOf(host)];
  };
  expect(attempts("faithful")).toEqual([expect.any(Number), "1"]);
  expect(attempts("faithful")[0]).toBeGreaterThan(5);
  // It is tried again after the update to the other one.
  expect(attempts("fixed")).toEqual([2, "2"]);
});

test("a staged deployment is lost in a reboot, not in a restart of the agent", () => {
  const downloads = (disturb: (world: World, host: Host) => void) => {
    const world = new World(streamOf(["1", "2"]), 0);
    const host = world.addHost("a", "1", { strategy: { kind: "fleet_lock" } });
    world.run(10 * MINUTE);
    expect(host.agent.staged?.version).toBe("2");
    disturb(world, host);
    const staged = host.agent.staged?.version ?? null;
    world.run(HOUR);
    expect(versionOf(host)).toBe("1");
    return staged;
  };
  expect(downloads((world, host) => world.startAgent(host))).toBe("2");
  expect(
    downloads((world, host) => {
      world.reset(host);
      world.run(world.now + 30 * SECOND);
    }),
  ).toBe(null);
});

test("an agent whose updates are disabled says so, and does nothing", () => {
  const world = new World(streamOf(["1", "2"]));
  const host = world.addHost("a", "1", { enabled: false });
  world.run(DAY);
  expect(host.agent.denial).toEqual({ allowed: false, rule: "disabled", earliest: null });
  expect(versionOf(host)).toBe("1");
});

test("the boot loader has two good entries after an update", () => {
  const slots = installedSlots("1");
  zincati.finalizeDeployment(slots, "USR-A", "2");
  expect(slots).toEqual({
    "USR-A": { version: "1", priority: 1, tries: 0, successful: true, complete: true },
    "USR-B": { version: "2", priority: 2, tries: 0, successful: true, complete: true },
  });
});

test("the agent does the same whether its state is changed in place or copied", () => {
  const world = new World(streamOf(["1", "2", "3"], ["2"]));
  const host = world.addHost("a", "1", { strategy: STRATEGIES.lock });
  let state = zincati.zincati.create(host.agent.config);
  world.onStep = (_host, stimulus, outcome) => {
    const { state: next, ...copied } = stepImmutable(zincati.zincati, state, stimulus, world.now);
    state = next;
    expect(copied).toEqual(outcome);
    expect(state).toEqual(host.agent);
  };
  world.broken.add(zincati.releaseOf("3").payload);
  world.run(10 * MINUTE);
  world.tell(host, { kind: "sessions", count: 1 });
  world.run(3 * HOUR);
  expect(versionOf(host)).toBe("2");
});

test("an agent with wrong settings doesn't start", () => {
  const host = { basearch: "x86_64", stream: "stable", platform: "qemu", nodeUuid: "0".repeat(32) };
  const read = (settings: zincati.ZincatiSettings) => {
    const result = zincati.readSettings(settings, host, [], "faithful");
    return result.ok ? result.config : result.error;
  };
  expect(read({})).toEqual({
    profile: "faithful",
    identity: { ...host, group: "default", rolloutWariness: null },
    enabled: true,
    allowDowngrade: false,
    strategy: { kind: "immediate" },
    steadyInterval: 5 * MINUTE,
  });
  const window = [{ days: ["Tuesday"], start_time: "01:00", length_minutes: 60 }];
  const updates = { strategy: "periodic", periodic: { window } };
  expect(read({ updates })).toBe("unrecognized week day: Tuesday");
  expect(read({ updates: { strategy: "fleet_lock" } })).toBe("empty fleet_lock base URL");
  expect(read({ updates: { strategy: "etcd-lock" } })).toBe("unsupported strategy 'etcd-lock'");
  expect(read({ identity: { group: "a b" } })).toMatch("invalid group label 'a b'");
  expect(read({ agent: { timing: { steady_interval_secs: 0 } } })).toMatch("above 0");
});

const rulesOf = (host: Host) =>
  host.facts.flatMap(({ fact }) => (fact.kind === "zincati.waiting" ? fact.rule : []));

test("a download that breaks off is tried again", () => {
  const world = new World(streamOf(["1", "2"]));
  const host = world.addHost("a", "1");
  world.onStep = (_host, _stimulus, { effects }) => {
    const id = effects.find((effect) => effect.kind === "download")?.id;
    if (id === undefined) return;
    world.onStep = null;
    world.later(SECOND, () => world.tell(host, { kind: "download-failed", id }));
  };
  world.run(HOUR);
  expect(rulesOf(host)).toContain("deploy");
  expect(versionOf(host)).toBe("2");
});

test("a host that cannot release its lock after a boot says so, and updates once it can", () => {
  const world = new World(streamOf(["1", "2"]));
  world.isOnline = false;
  const host = world.addHost("a", "1", { strategy: STRATEGIES.lock });
  world.run(HOUR);
  expect(rulesOf(host)).toEqual(["lock-release"]);
  world.isOnline = true;
  world.run(2 * HOUR);
  expect(versionOf(host)).toBe("2");
});
