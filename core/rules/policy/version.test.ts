import * as fc from "fast-check";
import { expect, test } from "vitest";
import { byVersion, isNewer, needsUpdate, relationOf } from "./version.js";

const [A, B] = ["a", "b"].map((digit) => `@sha256:${digit.repeat(64)}`);

const ORDERED = [
  ["3815.2.5", "4152.2.3"],
  ["41.20250105.3.0", "41.20250202.3.0"],
  ["1", "2"],
  ["9", "100"],
  ["1.0.0", "12.0.0"],
  ["1.9", "1.10"],
  ["1.9", "1.9.1"],
  ["1.10", "v2"],
  ["1.0.0-rc1", "1.0.0"],
  ["1.0.0~beta3", "1.0.0~rc1"],
  ["1.0.0-rc2", "1.0.0-rc10"],
  ["1.0.0", "1.0.1-rc1"],
  ["2024-12-31", "2025-02-02"],
  ["2025-02-02", "2025-02-10"],
  ["20250202T0900", "20250202T1200"],
  ["22.04", "24.04"],
  ["1.0.0+9", "1.0.1+1"],
  ["v1.31.4+k3s1", "v1.31.4+k3s2"],
  ["6.1.0-9-amd64", "6.1.0-18-amd64"],
  ["1.2.3-4-gf00dcafe", "1.2.3-12-g0ddba11"],
  ["release-9", "release-10"],
  [`2${B}`, `3${A}`],
] as const;

test.each(ORDERED)("%s is older than %s", (older, newer) => {
  expect([relationOf(older, newer), relationOf(newer, older)]).toEqual(["older", "newer"]);
  expect([needsUpdate(older, newer), needsUpdate(newer, older)]).toEqual([true, false]);
});

const UNORDERED = [
  ["3f2a9c1", "9ab12cd"],
  ["a123456", "a654321"],
  ["main-3f2a9c1", "main-9ab12cd"],
  ["1.0.0+3f2a9c1", "1.0.0+9ab12cd"],
  ["bookworm", "trixie"],
  ["", "2"],
  ["blue-2", "green-1"],
  ["1.0.0", "1.0.0-5"],
  ["416.94.202501270445-0", "4.17.3"],
  ["20250202", "3"],
  [`2${A}`, `2${B}`],
] as const;

test.each(UNORDERED)("%s and %s have no order, so either replaces the other", (left, right) => {
  expect([relationOf(left, right), relationOf(right, left)]).toEqual(["other", "other"]);
  expect(needsUpdate(left, right)).toBe(true);
});

test("a release has several spellings, and a digest counts only if it is asked for", () => {
  expect(["v2", "2.0.0", `2${A}`].map((version) => needsUpdate(version, "2"))).not.toContain(true);
  expect([needsUpdate(`2${A}`, `2${A}`), needsUpdate("2", `2${A}`)]).toEqual([false, true]);
});

test("sorting is a total order, and agrees with isNewer", async () => {
  const pieces = fc.constantFrom("1", "2", "10", "0", ".", "-", "+", "rc", "v", "x", "3f2a9c1");
  const version = fc.oneof(
    fc.constantFrom(...ORDERED.flat(), ...UNORDERED.flat()),
    fc.array(pieces, { maxLength: 5 }).map((parts) => parts.join("")),
  );
  await fc.assert(
    fc.property(version, version, version, (a, b, c) => {
      expect(byVersion(a, b) + byVersion(b, a)).toBe(0);
      if (isNewer(a, b)) expect([byVersion(a, b), relationOf(b, a)]).toEqual([1, "older"]);
      if (byVersion(a, b) < 0 && byVersion(b, c) < 0) expect(byVersion(a, c)).toBe(-1);
    }),
    { numRuns: 1_000 },
  );
});
