import { expect, test } from "vitest";
import { NO_TRIALS, type RouteResult, type TrialsResult } from "../../sim/runs/index.js";
import type { CheckFinding } from "../programs/findings.js";
import { findingOfTrial } from "../programs/findings.js";
import { findingOf } from "../web/phases/testing/trials.js";
import { routesJson } from "./json.js";
import { folded, routeLines, routeRows, routesSentence, staleRoutes } from "./routes.js";
import { partialTrialZeros } from "./trial-zeros.js";

const routeOf = (fields: Partial<RouteResult> = {}): RouteResult => ({
  name: "POST /a",
  position: 0,
  trials: 4,
  notes: [],
  ...fields,
});
const resultOf = (...routes: RouteResult[]): TrialsResult => ({ ...NO_TRIALS, routes });
const UNTESTED = routeOf({ name: "POST /b", untested: "it was refused" });

function found(
  name: string,
  level: CheckFinding["level"] = "failure",
  isAccepted = false,
): CheckFinding {
  const finding = findingOf(name, { route: name.replace(/:.*/, "") });
  return findingOfTrial(level, finding, isAccepted ? name : undefined);
}

test.each<[string, Partial<RouteResult>, CheckFinding[], object]>([
  ["passes with its trials", {}, [], { outcome: "passed", text: "4 trials" }],
  ["counts its notes", { notes: ["a"] }, [], { outcome: "passed", text: "4 trials, 1 note" }],
  [
    "says that no read shows it",
    { isUnseen: true },
    [],
    { outcome: "passed", text: "4 trials, but no read shows its effect" },
  ],
  [
    "has no verdict if it was not tested",
    { untested: "why" },
    [],
    { outcome: "unknown", text: "not tested, because why" },
  ],
  [
    "fails with the kinds of its findings",
    {},
    [found("POST /a: race"), found("POST /a: half-done", "warning")],
    { outcome: "failed", text: "race, half-done" },
  ],
  [
    "warns of a finding that heals",
    {},
    [found("POST /a: race", "warning")],
    { outcome: "passed", text: "race, until it heals", isWarning: true },
  ],
  [
    "is not ok with a gap",
    { gaps: ["no read shows it"] },
    [],
    { outcome: "unknown", text: "4 trials, but no read shows it" },
  ],
  [
    "marks an accepted failure",
    {},
    [found("POST /a: race", "failure", true)],
    { outcome: "failed", text: "race", isAccepted: true },
  ],
  [
    "fails if only one of two failures is accepted",
    {},
    [found("POST /a: race", "failure", true), found("POST /a: half-done")],
    { outcome: "failed", text: "race, half-done" },
  ],
  [
    "does not fail for another route",
    {},
    [found("POST /a/b: race")],
    { outcome: "passed", text: "4 trials" },
  ],
])("the row of a route %s", (_, fields, findings, row) => {
  expect(routeRows(resultOf(routeOf(fields)), findings)).toEqual([{ name: "POST /a", ...row }]);
});

test.each([
  [
    "six routes that are untested for one reason keep their rows",
    "unknown",
    6,
    "0 1 2 3 4 5 other",
  ],
  [
    "of eight such routes, the last three share a row",
    "unknown",
    8,
    "0 1 2 3 4 3 more routes other",
  ],
  ["routes that fail alike keep their rows", "failed", 7, "0 1 2 3 4 5 6 other"],
] as const)("%s", (_, outcome, length, names) => {
  const rows = Array.from({ length }, (_, i) => ({ name: `${i}`, outcome, text: "why" }));
  const all = folded([...rows, { name: "other", outcome, text: "another reason" }]);
  expect(all.map(({ name }) => name).join(" ")).toBe(names);
});

test("only the routes that were tested have survived", () => {
  expect(routesSentence(resultOf(routeOf(), routeOf()))).toBe(
    "No trial failed: 2 routes survived 8 faults and races.",
  );
  expect(routesSentence(resultOf(routeOf(), UNTESTED))).toBe(
    "No trial failed: 1 route survived 4 faults and races. 1 other route was not tested.",
  );
});

test("the first line of a pass says so if the races in SQLite were not tested", () => {
  const result = { ...resultOf(routeOf()), hasUnseenStatements: true as const };
  expect(routesSentence(result)).toMatch(/Races in SQLite were not tested\.$/);
});

test("a route with a gap has not survived", () => {
  const partly = routeOf({ gaps: ["no read shows it"] });
  expect(routesSentence(resultOf(partly))).toBe(
    "No trial failed, but no route was tested in full.",
  );
  expect(routesSentence(resultOf(partly, routeOf()))).toBe(
    "No trial failed: 1 route survived 4 faults and races. 1 route was tested only in part.",
  );
});

test("the details name the routes without rows, and explain notes", () => {
  expect(routeLines(resultOf(routeOf()))).toEqual([]);
  expect(
    routeLines({ ...resultOf(routeOf(), routeOf({ notes: ["a"] })), rowless: ["POST /login"] }),
  ).toEqual([
    "not tried, because they changed no row: POST /login",
    expect.stringMatching(/^a note is a difference/),
  ]);
});

const routes = Object({ result: resultOf(routeOf(), UNTESTED, routeOf({ name: "POST /c" })) });

test("routes that were not tested in full are open, unless the check has found them by itself", () => {
  const row = { tally: { subject: { scenario: {} } }, findings: [], routes } as never;
  const zero = { name: "routes", text: "1 route was not tested in full: POST /b" };
  expect(partialTrialZeros(row, true)).toMatchObject([{ ...zero, isOpen: true }]);
  expect(partialTrialZeros(row, false)).toMatchObject([{ ...zero, isOpen: false }]);
});

test("an upgrade after which a read shows other data is open under the name of its warning", () => {
  const zerosOf = (more: object) => {
    const warning = findingOf("a read finds less", { row: "new starts", ...more });
    const deploy = { result: { ...NO_TRIALS, warnings: [warning] } };
    const findings = [findingOfTrial("warning", warning)];
    const row = { tally: { subject: { scenario: {} } }, findings, deploy };
    return partialTrialZeros(row as never, true);
  };
  expect(zerosOf({ mayBeMeant: true })).toMatchObject([
    { name: "new starts: warning", isOpen: true },
  ]);
  expect(zerosOf({})).toEqual([]);
});

test("an entry of accept is stale only if its route was tested, and lacks that finding", () => {
  const accepted = ["POST /a: race", "POST /a: half-done", "POST /b: race", "POST /a/b: race"];
  const findings = [found("POST /a: race"), found("POST /c: race")];
  expect(staleRoutes({ routes, findings }, accepted)).toEqual([
    '"POST /a: half-done" passes now; remove it from accept',
  ]);
});

test("in JSON, each route has its outcome", () => {
  const result = resultOf(routeOf(), UNTESTED, routeOf({ name: "POST /c" }));
  expect(routesJson({ result }, [found("POST /a: race")])).toMatchObject({
    routes: [
      { name: "POST /a", trials: 4, outcome: "failed", text: "race" },
      { name: "POST /b", outcome: "unknown" },
      { name: "POST /c", outcome: "passed" },
    ],
  });
});
