import { expect, test } from "vitest";
import { importTexts } from "../../../adapters/explain/import/testing/import-texts.js";
import { LOG_VERSION, SECOND } from "../../../core/kernel/index.js";
import { changesBetween, snapshotOf } from "../../../core/view/index.js";
import { type Problem, type StoryStep, storyOf } from "../incident/index.js";
import { hasSurvived, outageSteps, recoveryIn } from "../incident/programs/first-failure.js";
import { facts, Timeline } from "../timeline/index.js";
import { daemonBars } from "./daemon-bars.js";
import { causeIn, lanesOf, viewOf } from "./index.js";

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
  add(5, "", "fault.begin", { id: "0", fault: { kind: "kill-process", host: "web" } });
  add(5, "web", "program.ended", end);
  add(32, "client", "program.audited", { outcome });
  expect(hasSurvived(timeline)).toBe(has);
});

test.each([
  ["during a fault of its host", "web", 6, true],
  ["before that fault", "web", 4, false],
  ["after that fault", "web", 8, false],
  ["during a fault of another host", "client", 6, false],
])("a SIGTERM %s is one of the test: %s", (_, host, at, has) => {
  const { add, timeline } = run();
  const records: Parameters<typeof add>[] = [
    [5, "", "fault.begin", { id: "0", fault: { kind: "stop-unit", host } }],
    [7, "", "fault.end", { id: "0" }],
    [at, "web", "program.ended", { reason: "signal", signal: "SIGTERM" }],
    [32, "client", "program.audited", { outcome: "kept" }],
  ];
  for (const record of records.sort((a, b) => a[0] - b[0])) add(...record);
  expect(hasSurvived(timeline)).toBe(has);
});

test.each(["operator.action", "program.trial", "rollout.started"])(
  "a stop after %s is one of the test",
  (kind) => {
    const { add, timeline } = run();
    add(5, "client", kind);
    add(6, "web", "program.ended", { reason: "killed" });
    add(32, "client", "program.audited", { outcome: "kept" });
    expect(hasSurvived(timeline)).toBe(true);
  },
);

test("the picture shows a race of milliseconds, also if the audit comes long after its verdict", () => {
  const story = storyOf(run().timeline);
  const steps = [47, 47.008, 1000].map((at) => ({ at: at * SECOND }) as StoryStep);
  const problem = { kind: "property", from: 98 * SECOND, to: null } as Problem;
  const [from, to] = viewOf({ ...story, problem, steps }, 1001 * SECOND);
  expect([from / SECOND, to / SECOND]).toEqual([
    expect.closeTo(46.999, 3),
    expect.closeTo(47.01, 3),
  ]);
});

test("without a fault, the cursor is at the first failed request and not at the audit", () => {
  const story = storyOf(run().timeline);
  const steps = [5, 6, 69].map(
    (at, seq) => ({ seq, at: at * SECOND, role: at === 69 ? "loss" : "step" }) as StoryStep,
  );
  const problem = { kind: "property", from: 5.9 * SECOND } as Problem;
  expect(causeIn({ ...story, problem, steps })).toBe(1);
});

/** The bars of a lane of a pasted journal. Its lines begin with their seconds. */
function barsOfPaste(name: string, ...lines: readonly string[]) {
  const journal = lines.map((line) => `Mar 10 06:00:${line.replace(" ", " h1 systemd[1]: ")}`);
  const { header, records } = importTexts({ "journal.log": journal.join("\n") });
  const timeline = Timeline.of(header, records);
  return lanesOf(timeline, [storyOf(timeline)])
    .lanes.find((lane) => lane.name === name)
    ?.bars.filter(([, , tone]) => tone === "bad")
    .map(([from, to, , text]) => `${Math.round((to - from) / SECOND)} s ${text}`);
}

test.each([
  ["data.mount", ["09 Failed to mount data.mount - /data."], "0 s failed on h1"],
  [
    "shop.service",
    ["09 shop.service: Failed with result 'exit-code'.", "09 Started shop.service - Shop."],
    "0 s failed on h1",
  ],
  [
    "shop.service",
    ["09 Dependency failed for shop.service - Shop.", "12 Started shop.service - Shop."],
    "3 s failed on h1",
  ],
])("%s has a red bar, however short its failure is: %j", (unit, lines, bar) => {
  expect(barsOfPaste(unit, "00 Started cron.service - Cron.", ...lines)).toEqual([bar]);
});

test("an optional socket that never starts has no lane", () => {
  const lines = ["00 Started cron.service - Cron.", "01 Dependency failed for nss.socket - NSS."];
  expect(barsOfPaste("nss.socket", ...lines)).toBeUndefined();
});
