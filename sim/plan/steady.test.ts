import { expect, test } from "vitest";
import type { Digest } from "./digest.js";
import { isSteady } from "./steady.js";

const USUAL = { all: 1_000, missing: 0, away: 1, margin: 1, troubles: [], groupsDown: [] };

const futures = (count: number, others: Record<number, Partial<Digest>> = {}) =>
  Array.from({ length: count }, (_, i) => ({ ...USUAL, ...others[i] }) as unknown as Digest);

const web = { interrupted: ["web"] };

test("equal futures are steady after four batches", () => {
  expect([30, 39, 40].map((count) => isSteady(futures(count)))).toEqual([false, false, true]);
});

test("a new trouble needs three more batches", () => {
  const after = (count: number) => isSteady(futures(count, { 15: web, 16: web }));
  expect([after(40), after(50)]).toEqual([false, true]);
});

test("a trouble that only one future has keeps the answer unsteady", () => {
  expect(isSteady(futures(100, { 0: web }))).toBe(false);
  expect(isSteady(futures(100, { 0: { margin: -1 } }))).toBe(false);
});

test("so do times that move", () => {
  const slow = Object.fromEntries([20, 21, 22, 23, 24].map((i) => [i, { all: 1_100 }]));
  expect(isSteady(futures(40, slow))).toBe(false);
});
