import { expect, test } from "vitest";
import { LOG_VERSION, SECOND } from "../../../core/kernel/index.js";
import { changesBetween, snapshotOf } from "../../../core/view/index.js";
import { storyOf } from "../incident/index.js";
import { hasSurvived, outageSteps, recoveryIn } from "../incident/programs/first-failure.js";
import { facts, Timeline } from "../timeline/index.js";
import { daemonBars } from "./daemon-bars.js";
import { lanesOf } from "./index.js";

/** A run of the built-in client against the server `web`. Times are seconds. */
function run(workload = {}, rest = {}) {
  const scenario = { workload: { host: "client", auditAt: 30 * SECOND, ...workload }, ...rest };
  const origin = { hosts: ["web", "client"], scenario };
  const timeline = new Timeline({ orrery: LOG_VERSION, kind: "run", origin });
  const add = (at: number, host: string, kind: string, data = {}) => {
    const seq = timeline.length;
    timeline.append({ seq, at: at * SECOND, host, type: "fact", kind, data, cause: null });
  };
  const ask = (from: number, to: number, status: number) => {
    for (let at = from; at <= to; at++) {
      const sent = at * SECOND;
      add(at, "client", "program.request", {
        method: "GET",
        path: "/",
        server: "web",
        status,
        sent,
      });
      if (status < 400) add(at, "client", "program.confirmed", { sent });
    }
  };
  const bars = (name: string) =>
    lanesOf(timeline, [storyOf(timeline)])
      .lanes.find((lane) => lane.name === name)
      ?.bars.map(([from, to, tone, text]) =>
        [Math.round(from / SECOND), Math.round(to / SECOND), tone, text].join(" "),
      );
  for (const host of origin.hosts)
    add(0, host, "host.up", { version: "1", slot: "USR-A", boot: 1 });
  add(0, "web", "program.started", { unit: "server.service" });
  return { timeline, add, ask, bars };
}

test("a server that runs is not shown as well while its requests fail", () => {
  const { add, ask, bars, timeline } = run();
  ask(1, 9, 200);
  ask(10, 29, 500);
  add(30, "client", "program.audited", { outcome: "unavailable" });
  expect(bars("requests")).toEqual([
    "1 9 served 9 requests served",
    "10 29 failed 20 requests got 500",
  ]);
  expect(bars("web")).toEqual(["0 10 active running", "10 30 warn fails requests"]);
  expect(bars("client")).toBeUndefined();
  expect(outageSteps(timeline)).toMatchObject([
    { at: 10 * SECOND, text: '"GET /" at web got 500, and all 19 later requests failed too' },
  ]);
});

test("an outage begins after the last success, and not at an earlier failure", () => {
  const { add, ask, timeline } = run();
  ask(1, 2, 500);
  ask(3, 9, 200);
  ask(10, 11, 500);
  add(30, "client", "program.audited", { outcome: "unavailable" });
  expect(outageSteps(timeline)[0]?.at).toBe(10 * SECOND);
});

test("requests that leave no record still show as a failure", () => {
  const { add, ask, bars } = run();
  ask(1, 9, 200);
  add(30, "client", "program.audited", { outcome: "unavailable" });
  expect(bars("requests")?.at(-1)).toBe("9 30 failed none is served");
  expect(bars("web")?.at(-1)).toBe("9 30 warn fails requests");
});

test("a healthy run has nothing but successes, also in the pause before its audit", () => {
  const { add, ask, bars, timeline } = run();
  ask(1, 9, 200);
  ask(30, 31, 200);
  add(32, "client", "program.audited", { outcome: "kept" });
  expect(bars("requests")?.join()).not.toMatch(/warn|failed/);
  expect(bars("web")).toEqual(["0 32 active running"]);
  expect(outageSteps(timeline)).toEqual([]);
});

test.each([
  [{}, "failed"],
  [{ delete: "DELETE /{key}" }, "warn"],
])("a 404 for a lost write is a failure, unless the client deletes: %j", (workload, tone) => {
  const { add, ask, bars } = run(workload);
  ask(28, 29, 404);
  ask(30, 31, 404);
  add(32, "client", "program.audited", { outcome: "lost" });
  expect(bars("requests")?.[0]).toContain("warn");
  expect(bars("requests")?.at(-1)).toContain(`31 ${tone}`);
});

test("a rehearsal fails only in the moments of its failed requests", () => {
  const { add, bars, timeline } = run({}, { rehearsal: {} });
  for (let at = 1; at <= 9; at++)
    add(at, "client", at === 5 ? "program.unserved" : "program.confirmed", { request: "GET /" });
  expect(bars("requests")).toEqual([
    "1 4 served 4 requests served",
    "5 5 failed 1 request got no reply",
    "6 9 served 4 requests served",
  ]);
  expect(recoveryIn(timeline, [...facts(timeline, ["program.unserved"])])).toBe(5 * SECOND);
  expect(recoveryIn(timeline, [])).toBeNull();
});

test("a daemon's lane shows its flags and states, but no counter, and ends with its process", () => {
  const timeline = new Timeline({ orrery: LOG_VERSION, kind: "run", origin: { hosts: ["a"] } });
  const add = (at: number, kind: string, data: object) =>
    timeline.append({ seq: at, at, host: "a", type: "fact", kind, data, cause: null });
  let before: unknown;
  for (let at = 0; at < 12; at++) {
    const state = snapshotOf({ leads: at >= 5, beats: at });
    add(at, "host.daemon-stepped", { program: "lease", changes: changesBetween(before, state) });
    before = state;
  }
  add(12, "host.daemon-ended", { program: "lease" });
  expect(daemonBars(timeline)).toEqual([
    [
      "a",
      [
        [0, 5, "member", "running"],
        [5, 12, "leader", "leads"],
        [12, 12, "stopped", "not running"],
      ],
    ],
  ]);
});

test.each([
  [{ reason: "killed" }, "kept", true],
  [{ reason: "exit", code: 1 }, "kept", false],
  [{ reason: "signal", signal: "SIGSEGV" }, "kept", false],
  [{ reason: "killed" }, "lost", false],
])("after the end %j and the audit %s, a run has survived: %s", (end, outcome, has) => {
  const { add, timeline } = run();
  add(5, "web", "program.ended", end);
  add(32, "client", "program.audited", { outcome });
  expect(hasSurvived(timeline)).toBe(has);
});
