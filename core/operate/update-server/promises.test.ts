import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DAY, HOUR, MINUTE } from "../../kernel/index.js";
import { runs, sampled } from "../../kernel/testing/sample.js";
import { DEFAULT_POLICY } from "./defaults.js";
import { judge } from "./testing/fleet/promises.js";
import { ALL, type Story, stories } from "./testing/fleet/story.js";

test("the service keeps its promises (a failed canary that let all hosts in, a script that ended a halt)", async () => {
  const zincati = { stories: 0, excused: 0 };
  const property = fc.property(stories, (story) => {
    const { violations, isExcused } = judge(story);
    expect(violations).toEqual([]);
    zincati.stories += Number(story.client === "zincati");
    zincati.excused += Number(isExcused);
  });
  await fc.assert(property, { numRuns: runs(30) });
  // Two more allow for chance in a small sample.
  expect(zincati.excused).toBeLessThanOrEqual(0.05 * zincati.stories + 2);
});

/** Three groups whose policy a script has written without a halt rule. */
function fleet(hosts: number, more: Partial<Story>, policy = {}): Story {
  const groups = (["amd64", "amd64", "aarch64"] as const).map((arch, i) => ({
    arch,
    hosts: Math.floor((hosts + i) / 3),
    policy,
  }));
  const calm = { defect: null, lost: 0, replaced: 0, restarted: 0, incidents: [] };
  return { seed: 1, client: "update_engine", groups, ...calm, ...more };
}

test.each(sampled(["rollback", "download", "no-boot"] as const))(
  "a release that always fails (%s) reaches 2 of 1,000 hosts",
  (kind) => {
    const incidents = [
      [4 * HOUR, "toggle"],
      [8 * HOUR, "reapply"],
    ] as const;
    const { reached, violations, world } = judge(
      fleet(1_000, { defect: { kind, share: ALL }, incidents }),
    );
    expect([reached.size, violations]).toEqual([2, []]);
    expect(world.rollouts.map(({ status }) => status)).toEqual(["halted", "halted", "halted"]);
  },
);

test.each(
  sampled([
    [100, {}],
    [1_000, { maxUpdatesPerPeriod: 50, periodInterval: 15 * MINUTE }],
  ] as const),
)(
  "one host in 20 is replaced each hour, and the rollout to %d ends unattended",
  (hosts, policy) => {
    const { world, violations } = judge(fleet(hosts, { replaced: ALL / 20 }, policy), 3 * DAY);
    expect(violations).toEqual([]);
    expect(world.rollouts.map(({ status }) => status)).toEqual(["done", "done", "done"]);
  },
);

test.each([
  ["update_engine", "done"],
  ["zincati", "halted"],
] as const)(
  "after an outage of all hosts with %s the rollouts are %s, also across upgrades",
  (client, status) => {
    const incidents = [
      [6 * HOUR, "network-outage"],
      [9 * HOUR, "upgrade"],
      [12 * HOUR, "upgrade"],
    ] as const;
    const { world, violations, isExcused } = judge(fleet(12, { client, incidents }));
    expect(isExcused).toBe(client === "zincati");
    expect(violations).toEqual([]);
    expect(world.state.activity.map(({ kind }) => kind)).toContain("rollout-halted");
    expect(world.rollouts.map((rollout) => rollout.status)).toEqual([status, status, status]);
  },
);

test("all nodes are drained and updated despite a budget, a silent API, kills and upgrades", () => {
  const troubles = [
    [20 * MINUTE, "budget"],
    [4 * HOUR, "api-outage"],
  ] as const;
  const incidents = [10, 15, 210, 250].map((minutes) => [minutes * MINUTE, "upgrade"] as const);
  const cluster = { troubles, killed: ALL / 10, hasCordon: true };
  const { world, violations } = judge(fleet(12, { client: "zincati", incidents, cluster }));
  expect(violations).toEqual([]);
  expect(world.rollouts.map(({ status }) => status)).toEqual(["done", "done", "done"]);
  expect([world.cluster?.nodes.cordoned, world.state.drains]).toEqual([["0.0"], undefined]);
});

