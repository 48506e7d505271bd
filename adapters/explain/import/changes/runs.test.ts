import * as fc from "fast-check";
import { expect, test } from "vitest";
import { runs } from "../../../../core/kernel/testing/sample.js";
import type { Guess } from "../containers/index.js";
import type { Entry } from "../entry.js";
import { Runs } from "./runs.js";
import { shapeOf, wordsOf } from "./shape.js";

test("runs count each line, in order and in bounded memory", async () => {
  const guess = {} as Guess;
  const gap = fc.oneof(fc.nat(3), fc.nat(100), fc.nat(100_000));
  await fc.assert(
    fc.property(fc.array(gap, { minLength: 1, maxLength: 400, size: "max" }), (gaps) => {
      const counted = new Runs();
      let at = 0;
      for (const each of gaps) {
        at += each;
        counted.add(at, guess, { first: 0, last: 0 }, () => ({}) as Entry);
      }
      const times = counted.all.flatMap(({ from, to }) => [from, to]);
      expect(counted.all.length).toBeLessThanOrEqual(16);
      expect(counted.all.reduce((sum, { count }) => sum + count, 0)).toBe(gaps.length);
      expect(times).toEqual(times.toSorted((a, b) => a - b));
      expect([times[0], times.at(-1)]).toEqual([gaps[0], at]);
    }),
    { numRuns: runs(200) },
  );
});

test("two lines have the same shape if they have the same words", async () => {
  const word = fc.constantFrom("a", "lost", "peer", "7", "x9", "/p", "10.0.0.1:80", "é");
  const text = fc.array(word, { maxLength: 5 }).map((words) => words.join(" "));
  await fc.assert(
    fc.property(text, text, (left, right) => {
      const isSame = wordsOf(left).join() === wordsOf(right).join();
      expect(shapeOf(left, []) === shapeOf(right, [])).toBe(isSame);
    }),
    { numRuns: runs(500) },
  );
});
