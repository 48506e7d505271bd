import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { SLOW_TESTS } from "./levels.js";

test("each listed test file exists", () => {
  expect(SLOW_TESTS).toContain("bin/program/check.test.ts");
  const isMissing = (file: string) => !existsSync(new URL(`../../${file}`, import.meta.url));
  expect(SLOW_TESTS.filter(isMissing)).toEqual([]);
});