test.each([
  ["update_engine", "broken", 1, "halted"],
  ["zincati", "broken", 1, "halted"],
  ["update_engine", "late", 6, "done"],
  ["zincati", "late", 6, "done"],
] as const)(
  "with %s, a release whose kubelet is %s reaches %d of 6 nodes and is %s, also across upgrades",
  (client, kubelet, count, status) => {
    const incidents = [20, 30, 40, 60].map((minutes) => [minutes * MINUTE, "upgrade"] as const);
    const cluster = { troubles: [], killed: 0, hasCordon: false, kubelet };
    const { world, reached, violations } = judge(fleet(6, { client, incidents, cluster }));
    expect([reached.size, violations]).toEqual([count, []]);
    expect(world.rollouts.map((rollout) => rollout.status)).toEqual([status, status, status]);
  },
);

test.each([
  ["update_engine", "broken", 1, "halted"],
  ["zincati", "broken", 1, "halted"],
  ["update_engine", "slow", 6, "done"],
  ["zincati", "slow", 6, "done"],
] as const)(
  "with %s and the defaults, a release whose network agent is %s reaches %d of 6 nodes and is %s",
  (client, kubelet, count, status) => {
    const incidents = [20, 30, 40, 60].map((minutes) => [minutes * MINUTE, "upgrade"] as const);
    const groups = [{ arch: "amd64", hosts: 6, policy: DEFAULT_POLICY }] as const;
    const cluster = {
      troubles: [],
      killed: 0,
      hasCordon: false,
      kubelet,
      hitsAgent: true,
      hasBrokenPod: true,
    };
    const { world, reached, violations } = judge(fleet(6, { client, groups, incidents, cluster }));
    expect([reached.size, world.rollouts[0]?.status, violations]).toEqual([count, status, []]);
    const alarms = world.state.activity.filter(({ kind }) => kind === "rollout-halted");
    expect(alarms.map(({ text }) => text)).toEqual(
      status === "done" ? [] : [expect.stringContaining("the pod network-0.")],
    );
  },
);

test("a canary that cannot be drained lets a bad release boot on no further host", () => {
  const cluster = { troubles: [[0, "budget"]], killed: 0, hasCordon: false } as const;
  const defect = { kind: "rollback", share: ALL } as const;
  const { reached, violations } = judge(
    fleet(12, { client: "zincati", defect, cluster }),
    15 * HOUR,
  );
  expect(reached.size).toBeGreaterThan(2);
  expect([[...reached].filter(({ boots }) => boots > 0).length, violations]).toEqual([2, []]);
});

const WAVES = {
  safeMode: false,
  maxUpdatesPerPeriod: 999_999,
  soak: 2 * HOUR,
  waves: [
    { at: 0, share: ALL / 4 },
    { at: HOUR, share: ALL },
  ],
};

test.each([
  ["returns", 2, 1, "running"],
  ["dies", 8, 2, "halted"],
  [null, 6, 6, "done"],
] as const)(
  "a first wave that cannot be drained holds the next one: a release with the defect %s and %d hosts reaches %d",
  (kind, hosts, count, status) => {
    const cluster = { troubles: [[0, "budget"]], killed: 0, hasCordon: false } as const;
    const groups = [{ arch: "aarch64", hosts, policy: WAVES }] as const;
    const defect = kind && { kind, share: ALL };
    const story = fleet(hosts, { seed: 324, client: "zincati", groups, defect, cluster });
    const { reached, violations, world } = judge(story, DAY);
    expect([reached.size, world.rollouts[0]?.status, violations]).toEqual([count, status, []]);
  },
);

test("a first wave that was silent before its turn does not count, even when it updates later", () => {
  const groups = [{ arch: "amd64", hosts: 3, policy: WAVES }] as const;
  const incidents = [[23 * MINUTE, "network-outage"]] as const;
  const defect = { kind: "returns", share: ALL } as const;
  const story = fleet(3, { seed: 1_477_953_345, groups, defect, incidents });
  const { reached, violations } = judge(story, 9 * HOUR);
  expect([reached.size, violations]).toEqual([3, []]);
});
