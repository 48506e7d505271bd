import { expect, test } from "vitest";
import { MINUTE } from "../../kernel/index.js";
import { unreadNodes } from "./reboot-alarms.js";
import { FCOS, FLATCAR, fleetLock, graph, omaha } from "./testing/questions.js";
import { Service } from "./testing/service.js";

const group = { name: "default", slots: 1, gates: ["http://127.0.0.1/"], etcd: [] };

class Watched extends Service {
  constructor() {
    super({ kind: "put-reboot-group", group });
  }

  lock(host: string, ...failing: string[]): void {
    this.ask<"fleet-lock">(fleetLock("pre-reboot", host, { failing, etcd: null }));
  }

  reboot(host: string): void {
    this.lock(host);
    this.ask<"fleet-lock">(fleetLock("steady-state", host));
  }

  /** Returns all alarms so far. The `waiting` hosts meet a red gate. */
  watch(minutes: number, ...waiting: string[]): string[] {
    for (let minute = 0; minute < minutes; minute++) {
      this.wait(MINUTE);
      this.ask<"reboots">({ kind: "reboots", timeout: 10 * MINUTE, watchesAll: true });
      for (const host of waiting) this.lock(host, "store");
    }
    return this.state.activity.flatMap(({ kind, text }) =>
      kind === "rollout-stalled" ? text : [],
    );
  }
}

test("a holder that doesn't return raises one alarm after 20 minutes, which its return ends", () => {
  const service = new Watched();
  service.lock("a");
  expect(service.watch(19, "b")).toEqual([]);
  expect(service.watch(1, "b")).toEqual([expect.stringContaining("host a has not reported back")]);
  expect(service.watch(300, "b")).toHaveLength(1);
  service.ask<"fleet-lock">(fleetLock("steady-state", "a"));
  service.watch(5, "b");
  expect(service.state.rebootWatch?.alarms.size).toBe(0);
});

test("refused hosts share one alarm, and only once no other host reboots", () => {
  const service = new Watched();
  for (const host of "cdef") {
    service.lock(host);
    service.ask<"fleet-lock">(fleetLock("steady-state", host));
    expect(service.watch(60, "a", "b")).toEqual([]);
  }
  expect(service.watch(70, "a", "b")).toEqual([
    expect.stringMatching(/a, like 1 other host,.*store/),
  ]);
});

test("a cluster that cannot be read is named at once, and raises the alarm after two hours", () => {
  const service = new Watched();
  const error = "kubectl may not list replicas.longhorn.io";
  const request = fleetLock("pre-reboot", "a", { failing: [], etcd: null });
  const node = { sight: { node: null, error, pods: [] }, away: [] };
  service.watch(1);
  service.ask<"fleet-lock">({ ...request, node: null });
  expect(unreadNodes(service.state)).toEqual([]);
  for (let minutes = 0; minutes < 120; minutes += 5) {
    service.ask<"fleet-lock">({ ...request, node });
    expect(unreadNodes(service.state)).toEqual([expect.stringContaining(error)]);
    expect(service.watch(5)).toEqual([]);
  }
  service.ask<"fleet-lock">({ ...request, node });
  expect(service.watch(1)).toEqual([expect.stringContaining(error)]);
});

test("hosts that reboot in a loop share one alarm, which ends when they stop", () => {
  const service = new Watched();
  service.watch(1);
  const alarms = [1, 2, 3, 4, 5].map(() => {
    for (const host of "ab") service.reboot(host);
    return service.watch(45, "a", "b").length;
  });
  expect(alarms).toEqual([0, 0, 0, 1, 1]);
  expect(service.watch(31)).toEqual([expect.stringMatching(/a, like 1 other host,.* 4 in a row/)]);
  expect(service.state.rebootWatch?.alarms.size).toBe(0);
});

test.each([
  ["pauses between them", 31, () => "1.0.0", 0],
  ["a new version after each", 5, (round: number) => `1.0.${round}`, 0],
  ["neither", 5, () => "1.0.0", 1],
])("six reboots with %s", (_, minutes, version, alarms) => {
  const service = new Watched();
  for (let round = 0; round < 6; round++) {
    service.watch(minutes);
    service.ask<"graph">(graph("a", version(round)));
    service.reboot("a");
  }
  expect(service.watch(1)).toHaveLength(alarms);
});

test("the questions of an older log raise no alarm for a loop", () => {
  const service = new Watched();
  for (let round = 0; round < 6; round++) {
    service.reboot("a");
    service.ask<"reboots">({ kind: "reboots", timeout: 10 * MINUTE });
  }
  expect(service.state.rebootWatch).toEqual({ waits: new Map(), alarms: new Map() });
});

test.each(["update_engine", "zincati"])(
  "a canary with %s waits days for its window without an alarm",
  (client) => {
    const service = new Watched();
    const app = client === "zincati" ? FCOS : FLATCAR;
    const check = (host: string) =>
      app === FCOS ? service.ask<"graph">(graph(host, "1.0.0")) : service.check(host);
    service.change(app.release("2.0.0"), app.publish("2.0.0"));
    check("a");
    if (app === FLATCAR) service.send("a", "1.0.0", { type: 3, result: 1 });
    for (let round = 0; round < 100; round++) {
      service.ask<"fleet-lock">({ ...fleetLock("pre-reboot", "a"), closedUntil: "Sunday" });
      if (app === FLATCAR) {
        const asked = omaha("a", "1.0.0");
        service.ask<"omaha">({ ...asked, request: { ...asked.request, updateCheck: false } });
      }
      check("b");
      expect(service.watch(30)).toEqual([]);
    }
    expect(service.rollout).toMatchObject({ status: "running", isStalled: false });
    expect(service.rollout?.progress.at(-1)).toMatchObject({ updating: 1, waiting: 1 });
  },
);
