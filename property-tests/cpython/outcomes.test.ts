import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { KNOWN_DIFFERENCES } from "./known.js";
import { outcomesIn, surpriseOf } from "./outcomes.js";

test("a new difference is a surprise, and so is a listed one that has gone", () => {
  const printed = "@@ a passed\n@@ b failed\n@@ c passed\nrefused\n@@ d skipped no terminal\n";
  expect(outcomesIn(printed).map((each) => surpriseOf(each, { b: "why", c: "why" }))).toEqual([
    null,
    null,
    "c passes now, so remove it from known.ts",
    "d is a new difference (skipped): no terminal refused",
  ]);
});

test("each known difference is a test that runs", () => {
  const names = readFileSync(new URL("tests.txt", import.meta.url), "utf8").split("\n");
  expect(Object.keys(KNOWN_DIFFERENCES).filter((name) => !names.includes(name))).toEqual([]);
});
