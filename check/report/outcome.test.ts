import { expect, test } from "vitest";
import { type CheckReport, outcomeOf } from "./report.js";

function row({ runs = 100, sometimes = [] as string[], reached = [] as string[] } = {}) {
  const situations = new Map(reached.map((name) => [name, 1]));
  return {
    failure: null,
    findings: [],
    untested: [],
    warnings: ["a warning"],
    tally: { runs, situations, subject: { scenario: { sometimes } } },
  };
}

const FAILED = { ...row(), failure: {} };
const UNTESTED = { ...row(), untested: ["no fault has struck"] };
const sometimes = ["a", "b"];

test.each<[string, string, object]>([
  ["nothing to report", "passed", {}],
  ["one failure among passes and gaps", "failed", { rows: [row(), UNTESTED, FAILED] }],
  ["a failure before an interrupt", "failed", { rows: [FAILED], interrupted: true }],
  ["a warning and --strict", "failed", { isStrict: true }],
  ["no warning and --strict", "passed", { isStrict: true, rows: [{ ...row(), warnings: [] }] }],
  ["one gap among passes", "untested", { rows: [row(), UNTESTED] }],
  ["a gap before an interrupt", "untested", { rows: [UNTESTED], interrupted: true }],
  ["an interrupt", "interrupted", { kind: "suite", rows: [row({ runs: 0 })], interrupted: true }],
  [
    "a named scenario without a run",
    "untested",
    { kind: "suite", rows: [row(), row({ runs: 0 })] },
  ],
  ["one run of each named scenario", "passed", { kind: "suite", rows: [row({ runs: 1 })] }],
  [
    "a packaged scenario without a run",
    "passed",
    { kind: "packaged", rows: [row(), row({ runs: 0 })] },
  ],
  [
    "a situation that 100 seeds have missed",
    "untested",
    { rows: [row({ sometimes, reached: ["a"] })] },
  ],
  ["a situation that 99 seeds have missed", "passed", { rows: [row({ sometimes, runs: 99 })] }],
  ["all its situations", "passed", { rows: [row({ sometimes, reached: sometimes })] }],
  ["a situation that a suite has missed", "passed", { kind: "suite", rows: [row({ sometimes })] }],
])("a check with %s has the outcome %j", (_, outcome, fields) => {
  const report = { kind: "one", rows: [row()], interrupted: false, failed: -1, ...fields };
  expect(outcomeOf(report as unknown as CheckReport)).toBe(outcome);
});
