import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DAY, HOUR, MINUTE } from "../../kernel/index.js";
import { runs } from "../../kernel/testing/sample.js";
import type { NebraskaPolicy } from "../../models/update/index.js";
import { runCrowd } from "./testing/fleet/crowd.js";
import { FLATCAR } from "./testing/questions.js";
import { Service } from "./testing/service.js";

const { appId } = FLATCAR;
const GOOD = ["a", "b", "c", "d"];

/** A rollout whose release has worked on four hosts. */
class Fleet extends Service {
  /** The hosts that keep checking, with their versions. */
  readonly alive = new Map<string, string>();

  constructor(rules: Partial<NebraskaPolicy> = {}, prepare?: (fleet: Fleet) => void) {
    super(FLATCAR.policy({ maxUpdatesPerPeriod: 3, ...rules }), FLATCAR.release("2.0.0"));
    prepare?.(this);
    this.change(FLATCAR.publish("2.0.0"));
    // It keeps the rollout open while the others update.
    this.send("last", "1.0.0", { type: 3, result: 2 });
    this.send("last", "1.0.0", { type: 3, result: 0, errorCode: 9 });
    for (const host of GOOD) {
      this.update(host);
      this.alive.set(host, "2.0.0");
    }
    this.change({ kind: "forget-host", appId, host: "last" });
  }

  /** Each host installs the release, and is not heard of again. */
  lose(...hosts: string[]) {
    for (const host of hosts) {
      expect(this.check(host)).toBe("2.0.0");
      this.send(host, "1.0.0", { type: 3, result: 1 });
    }
  }

  live(duration: number) {
    for (const end = this.now + duration; this.now < end; this.wait(30 * MINUTE))
      for (const [host, version] of this.alive) this.check(host, version);
  }
}

test("a missing host keeps its place, and its rollout stalls instead of being done", () => {
  const fleet = new Fleet({ maxUpdatesPerPeriod: 2 });
  fleet.lose("dead");
  fleet.live(DAY);
  expect(fleet.rollout).toMatchObject({ status: "running", isStalled: true });
  expect([fleet.check("e"), fleet.check("f")]).toEqual(["2.0.0", null]);
});

test.each<[string, (fleet: Fleet) => void]>([
  ["returns", (fleet) => fleet.alive.set("dead", "2.0.0")],
  ["is forgotten", (fleet) => fleet.change({ kind: "forget-host", appId, host: "dead" })],
])("a rollout is done when its missing host %s", (_, end) => {
  const fleet = new Fleet();
  fleet.lose("dead");
  fleet.live(3 * HOUR);
  end(fleet);
  fleet.live(HOUR);
  expect(fleet.rollout?.status).toBe("done");
});

test("two missing hosts stop all others at the timeout, and a halt names them after two hours", () => {
  const fleet = new Fleet();
  fleet.lose("x", "y");
  fleet.live(90 * MINUTE);
  expect([fleet.rollout?.status, fleet.check("e")]).toEqual(["running", null]);
  fleet.live(HOUR);
  expect(fleet.state.activity.at(-1)?.text).toMatch(/halted: x and y took the release and fell/);
  fleet.steer("resume");
  expect(fleet.check("e")).toBe("2.0.0");
});

test("a pause and its end release no missing host", () => {
  const fleet = new Fleet();
  fleet.lose("x", "y");
  fleet.live(90 * MINUTE);
  fleet.steer("pause");
  fleet.steer("resume");
  expect(fleet.check("e")).toBeNull();
});

test("one missing host halts a release after a night if it has the only place", () => {
  const fleet = new Fleet({ maxUpdatesPerPeriod: 1, periodInterval: MINUTE });
  fleet.lose("x");
  fleet.live(19 * HOUR);
  expect(fleet.rollout?.status).toBe("running");
  fleet.live(2 * HOUR);
  expect(fleet.rollout?.status).toBe("halted");
});

test("while other hosts are silent too, the halt waits for the end of a night", () => {
  const fleet = new Fleet();
  fleet.lose("x", "y");
  fleet.alive.delete("a");
  fleet.live(19 * HOUR);
  expect([fleet.rollout?.status, fleet.check("e")]).toEqual(["running", null]);
  fleet.live(2 * HOUR);
  expect(fleet.rollout?.status).toBe("halted");
});

