import * as fc from "fast-check";
import { expect, test } from "vitest";
import { compareNames } from "../view/index.js";
import { pageInOrder } from "./page-order.js";

const pageOfNames = (names: readonly string[], from: number, to: number): number[] =>
  pageInOrder(names.length, (a, b) => compareNames(names[a] ?? "", names[b] ?? ""), from, to);

const sorted = (names: readonly string[]): number[] =>
  [...names.keys()].sort((a, b) => compareNames(names[a] ?? "", names[b] ?? ""));

test("numbers in names are ordered by their value", () => {
  const names = ["db", "web", "web-1", "web-1a", "web-2", "web-10", "web-10.2", "web-a"];
  expect(names.toReversed().sort(compareNames)).toEqual(names);
});

// Catches an order that is not transitive, with which a host would be on two pages or on none.
test("a page is a slice of the sorted names", async () => {
  const names = fc.array(fc.string({ unit: fc.constantFrom(..."-019a"), maxLength: 4 }), {
    maxLength: 200,
    size: "max",
  });
  await fc.assert(
    fc.property(names, fc.nat(200), fc.nat(50), (all, from, size) => {
      expect(pageOfNames(all, from, from + size)).toEqual(sorted(all).slice(from, from + size));
    }),
  );
});

test("that holds for so many names that pivots are sampled", () => {
  const names = Array.from({ length: 12_000 }, (_, i) => `web-${(i * 7_919) % 9_001}`);
  const all = sorted(names);
  for (const from of [0, 3_000, 6_000, 11_950, 12_000])
    expect(pageOfNames(names, from, from + 100)).toEqual(all.slice(from, from + 100));
});
