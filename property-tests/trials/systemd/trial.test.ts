import { expect, test, vi } from "vitest";
import { systemd } from "../../../core/systemd/index.js";
import { TRIALS, trySystemd } from "./trial.js";

const SEEDS = Array.from({ length: TRIALS }, (_, seed) => seed);

test("systemd keeps its promises in all trials", () => {
  expect(SEEDS.flatMap((seed) => trySystemd(seed) ?? [])).toEqual([]);
});

test("a trial notices a systemd that loses its timers in a daemon-reload", () => {
  const { step } = systemd;
  let isReloaded = false;
  vi.spyOn(systemd, "step").mockImplementation((state, stimulus, now, out) => {
    if (stimulus.kind === "boot") isReloaded = false;
    if (stimulus.kind === "systemd-call") isReloaded ||= stimulus.request.call === "daemon-reload";
    if (stimulus.kind !== "timer" || !isReloaded) step(state, stimulus, now, out);
  });
  expect(SEEDS.slice(0, 20).flatMap((seed) => trySystemd(seed) ?? [])).not.toEqual([]);
  vi.restoreAllMocks();
});

test("a trial notices a try-restart that starts a unit", () => {
  const { step } = systemd;
  vi.spyOn(systemd, "step").mockImplementation((state, stimulus, now, out) => {
    if (stimulus.kind === "systemd-call" && stimulus.request.call === "try-restart") {
      step(state, { ...stimulus, request: { ...stimulus.request, call: "restart" } }, now, out);
    } else step(state, stimulus, now, out);
  });
  expect(SEEDS.slice(0, 20).map(trySystemd).join()).toMatch(/try-restart starts/);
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
  const notices = (seed: number) => /started, but the stop of/.test(trySystemd(seed) ?? "");
  expect(SEEDS.some(notices)).toBe(true);
  vi.restoreAllMocks();
});

test("a trial notices a oneshot that succeeds although it was killed", () => {
  const { step } = systemd;
  vi.spyOn(systemd, "step").mockImplementation((state, stimulus, now, out) => {
    const isExit = stimulus.kind === "process-exited";
    step(state, isExit ? { ...stimulus, code: 0, signal: null } : stimulus, now, out);
  });
  expect(SEEDS.some((seed) => /succeeds although SIG/.test(trySystemd(seed) ?? ""))).toBe(true);
  vi.restoreAllMocks();
});
