import fc from "fast-check";
import { expect, test } from "vitest";
import { changesBetween, daemonStepOf, snapshotOf, withChange } from "./daemon-steps.js";

const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom<unknown>(null, 0, 1, "a", true),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom("a", "0", "__proto__", "constructor"), tie("value")),
  ),
}));

test("the changes between two states turn one into the other, also after a trip through a log", () => {
  fc.assert(
    fc.property(value, value, (one, other) => {
      const [before, after] = [snapshotOf(one), snapshotOf(other)];
      const logged = JSON.parse(JSON.stringify({ changes: changesBetween(before, after) }));
      expect(daemonStepOf(logged).changes.reduce(withChange, before)).toEqual(after);
      expect(before).toEqual(snapshotOf(one));
    }),
    { numRuns: 500 },
  );
});

test("a change names only the part that differs", () => {
  const before = snapshotOf({ log: [1, 2], votes: new Map([["a", 1]]), same: { x: 1 } });
  const after = snapshotOf({ log: [1, 2, 3], votes: new Map(), same: { x: 1 } });
  expect(changesBetween(before, after)).toEqual([
    { path: ["log", 2], value: 3 },
    { path: ["votes", "a"] },
  ]);
});
