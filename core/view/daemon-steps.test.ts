import * as fc from "fast-check";
import { expect, test } from "vitest";
import { changesBetween, DaemonStates, snapshotOf } from "./daemon-steps.js";

const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom<unknown>(null, 0, 1, "a", true),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom("a", "0", "__proto__", "constructor"), tie("value")),
  ),
}));

function step(states: DaemonStates, before: unknown, after: unknown): void {
  const data = JSON.parse(JSON.stringify({ changes: changesBetween(before, after) }));
  states.append({ kind: "host.daemon-stepped", host: "a", data });
}

test("the changes between two states turn one into the other, also after a trip through a log", async () => {
  await fc.assert(
    fc.property(fc.array(value, { minLength: 1, maxLength: 5 }), (values) => {
      const snapshots = values.map(snapshotOf);
      const states = new DaemonStates();
      for (const [i, snapshot] of snapshots.entries()) step(states, snapshots[i - 1], snapshot);
      expect(states.all[0]?.state).toEqual(snapshots.at(-1));
    }),
    { numRuns: 500 },
  );
});

test.each(["copy", "all"])("later steps do not change what %s has returned", (how) => {
  const states = new DaemonStates();
  step(states, undefined, { log: [1] });
  step(states, { log: [1] }, { log: [1, 2] });
  const earlier = how === "copy" ? states.copy() : { all: states.all };
  step(states, { log: [1, 2] }, { log: [1, 2, 3] });
  expect(earlier.all[0]?.state).toEqual({ log: [1, 2] });
  expect(states.all[0]?.state).toEqual({ log: [1, 2, 3] });
});

test("a change names only the part that differs", () => {
  const before = snapshotOf({ log: [1, 2], votes: new Map([["a", 1]]), same: { x: 1 } });
  const after = snapshotOf({ log: [1, 2, 3], votes: new Map(), same: { x: 1 } });
  expect(changesBetween(before, after)).toEqual([
    { path: ["log", 2], value: 3 },
    { path: ["votes", "a"] },
  ]);
});
