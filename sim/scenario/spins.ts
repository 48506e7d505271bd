import type { Scenario } from "./scenario.js";

/** The name of an executable, and an address in its process. */
export const SPIN_PLACE = /^[^/]+@0x[\da-f]{1,12}$/;
/** Each costs a new start of the check, except the copies of a loop. Only four in one executable can be loops without `pause`, because a CPU has four breakpoints. */
export const SPINS_MAX = 64;

/** The scenario whose native programs also yield at these places; null if it has them all, or no room for more. */
export function withSpins(scenario: Scenario, places: readonly string[]): Scenario | null {
  const { spins: known = [] } = scenario;
  const spins = [...new Set([...known, ...places])].slice(0, SPINS_MAX);
  return spins.length > known.length ? { ...scenario, spins } : null;
}
