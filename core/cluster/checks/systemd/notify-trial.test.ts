import { expect, test, vi } from "vitest";
import { systemd } from "../../../systemd/index.js";
import { tryNotifications } from "./notify-trial.js";

const differences = (): string[] =>
  Array.from({ length: 100 }, (_, seed) => tryNotifications(seed) ?? []).flat();

test("systemd answers sd_notify as its manual says", () => {
  expect(differences()).toEqual([]);
});

test("a trial notices a systemd that ignores the pings of a program", () => {
  const { step } = systemd;
  vi.spyOn(systemd, "step").mockImplementation((state, stimulus, now, out) => {
    const isPing = stimulus.kind === "process-notified" && stimulus.tags.includes("WATCHDOG=1");
    if (!isPing) step(state, stimulus, now, out);
  });
  expect(differences().join()).toMatch(/is in stop-watchdog just before its deadline/);
  vi.restoreAllMocks();
});
