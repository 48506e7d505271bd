import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { APP_ID as appId } from "../../../core/host/index.js";
import { MINUTE } from "../../../core/kernel/index.js";
import { runs } from "../../../core/kernel/testing/sample.js";
import { CONTROL_COMMANDS } from "../cluster/control-help.js";
import { serve, shipped, small } from "./testing/served.js";

test("in the demonstration a bad release halts, is aborted, and a new one reaches all hosts", async () => {
  const { source, records, wait, hosts, rollout, publish, steer, add, verify } = serve(
    shipped("update/groups"),
    { hasPlanner: true },
  );
  wait(9);
  expect(rollout()).toMatchObject({
    version: "1010.0.0",
    status: "running",
    startedAt: 8 * MINUTE,
  });
  expect(hosts().find(({ until }) => until === 20 * MINUTE)?.sentence).toBe(
    "Waits for 1010.0.0, because it is in wave 3 of 3, which is not open yet",
  );
  await vi.waitUntil(() => rollout()?.band, { timeout: 600_000 });
  wait(17);
  expect(rollout()).toMatchObject({ status: "done", counts: { done: 10 } });
  const question = { appId, groupId: "stable", version: "1020.0.0" };
  expect(await source.forecast(question, new AbortController().signal)).toMatchObject({
    present: { band: { hosts: 10 } },
  });
  await publish("1020.0.0");
  wait(12);
  expect(rollout()).toMatchObject({ status: "halted", author: "ada", counts: { done: 0 } });
  expect(rollout()?.failures[0]?.sentence).toMatch(/^The update to 1020.0.0 failed: .*old version/);
  await steer("abort");
  expect(rollout()?.sentence).toContain("The group is offered 1010.0.0");
  await add("mine", "1021.0.0");
  await publish("mine");
  wait(20);
  expect(rollout()).toMatchObject({ version: "1021.0.0", status: "done", counts: { done: 10 } });
  expect(records.map(({ data }) => data)).toContainEqual(
    expect.objectContaining({ event: "aborted", version: "1020.0.0", author: "ada" }),
  );
  verify();
});

test("the waves stand still during a pause, also if the rollout halts meanwhile", async () => {
  const { wait, rollout, publish, steer, setPolicy, verify } = serve(small());
  const waves = [0, 30].map((minutes) => ({ at: minutes * MINUTE, share: 1_000_000 }));
  await setPolicy({ waves, halt: { failures: 1 } });
  await publish("3.0.0");
  wait(1);
  await steer("pause");
  wait(10);
  expect(rollout()?.status).toBe("halted");
  await steer("resume");
  expect(rollout()?.waves[1]?.opensAt).toBe(40 * MINUTE);
  verify();
});

test("the checks know that a failed canary does not end safe mode", async () => {
  const { source, wait, setPolicy, verify } = serve(small());
  await setPolicy({ safeMode: true, periodInterval: MINUTE });
  await source.control(["publish", "3.0.0"]);
  wait(3);
  verify();
});

test("a pause also holds back hosts that don't report, and the page says that it leaves them out", async () => {
  const { source, wait, publish, steer, cluster } = serve(small(", family: fedora-coreos"));
  expect(source.overview().problems).toEqual([expect.stringContaining("web-1 to web-4")]);
  await publish("2.0.0");
  await steer("pause");
  wait(20);
  expect(cluster()?.hosts[0]?.version).toBe("1.0.0");
  await steer("resume");
  wait(20);
  expect(cluster()?.hosts[0]?.version).toBe("2.0.0");
});

const minutes = (max: number) => fc.integer({ min: 1, max }).map((count) => count * MINUTE);

const move = fc.oneof(
  fc.record({ publish: fc.constantFrom("1.0.0", "2.0.0", "3.0.0", "mine", null) }),
  fc.record({ steer: fc.constantFrom("pause", "resume", "abort") }),
  fc.record({ channelId: fc.constantFrom("stable", "stable", "beta", null) }),
  fc.record({
    words: fc.constantFrom(
      "publish 3.0.0",
      "set-policy enabled=true",
      "set-policy enabled=false",
      "crash web-1 --for 5m",
      "update-down --for 2m",
    ),
  }),
  fc.record({
    rules: fc.record(
      {
        updatesEnabled: fc.boolean(),
        safeMode: fc.boolean(),
        officeHours: fc.boolean(),
        timezone: fc.constantFrom("Asia/Tokyo", "UTC"),
        maxUpdatesPerPeriod: fc.integer({ min: 1, max: 3 }),
        periodInterval: minutes(5),
        updateTimeout: minutes(5),
        waves: minutes(9).map((at) => [
          { at: 0, share: 500_000 },
          { at, share: 1_000_000 },
        ]),
        halt: fc.constantFrom({ failures: 1 }, { failures: 2 }, { silent: 1 }),
      },
      { requiredKeys: [], noNullPrototype: true },
    ),
  }),
);

