import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { fleetAgent } from "./fleet-agent.js";
import { unpackRecordings } from "./recordings.js";
import { runSuite } from "./suite.js";
import { verdictOf } from "./verdict.js";

const whole = { suite: "a", passed: 2, total: 2, known: 0, skipped: [], notes: [], first: null };
const part = { ...whole, skipped: ["b"] };
const empty = { ...part, passed: 0, total: 0 };
const ANY = { areNamed: false, needsAllData: false };

test("the last line counts the suites that ran, and those without data", () => {
  expect(verdictOf([whole, part, empty], ANY)).toEqual({
    line: "suites: 2 ran (1 on a part of the data), 1 skipped for lack of data, 0 failed",
    code: 0,
  });
});

test("a difference, a named suite without cases and missing required data are no success", () => {
  expect(verdictOf([{ ...whole, passed: 1 }], ANY).code).toBe(1);
  expect(verdictOf([whole, empty], { ...ANY, areNamed: true }).code).toBe(2);
  expect(verdictOf([part], { ...ANY, needsAllData: true }).code).toBe(1);
});

test("the recordings of a checkout are a data folder", async () => {
  const folder = mkdtempSync(join(tmpdir(), "orrery-recordings-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await unpackRecordings(folder);
  expect(await runSuite(fleetAgent, folder)).toMatchObject({ passed: 1200, total: 1200 });
});
