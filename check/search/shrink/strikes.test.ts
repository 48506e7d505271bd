import { expect, test } from "vitest";
import { SECOND } from "../../../core/kernel/index.js";
import { type RunVerdict, verdictOf } from "../../../sim/runs/index.js";
import type { Fault } from "../../../sim/scenario/index.js";
import { shrinkStrikes } from "./strikes.js";

const CALM_FROM = 40 * SECOND;
const nemesis: Fault = { id: 0, at: 0, duration: CALM_FROM, kind: "nemesis", draw: 1 };

const pauses = Array.from(
  { length: 20 },
  (_, id): Fault => ({ id, at: (id + 1) * SECOND, duration: SECOND, kind: "pause", host: id }),
);

const failure = (made: readonly Fault[]): RunVerdict => ({
  ...verdictOf(1, { kind: "eventually", name: "it heals", detail: "", at: 70 * SECOND }),
  events: 1_000,
  made,
});

/** @param verdictFor - takes the faults of a plan, with those that a nemesis makes in its place */
async function shrunkIds(
  verdictFor: (faults: readonly Fault[]) => RunVerdict,
  ofNemesis: readonly Fault[] = [],
) {
  const { shrunk } = await shrinkStrikes(failure(pauses), {
    run: async ({ faults }) =>
      verdictFor(faults.flatMap((fault) => (fault.kind === "nemesis" ? ofNemesis : fault))),
    runsMax: Infinity,
    isOver: () => false,
    onSmaller: undefined,
    isEarly: false,
    nemesis,
    calmFrom: CALM_FROM,
  });
  return { ids: shrunk.plan.faults.map(({ id }) => id).sort(), isMinimal: shrunk.minimal };
}

const hasBoth = (faults: readonly Fault[]): boolean =>
  [3, 8].every((needed) => faults.some(({ id }) => id === needed));

test("only the faults that the failure needs are left", async () => {
  const found = await shrunkIds((faults) =>
    hasBoth(faults) ? failure(faults) : verdictOf(1, null),
  );
  expect(found).toEqual({ ids: [3, 8], isMinimal: true });
});

test("a fault that strikes in the calm time is no smaller cause, because a correct daemon fails there too", async () => {
  const found = await shrunkIds((faults) => {
    if (faults.length === 1) return failure(faults.map((fault) => ({ ...fault, at: 69 * SECOND })));
    return hasBoth(faults) ? failure(faults) : verdictOf(1, null);
  });
  expect(found.ids).toEqual([3, 8]);
});

test("a failure that needs all its faults gives way to another one, although that has more at first", async () => {
  const others = [...pauses, ...pauses].map((fault, i) => ({ ...fault, id: 100 + i }));
  const found = await shrunkIds((faults) => {
    const has = (id: number): boolean => faults.some((fault) => fault.id === id);
    const fails = pauses.every(({ id }) => has(id)) || (has(103) && has(108));
    return fails ? failure(faults) : { ...verdictOf(1, null), events: 1_000 };
  }, others);
  expect(found).toEqual({ ids: [103, 108], isMinimal: true });
});
