import { expect, test, vi } from "vitest";
import { notices } from "../../../core/selfcheck/trials/testing/notices.js";
import { updateService } from "../../../core/update/index.js";
import { tryPromotion } from "./promotion-trial.js";

test("a trial notices a release that is promoted in spite of a failure", () => {
  const { step } = updateService;
  vi.spyOn(updateService, "step").mockImplementation((state, stimulus, now, out) => {
    if (stimulus.kind !== "omaha-request") step(state, stimulus, now, out);
  });
  expect(notices(tryPromotion, 100, /a channel that follows another has/)).toBe(true);
  vi.restoreAllMocks();
});
