import { expect, test } from "vitest";
import { NOTHING_TESTED } from "../../sim/runs/index.js";
import type { CheckReport } from "./check-report.js";
import { judgementOf, outcomeOf } from "./verdict.js";

function row({ runs = 100, sometimes = [] as string[], reached = [] as string[] } = {}) {
  const situations = new Map(reached.map((name) => [name, 1]));
  return {
    failure: null,
    findings: [],
    doubts: null,
    open: [],
    warnings: ["a warning"],
    tally: {
      runs,
      situations,
      tested: NOTHING_TESTED,
      subject: { scenario: { sometimes, expect: [] } },
    },
  };
}

const FINDING = { name: "db is killed", level: "failure", text: "a loss", isAccepted: false };
const GAP = { name: "crash", state: "open", detail: "no fault has struck" };
const FAILED = { ...row(), failure: {}, findings: [FINDING] };
const UNTESTED = { ...row(), open: [GAP] };
const sometimes = ["a", "b"];

test.each<[string, string, object]>([
  ["nothing to report", "passed", {}],
  ["one failure among passes and gaps", "failed", { rows: [row(), UNTESTED, FAILED] }],
  ["a failure before an interrupt", "failed", { rows: [FAILED], interrupted: true }],
  [
    "an accepted failure",
    "passed",
    { rows: [{ ...row(), findings: [{ ...FINDING, isAccepted: true }] }] },
  ],
  [
    "harm that has healed",
    "passed",
    { rows: [{ ...row(), findings: [{ ...FINDING, level: "warning" }] }] },
  ],
  ["an accepted gap", "passed", { rows: [{ ...row(), open: [{ ...GAP, isAccepted: true }] }] }],
  ["no run at all", "untested", { rows: [row({ runs: 0 })] }],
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

test("a search that a failure has ended claims nothing else", () => {
  const statesOf = (only: object) => {
    const report = { kind: "one", rows: [only], interrupted: false, failed: -1 };
    return judgementOf(report as never).properties.map(({ name, state }) => `${name} ${state}`);
  };
  expect(statesOf(FAILED)).toEqual(["db is killed broken"]);
  expect(statesOf(UNTESTED)).toEqual(["crash open", "invariants held"]);
});
