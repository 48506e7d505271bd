import { expect, test, vi } from "vitest";
import { notices } from "../../../core/selfcheck/trials/testing/notices.js";
import { updateService } from "../../../core/update/index.js";
import { tryFixedService } from "./fixed-trial.js";
import { tryService } from "./trial.js";

const SEEDS = 100;

test("the first failure stops a rollout even if the host's last check is a day old", () => {
  expect([9139, 12811, 26798].map(tryFixedService)).toEqual([null, null, null]);
});

test("a trial notices an update service that forgets mandatory versions", () => {
  const { step } = updateService;
  vi.spyOn(updateService, "step").mockImplementation((state, stimulus, now, out) => {
    const changed =
      stimulus.kind === "set-floors" ? { ...stimulus, floors: stimulus.floors.slice(1) } : stimulus;
    step(state, changed, now, out);
  });
  expect(notices(tryService, SEEDS)).toBe(true);
  vi.restoreAllMocks();
});

test("a trial notices an update service that offers a version again after a rollback", () => {
  const { step } = updateService;
  vi.spyOn(updateService, "step").mockImplementation((state, stimulus, now, out) => {
    step(state, stimulus, now, out);
    state.denied.clear();
  });
  expect(notices(tryFixedService, SEEDS)).toBe(true);
  vi.restoreAllMocks();
});

test("a trial notices an update service that doesn't count late updates", () => {
  const { step } = updateService;
  vi.spyOn(updateService, "step").mockImplementation((state, stimulus, now, out) => {
    step(state, stimulus, now, out);
    for (const { groups } of state.applications.values()) {
      for (const { counts } of groups.values()) counts?.late.clear();
    }
  });
  expect(notices(tryFixedService, SEEDS, /hosts update at the same time/)).toBe(true);
  vi.restoreAllMocks();
});

test("a trial notices an update service that overlooks a silent host", () => {
  const { step } = updateService;
  vi.spyOn(updateService, "step").mockImplementation((state, stimulus, now, out) => {
    for (const { groups } of state.applications.values()) {
      for (const { open } of [...groups.values()].flatMap(({ trials }) => [...trials.values()])) {
        for (const host of open.keys()) open.set(host, now);
      }
    }
    step(state, stimulus, now, out);
  });
  expect(notices(tryFixedService, SEEDS, /goes on, although \w is silent/)).toBe(true);
  vi.restoreAllMocks();
});
