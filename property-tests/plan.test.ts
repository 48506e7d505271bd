import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DAY, HOUR, MINUTE, type Micros, SECOND } from "../core/kernel/index.js";
import { runs } from "../core/kernel/testing/sample.js";
import { CONTROLLERS, ONE_POOL, windowOfLength } from "../core/models/drain-controller/index.js";
import { parseWindow, UTC_TABLE } from "../core/models/update/index.js";
import type { RolloutPlan } from "../sim/plan/index.js";
import { PlanRunner } from "../sim/plan/plan-runner.js";
import type { PlannedGroup, PlannedSpan } from "../sim/plan/rollout-plan.js";
import { Machines } from "../sim/plan/testing/machines.js";

const span = (...values: Micros[]): fc.Arbitrary<PlannedSpan> =>
  fc
    .tuple(fc.constantFrom(...values), fc.constantFrom(...values))
    .map(([a, b]) => [Math.min(a, b), Math.max(a, b)]);

const stages = fc.constantFrom(
  {},
  { throttle: { over: 2 * DAY, from: 10_000 } },
  {
    waves: [
      { at: 0, share: 100_000 },
      { at: DAY, share: 500_000 },
      { at: 2 * DAY, share: 1_000_000 },
    ],
  },
  { waves: [{ at: HOUR, share: 700_000 }] },
);

const group: fc.Arbitrary<PlannedGroup> = fc
  .record({
    updatesEnabled: fc.constant(true),
    safeMode: fc.boolean(),
    officeHours: fc.boolean(),
    timezone: fc.constantFrom("UTC", "Somewhere"),
    maxUpdatesPerPeriod: fc.constantFrom(1, 2, 5, 20, 999_999),
    periodInterval: fc.constantFrom(15 * MINUTE, HOUR, DAY),
    updateTimeout: fc.constantFrom(HOUR, 3 * HOUR, DAY),
  })
  .chain((rules) => stages.map((stage) => ({ name: "", policy: { ...rules, ...stage } })));

/** A zone two hours ahead of UTC, one hour from the second day on. */
const ZONE = { offset: 7_200, changes: [{ from: 1_700_000_000 + 86_400, offset: 3_600 }] };

const plans: fc.Arbitrary<RolloutPlan> = fc.record({
  hosts: fc.array(
    fc.record({
      name: fc.constant(""),
      group: fc.nat({ max: 1 }),
      version: fc.constantFrom("1.0.0", "1.5.0", "2.0.0", null),
      zone: fc.constant(null),
      isMember: fc.constant(false),
      budgets: fc.array(fc.nat({ max: 1 }), { maxLength: 2 }),
    }),
    { minLength: 1, maxLength: 200, size: "max" },
  ),
  family: fc.constant("coreos"),
  groups: fc.tuple(group, group),
  version: fc.constant("2.0.0"),
  start: fc.nat({ max: 7 * 86_400 }).map((seconds) => (1_700_000_000 + seconds) * SECOND),
  staged: fc.boolean(),
  profile: fc.constantFrom("faithful", "fixed"),
  reboots: fc
    .tuple(
      fc.constantFrom("reboot", "etcd-lock", "rolling"),
      fc.integer({ min: 1, max: 4 }),
      fc.constantFrom(["", ""], ["Sat 22:00", "8h"], ["04:00", "1h"]),
      fc.constantFrom(UTC_TABLE, ZONE),
    )
    .map(([strategy, max, [windowStart = "", windowLength = ""], zone]) => {
      return { strategy, max, windowStart, windowLength, zone };
    }),
  times: fc.record({
    message: fc.constantFrom(1_000, 50_000),
    etcd: span(2_000, 100_000),
    download: span(MINUTE, 10 * MINUTE),
    install: span(10 * SECOND, MINUTE),
    drain: span(0, 5 * MINUTE),
    reboot: span(30 * SECOND, 2 * MINUTE, 2 * HOUR),
    settle: fc.constantFrom(5 * SECOND, MINUTE),
  }),
  zones: fc.constant([{ name: "UTC", table: UTC_TABLE }]),
  budgets: fc.tuple(fc.nat({ max: 2 }), fc.constant(1)).map((allowed) => {
    return allowed.map((count) => ({ name: "", allowed: count }));
  }),
  horizon: fc.constant(15 * DAY),
});

const timesOf = ({ down, granted, up }: Record<"down" | "granted" | "up", Iterable<number>>) => {
  return { granted: [...granted], down: [...down], up: [...up] };
};

test("a planned rollout has the same times as the machines, to the microsecond", async () => {
  await fc.assert(
    fc.property(plans, fc.nat(), (plan, seed) => {
      const planned = timesOf(new PlanRunner(plan).run(seed));
      expect(planned).toEqual(timesOf(new Machines(plan, seed).run()));
    }),
    { numRuns: runs(40) },
  );
}, 3_600_000);

/** The same plan with the controller that drains, and no pods. */
function withController(plan: RolloutPlan): RolloutPlan {
  const { max, windowLength, windowStart, zone } = plan.reboots;
  const parsed = parseWindow(windowStart, windowLength);
  const { settle } = plan.times;
  const settings = {
    ...CONTROLLERS.rolling,
    pools: [{ ...ONE_POOL, max: { value: max, isPercent: false } }],
    window: parsed.ok && parsed.window !== null ? windowOfLength(parsed.window, zone) : null,
    returnDelay: { min: settle, max: settle },
  };
  const node = { labels: {}, taints: [], allocatable: {}, isCordoned: false, isReady: true };
  const nodes = plan.hosts.map((_, i) => ({ ...node, name: String(i) }));
  return {
    ...plan,
    drains: { settings, nodes, snapshot: null, replaces: false, podStart: [0, 0], podStop: [0, 0] },
  };
}

test("without pods, the fast way of rolling reboots has the times of the controller that drains", async () => {
  await fc.assert(
    fc.property(plans, fc.nat(), (drawn, seed) => {
      const plan: RolloutPlan = {
        ...drawn,
        hosts: drawn.hosts.map((host) => ({ ...host, budgets: [] })),
        reboots: { ...drawn.reboots, strategy: "rolling" },
      };
      const fast = timesOf(new PlanRunner(plan).run(seed));
      expect(timesOf(new PlanRunner(withController(plan)).run(seed))).toEqual(fast);
    }),
    { numRuns: runs(40) },
  );
});

test("a lock that is released four seconds later is noticed", async () => {
  const [plan] = (await fc.sample(plans, { numRuns: 1, seed: 3 })) as [RolloutPlan];
  const locked: RolloutPlan = {
    ...plan,
    staged: true,
    hosts: Array.from({ length: 60 }, () => ({
      name: "",
      group: 0,
      version: "1.0.0",
      zone: null,
      isMember: false,
      budgets: [],
    })),
    reboots: { strategy: "etcd-lock", max: 1, windowStart: "", windowLength: "", zone: UTC_TABLE },
    times: { ...plan.times, settle: 5 * SECOND },
  };
  const late = { ...locked, times: { ...locked.times, settle: 9 * SECOND } };
  const expected = timesOf(new Machines(locked, 1).run());
  expect(timesOf(new PlanRunner(locked).run(1))).toEqual(expected);
  expect(timesOf(new PlanRunner(late).run(1))).not.toEqual(expected);
});
