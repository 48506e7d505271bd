import { expect, test } from "vitest";
import { scenarioWith } from "../../../check/programs/testing/servers.js";
import { SECOND } from "../../../core/kernel/index.js";
import { after, type Fact } from "../testing/facts.js";
import { NONE_STAYS_DOWN, StaysDown } from "./stays-down.js";

const scenario = scenarioWith(["web", "db"]);
const starts = (seconds: number, host = "web"): Fact => [
  seconds,
  host,
  "program.started",
  { module: "app" },
];
const faultUntil = (seconds: number): Fact[] => [
  [0, "", "fault.begin"],
  [seconds, "", "fault.end"],
];

/** One process for each time of a start. */
function lives(
  times: number[],
  { host = "web", lasts = 0, works = false, code = 1, reason = "exit" } = {},
): Fact[] {
  return times.flatMap((time): Fact[] => [
    starts(time, host),
    [time, host, works ? "program.request" : "program.printed"],
    [time + lasts, host, "program.ended", { reason, code }],
  ]);
}

/** The run ends at 60 s. */
const brokenAfter = (facts: Fact[], fields = {}, ends = true) =>
  after(new StaysDown({ ...scenario, ...fields }), facts).brokenAt(60 * SECOND, ends);

const TIMES = [20, 30, 50];
const LOOP = lives(TIMES);
const WORKING = { works: true, lasts: 2 };
const NO_CLIENT = { workload: undefined };

test("a program whose starts all fail is blamed at the end of the run, from its first failure", () => {
  expect(brokenAfter(LOOP, {}, false)).toBeNull();
  expect(brokenAfter(LOOP)).toMatchObject({
    name: NONE_STAYS_DOWN,
    detail: expect.stringMatching(/^app stayed down on web;.* exited with 1$/),
    claims: [2],
  });
});

test("a loop that Docker has ended names the restart policy", () => {
  const { detail } = brokenAfter([...LOOP, [50, "web", "program.left-down"]]) ?? {};
  expect(detail).toMatch(/exited with 1; then Docker gave up.*restart: unless-stopped$/);
});

test.each<[string, boolean, Fact[], object]>([
  ["two failed starts", false, lives([20, 50]), {}],
  ["successful exits", false, lives(TIMES, { code: 0 }), {}],
  ["kills", false, lives(TIMES, { reason: "killed" }), {}],
  ["uncaught errors", true, lives(TIMES, { reason: "error" }), {}],
  ["a success after a loop", false, [...LOOP, ...lives([55], { code: 0 })], {}],
  ["a loop of 15 s", true, lives([45, 50, 55]), {}],
  ["a loop of 14 s", false, lives([46, 50, 55]), {}],
  ["a loop 15 s after a fault", true, [...faultUntil(45), ...LOOP], {}],
  ["a loop 14 s after a fault", false, [...faultUntil(46), ...LOOP], {}],
  ["a loop under a lasting fault", false, [[0, "", "fault.begin"], ...LOOP], {}],
  ["a last process that has lived 2 s longer", true, [...LOOP, starts(58)], {}],
  ["a last process that has lived 3 s longer", false, [...LOOP, starts(57)], {}],
  ["exits after work, as from the first process", false, lives(TIMES, WORKING), {}],
  [
    "two equal errors after work and after the faults",
    true,
    [...faultUntil(30), ...lives(TIMES, { ...WORKING, reason: "error" })],
    {},
  ],
  [
    "only one such error after the faults",
    false,
    [...faultUntil(31), ...lives(TIMES, { ...WORKING, reason: "error" })],
    {},
  ],
  ["a loop beside a healthy copy", true, [starts(0, "other"), ...LOOP], {}],
  ["a copy that has moved", false, [starts(0, "other"), ...lives([20, 30, 45])], {}],
  ["an only copy that is no longer restarted", true, lives([1, 2, 3]), {}],
  ["an excused program", false, LOOP, { allowUntested: ["app"] }],
  ["an excused host", false, LOOP, { allowUntested: ["web"] }],
  ["a damaged file", false, [[0, "web", "program.file-damaged"], ...LOOP], {}],
  ["a loop of a dependency", false, lives(TIMES, { host: "db" }), {}],
  ["a loop beside that of a dependency", true, [...lives(TIMES, { host: "db" }), ...LOOP], {}],
  ["no client, and a program that never worked", false, LOOP, NO_CLIENT],
  ["no client, and a program that has worked", true, lives(TIMES, { works: true }), NO_CLIENT],
  [
    "no client, and a standby",
    false,
    [starts(0, "other"), ...lives(TIMES, { works: true })],
    NO_CLIENT,
  ],
  ["no client, and a loop after a fault", true, [...faultUntil(1), ...LOOP], NO_CLIENT],
])("a run with %s fails: %s", (_, fails, facts, fields) => {
  expect(brokenAfter(facts, fields) !== null).toBe(fails);
});
