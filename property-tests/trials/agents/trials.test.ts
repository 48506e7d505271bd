import { afterEach, expect, test, vi } from "vitest";
import { bottlerocket, fleetlock, zincati } from "../../../core/update/index.js";
import { tryFleetLock } from "./fleetlock.js";
import { tryOperator } from "./operator.js";
import { tryUpdater } from "./updater.js";
import { tryZincati } from "./zincati.js";

afterEach(() => {
  vi.restoreAllMocks();
});

const differences = (trial: (seed: number) => string | null, seeds = 50): string[] =>
  Array.from({ length: seeds }, (_, seed) => trial(seed) ?? []).flat();

test.each([
  ["Zincati", tryZincati],
  ["the FleetLock server", tryFleetLock],
  ["Bottlerocket's updater", tryUpdater],
  ["Bottlerocket's operator", tryOperator],
])("%s follows its rules", (_, trial) => {
  expect(differences(trial, 500)).toEqual([]);
});

test("a trial notices a Zincati that overlooks users", () => {
  const { step } = zincati.zincati;
  vi.spyOn(zincati.zincati, "step").mockImplementation((state, stimulus, now, out) => {
    if (stimulus.kind !== "sessions") step(state, stimulus, now, out);
  });
  expect(differences(tryZincati).join()).toMatch(/Zincati reboots, with [12] users/);
});

test("a trial notices a FleetLock server that ignores a conflict", () => {
  const { step } = fleetlock.fleetLockServer;
  vi.spyOn(fleetlock.fleetLockServer, "step").mockImplementation((state, stimulus, now, out) => {
    step(state, stimulus.kind === "written" ? { ...stimulus, swapped: true } : stimulus, now, out);
  });
  expect(differences(tryFleetLock).join()).toMatch(/gets a success for its lock after "written"/);
});

test("a trial notices an updater that accepts an image that was written wrongly", () => {
  const { step } = bottlerocket.bottlerocketUpdater;
  vi.spyOn(bottlerocket.bottlerocketUpdater, "step").mockImplementation(
    (state, stimulus, now, out) => {
      step(
        state,
        stimulus.kind === "slot-written" ? { ...stimulus, verdict: "good" } : stimulus,
        now,
        out,
      );
    },
  );
  expect(differences(tryUpdater).join()).toMatch(/ends with success, not write-failed/);
});

test("a trial notices an operator that keeps the health of a node over its reboot", () => {
  const { step } = bottlerocket.updateOperator;
  vi.spyOn(bottlerocket.updateOperator, "step").mockImplementation((state, stimulus, now, out) => {
    step(state, stimulus, now, out);
    for (const node of state.nodes.values()) node.healthy = true;
  });
  expect(differences(tryOperator).join()).toMatch(/passes the health gate before it is healthy/);
});
