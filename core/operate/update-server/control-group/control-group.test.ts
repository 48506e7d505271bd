import * as fc from "fast-check";
import { expect, test } from "vitest";
import { MINUTE, stepInPlace } from "../../../kernel/index.js";
import { runs, sampled } from "../../../kernel/testing/sample.js";
import { updateServer } from "../index.js";
import { type Crowd, runCrowd } from "../testing/fleet/crowd.js";
import { NEW } from "../testing/fleet/story.js";
import { byAda } from "../testing/questions.js";
import { isExcess } from "./index.js";

const DAY = 1_440;
const FLEET = { seed: 1, hosts: 200, publishedAt: DAY + 600, policy: { soak: 0 } };
const LATE = { share: 1, after: 30 };

test.each([
  // Half of the weighted time: 14 of 14 has the chance 2^-14, and 17 of 18 has 19 * 2^-18.
  [14, 0, true],
  [13, 0, false],
  [17, 1, true],
  [16, 1, false],
  [50_000, 50_000, false],
  [100_000, 10, true],
])("%d losses against %d in 1.5 times the time are an excess: %s", (lost, others, expected) => {
  expect(isExcess({ lost, minutes: 100 }, { lost: others, minutes: 150 })).toBe(expected);
});

test.each(
  sampled<[string, Partial<Crowd>, number]>([
    ["after their first check", { kills: LATE }, 25],
    ["on the service's first day", { kills: LATE, publishedAt: 60 }, 30],
    [
      "on the first day, one in three",
      {
        kills: { share: 0.3, after: 300 },
        publishedAt: 600,
        policy: { soak: 0, maxUpdatesPerPeriod: 100 },
      },
      200,
    ],
    ["after ten hours", { kills: { share: 1, after: 600 }, replaced: 0.05 }, 130],
    ["one in ten", { kills: { share: 0.1, after: 0 }, sleepers: 0.3 }, 10],
    ["of one platform", { kills: { share: 0.3, after: 0, platform: "vmware" }, replaced: 0.1 }, 12],
    ["after the service's outage", { kills: LATE, outage: { from: DAY, to: DAY + 590 } }, 25],
    ["after the network's outage", { kills: LATE, outage: { from: 900, to: 1_020, share: 1 } }, 60],
  ]),
)("a release halts that kills hosts %s", (_, crowd, harmedMax) => {
  const { rollout, harmed } = runCrowd({ ...FLEET, ...crowd });
  expect(rollout.haltReason).toBe("silent");
  expect(harmed).toBeLessThanOrEqual(harmedMax);
});

test("losses withdraw a rollout's done, and after a resume they count no more", () => {
  const { state, rollout } = runCrowd({ ...FLEET, hosts: 30, kills: { share: 0.5, after: 300 } });
  expect(state.activity.slice(-2).map(({ kind }) => kind)).toEqual([
    "rollout-done",
    "rollout-halted",
  ]);
  expect(rollout.progress.at(-1)?.silent).toBe(rollout.comparison?.updated.lost);
  const resume = byAda({ kind: "steer-rollout", rollout: 1, action: "resume" });
  stepInPlace(updateServer, state, resume, state.tickedAt);
  stepInPlace(updateServer, state, { kind: "tick" }, state.tickedAt + 5 * MINUTE);
  expect(rollout.status).toBe("done");
});

test("an operator's number of silent hosts is the least that halts", () => {
  const { rollout } = runCrowd({
    ...FLEET,
    kills: LATE,
    policy: { soak: 0, halt: { silent: 20 } },
  });
  expect(rollout.status).toBe("halted");
  expect(rollout.comparison?.updated.lost).toBeGreaterThanOrEqual(20);
});

test("hosts that were replaced before their turn are no stall", () => {
  const { state, rollout } = runCrowd({ ...FLEET, hosts: 100, replaced: 0.05 });
  expect(rollout.status).toBe("done");
  expect(state.activity.filter(({ kind }) => kind === "rollout-stalled")).toEqual([]);
});

const SEEDS = [1, 2, 3, 4, 5];

