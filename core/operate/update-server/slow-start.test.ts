import { expect, test } from "vitest";
import { DAY, HOUR } from "../../kernel/index.js";
import { runCrowd } from "./testing/fleet/crowd.js";

/** As Terraform makes it. */
const UNLIMITED = { soak: 0, safeMode: false, maxUpdatesPerPeriod: 999_999, updateTimeout: DAY };
const FLEET = { seed: 1, hosts: 300, publishedAt: 600, policy: { ...UNLIMITED, slowStart: true } };

test("a release that kills hosts late reaches all of a group without a limit, and five with a slow start", () => {
  const kills = { share: 1, after: 30 };
  const ends = [UNLIMITED, FLEET.policy].map((policy) => runCrowd({ ...FLEET, kills, policy }));
  expect(ends.map(({ harmed, rollout }) => [harmed, rollout.status])).toEqual([
    [300, "halted"],
    [5, "halted"],
  ]);
});

test("a slow start waits for hosts that are missed within a long timeout", () => {
  const { harmed, rollout } = runCrowd({ ...FLEET, kills: { share: 0.2, after: 0 } });
  expect(rollout.status).toBe("halted");
  expect(harmed).toBeLessThan(20);
});

test("a good release is through within twelve hours, without a stall", () => {
  const policy = { ...FLEET.policy, updateTimeout: HOUR };
  const { state } = runCrowd({ ...FLEET, policy }, FLEET.publishedAt + 720);
  const kinds = state.activity.map(({ kind }) => kind).filter((kind) => kind.startsWith("rollout"));
  expect(kinds).toEqual(["rollout-started", "rollout-done"]);
});
