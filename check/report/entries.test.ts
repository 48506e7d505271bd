import { expect, test } from "vitest";
import { NO_TRIALS, NOTHING_TESTED } from "../../sim/runs/index.js";
import { findingOfTrial } from "../programs/findings.js";
import { findingOf } from "../web/phases/testing/trials.js";
import { entryWarnings } from "./entries.js";

const tally = { subject: { scenario: { hosts: [], workload: {} } }, tested: NOTHING_TESTED };
const ROW = {
  tally,
  drills: [
    { name: "db is killed", verdict: { audit: { outcome: "kept" } } },
    { name: "db loses power" },
  ],
  routes: { result: { ...NO_TRIALS, routes: [{ name: "POST /orders" }], rowless: ["GET /"] } },
  findings: [findingOfTrial("warning", findingOf("POST /orders: race", { route: "POST /orders" }))],
};

test.each([
  ["db is killed", 'the drill "db is killed" passes now'],
  ["db is killed: warning", 'the drill "db is killed" passes now'],
  ["db looses power", 'names no drill of this check; did you mean "db loses power"?'],
  ["cache burns down", "names no drill of this check"],
  ["old comes bak: warning", 'did you mean "old comes back"?'],
  ["POST /order: race", 'names no route of this check; did you mean "POST /orders"?'],
  ["POST /orders: rase", "expected race, half-done or wrong-effect"],
  ["POST /orders: half-done: warning", "passes now"],
])("the entry %s gets a warning", (entry, warning) => {
  expect(entryWarnings(ROW as never, [entry])).toEqual([expect.stringContaining(warning)]);
});

test("entries that may apply to another run get no warning", () => {
  const entries = [
    "POST /orders: race",
    "POST /orders: race: warning",
    "db loses power",
    "db loses power and web restarts",
    "old comes back",
    'kill breaks "no confirmed write is lost"',
    "POST /orders was confirmed, but took effect twice",
    "a request under way is dropped at SIGTERM: warning",
  ];
  expect(entryWarnings(ROW as never, entries)).toEqual([]);
  expect(
    entryWarnings({ findings: [], tally } as never, ["cache is killed", "POST /b: race"]),
  ).toEqual([]);
  expect(entryWarnings(ROW as never, ["POST /b: race"], true)).toEqual([]);
});