test.each([5, 12, 30])("by default, a release that kills late reaches two of %d hosts", (hosts) => {
  for (const seed of SEEDS) {
    const { rollout, harmed } = runCrowd({ seed, hosts, publishedAt: 60, kills: LATE });
    expect([rollout.status, harmed]).toEqual(["halted", 2]);
  }
});

test.each([
  [3, "done"],
  [6, "halted"],
])(
  "if %d of 15 hosts stop together hours after their update, the rollout is %s",
  (hosts, status) => {
    const publishedAt = 7 * DAY;
    const retired = { at: publishedAt + 480, hosts };
    for (const seed of SEEDS)
      expect(runCrowd({ seed, hosts: 15, publishedAt, retired }).rollout.status).toBe(status);
  },
);

const crashing = (version: string, request: number) => (version === NEW ? `${request}` : "old");

test.each([{}, { keepsPlaces: true }])(
  "a crash loop halts a release at two hosts, with %j",
  (policy) => {
    for (const seed of SEEDS) {
      const { state } = runCrowd({ seed, hosts: 20, publishedAt: 60, policy, bootId: crashing });
      expect(state.activity.at(-1)?.text).toContain("halted: 2 of 2 updated hosts kept rebooting");
    }
  },
);

test.each<[string, NonNullable<Crowd["bootId"]>]>([
  ["reboot twice", (version, request) => crashing(version, Math.min(request, 2))],
  ["reboot a few times a day", (version, request) => crashing(version, Math.floor(request / 10))],
  ["are clones", (version, request) => crashing(version, request % 3)],
  ["crashed before the release too", (version, request) => `${version}${request}`],
])("hosts that %s halt nothing", (_, bootId) => {
  expect(runCrowd({ seed: 1, hosts: 6, publishedAt: 600, bootId }).rollout.status).toBe("done");
});

test.each<[string, Partial<Crowd>]>([
  ["fell silent", { kills: { share: 1, after: 300 } }],
  ["kept rebooting", { bootId: crashing }],
])("done is withdrawn without any history if most hosts %s", (how, defect) => {
  const policy = { soak: 0, safeMode: false, maxUpdatesPerPeriod: 5 };
  const { state } = runCrowd({ seed: 1, hosts: 5, publishedAt: 60, policy, ...defect });
  expect(state.activity.slice(-2)).toMatchObject([
    { kind: "rollout-done" },
    { kind: "rollout-halted", text: expect.stringContaining(`of 5 updated hosts ${how}`) },
  ]);
});

test("a release that doesn't boot on one platform halts within three hosts, whichever is first", () => {
  const kills = { share: 0.4, after: 0, platform: "vmware" };
  for (let seed = 1; seed <= 10; seed++) {
    const { rollout, harmed } = runCrowd({ seed, hosts: 20, publishedAt: 60, kills });
    expect(rollout.status).toBe("halted");
    expect(harmed).toBeLessThanOrEqual(3);
  }
});

const goodRollouts = fc
  .record({
    seed: fc.nat(),
    hosts: fc.constantFrom(20, 100, 300),
    publishedAt: fc.noBias(fc.integer({ min: 60, max: 4 * DAY })),
    policy: fc.constantFrom(
      {},
      { soak: 0 },
      { maxUpdatesPerPeriod: 10 },
      { soak: 0, safeMode: false, maxUpdatesPerPeriod: 999_999 },
    ),
    replaced: fc.constantFrom(0, 0.02, 0.05, 0.3),
    sleepers: fc.constantFrom(0, 0.05, 0.3),
    failedDownloads: fc.constantFrom(0, 0.01, 0.1),
    downFor: fc.constantFrom(0, 0, 30, 300),
  })
  .map(({ downFor, ...crowd }) => {
    const from = crowd.publishedAt + 240;
    return { ...crowd, outage: { from, to: from + downFor } };
  });

test("at most one good rollout in a hundred halts, with churn, sleepers, failed downloads and outages", async () => {
  const crowds = await fc.sample(goodRollouts, { numRuns: runs(10) });
  const halted = crowds.filter((crowd) => runCrowd(crowd).rollout.status === "halted");
  expect(halted.length, JSON.stringify(halted)).toBeLessThanOrEqual(crowds.length / 100);
});
