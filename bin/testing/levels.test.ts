import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { SAMPLED_IN_CI, SLOW_TESTS } from "./levels.js";

test("each listed test file exists", () => {
  expect(SLOW_TESTS).toContain("bin/program/check.test.ts");
  const isMissing = (file: string) => !existsSync(new URL(`../../${file}`, import.meta.url));
  const listed = [...SLOW_TESTS, ...SAMPLED_IN_CI.map((pattern) => pattern.replace(/\*.*/, ""))];
  expect(listed.filter(isMissing)).toEqual([]);
});
