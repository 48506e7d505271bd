import { expect, test } from "vitest";
import { type Area, nextTurn, type Turns } from "./turns.js";

const track = (area: Area, costMs: number, isVariant = false): Turns => {
  return { area, costMs, isVariant, share: 1, spentMs: 0, hasBegun: false };
};

test("each scenario runs once, areas take turns, and variants come last", () => {
  const slow = track("etcd", 30);
  const quick = track("etcd", 10);
  const fleet = track("fleet", 20);
  const variant = track("fleet", 1, true);
  const tracks = [slow, variant, quick, fleet];
  const order = tracks.map(() => {
    const next = nextTurn(tracks, () => true);
    if (next !== null) Object.assign(next, { hasBegun: true, spentMs: next.costMs });
    return next;
  });
  expect(order).toEqual([quick, fleet, slow, variant]);
  expect(nextTurn(tracks, () => true)).toBe(variant);
  expect(nextTurn(tracks, () => false)).toBeNull();
});
