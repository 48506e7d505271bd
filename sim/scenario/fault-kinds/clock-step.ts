import type { Micros } from "../../../core/kernel/index.js";
import { signedDuration, signedDurationSpan } from "../schema/fields.js";
import { writeDuration } from "../values/quantity.js";
import { defineFault } from "./define.js";
import { amount } from "./parameters.js";
import { HOST } from "./targets.js";

/** The host's clock jumps, and jumps back when the fault ends. */
export const clockStep = defineFault({
  kind: "clock-step",
  about: "The host's clock jumps, and jumps back when the fault ends",
  aboutBudget: "A host's clock jumps",
  on: HOST,
  parameters: {
    /** In µs. Negative: into the past. */
    by: {
      ...amount(
        "by",
        signedDuration.describe("Size of the jump; negative: into the past"),
        signedDurationSpan.describe("Size of the jump"),
        writeDuration,
      ),
      field: "step",
    },
  },
  clockError: ({ by }) => ({ jumps: 2 * Math.abs(by) }),
  beginWithoutOs({ host, by }, world) {
    const step = (jump: Micros) => {
      world.clocks[host]?.step(world.at, jump);
      // Only calendar timers of systemd react to that.
      world.deliver(host, { kind: "clock-changed" }, -1);
    };
    step(by);
    return () => step(-by);
  },
});
