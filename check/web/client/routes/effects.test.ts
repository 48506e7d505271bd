import { expect, test } from "vitest";
import { Effects } from "./effects.js";
import { snapshotOf } from "./testing/application.js";

const notes = (...rows: string[]) => snapshotOf({ notes: rows });
const NONE = snapshotOf({});

test.each([
  ["a column that differs between equal executions varies", ["7 a"], "id=*, text='a'"],
  ["several columns may vary", ["7 b"], "id=*, text=*"],
  ["executions with different numbers of rows teach nothing", ["7 a", "8 a"], "id=1, text='a'"],
])("%s", (_, twin, fields) => {
  const effects = new Effects(NONE);
  effects.learn(notes("1 a"), notes(...twin));
  expect(effects.effectOf(notes("1 a"))).toBe(`a new row in notes (${fields})`);
});

test("the order of rows does not count", () => {
  const effects = new Effects(NONE);
  effects.learn(notes("1 a", "2 b"), notes("2 b", "1 a"));
  expect(effects.isAmong(notes("2 b", "1 a"), [notes("1 a", "2 b")])).toBe(true);
  expect(effects.isAmong(notes("1 a", "2 c"), [notes("1 a", "2 b")])).toBe(false);
});

test("a column that varies still counts in a removed row, and if it is NULL", () => {
  const effects = new Effects(notes("1 a", "2 a"));
  effects.learn(notes("3 a"), notes("4 a"));
  expect(effects.isAmong(notes("1 a"), [notes("2 a")])).toBe(false);
  expect(effects.isAmong(notes("NULL a"), [notes("3 a")])).toBe(false);
});

test("a table that is gone has lost its rows", () => {
  expect(new Effects(notes("1 a")).effectOf(NONE)).toBe(
    "the removal of a row in notes (id=1, text='a')",
  );
});

test("a table differs if any of the other states has other rows in it", () => {
  const state = snapshotOf({ same: ["1 a"], some: ["1 a"], extra: ["1 a"] });
  const others = [
    snapshotOf({ same: ["1 a"], some: ["1 a"], missing: ["1 a"] }),
    snapshotOf({ same: ["1 a"] }),
  ];
  expect([...new Effects(NONE).tablesThatDiffer(state, others)]).toEqual([
    "some",
    "extra",
    "missing",
  ]);
});

test("of two new rows with the same id, the first table gives the new id", () => {
  const effects = new Effects(NONE);
  const [recorded, now] = [
    snapshotOf({ orders: ["1 a"], lines: ["1 a"] }),
    snapshotOf({ orders: ["7 a"], lines: ["9 a"] }),
  ];
  effects.learn(recorded, now);
  expect([...effects.idsIn(now, recorded)]).toEqual([["1", "7"]]);
});

test("a state is described beside the nearest allowed one", () => {
  expect(
    new Effects(NONE).describe(notes("1 a", "2 b"), [notes("3 c"), notes("1 a", "2 c")]),
  ).toEqual([
    "unusual: a new row in notes (id=2, text='b')",
    "missing: a new row in notes (id=2, text='c')",
  ]);
});

test.each([
  [4, "unusual: a new row in notes (id=3, text='a')"],
  [5, "and 2 more rows"],
])("the description of %i rows has four lines, and ends with %j", (length, last) => {
  const state = notes(...Array.from({ length }, (_, id) => `${id} a`));
  expect(new Effects(NONE).describe(state, [NONE]).slice(3)).toEqual([last]);
});
