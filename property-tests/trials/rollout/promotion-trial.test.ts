import { expect, test, vi } from "vitest";
import { updateService } from "../../../core/update/index.js";
import { tryPromotion } from "./promotion-trial.js";

const differences = (): string[] =>
  Array.from({ length: 100 }, (_, seed) => tryPromotion(seed) ?? []).flat();

test("a channel gets a release when the one that it follows has rolled it out long enough", () => {
  expect(differences()).toEqual([]);
});

test("a trial notices a release that is promoted in spite of a failure", () => {
  const { step } = updateService;
  vi.spyOn(updateService, "step").mockImplementation((state, stimulus, now, out) => {
    if (stimulus.kind !== "omaha-request") step(state, stimulus, now, out);
  });
  expect(differences().join()).toMatch(/a channel that follows another has/);
  vi.restoreAllMocks();
});
