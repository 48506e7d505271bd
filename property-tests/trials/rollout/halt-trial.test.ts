import { expect, test, vi } from "vitest";
import { ERROR_CODE, updateService } from "../../../core/update/index.js";
import { tryHalt } from "./halt-trial.js";

const differences = (): string[] =>
  Array.from({ length: 500 }, (_, seed) => tryHalt(seed) ?? []).flat();

test("a rollout halts exactly when enough of its updates have failed", () => {
  expect(differences()).toEqual([]);
});

test("a trial notices a service that counts a deferred update as a failure", () => {
  const { step } = updateService;
  vi.spyOn(updateService, "step").mockImplementation((state, stimulus, now, out) => {
    const [event] = stimulus.kind === "omaha-request" ? stimulus.request.events : [];
    if (event?.errorCode === ERROR_CODE.omahaUpdateDeferredForBackoff) {
      Object.assign(event, { errorCode: ERROR_CODE.downloadTransfer });
    }
    step(state, stimulus, now, out);
  });
  expect(differences().join()).toMatch(/halts after/);
  vi.restoreAllMocks();
});
