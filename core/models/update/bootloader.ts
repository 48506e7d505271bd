import { SLOT_ORDER, type SlotFlagsChange, type SlotName, type Slots } from "./slots.js";

/**
 * GRUB's decision: the slot to load, and the changes to the partition table that it writes first.
 */
export interface BootChoice {
  readonly slot: SlotName;
  readonly changes: readonly SlotFlagsChange[];
}

/**
 * GRUB's `gptprio.next` as CoreOS ships it. It selects the first USR slot in partition order with
 * the highest priority above 0 that has tries left or was successful. If the slot has tries, one is
 * used up on disk before the kernel is loaded. Returns null if there is no such slot: GRUB stops
 * with an error and the host stays down.
 *
 * A slot that was marked good once keeps booting, whatever happens to it later. Its tries are 0, so
 * its failures are not counted.
 */
export function nextBoot(slots: Slots): BootChoice | null {
  let best: SlotName | null = null;
  let bestPriority = 0;
  for (const name of SLOT_ORDER) {
    const slot = slots[name];
    const mayBoot = slot.tries > 0 || slot.successful;
    if (mayBoot && slot.priority > bestPriority) {
      best = name;
      bestPriority = slot.priority;
    }
  }
  if (best === null) return null;
  const { priority, tries, successful } = slots[best];
  if (tries === 0) return { slot: best, changes: [] };
  return { slot: best, changes: [{ slot: best, priority, tries: tries - 1, successful }] };
}

/** The result of a boot attempt. */
export type BootOutcome =
  | { readonly boot: "up"; readonly slot: SlotName; readonly version: string }
  /**
   * The image is corrupt or the kernel panics. The host resets and the boot loader selects again.
   */
  | { readonly boot: "broken"; readonly slot: SlotName }
  | { readonly boot: "no-slot" };

/**
 * Returns whether a loaded slot can boot. A half-written image cannot: the root hash of dm-verity,
 * which is embedded in the kernel, does not match.
 */
export function bootOutcome(slots: Slots, choice: BootChoice | null): BootOutcome {
  if (choice === null) return { boot: "no-slot" };
  const { complete, version } = slots[choice.slot];
  if (!complete || version === null) return { boot: "broken", slot: choice.slot };
  return { boot: "up", slot: choice.slot, version };
}