test("a silent host gives up its place where hosts without the release vanish too", () => {
  const fleet = new Fleet({}, (before) => {
    for (const host of GOOD) before.alive.set(host, "1.0.0");
    for (const host of ["gone-1", "gone-2"]) before.check(host);
    before.live(DAY);
  });
  fleet.lose("replaced");
  fleet.live(3 * HOUR);
  expect(fleet.rollout?.status).toBe("done");
});

test.each([
  [false, "done"],
  [true, "running"],
])("with safe mode %s, a host that has only had an offer leaves a rollout %s", (safeMode, end) => {
  const fleet = new Fleet({ safeMode, periodInterval: MINUTE });
  fleet.check("terminated");
  fleet.live(3 * HOUR);
  expect(fleet.rollout?.status).toBe(end);
});

test("a host that is known to sleep is missing only after twice its usual absence", () => {
  const fleet = new Fleet({}, (before) => {
    before.check("laptop");
    before.wait(7 * HOUR);
    before.check("laptop");
  });
  fleet.alive.set("open", "1.0.0");
  fleet.lose("laptop");
  fleet.live(13 * HOUR);
  expect(fleet.rollout?.missing).toBeUndefined();
  fleet.live(2 * HOUR);
  expect(fleet.rollout?.missing?.hosts).toEqual(["laptop"]);
});

test("under a high limit, two missing hosts among 300 updated ones hold no other", () => {
  const fleet = new Fleet({ maxUpdatesPerPeriod: 1_000 }, (before) => before.wait(2 * HOUR));
  fleet.lose("x", "y");
  for (let i = 0; i < 300; i++) {
    fleet.check(`h${i}`);
    fleet.alive.set(`h${i}`, "2.0.0");
  }
  fleet.live(90 * MINUTE);
  expect(fleet.rollout?.missing).toMatchObject({ hosts: ["x", "y"], isHeld: false });
});

test("a stage with a missing host has not passed", () => {
  const fleet = new Fleet();
  fleet.lose("dead");
  fleet.change(FLATCAR.policy({ stage: 1 }));
  fleet.live(3 * HOUR);
  expect(fleet.rollout?.hasPassed).toBeUndefined();
});

test("a release halts that kills every third host soon after its first check", () => {
  for (let seed = 1; seed <= 5; seed++) {
    const kills = { share: 0.33, after: 30 };
    const { rollout, harmed } = runCrowd({ seed, hosts: 12, publishedAt: 60, kills }, 3_000);
    expect(rollout.status).toBe(["done", "running"][harmed] ?? "halted");
  }
});

/** In minutes: the default timeout, and the time between two ticks of a crowd. */
const OVERDUE_AFTER = 60 + 5;

// Freed places once let a release that kills a third of the hosts reach all of them, and end as done.
test("by default no host begins once two are overdue, and a release that has killed one is never done", async () => {
  const fleets = fc.record({
    seed: fc.nat(),
    hosts: fc.oneof(fc.integer({ min: 3, max: 30 }), fc.integer({ min: 3, max: 1_000 })),
    groups: fc.integer({ min: 1, max: 3 }),
    publishedAt: fc.constantFrom(60, 600, 2_000),
    percent: fc.oneof(fc.integer({ min: 1, max: 10 }), fc.integer({ min: 1, max: 100 })),
  });
  const property = fc.property(fleets, ({ percent, ...fleet }) => {
    const kills = { share: percent / 100, after: 0 };
    const until = fleet.publishedAt + 1_440 + 20 * fleet.hosts;
    const { state, grants, lastRequests } = runCrowd({ ...fleet, kills }, until);
    const [, second = Infinity] = [...lastRequests.values()].sort((a, b) => a - b);
    expect(grants.filter((at) => at > second + OVERDUE_AFTER)).toEqual([]);
    const { instances } = state.service.applications.get(appId) ?? {};
    const hit = new Set([...lastRequests.keys()].map((id) => instances?.get(id)?.groupId));
    const ends = state.activity.filter(({ kind }) => kind === "rollout-done");
    expect(ends.filter(({ groupId }) => hit.has(groupId))).toEqual([]);
  });
  await fc.assert(property, { numRuns: runs(100) });
});
