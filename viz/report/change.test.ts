import { expect, test } from "vitest";
import { LOG_VERSION, type LogRecord, SECOND } from "../../core/kernel/index.js";
import { Timeline } from "../analysis/timeline/index.js";
import { changeOf } from "./change.js";
import { formatMarkdown } from "./index.js";

type Row = readonly [seconds: number, kind: string, data: Record<string, unknown>, host?: string];

function timelineOf(...rows: Row[]): Timeline {
  const origin = { program: "orrery rollout", started: "2027-01-10T08:00:00Z" };
  const records = rows.map(
    ([seconds, kind, data, host = ""], seq) =>
      ({ seq, at: seconds * SECOND, type: "fact", kind, host, data, cause: null }) as LogRecord,
  );
  return Timeline.of({ orrery: LOG_VERSION, kind: "recording", origin }, records);
}

const PATCH = { version: "", patches: true };
const started = (at: number): Row => [at, "rollout.started", { ...PATCH, hosts: ["a", "b", "c"] }];
const step = (at: number, host: string, step: string): Row => [
  at,
  "rollout.step",
  { host, step, version: "" },
];
const changes = [{ name: "libssl3", from: "1", to: "2" }];
const failure = {
  host: "b",
  cause: "unhealthy",
  detail: "shop.service was up before the update, but not now",
};

const halted = timelineOf(
  started(0),
  step(1, "c", "install"),
  [2, "rollout.updated", { host: "c" }],
  [3, "rollout.ended", { ...PATCH, outcome: "done", done: 3, hosts: 3 }],
  started(100),
  step(101, "a", "install"),
  [110, "rollout.packages", { host: "a", changes }],
  step(111, "a", "reboot"),
  [112, "host.up", { uptime: 9_999 * SECOND, running: true, again: true }, "a"],
  [141, "host.up", { uptime: 20 * SECOND }, "a"],
  [150, "rollout.updated", { host: "a" }],
  step(151, "b", "install"),
  [170, "rollout.failed", { ...failure, version: "" }],
  [171, "rollout.ended", { ...PATCH, ...failure, outcome: "halted", done: 1, hosts: 3 }],
  [172, "rollout.journal", { host: "b", unit: "shop.service", lines: ["no licence"] }],
);

test("the report of a change has the last rollout, and boots by the host's uptime", () => {
  expect(changeOf(halted)?.tables.map(({ rows }) => rows)).toEqual([
    [
      ["a", "done", "2027-01-10 08:01:41", "08:02:30", "1", "08:02:01", "30.0 s"],
      [
        "b",
        `failed: ${failure.detail}`,
        "2027-01-10 08:02:31",
        "08:02:50",
        "not known",
        "",
        "no reboot",
      ],
      ["c", "not changed", "", "", "", "", ""],
    ],
    [["libssl3 1 → 2", "a"]],
  ]);
});

test("a host that has not returned is not reported as done", () => {
  const cut = timelineOf(started(0), step(1, "a", "install"), step(2, "a", "reboot"));
  const [, result, , ended, , , down] = changeOf(cut)?.tables[0]?.rows[0] ?? [];
  expect([result, ended, down]).toEqual(["not finished", "", "not seen again"]);
});

test("a halted patch is explained with its journal, and without a reboot or a way back", () => {
  const text = formatMarkdown(halted);
  expect(text).toContain("no licence");
  expect(text).not.toMatch(/after its reboot|previous release/);
});
