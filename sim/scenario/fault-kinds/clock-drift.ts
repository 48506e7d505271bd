import { drift, driftSpan } from "../schema/fields.js";
import { defineFault } from "./define.js";
import { amount } from "./parameters.js";
import { HOST } from "./targets.js";

/** The host's clock runs fast or slow. */
export const clockDrift = defineFault({
  kind: "clock-drift",
  about: "The host's clock runs fast or slow",
  aboutBudget: "A host's clock runs fast or slow",
  on: HOST,
  parameters: {
    /** Positive: fast. Negative: slow. */
    ppm: {
      ...amount(
        "by",
        drift.describe("Drift added to the clock; negative: slow"),
        driftSpan.describe("Drift added to the clock"),
        (ppm) => `${ppm}ppm`,
      ),
      field: "driftPpm",
    },
  },
  clockError: ({ ppm }) => ({ drift: Math.abs(ppm) / 1_000_000 }),
  beginWithoutOs({ host, ppm }, world) {
    world.clocks[host]?.addDrift(world.at, ppm);
    return () => world.clocks[host]?.addDrift(world.at, -ppm);
  },
});
