import { expect, test, vi } from "vitest";
import { notices } from "../../../core/selfcheck/trials/testing/notices.js";
import { systemd } from "../../../core/systemd/index.js";
import { TRIALS, trySystemd } from "./trial.js";

test("a trial notices a systemd that loses its timers in a daemon-reload", () => {
  const { step } = systemd;
  let isReloaded = false;
  vi.spyOn(systemd, "step").mockImplementation((state, stimulus, now, out) => {
    if (stimulus.kind === "boot") isReloaded = false;
    if (stimulus.kind === "systemd-call") isReloaded ||= stimulus.request.call === "daemon-reload";
    if (stimulus.kind !== "timer" || !isReloaded) step(state, stimulus, now, out);
  });
  expect(notices(trySystemd, 20)).toBe(true);
  vi.restoreAllMocks();
});

test("a trial notices a try-restart that starts a unit", () => {
  const { step } = systemd;
  vi.spyOn(systemd, "step").mockImplementation((state, stimulus, now, out) => {
    if (stimulus.kind === "systemd-call" && stimulus.request.call === "try-restart") {
      step(state, { ...stimulus, request: { ...stimulus.request, call: "restart" } }, now, out);
    } else step(state, stimulus, now, out);
  });
  expect(notices(trySystemd, 20, /try-restart starts/)).toBe(true);
  vi.restoreAllMocks();
});

test("a trial notices a start that leaves the stop of a required unit queued", () => {
  const { step } = systemd;
  vi.spyOn(systemd, "step").mockImplementation((state, stimulus, now, out) => {
    const stops = [...state.jobs.values()].filter(({ type }) => type === "stop");
    step(state, stimulus, now, out);
    if (stimulus.kind !== "systemd-call" || stimulus.request.call !== "start") return;
    for (const stop of stops) {
      const start = [...state.jobs.values()].find(({ unit }) => unit === stop.unit);
      if (start === undefined || start.unit === stimulus.request.unit) continue;
      state.jobs.delete(start.id);
      state.jobs.set(stop.id, stop);
    }
  });
  expect(notices(trySystemd, TRIALS, /started, but the stop of/)).toBe(true);
  vi.restoreAllMocks();
});

test("a trial notices a oneshot that succeeds although it was killed", () => {
  const { step } = systemd;
  vi.spyOn(systemd, "step").mockImplementation((state, stimulus, now, out) => {
    const isExit = stimulus.kind === "process-exited";
    step(state, isExit ? { ...stimulus, code: 0, signal: null } : stimulus, now, out);
  });
  expect(notices(trySystemd, TRIALS, /succeeds although SIG/)).toBe(true);
  vi.restoreAllMocks();
});
