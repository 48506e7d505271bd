import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DAY, HOUR, hashState, MINUTE, type Micros, stepInPlace } from "../kernel/index.js";
import { runs } from "../kernel/testing/sample.js";
import { type NebraskaPolicy, stateForHash, turnOf } from "../models/update/index.js";
import {
  type Change,
  firstChanges,
  type RolloutAction,
  type ServerStimulus,
  updateServer,
} from "../operate/update-server/index.js";
import { course } from "../operate/update-server/testing/course.js";
import {
  byAda,
  FCOS,
  FLATCAR,
  fleetLock,
  graph,
  omaha,
} from "../operate/update-server/testing/questions.js";
import { type HostQuery, hostPage, hostView, rolloutView, serviceOverview } from "./index.js";

/** Thursday, 8 January 1970, at midnight. */
const EPOCH = 7 * DAY;

const INSTALLED = { type: 3, result: 1 };
const BAD_HASH = { type: 3, result: 0, errorCode: 10 };

/** A service that has just published 2.0.0 to the hosts a and b, which run 1.0.0. */
function service(rules: Partial<NebraskaPolicy> = {}) {
  const state = updateServer.create({ profile: "fixed", epoch: EPOCH });
  let now = 0;
  const step = (...all: ServerStimulus[]): void => {
    for (const stimulus of all) stepInPlace(updateServer, state, stimulus, now);
  };
  const change = (...all: Change[]): void => step(...all.map(byAda));
  change(...firstChanges(), FLATCAR.policy(rules), FLATCAR.release("2.0.0"));
  step(omaha("a", "1.0.0"), omaha("b", "1.0.0"));
  change(FLATCAR.publish("2.0.0"));
  return {
    step,
    change,
    steer: (action: RolloutAction) => change({ kind: "steer-rollout", rollout: 1, action }),
    host: (id: string, { appId } = FLATCAR) => hostView(state, appId, id, now),
    page: (query: Partial<HostQuery>) => hostPage(state, { offset: 0, limit: 100, ...query }, now),
    rollout: () => rolloutView(state, 1, now),
    overview: () => serviceOverview(state, now),
    wait(span: Micros): void {
      now += span;
      state.tickedAt = now;
      step({ kind: "tick" });
    },
  };
}

test.each<[string, Partial<NebraskaPolicy>, Micros | null]>([
  ["updates are disabled for its group", { updatesEnabled: false }, null],
  [
    "it is outside office hours (Monday to Friday, 9:00 to 17:00, UTC)",
    { officeHours: true },
    9 * HOUR,
  ],
  ["the group is at its limit of 1 update in 15 min", { maxUpdatesPerPeriod: 1 }, 15 * MINUTE],
  [
    "the group is at its limit of 1 update at a time",
    { maxUpdatesPerPeriod: 1, periodInterval: 1 },
    null,
  ],
  [
    "safe mode allows one update in 15 min until the release has worked on a host",
    { safeMode: true },
    15 * MINUTE,
  ],
  [
    "it is in wave 2 of 2, which is not open yet",
    {
      waves: [
        { at: 0, share: 0 },
        { at: HOUR, share: 1e6 },
      ],
    },
    HOUR,
  ],
  ["no wave of the policy includes it", { waves: [{ at: 0, share: 1e6, machines: ["a"] }] }, null],
  [
    "the throttle has not reached it yet",
    { throttle: { over: DAY, from: 0 } },
    turnOf({ throttle: { over: DAY, from: 0 } }, "b", "2.0.0"),
  ],
])("a host that has not asked yet waits, because %s", (reason, rules, until) => {
  const { step, wait, host } = service(rules);
  step(omaha("a", "1.0.0"));
  wait(MINUTE);
  expect(host("b")).toMatchObject({
    sentence: `Waits for 2.0.0, because ${reason}`,
    until: until && EPOCH + until,
  });
});

test("a denial that no longer holds is not given as the reason", () => {
  const { step, steer, host } = service();
  steer("pause");
  step(omaha("a", "1.0.0"));
  expect(host("a")?.sentence).toBe("Waits for 2.0.0, because the rollout is paused");
  steer("resume");
  expect(host("a")?.sentence).toBe("Waits only for its next check; the policy allows it 2.0.0 now");
});

