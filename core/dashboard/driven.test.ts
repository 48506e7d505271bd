import { expect, test } from "vitest";
import { DAY, HOUR, MINUTE, SECOND } from "../kernel/index.js";
import { DEFAULT_DRIVER_POLICY, type DriverPolicy } from "../operate/rollout/index.js";
import { type Defect, FakeHosts } from "../operate/rollout/testing/hosts.js";
import { DrivenRollout } from "./driven.js";

function watch(changes: Partial<DriverPolicy>, defect: Defect = "none") {
  const config = {
    driver: "d",
    hosts: ["h1", "h2", "h3"],
    version: "2",
    epoch: DAY,
    retry: false,
    rehearsed: [],
    policy: { ...DEFAULT_DRIVER_POLICY, ...changes },
  };
  const shown = new DrivenRollout(config, "There is no forecast.");
  const world = Object.assign(new FakeHosts(3), { defect, machine: shown.machine });
  const driver = world.start({}, config);
  const rows = () => shown.hosts({ offset: 0, limit: 9 }, world.now).hosts;
  return { world, driver, shown, rows, rollout: () => shown.rollout(1, world.now) };
}

test("each host says what it does or waits for", () => {
  const { world, driver, rows, rollout } = watch({});
  world.runUntil(() => world.writes.includes("h2 install"));
  expect(rows().map(({ sentence }) => sentence)).toEqual([
    "Waits for the other hosts, because it leads etcd",
    "Installs the release",
    "Waits for h2, because only 1 may update at a time",
  ]);
  driver.finish();
  expect(rollout()).toMatchObject({ status: "done", actions: [], doneBefore: 0 });
  expect(rollout()?.progress.map(({ done }) => done)).toEqual([0, 0, 1, 1, 2, 2, 3]);
});

test("a host begins when the page has said, also after a pause", () => {
  const waves = [1, 500_000, 1_000_000].map((share, index) => ({ at: index * HOUR, share }));
  const { world, driver, rows, rollout } = watch({ waves });
  world.runUntil(() => world.now >= 10 * MINUTE);
  driver.deliver({ kind: "steer", action: "pause", author: "ada" });
  world.runUntil(() => world.now >= 30 * MINUTE);
  expect(rollout()).toMatchObject({
    status: "paused",
    actions: ["resume", "abort"],
    waves: [{ opensAt: DAY, counts: { done: 1 } }, { opensAt: null }, { counts: { waiting: 1 } }],
    activity: [{ author: "ada", text: "paused the rollout" }, { kind: "rollout-started" }],
  });
  driver.deliver({ kind: "steer", action: "resume", author: "ada" });
  const promised = rows().map(({ until }) => Math.floor(((until ?? DAY) - DAY) / MINUTE));
  expect(rollout()?.waves.map(({ opensAt }) => ((opensAt ?? 0) - DAY) / MINUTE)).toEqual([
    0, 80, 140,
  ]);
  driver.finish();
  const began = world.hosts.map(({ note }) => Math.floor(((note?.hostAt ?? 0) - DAY) / MINUTE));
  expect([promised, began]).toEqual([[140, 0, 80], promised]);
});

test.each([
  ["sick", "failed", "etcd does not answer"],
  ["hang", "silent", "no route"],
] as const)("a release with the defect %s halts, and its host is %s", (defect, standing, why) => {
  const { world, driver, shown, rollout } = watch({ healthyWithin: 5 * SECOND }, defect);
  driver.finish();
  const sentence = expect.stringContaining(why);
  expect(rollout()).toMatchObject({ status: "halted", sentence, counts: { [standing]: 1 } });
  const found = shown.hosts({ standing, search: "H", offset: 0, limit: 9 }, world.now);
  expect(found.hosts).toMatchObject([{ name: "h2", sentence }]);
  expect(shown.host("hosts", "h2", world.now)?.history.at(-1)?.text).toBe(
    "h2 began to install 2 into B",
  );
});
