import { type Micros, SECOND } from "../../kernel/index.js";

/** The two partitions, each with a complete /usr and its kernel. */
export type SlotName = "USR-A" | "USR-B";

/**
 * The order in the partition table. GRUB reads the USR partitions by index, USR-A is 3 and USR-B is
 * 4. At equal priority the lower index boots.
 */
export const SLOT_ORDER: readonly SlotName[] = ["USR-A", "USR-B"];

/** The fields that the boot loader reads of a slot. cgpt keeps them in the GPT attribute. */
export interface SlotFlags {
  /** From 0 (never boots) to 15. The bootable slot with the highest priority boots. */
  priority: number;
  /** Remaining boot attempts of an unproven slot, from 0 to 15. */
  tries: number;
  /** The slot has booted and stayed up until it was marked good. */
  successful: boolean;
}

export interface Slot extends SlotFlags {
  /** Version of the image that was written last; null if the slot was never written. */
  version: string | null;
  /**
   * Image and kernel are completely written and were read back. A real disk does not contain this
   * information, so the boot loader cannot know it.
   */
  complete: boolean;
  /** What commands on the host call it. Absent for the usual name. */
  label?: string;
}

/** The disk's two slots. */
export type Slots = Record<SlotName, Slot>;

/** One row of the `update.slots` fact. */
export interface SlotView {
  readonly name: SlotName;
  readonly version: string | null;
  readonly priority: number;
  readonly tries: number;
  readonly successful: boolean;
  readonly complete: boolean;
}

/**
 * Differences between systems of this kind. The default is CoreOS's update_engine. ChromeOS gives 6
 * tries, RAUC with U-Boot 3. Bottlerocket and RAUC first make the slot ineligible.
 */
export interface SlotVariant {
  /** Tries of a newly installed slot, from 1 to 15. */
  readonly tries: number;
  /** Time after update_engine's start at which the running slot is marked good. */
  readonly markGoodDelay: Micros;
  /** Make the inactive slot ineligible before overwriting it. */
  readonly invalidateBeforeWrite: boolean;
  /** Time after which a hung host is reset; null if it hangs until an operator resets it. */
  readonly watchdog: Micros | null;
}

export const UPDATE_ENGINE_SLOTS: SlotVariant = {
  tries: 1,
  markGoodDelay: 45 * SECOND,
  invalidateBeforeWrite: false,
  watchdog: null,
};

/** New flags for some slots, written to the partition table at once. */
export interface SlotFlagsChange extends SlotFlags {
  readonly slot: SlotName;
}

/** Returns the other slot. */
export function otherSlot(running: SlotName): SlotName {
  return running === "USR-A" ? "USR-B" : "USR-A";
}

/** Returns a disk after the installation: `version` in USR-A, marked good; USR-B empty. */
export function installedSlots(version: string): Slots {
  return {
    "USR-A": { version, priority: 1, tries: 0, successful: true, complete: true },
    "USR-B": { version: null, priority: 0, tries: 0, successful: false, complete: false },
  };
}

/** Returns an independent copy. */
export function copySlots(slots: Slots): Slots {
  return { "USR-A": { ...slots["USR-A"] }, "USR-B": { ...slots["USR-B"] } };
}

/** Returns the slots as the `update.slots` fact contains them, in partition order. */
export function viewSlots(slots: Slots): SlotView[] {
  return SLOT_ORDER.map((name) => {
    const { version, priority, tries, successful, complete } = slots[name];
    return { name, version, priority, tries, successful, complete };
  });
}

/**
 * Records that the first bytes of an image reach a slot: the old image is lost and the new one is
 * incomplete. The flags do not show this.
 *
 * @throws Error if the slot is running
 */
export function beginSlotWrite(
  slots: Slots,
  running: SlotName,
  target: SlotName,
  version: string,
): void {
  if (target === running) throw new Error(`${target} is running and must not be written`);
  const slot = slots[target];
  slot.version = version;
  slot.complete = false;
}

/**
 * Records that image and kernel were written and read back.
 *
 * @throws Error if the slot is running
 */
export function finishSlotWrite(slots: Slots, running: SlotName, target: SlotName): void {
  if (target === running) throw new Error(`${target} is running and must not be written`);
  slots[target].complete = true;
}

/** Applies changed flags to `slots`, as a write of the partition table does. */
export function applySlotFlags(slots: Slots, changes: readonly SlotFlagsChange[]): void {
  for (const change of changes) {
    assertFlags(change);
    const slot = slots[change.slot];
    slot.priority = change.priority;
    slot.tries = change.tries;
    slot.successful = change.successful;
  }
}

/**
 * `cgpt prioritize -i SLOT`: gives SLOT the highest priority. The other slots keep their order
 * below it, and priorities are renumbered from 1. A slot with priority 0 keeps it.
 */
export function prioritize(slots: Slots, slot: SlotName): SlotFlagsChange[] {
  const other = otherSlot(slot);
  const rival = slots[other];
  const changes: SlotFlagsChange[] = [
    { slot, ...flagsOf(slots[slot]), priority: rival.priority > 0 ? 2 : 1 },
  ];
  if (rival.priority > 0) changes.push({ slot: other, ...flagsOf(rival), priority: 1 });
  return changes;
}

/** `cgpt add -S… -T…`: changes these fields and keeps the priority. */
export function addFlags(
  slots: Slots,
  slot: SlotName,
  flags: { readonly successful: boolean; readonly tries: number },
): SlotFlagsChange[] {
  return [{ slot, priority: slots[slot].priority, ...flags }];
}

/** Makes a slot ineligible, as Bottlerocket and RAUC do before they write. */
export function clearFlags(slot: SlotName): SlotFlagsChange[] {
  return [{ slot, priority: 0, tries: 0, successful: false }];
}

/** Whether the boot loader may select the slot. */
export function isEligible(slot: SlotFlags): boolean {
  return slot.priority > 0 && (slot.tries > 0 || slot.successful);
}

function flagsOf(slot: SlotFlags): SlotFlags {
  return { priority: slot.priority, tries: slot.tries, successful: slot.successful };
}

function assertFlags(flags: SlotFlags): void {
  if (!isNibble(flags.priority) || !isNibble(flags.tries)) {
    throw new RangeError(`slot flags out of range: ${flags.priority}, ${flags.tries}`);
  }
}

function isNibble(value: number): boolean {
  return Number.isInteger(value) && value >= 0 && value <= 15;
}
