import { expect, test, vi } from "vitest";
import { notices } from "../../../core/selfcheck/trials/testing/notices.js";
import { ERROR_CODE, updateService } from "../../../core/update/index.js";
import { tryHalt } from "./halt-trial.js";

test("a trial notices a service that counts a deferred update as a failure", () => {
  const { step } = updateService;
  vi.spyOn(updateService, "step").mockImplementation((state, stimulus, now, out) => {
    const [event] = stimulus.kind === "omaha-request" ? stimulus.request.events : [];
    if (event?.errorCode === ERROR_CODE.omahaUpdateDeferredForBackoff) {
      Object.assign(event, { errorCode: ERROR_CODE.downloadTransfer });
    }
    step(state, stimulus, now, out);
  });
  expect(notices(tryHalt, 500, /halts after/)).toBe(true);
  vi.restoreAllMocks();
});
