import { expect, test, vi } from "vitest";
import { notices } from "../../../core/selfcheck/trials/testing/notices.js";
import { otherSlot, prioritize, updateEngine } from "../../../core/update/index.js";
import { tryEngine } from "./trial.js";

const SEEDS = 100;

test("a trial notices an update_engine that loses the reports of failed downloads", () => {
  const { step } = updateEngine;
  vi.spyOn(updateEngine, "step").mockImplementation((state, stimulus, now, out) => {
    if (stimulus.kind !== "download-failed") step(state, stimulus, now, out);
  });
  expect(notices(tryEngine, SEEDS)).toBe(true);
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
  expect(notices(tryEngine, SEEDS, /leaves a new image marked good/)).toBe(true);
  vi.restoreAllMocks();
});