test("a host that has rolled back is barred, and keeps the rollout from being done", () => {
  const { step, wait, host, rollout } = service();
  for (const [id, version] of [
    ["a", "1.0.0"],
    ["b", "2.0.0"],
  ] as const)
    step(
      omaha(id, "1.0.0"),
      omaha(id, version, { type: 3, result: 2, previousVersion: "1.0.0" }, "second"),
    );
  wait(MINUTE);
  expect(host("a")).toMatchObject({
    sentence: expect.stringMatching(/; it is not offered this release again$/),
    actions: expect.arrayContaining(["retry-host"]),
  });
  expect(rollout()?.sentence).toMatch(/1 has failed\. It is not done until/);
});

test("a wait for a soak time or an earlier stage is named, and so is a host that has vanished", () => {
  const { step, change, wait, host, rollout } = service({ soak: 2 * HOUR, stage: 2 });
  step(omaha("a", "1.0.0"));
  const soaking = "because earlier hosts have not run the release for the soak time yet";
  expect([host("b")?.sentence, rollout()?.sentence]).toEqual([
    `Waits for 2.0.0, ${soaking}`,
    expect.stringContaining(`No update can begin now, ${soaking}`),
  ]);
  wait(2 * HOUR);
  expect(host("a")?.sentence).toMatch(/silent for more than 1 h, so its result is unknown/);
  const policy = { ...FLATCAR.group.policy, stage: 1 };
  const group = { ...FLATCAR.group, id: "first", name: "canary", track: "canary", policy };
  change({ kind: "put-group", appId: FLATCAR.appId, group });
  for (const { sentence } of [host("b"), rollout()].filter((view) => view != null))
    expect(sentence).toContain("has not passed the earlier stage (canary) yet");
});

const LATER_WAVE = [{ at: HOUR, share: 1e6 }];

test.each<[string, Partial<NebraskaPolicy>, Micros | null]>([
  ["outside office hours", { officeHours: true, waves: LATER_WAVE }, 9 * HOUR],
  ["wave 1 of 1", { officeHours: true, waves: [{ at: 2 * DAY, share: 1e6 }] }, 4 * DAY + 9 * HOUR],
  ["limit of 0 updates", { officeHours: true, waves: LATER_WAVE, maxUpdatesPerPeriod: 0 }, null],
])("of several reasons a host names the one that lasts longest: %s", (reason, rules, until) => {
  expect(service(rules).host("b")).toMatchObject({
    sentence: expect.stringContaining(reason),
    until: until && EPOCH + until,
  });
});

test("on a Saturday a host waits until Monday for a canary with office hours, or until that is resumed", () => {
  const { step, change, wait, host, rollout } = service({ safeMode: true, stage: 2 });
  wait(2 * DAY);
  step(omaha("a", "1.0.0"), omaha("b", "1.0.0"));
  const policy = { ...FLATCAR.group.policy, stage: 1, officeHours: true };
  const group = { ...FLATCAR.group, id: "first", name: "canary", track: "canary", policy };
  change({ kind: "put-group", appId: FLATCAR.appId, group });
  const check = omaha("c", "1.0.0");
  step({ ...check, request: { ...check.request, track: "canary" } });
  wait(2 * MINUTE);
  const reason = "the earlier stage (canary) yet, where it is outside office hours";
  expect(rollout()?.sentence).toContain(reason);
  expect(host("b")).toMatchObject({
    sentence: expect.stringContaining(reason),
    until: EPOCH + 4 * DAY + 9 * HOUR,
  });
  change({ kind: "steer-rollout", rollout: 2, action: "pause" });
  expect(host("b")).toMatchObject({
    sentence: expect.stringContaining("where the rollout is paused"),
    until: null,
  });
});

test("a finished rollout keeps its end through pauses, and is done only once", () => {
  const { step, steer, wait, rollout } = service();
  for (const id of ["a", "b"])
    step(
      omaha(id, "1.0.0"),
      omaha(id, "2.0.0", { type: 3, result: 2, previousVersion: "1.0.0" }, "second"),
    );
  const pass = (hours: number): void => {
    for (let half = 0; half < 2 * hours; half++) {
      step(...["a", "b"].map((id) => omaha(id, "2.0.0", undefined, "second")));
      wait(HOUR / 2);
    }
  };
  pass(4);
  const { status, statusAt } = rollout() ?? {};
  expect(status).toBe("done");
  for (const action of ["pause", "resume", "pause", "resume"] as const) {
    steer(action);
    pass(1);
    expect(rollout()).toMatchObject(
      action === "pause" ? { status: "paused" } : { status, statusAt },
    );
  }
  expect(rollout()?.activity.filter(({ kind }) => kind === "rollout-done")).toHaveLength(1);
});

