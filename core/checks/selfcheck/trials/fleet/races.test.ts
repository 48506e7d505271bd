import { afterEach, expect, test, vi } from "vitest";
import { type FleetStimulus, fleetd } from "../../../../models/fleet/index.js";
import { notices } from "../testing/notices.js";
import { tryFleetRace } from "./races.js";

type State = ReturnType<typeof fleetd.create>;

afterEach(() => {
  vi.restoreAllMocks();
});

const isFence = (stimulus: FleetStimulus): boolean =>
  stimulus.kind === "timer" && stimulus.timer === "fence";

test.each<[string, (state: State, stimulus: FleetStimulus) => void, RegExp]>([
  [
    "has no fence after SIGTERM",
    (state, stimulus) => state.phase === "purging" && isFence(stimulus) && state.timers.clear(),
    /whose presence has expired/,
  ],
  [
    "takes a stop for the end of a unit",
    (_, stimulus) =>
      stimulus.kind === "unit-changed" &&
      stimulus.status.activeState === "deactivating" &&
      Object.assign(stimulus.status, { activeState: "active" }),
    /doesn't return with the only machine/,
  ],
  ["forgets the start of a unit", (state) => state.agent.startedFor.clear(), /runs again/],
  [
    "starts a unit after its fence",
    (state) => Object.assign(state.server, { fenced: false }),
    /whose presence has expired/,
  ],
  [
    "writes two states of a unit at the same time",
    (state) => {
      for (const worker of state.publisher.workers)
        if (worker.requests.length > 0) worker.unit = "";
    },
    /returns after its machine has removed it/,
  ],
  [
    "uses a stolen lease at once",
    (state) => Object.assign(state.engine, { stolenSeconds: 0 }),
    /before the lease that it stole has expired/,
  ],
])("a race notices a fleetd that %s", (_, damage, difference) => {
  const { step } = fleetd;
  vi.spyOn(fleetd, "step").mockImplementation((state, stimulus, now, out) => {
    damage(state, stimulus);
    step(state, stimulus, now, out);
  });
  expect(notices(tryFleetRace, 39, difference)).toBe(true);
});