// Catches a change or a view that touches the simulation without a record, and an order that the checks don't know.
test("whatever an operator does, the checks hold and the log gives the same run", async () => {
  const moves = fc.array(fc.tuple(move, fc.nat(4)), { maxLength: 20, size: "max" });
  const property = fc.property(moves, async (all) => {
    const served = serve(small());
    await served.add("mine", "4.0.0");
    for (const [next, pause] of all) {
      if ("publish" in next) await served.publish(next.publish);
      else if ("steer" in next) await served.steer(next.steer);
      else if ("rules" in next) await served.setPolicy(next.rules);
      else if ("words" in next) await served.source.control(next.words.split(" "));
      else await served.change({ kind: "put-group", appId, group: { ...served.group(), ...next } });
      if (pause > 0) served.wait(pause);
      for (const said of [...served.hosts(), served.rollout()])
        expect(said?.sentence ?? "").not.toMatch(/undefined|null|NaN|the rule /);
    }
    served.verify();
  });
  await fc.assert(property, { numRuns: runs(30) });
});

test("changes that a simulation cannot make are refused, and leave no record", async () => {
  const { change, add, records } = serve(small());
  const results = [
    await change({ kind: "delete-app", appId }),
    await change({ kind: "delete-reboot-group", name: "default" }),
    await add("early", "5.0.0-rc.1"),
  ];
  expect(results.filter(({ ok }) => ok)).toEqual([]);
  expect(records.filter(({ type }) => type === "stimulus")).toEqual([]);
});

test("hosts are not silent while the service is down", async () => {
  const { source, wait, publish, rollout } = serve(small());
  wait(2);
  await publish("2.0.0");
  while (rollout()?.counts.updating !== 2) wait(0.05);
  await source.control(["update-down", "--for", "3h"]);
  wait(240);
  expect(rollout()).toMatchObject({ status: "done", counts: { done: 4 } });
  expect(rollout()?.activity.map(({ kind }) => kind)).not.toContain("rollout-halted");
});

test.each([
  ["skip, version: 2.0.0", "1.0.0"],
  ["pin, version: 1.0.0", "1.0.0"],
  ["set-policy, enabled: false", "1.0.0"],
  [
    "set-policy, waves: [{ at: 9h, share: 10% }, { at: 0m, share: 100% }], throttle: { over: 9h }",
    "2.0.0",
  ],
])("the service obeys a timeline that publishes 2.0.0 and then does %s", (entry, version) => {
  const timeline = `[{ at: 1s, do: publish, version: 2.0.0 }, { at: 2s, do: ${entry} }]`;
  const { wait, hosts, records } = serve(`${small()}timeline: ${timeline}`);
  wait(20);
  expect(hosts().map((host) => host.version)).toEqual(Array(4).fill(version));
  expect(records.filter(({ kind }) => kind === "operator.done")).toEqual([]);
});

test("a timeline ends a halt by enabling updates, and the log has an order that the service refuses", async () => {
  const { source, wait, change, publish, rollout, records } = serve(small());
  await publish("3.0.0");
  wait(15);
  expect(rollout()?.status).toBe("halted");
  await source.control(["set-policy", "enabled=true"]);
  expect(rollout()?.status).toBe("running");
  await change({ kind: "delete-release", appId, releaseId: "1.0.0" });
  await source.control(["publish", "1.0.0"]);
  expect(records.at(-1)?.data).toEqual({ what: "publish", result: 'There is no release "1.0.0".' });
});

test("the page says why the service lacks a release of the scenario", () => {
  const { source } = serve(small().replaceAll("2.0.0", '"2.0"'));
  expect(source.overview().problems).toEqual([expect.stringContaining('version: found "2.0"')]);
});

test("the page has all commands of ctl but those that touch files or end the program", async () => {
  const { source } = serve(small());
  const refused: string[] = [];
  for (const [command = ""] of CONTROL_COMMANDS.map(([usage]) => usage.split(" "))) {
    const { text } = await source.control([command]);
    if (text.startsWith("The web interface has no command")) refused.push(command);
  }
  expect(refused).toEqual(["log", "stop"]);
});

test("without an update service the page shows etcd, and each button works, also while the time stands", async () => {
  const { source, cluster, wait, publish, hosts, verify } = serve(shipped("serve-three"));
  wait(0.5);
  expect(source.overview()).toMatchObject({ apps: [], changes: [], hasForecasts: false });
  expect([hosts(), (await publish("2.0.0")).ok]).toEqual([[], false]);
  expect(cluster()?.etcd).toEqual({ voters: 3, up: 3, leader: expect.any(String) });
  expect(cluster()?.hosts[0]?.units).toContainEqual({ name: "etcd2.service", state: "active" });
  for (const { words } of cluster()?.hosts[0]?.buttons ?? []) {
    expect(await source.control(words)).toMatchObject({ ok: true });
    wait(0.1);
    for (const { end } of cluster()?.faults ?? [])
      expect((await source.control(end.words)).ok).toBe(true);
    wait(0.3);
  }
  await source.control(["crash", "n-1"]);
  await source.control(["pause", "n-2"]);
  await new Promise(setImmediate);
  verify();
  expect(cluster()?.etcd).toEqual({ voters: 3, up: 1, leader: null });
  expect(cluster()?.hosts[0]?.buttons).toEqual([{ label: "Power on", words: ["start", "n-1"] }]);
});