test("a floor is named as the next release", () => {
  const { change, host } = service();
  change(FLATCAR.release("1.5.0"), FLATCAR.floor("1.5.0"));
  expect(host("a")?.sentence).toContain("1.5.0 (a floor before 2.0.0)");
});

test("a host that waits days for its reboot has not failed, but stalls the rollout", () => {
  const { step, wait, host, rollout } = service({ keepsPlaces: true });
  step(omaha("a", "1.0.0"), omaha("a", "1.0.0", INSTALLED));
  wait(2 * DAY);
  expect(host("a")?.sentence).toMatch(
    /^Has installed 2.0.0, and waits for its reboot.*silent for a day/,
  );
  expect(host("a")?.history.map(({ text }) => text)).toEqual([
    "Installed 2.0.0",
    "Was granted 2.0.0",
    "Checked with 1.0.0",
  ]);
  expect(host("b")).toMatchObject({
    standing: "silent",
    sentence: expect.stringContaining("unknown"),
  });
  expect(rollout()?.sentence).toMatch(
    /^No host has got further for 2 d\. .* 1 update is past the timeout/,
  );
});

test("hosts with Zincati are told of reboot slots and missing payloads", () => {
  const { change, step, wait, host, overview } = service();
  change(FCOS.policy(), FCOS.release("2.0.0"), FCOS.publish("2.0.0"));
  wait(MINUTE);
  for (const id of ["x", "y"]) step(graph(id, "1.0.0"), fleetLock("pre-reboot", id));
  step(graph("z", "1.0.0", true));
  expect(["x", "y", "z"].map((id) => host(id, FCOS)?.sentence)).toEqual([
    "Has installed 2.0.0, and has a slot of the reboot group default to reboot",
    "Waits to reboot into 2.0.0; it was refused a slot, because the reboot group default has no free slot",
    "Is not offered 2.0.0, because the host boots a container image, and the release names none",
  ]);
  expect(overview().rebootGroups[0]?.holders).toEqual([
    { host: "x", name: "x", since: EPOCH + MINUTE },
  ]);
});

test("a halt says why and what to do, and its failures outlast the abort", () => {
  const { step, steer, host, rollout } = service({ halt: { failures: 1 } });
  step(omaha("a", "1.0.0"), omaha("a", "1.0.0", BAD_HASH));
  const failure = "The update to 2.0.0 failed: the payload had the wrong hash (error 10)";
  expect(host("a")?.sentence).toBe(
    `${failure}; it waits to try again, because the rollout of this version was halted`,
  );
  expect(host("b")?.sentence).toBe(
    "Waits for 2.0.0, because the rollout of this version was halted",
  );
  expect(rollout()?.sentence).toMatch(/^Halted, because the number of failed hosts .*\. .*abort/);
  steer("abort");
  expect(rollout()).toMatchObject({
    counts: { failed: 1 },
    failures: [{ id: "a", sentence: failure }],
  });
  expect(host("b")?.sentence).toBe(
    "Is offered no release, because the rollout of 2.0.0 was aborted",
  );
});

test("waves count the hosts that they add, and have no time during a pause", () => {
  const waves = [
    { at: 0, share: 300_000 },
    { at: HOUR, share: 1_000_000 },
  ];
  const { step, steer, rollout } = service({ waves });
  const ids = [..."abcdefghijklmnopqrst"];
  step(...ids.map((id) => omaha(id, "1.0.0")));
  // Some hosts were refused before the wave grew.
  step(...ids.map((id) => omaha(id, "1.0.0")));
  const early = 6;
  expect(rollout()?.waves).toMatchObject([
    { opensAt: EPOCH, counts: { updating: early, waiting: 0 } },
    { opensAt: EPOCH + HOUR, counts: { updating: 0, waiting: ids.length - early } },
  ]);
  expect(rollout()?.sentence).toContain("Wave 2 of 2 opens in 1 h.");
  steer("pause");
  expect(rollout()?.waves.map(({ opensAt }) => opensAt)).toEqual([EPOCH, null]);
});

