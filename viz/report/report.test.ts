import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type LogHeader, type LogRecord, SECOND } from "../../core/kernel/index.js";
import { runs } from "../../core/kernel/testing/sample.js";
import { storyOf } from "../analysis/incident/index.js";
import { Timeline } from "../analysis/timeline/index.js";
import { fakeLog } from "../testing/fake-log.js";
import { formatFirstScreen, formatReport, reportOf } from "./index.js";

function timelineOf(options: Parameters<typeof fakeLog>[0]): Timeline {
  const log = fakeLog(options);
  return Timeline.of(log.header, log.records);
}

test("the report of a run, as text", () => {
  const report = reportOf(timelineOf({}), { path: "run.orrery", wall: 310_000, events: 123_456 });
  expect(formatReport(report, { colour: false })).toMatchSnapshot();
});

test("the first screen fits a terminal, and keeps the verdicts and the commands", () => {
  const timeline = timelineOf({});
  const report = reportOf(timeline, { wall: 310_000, events: 123_456_789 });
  const problems = Array.from({ length: 30 }, () => ({
    kind: "unit" as const,
    hosts: ["a1"],
    text: "a unit has failed ".repeat(9),
  }));
  const commands = [["why", "orrery explain run.orlog"]] as const;
  const screen = { colour: false, story: storyOf(timeline), others: 2, commands };
  const lines = formatFirstScreen({ ...report, problems }, screen)
    .trimEnd()
    .split("\n");
  expect(lines.length).toBeLessThanOrEqual(22);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(lines.slice(3, 5).join()).toMatch(/^cluster +[A-Z]+,scenario +NOT AS EXPECTED/);
  expect(lines.at(-1)).toBe("why  orrery explain run.orlog");
});

test("no line of a report is longer than 100 columns, whatever the log holds", async () => {
  // Would have caught a table whose last column is free text, such as a fault's description.
  const option = fc.record({
    seed: fc.nat(),
    hosts: fc.integer({ min: 1, max: 40 }),
    units: fc.nat(30),
    rollout: fc.boolean(),
    violation: fc.boolean(),
  });
  await fc.assert(
    fc.property(option, (options) => {
      const text = formatReport(reportOf(timelineOf(options), { path: "x".repeat(40) }), {
        colour: false,
      });
      for (const line of text.split("\n")) expect(line.length).toBeLessThanOrEqual(100);
      expect(text).not.toContain("\u001b");
    }),
    { numRuns: runs(30) },
  );
});

test("the JSON twin is plain data: it survives JSON unchanged", () => {
  const report = reportOf(timelineOf({}), { path: "run.orrery" });
  expect(JSON.parse(JSON.stringify(report))).toEqual(report);
});

test("reigns and leaderless time fill the run from the first election on", () => {
  const timeline = timelineOf({ duration: 3_600_000_000 });
  const report = reportOf(timeline);
  const led = report.reigns.reduce((sum, reign) => sum + reign.duration, 0);
  expect(led + report.leaderless).toBe(report.duration - (report.reigns[0]?.from ?? 0));
  expect(report.reigns.length).toBe(report.elections);
});

test("the downtime of a unit is the sum of its outages", () => {
  const timeline = timelineOf({ duration: 1_800_000_000 });
  for (const unit of reportOf(timeline).units) {
    const outages = timeline.chronicle.units.get(unit.unit)?.outages ?? [];
    const sum = outages.reduce(
      (total, span) => total + ((span.to ?? timeline.duration) - span.from),
      0,
    );
    expect(unit.downtime).toBe(sum);
    expect(unit.outages).toBe(outages.length);
  }
});

test("a log that was cut off says so and names no hash", () => {
  const log = fakeLog({});
  const report = reportOf(Timeline.of(log.header, log.records.slice(0, 100)));
  expect(report).toMatchObject({ verdict: "incomplete", sum: null });
  expect(formatReport(report, { colour: false })).toContain("no end record");
});

test("the command to replay stands at the first violation, quoted for a shell", () => {
  const timeline = timelineOf({});
  const seq = timeline.store.seq(timeline.marks.violations.at(0));
  expect(reportOf(timeline, { path: "a.orrery" }).replay).toBe(`orrery replay a.orrery#${seq}`);
  expect(reportOf(timeline, { path: "it's.orrery" }).replay).toBe(
    `orrery replay 'it'\\''s.orrery#${seq}'`,
  );
});

/** The report of a log with these facts: host, kind, data and time in seconds. */
function reportOfFacts(
  facts: readonly (readonly [host: string, kind: string, data: object, seconds: number])[],
  scenario: object = {},
) {
  const header: LogHeader = {
    orrery: 1,
    kind: "run",
    origin: { program: "run", scenario: { name: "small", hosts: [{ name: "h1" }], ...scenario } },
  };
  const records = [...facts, ["", "mark", {}, 600] as const].map(
    ([host, kind, data, seconds], seq): LogRecord => ({
      seq,
      at: seconds * SECOND,
      host,
      type: "fact",
      kind,
      data,
      cause: null,
    }),
  );
  return reportOf(Timeline.of(header, records));
}

const UP = ["h1", "host.up", { boot: 1, version: "1.0.0", slot: "USR-A" }, 10] as const;

