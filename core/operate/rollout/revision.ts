import type { RolloutConfig } from "./config.js";

/**
 * The revision of the controller from which each rule holds. `orrery verify` replays a log with the revision that it names, so a
 * rule needs a row here if it changes the answer to stimuli that a released version could record. The rules of one release share
 * a number.
 */
const SINCE = {
  "probes-gates": 1,
  "stores-verdicts": 1,
  "guards-armed-slots": 1,
  "returns-all": 1,
  "stuck-only-in-steps": 1,
  "stops-before-first-answer": 2,
  "repeats-probes": 2,
  "explains-unconfirmed": 2,
  "chooses-around-hung-claims": 2,
  "tells-fallbacks": 3,
  "reads-marks-back": 3,
  "keeps-way-back": 4,
  "awaits-workloads": 4,
  /** Rules of the simulator's checks of the promises, whose violations are in the log too. */
  "soaks-in-skipped-waits": 1,
  "hooks-take-out-once": 1,
  "retries-begin-anew": 1,
  "out-until-confirmed": 2,
} as const;

/** The revision for every new driver. */
export const DRIVER_REVISION: number = Math.max(...Object.values(SINCE));

export function follows({ revision = 0 }: RolloutConfig, rule: keyof typeof SINCE): boolean {
  return revision >= SINCE[rule];
}
