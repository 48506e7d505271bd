import { existsSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { isSoakOnly, SAMPLED_IN_CI, SLOW_TESTS, SOAK_ONLY } from "./levels.js";

test("each listed test file exists", () => {
  expect(SLOW_TESTS).toContain("bin/program/check.test.ts");
  const isMissing = (file: string) => !existsSync(new URL(`../../${file}`, import.meta.url));
  const listed = [...SLOW_TESTS, ...SAMPLED_IN_CI.map((pattern) => pattern.replace(/\*.*/, ""))];
  expect(listed.filter(isMissing)).toEqual([]);
});

test("each row of the tests for the soak names a test of its file, and no other file", () => {
  const source = (file: string) => readFileSync(new URL(`../../${file}`, import.meta.url), "utf8");
  // Word by word, because a name may be put together from a table.
  const stale = SOAK_ONLY.filter(
    ({ file, words }) =>
      words === "" || words.split(/[ ,]+/).some((word) => !source(file).includes(word)),
  );
  expect(stale).toEqual([]);
  const name = "a Raft store in which the longest log wins loses a write within 40 seeds";
  expect(isSoakOnly("bin/program/moving-outage.test.ts", name)).toBe(true);
  expect(isSoakOnly("bin/program/check.test.ts", name)).toBe(false);
});
