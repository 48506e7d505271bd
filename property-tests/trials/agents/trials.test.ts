import { afterEach, expect, test, vi } from "vitest";
import { notices } from "../../../core/selfcheck/trials/testing/notices.js";
import { bottlerocket, fleetlock, zincati } from "../../../core/update/index.js";
import { tryFleetLock } from "./fleetlock.js";
import { tryOperator } from "./operator.js";
import { tryUpdater } from "./updater.js";
import { tryZincati } from "./zincati.js";

afterEach(() => {
  vi.restoreAllMocks();
});

test("a trial notices a Zincati that overlooks users", () => {
  const { step } = zincati.zincati;
  vi.spyOn(zincati.zincati, "step").mockImplementation((state, stimulus, now, out) => {
    if (stimulus.kind !== "sessions") step(state, stimulus, now, out);
  });
  expect(notices(tryZincati, 50, /Zincati reboots, with [12] users/)).toBe(true);
});

test("a trial notices a FleetLock server that ignores a conflict", () => {
  const { step } = fleetlock.fleetLockServer;
  vi.spyOn(fleetlock.fleetLockServer, "step").mockImplementation((state, stimulus, now, out) => {
    step(state, stimulus.kind === "written" ? { ...stimulus, swapped: true } : stimulus, now, out);
  });
  expect(notices(tryFleetLock, 50, /gets a success for its lock after "written"/)).toBe(true);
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
  expect(notices(tryUpdater, 50, /ends with success, not write-failed/)).toBe(true);
});

test("a trial notices an operator that keeps the health of a node over its reboot", () => {
  const { step } = bottlerocket.updateOperator;
  vi.spyOn(bottlerocket.updateOperator, "step").mockImplementation((state, stimulus, now, out) => {
    step(state, stimulus, now, out);
    for (const node of state.nodes.values()) node.healthy = true;
  });
  expect(notices(tryOperator, 50, /passes the health gate before it is healthy/)).toBe(true);
});
