import { expect, test } from "vitest";
import { trialWarningOf } from "./listed.js";
import { folded } from "./routes.js";

test.each([
  ["4", 5, "--trial 4 --rules 5"],
  ["start", 5, "--trial start"],
] as const)("the trial %s under rules %i is repeated with %s", (trial, programRules, words) => {
  const warning = trialWarningOf({ text: "Twice", trial } as never, { programRules });
  expect(warning).toBe(`Twice. To see it, add ${words}`);
});

test("of many routes with one reason for no trials, the table names five", () => {
  const rowsOf = (outcome: "unknown" | "passed", length: number) =>
    Array.from({ length }, (_, i) => ({ name: `r${i}`, outcome, text: "same" }));
  expect(folded(rowsOf("unknown", 9)).map(({ name }) => name)).toEqual([
    ...["r0", "r1", "r2", "r3", "r4"],
    "4 more routes",
  ]);
  expect(folded([...rowsOf("unknown", 6), ...rowsOf("passed", 9)])).toHaveLength(15);
});
