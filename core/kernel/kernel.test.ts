import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  createGenerator,
  hashState,
  type Machine,
  nextBelow,
  nextUint32,
  permutation,
  stepImmutable,
  stepInPlace,
} from "./index.js";

test("the same seed and stream give the same draws, other streams give others", () => {
  const draw = (seed: number, stream: string) => {
    const g = createGenerator(seed, stream);
    return Array.from({ length: 4 }, () => nextUint32(g));
  };
  expect(draw(7, "network")).toEqual(draw(7, "network"));
  expect(draw(7, "network")).not.toEqual(draw(7, "disk"));
  expect(draw(7, "network")).not.toEqual(draw(7 + 2 ** 32, "network"));
});

test("neighbouring seeds are not correlated in their first draw", () => {
  // Catches the counter-like first draws of generators that are seeded without mixing.
  const first = Array.from({ length: 2000 }, (_, seed) => nextUint32(createGenerator(seed, "s")));
  const differences = new Set(first.slice(1).map((value, i) => (value - (first[i] ?? 0)) >>> 0));
  expect(differences.size).toBeGreaterThan(1990);
  const buckets = new Array<number>(10).fill(0);
  for (const value of first) {
    const bucket = Math.floor(value / 429_496_730);
    buckets[bucket] = (buckets[bucket] ?? 0) + 1;
  }
  for (const count of buckets) expect(Math.abs(count - 200)).toBeLessThan(75);
});

test("draws stay below their bound and reach every value", () => {
  const g = createGenerator(1, "bound");
  const seen = new Set<number>();
  for (let i = 0; i < 1000; i++) seen.add(nextBelow(g, 7));
  expect([...seen].sort()).toEqual([0, 1, 2, 3, 4, 5, 6]);
  expect(permutation(g, 50).toSorted((a, b) => a - b)).toEqual([...Array(50).keys()]);
});

test("a state's hash does not depend on the order of keys and entries", () => {
  const left = {
    a: 1,
    b: [1, 2],
    c: new Map([
      ["x", 1],
      ["y", 2],
    ]),
    d: new Set([3, 1]),
  };
  const right = {
    d: new Set([1, 3]),
    c: new Map([
      ["y", 2],
      ["x", 1],
    ]),
    b: [1, 2],
    a: 1,
  };
  expect(hashState(left)).toBe(hashState(right));
});

test("states that differ hash differently", async () => {
  const state = fc
    .jsonValue({ stringUnit: "grapheme-ascii" })
    .filter((v) => !/\d\.\d|e-|-0\b/.test(JSON.stringify(v) ?? ""));
  const canonical = (v: unknown): string =>
    JSON.stringify(v, (_, item: unknown) =>
      item !== null && typeof item === "object" && !Array.isArray(item)
        ? Object.fromEntries(Object.entries(item).sort(([l], [r]) => (l < r ? -1 : 1)))
        : item,
    );
  const integers = (v: unknown): boolean =>
    typeof v === "number"
      ? Number.isSafeInteger(v)
      : v === null || typeof v !== "object" || Object.values(v).every(integers);
  await fc.assert(
    fc.property(state.filter(integers), state.filter(integers), (l, r) => {
      expect(hashState(l) === hashState(r)).toBe(canonical(l) === canonical(r));
    }),
  );
});

test("values that are not allowed in a state are refused", () => {
  expect(() => hashState({ half: Number.NaN })).toThrow(TypeError);
  expect(hashState(0.5)).not.toBe(hashState(0.25));
  expect(() => hashState(() => 1)).toThrow(TypeError);
  expect(() => hashState(new URL("http://127.0.0.1"))).toThrow(TypeError);
});

interface Shelf {
  books: { title: string; notes: string[] }[];
}
type Move = { kind: "add"; title: string } | { kind: "note"; at: number; text: string };

const shelf: Machine<null, Shelf, Move, { last: readonly string[] }, Move> = {
  name: "shelf",
  create: () => ({ books: [] }),
  step(state, move, _now, out) {
    if (move.kind === "add") state.books.push({ title: move.title, notes: [] });
    else state.books[move.at % (state.books.length || 1)]?.notes.push(move.text);
    const last = state.books.at(-1);
    out.facts.push({ last: last === undefined ? [] : [last.title, ...last.notes] });
    out.effects.push(move);
  },
};

test("the two runners give the same states, facts and effects", async () => {
  const move: fc.Arbitrary<Move> = fc.oneof(
    fc.record({ kind: fc.constant("add" as const), title: fc.string() }),
    fc.record({ kind: fc.constant("note" as const), at: fc.nat(5), text: fc.string() }),
  );
  await fc.assert(
    fc.property(fc.array(move), (moves) => {
      const owned = shelf.create(null);
      let state = shelf.create(null);
      for (const [now, item] of moves.entries()) {
        const inPlace = stepInPlace(shelf, owned, item, now);
        const before = hashState(state);
        const next = stepImmutable(shelf, state, item, now);
        expect(hashState(state)).toBe(before);
        expect({ facts: next.facts, effects: next.effects }).toEqual(inPlace);
        state = next.state;
      }
      expect(state).toEqual(owned);
    }),
  );
});

test("a large record has the same hash whether it is shared or not, and another one after a change", () => {
  const shared = Object.fromEntries(Array.from({ length: 500 }, (_, i) => [`host-${i}`, i]));
  const before = hashState([{ ...shared }, { ...shared }]);
  expect(hashState([shared, shared])).toBe(before);
  shared["host-7"] = 0;
  expect(hashState([shared, shared])).not.toBe(before);
});
