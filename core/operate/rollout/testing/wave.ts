import type { DriverState } from "../state.js";
import type { Tracked } from "../tracked.js";
import { scheduleOf } from "../turn.js";

/** The ordinal of the wave in which a host began; null if it hasn't, or no wave has a place for it. */
export function waveOf(state: DriverState, host: Tracked): number | null {
  if (host.status === null) return null;
  // Hosts get their seats in the order in which they began, whatever the time is.
  return scheduleOf({ state, now: 0 }).seats.get(host.name)?.ordinal ?? null;
}
