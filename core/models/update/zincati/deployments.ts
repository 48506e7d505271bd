import { commitOf } from "../fcos-graph/index.js";
import { otherSlot, SLOT_ORDER, type SlotName, type Slots } from "../slots.js";
import type { LocalRelease } from "./choose.js";

/**
 * Writes the staged deployment into the boot entry that does not run, and makes it the default.
 * ostree switches both at once, so a power loss leaves the old entries or the new ones.
 *
 * Both entries count as good. The boot loader therefore never falls back by itself: if the new
 * release fails, somebody has to select the other entry.
 */
export function finalizeDeployment(slots: Slots, running: SlotName, version: string): void {
  const good = { tries: 0, successful: true };
  slots[otherSlot(running)] = { version, complete: true, priority: 2, ...good };
  slots[running] = { ...slots[running], priority: 1, ...good };
}

/** Returns the releases that the boot loader has entries for, in partition order. */
export function localReleases(slots: Slots): LocalRelease[] {
  return SLOT_ORDER.flatMap((name) => {
    const { complete, priority, version } = slots[name];
    return complete && priority > 0 && version !== null ? releaseOf(version) : [];
  });
}

/** Returns a release of a simulated disk, which stores the version only. */
export function releaseOf(version: string): LocalRelease {
  return { version, payload: commitOf(version) };
}
