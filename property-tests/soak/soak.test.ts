import { expect, test } from "vitest";
import { type Soak, soak } from "./soak.js";

/** Soaks on a machine where each command takes a second, and `false` fails. */
function soaked(campaigns: Soak["campaigns"], budgetMs: number | null, records = new Map()) {
  const ran: string[] = [];
  const lines: string[] = [];
  const passed = soak(
    { campaigns, seed: 7, budgetMs },
    {
      run: (command, seed) => ran.push(`${command} ${seed}`) > 0 && command !== "false",
      nowMs: () => ran.length * 1_000,
      print: (line) => lines.push(line),
      readRecord: (job) => records.get(job),
      writeRecord: (job, record) => records.set(job, record),
    },
  );
  return { passed, ran, summary: lines.filter((line) => !line.startsWith("===")) };
}

const GOOD = ["good", { command: "true" }] as const;
const BAD = ["bad", { command: "false" }] as const;
const MISSING = ["missing", { command: "etcd", whyNot: () => "no etcd" }] as const;

test("a soak goes on after a failure, with other seeds in each round, and says how to repeat it", () => {
  expect(soaked([GOOD, BAD], 2_500)).toEqual({
    passed: false,
    ran: ["true 7", "false 7", "true 100007"],
    summary: ["FAILED: npm run soak -- --only bad --seed 7", "2 passed, 1 failed"],
  });
});

test("without a time, each campaign runs once", () => {
  expect(soaked([GOOD, MISSING], null)).toMatchObject({ passed: true, ran: ["true 7"] });
});

test("a campaign that has not run is named, and has not passed", () => {
  expect(soaked([MISSING, GOOD, BAD], 500).summary).toEqual([
    "skipped missing: no etcd",
    "skipped bad: no time was left",
    "1 passed, 0 failed",
  ]);
  expect(soaked([MISSING], 500).passed).toBe(false);
});

test("the next soak goes on where the last one stopped, and recalls its failure", () => {
  const records = new Map();
  expect(soaked([BAD, GOOD], 500, records).ran).toEqual(["false 7"]);
  expect(soaked([BAD, GOOD], 500, records)).toMatchObject({
    ran: ["true 7"],
    summary: ["skipped bad: no time was left, and its last run FAILED", "1 passed, 0 failed"],
  });
});