test("a search is for plain text in any case, over all applications", () => {
  const { change, step, page } = service();
  change({ kind: "rename-host", appId: FLATCAR.appId, host: "a", alias: "web[1]" });
  step(graph("c", "1.2.0"), omaha("b", "1.0.0"));
  const ids = (query: Partial<HostQuery>): string =>
    page(query)
      .hosts.map(({ id }) => id)
      .join("");
  expect(["", "WEB[", ".*", "1.2", "10.0.0.1"].map((search) => ids({ search }))).toEqual([
    "bca",
    "a",
    "",
    "c",
    "bca",
  ]);
  expect([
    ids({ standing: "updating" }),
    ids({ groupId: FCOS.group.id }),
    ids({ appId: "" }),
  ]).toEqual(["b", "c", ""]);
  expect(page({ offset: 1, limit: 1 })).toMatchObject({ total: 3, hosts: [{ id: "c" }] });
});

// Catches a view that changes a decision, and a shortcut of the list that disagrees with the page of the host.
test("views agree with each other, and a service that is watched decides as one that is not", async () => {
  await fc.assert(
    fc.property(course, (steps) => {
      const config = { profile: "fixed", epoch: EPOCH } as const;
      const [state, unwatched] = [updateServer.create(config), updateServer.create(config)];
      for (const [stimulus, now] of steps) {
        const { rollouts } = serviceOverview(state, now);
        const { hosts } = hostPage(state, { offset: 0, limit: 100 }, now);
        expect(rollouts.map(({ id }) => rolloutView(state, id, now))).toMatchObject(rollouts);
        expect(hosts.map(({ appId, id }) => hostView(state, appId, id, now))).toMatchObject(hosts);
        expect([...rollouts, ...hosts].map(({ sentence }) => sentence).join()).not.toMatch(
          /undefined|null|NaN|the rule /,
        );
        expect(stepInPlace(updateServer, state, stimulus, now)).toEqual(
          stepInPlace(updateServer, unwatched, stimulus, now),
        );
      }
      const [hash, expected] = [state, unwatched].map((each) =>
        hashState({ ...each, service: stateForHash(each.service) }),
      );
      expect(hash).toBe(expected);
    }),
    { numRuns: runs(30) },
  );
});

test("a limit of 0 lets no canary through in safe mode", () => {
  const { step, host } = service({ maxUpdatesPerPeriod: 0, safeMode: true });
  step(omaha("a", "1.0.0"));
  expect(host("a")).toMatchObject({
    standing: "waiting",
    sentence: expect.stringContaining("at its limit of 0 updates"),
  });
});

test("pauses move only the waves that have not opened", () => {
  const waves = [0, 1, 2].map((hours) => ({ at: hours * HOUR, share: 1_000_000 }));
  const { steer, wait, rollout } = service({ waves });
  for (const runs of [30 * MINUTE, HOUR]) {
    wait(runs);
    steer("pause");
    wait(10 * HOUR);
    steer("resume");
  }
  const hours = rollout()?.waves.map(({ opensAt }) => ((opensAt ?? NaN) - EPOCH) / HOUR);
  expect(hours).toEqual([0, 11, 22]);
});

test("a missing host is named, and has one count from its timeout on", () => {
  const { step, wait, host, rollout } = service();
  wait(3 * HOUR);
  step(omaha("a", "1.0.0"), omaha("a", "1.0.0", INSTALLED));
  wait(30 * MINUTE);
  step(omaha("b", "1.0.0"), omaha("b", "2.0.0"));
  wait(31 * MINUTE);
  expect(rollout()).toMatchObject({
    sentence: expect.stringMatching(/1 is silent\. The rollout cannot end without a, which took/),
    comparison: { updated: { hosts: 2, lost: 0, overdue: 1 } },
  });
  expect(host("a")?.sentence).toContain("it keeps its place until it returns or is forgotten");
});

test("a host counts as failed only if the halt rule counts it, which a failed download is not", () => {
  const { step, rollout } = service({ halt: { failures: 1 } });
  step(omaha("a", "1.0.0"), omaha("a", "1.0.0", { ...BAD_HASH, errorCode: 9 }));
  expect(rollout()).toMatchObject({
    status: "running",
    counts: { failed: 0, waiting: 2 },
    sentence: expect.stringContaining("1 download has gone wrong. Such a host tries again"),
  });
  step(omaha("b", "1.0.0"), omaha("b", "1.0.0", BAD_HASH));
  expect(rollout()).toMatchObject({ status: "halted", counts: { failed: 1, waiting: 1 } });
});
