import { expect, test } from "vitest";
import { createGenerator, SECOND } from "../../../../core/kernel/index.js";
import type { Workload } from "../../../scenario/index.js";
import { hasStalls, Stalls } from "./stalls.js";

const scenarioWith = (workload: Partial<Workload>) => ({
  workload: workload as Workload,
});

test("three seeds of four stall, with or without a client", () => {
  const seeds = [1, 2, 3, 4, 5, 6, 7, 8];
  for (const scenario of [scenarioWith({}), {}])
    expect(seeds.filter((seed) => hasStalls(scenario, seed))).toEqual([2, 3, 4, 6, 7, 8]);
});

test("a seed of a search stalls like the command that repeats it", () => {
  expect(hasStalls(scenarioWith({ endsWhenKept: "as-seed" }), 2)).toBe(true);
  expect(hasStalls(scenarioWith({ endsWhenKept: true }), 2)).toBe(true);
});

test.each<[string, Partial<Workload>]>([
  ["a first run", { purpose: { kind: "first-run" } }],
  ["the command of a drill or a batch", { auditAt: 14 * SECOND }],
  ["the command of a trial", { trial: "all" }],
])("%s has no stalls", (_, workload) => {
  expect(hasStalls(scenarioWith(workload), 2)).toBe(false);
});

/** The stalls of so many draws at each of these times. */
function drawn(uptimes: readonly number[], draws: number): number[][] {
  const [stalls, random] = [new Stalls(), createGenerator(1, "stalls")];
  return uptimes.map((uptime) =>
    Array.from({ length: draws }, () => stalls.draw(random, uptime)).filter(Boolean),
  );
}

test("a line does not stall in its first second", () => {
  expect(drawn([0, SECOND - 1], 1_000)).toEqual([[], []]);
});

test("one draw in eight is a stall of 50 µs to 6.4 ms", () => {
  const seconds = Array.from({ length: 20 }, (_, i) => (i + 1) * SECOND);
  const lengths = drawn(seconds, 400).flat();
  expect(Math.abs(lengths.length - 1_000)).toBeLessThan(100);
  expect(new Set(lengths)).toEqual(new Set([50, 100, 200, 400, 800, 1_600, 3_200, 6_400]));
});

test("a busy line stalls for a quarter of each second", () => {
  const totals = drawn([SECOND, 1.9 * SECOND, 2 * SECOND], 10_000).map((lengths) =>
    lengths.reduce((sum, length) => sum + length, 0),
  );
  const quarter = expect.toSatisfy((total: number) => total >= 250_000 && total < 256_400);
  expect(totals).toEqual([quarter, 0, quarter]);
});
