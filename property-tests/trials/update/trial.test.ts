import { expect, test, vi } from "vitest";
import { otherSlot, prioritize, updateEngine } from "../../../core/update/index.js";
import { tryEngine } from "./trial.js";

const SEEDS = Array.from({ length: 100 }, (_, seed) => seed);

test("update_engine follows its rules in all trials", () => {
  expect(SEEDS.flatMap((seed) => tryEngine(seed) ?? [])).toEqual([]);
});

test("a trial notices an update_engine that loses the reports of failed downloads", () => {
  const { step } = updateEngine;
  vi.spyOn(updateEngine, "step").mockImplementation((state, stimulus, now, out) => {
    if (stimulus.kind !== "download-failed") step(state, stimulus, now, out);
  });
  expect(SEEDS.flatMap((seed) => tryEngine(seed) ?? [])).not.toEqual([]);
  vi.restoreAllMocks();
});

test("a trial notices an update_engine that prefers a new image while it is still marked good", () => {
  const { step } = updateEngine;
  vi.spyOn(updateEngine, "step").mockImplementation((state, stimulus, now, out) => {
    if (stimulus.kind === "slot-written" && state.running !== null) {
      const changes = prioritize(state.slots, otherSlot(state.running));
      out.effects.push({ kind: "slot-flags", reason: "prioritize", changes });
    }
    step(state, stimulus, now, out);
  });
  expect(SEEDS.map(tryEngine).join()).toMatch(/leaves a new image marked good/);
  vi.restoreAllMocks();
});