test("a cluster without quorum at the end is unhealthy, whatever the scenario expected", () => {
  const change = (is: string, since: number) =>
    ["", "cluster.quorum", { is, since: since * SECOND, members: ["h1"] }, since] as const;
  const lost = reportOfFacts([UP, change("lost", 100), change("held", 160), change("lost", 300)]);
  expect(lost.cluster).toEqual({
    state: "unhealthy",
    losses: [
      {
        what: "quorum",
        name: "",
        times: 2,
        since: 300 * SECOND,
        duration: 360 * SECOND,
        longest: 300 * SECOND,
      },
    ],
  });
  expect(formatReport(lost, { colour: false })).toContain(
    "etcd: no quorum for 6 min 0 s in total (2 times",
  );
  const restored = reportOfFacts([UP, change("lost", 100), change("held", 160)]);
  expect(restored.cluster.state).toBe("recovered");
  expect(reportOfFacts([UP]).cluster).toEqual({ state: "healthy", losses: [] });
});

test("etcd is missed only if a host has settings for it", () => {
  const kinds = (cloudConfig: string) =>
    reportOfFacts([UP], { hosts: [{ name: "h1", cloudConfig }] }).problems.map(({ kind }) => kind);
  expect(kinds("#cloud-config\ncoreos:\n  etcd2:\n    name: h1\n")).toEqual(["nothing-started"]);
  expect(kinds("")).toEqual([]);
});

test("a cloud-config that failed is a problem, unless a later boot applied it", () => {
  const result = (result: string, at: number) =>
    ["h1", "host.cloud-config", { result, detail: "Unit a.service not found." }, at] as const;
  const failed = reportOfFacts([UP, result("failed", 20)]);
  expect(failed.cluster.state).toBe("unhealthy");
  expect(failed.problems[0]).toEqual({
    kind: "cloud-config",
    hosts: ["h1"],
    text: "cloud-config failed: Unit a.service not found. The remaining steps were skipped",
  });
  expect(reportOfFacts([UP, result("failed", 20), result("applied", 40)]).problems).toEqual([]);
});

test("a cloud-config that still waits names the unit", () => {
  const starting = (unit: string) =>
    [
      "h1",
      "systemd.unit",
      { unit, load: "loaded", active: "activating", sub: "start" },
      12,
    ] as const;
  const { problems } = reportOfFacts([
    UP,
    starting("user-cloudinit.service"),
    starting("format.service"),
  ]);
  expect(problems.map(({ text }) => text)).toContain(
    "cloud-config still waits for format.service to start. The remaining steps have not run",
  );
});

test("a unit that fleet never scheduled has a row, and one whose dependency is missing a reason", () => {
  const units = [{ name: "a.service", text: "[Unit]\nRequires=ntpd.service nosuch.service\n" }];
  const start = [
    "",
    "operator.action",
    { do: "fleet-start", units: ["a.service", "b.service"] },
    30,
  ];
  const report = reportOfFacts(
    [
      UP,
      start as [string, string, object, number],
      ["", "fleet.scheduled", { unit: "a.service", machine: "h1", reason: "" }, 31],
      [
        "h1",
        "fleet.task-failed",
        { task: "StartUnit", unit: "a.service", error: "NoSuchUnit" },
        32,
      ],
    ],
    { units },
  );
  expect(report.units.map(({ unit, firstActive }) => [unit, firstActive])).toEqual([
    ["a.service", null],
    ["b.service", null],
  ]);
  const texts = report.problems.map(({ text }) => text);
  expect(texts).toContain("a.service cannot start: there is no nosuch.service");
  expect(texts).toContain("b.service was started, but no host runs fleet");
});

test("a unit that cannot start because of a masked one names the units that may be masked", () => {
  const units = [{ name: "a.service", text: "[Unit]\nRequires=db.service\n" }];
  const error = "org.freedesktop.systemd1.UnitMasked";
  const report = reportOfFacts(
    [
      UP,
      ["", "operator.action", { do: "fleet-start", units: ["a.service"] }, 30],
      ["", "fleet.scheduled", { unit: "a.service", machine: "h1", reason: "" }, 31],
      ["h1", "fleet.task-failed", { task: "StartUnit", unit: "a.service", error }, 32],
    ],
    { units, hosts: [{ cloudConfig: "name: db.service, mask: true" }] },
  );
  const texts = report.problems.map(({ text }) => text);
  expect(texts).toContain("a.service cannot start: it or db.service is masked");
});

test("a terminated host is terminated, which is no crash and no downtime", () => {
  const report = reportOfFacts([
    UP,
    ["", "operator.action", { do: "terminate", hosts: ["h1"] }, 50],
    ["h1", "host.down", { reason: "power-loss" }, 50],
  ]);
  expect(report.hosts).toMatchObject([{ host: "h1", power: "terminated", downtime: 0 }]);
  expect(report.crashes).toBe(0);
  expect(report.versions).toEqual([]);
});

test("a host that was replaced is gone after the overlap, and a new host of its name is up", () => {
  const replace = [
    "",
    "operator.action",
    { do: "replace-host", host: "h1", overlap: 20 * SECOND },
    50,
  ] as const;
  const gone = reportOfFacts([UP, replace, ["h1", "host.down", { reason: "power-loss" }, 70]]);
  expect(gone.hosts).toMatchObject([{ host: "h1", power: "terminated" }]);
  expect(gone.crashes).toBe(0);
  const back = reportOfFacts([
    UP,
    replace,
    ["h1", "host.down", { reason: "power-loss" }, 70],
    ["h1", "host.up", { boot: 1 }, 90],
    ["h1", "host.down", { reason: "power-loss" }, 95],
  ]);
  expect(back.hosts).toMatchObject([{ host: "h1", power: "down" }]);
  expect(back.crashes).toBe(1);
});
