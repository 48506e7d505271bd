import { nextBoot } from "./bootloader.js";
import {
  applySlotFlags,
  clearFlags,
  isEligible,
  otherSlot,
  prioritize,
  type Slot,
  type SlotName,
  type Slots,
} from "./slots.js";

/** How an update system treats the slots of a disk. */
export interface SlotRules {
  /** Boots that a new slot gets. With 0 it counts as good at once, and the boot loader never falls back. */
  readonly attempts: number;
  /** Every boot uses up an attempt, also that of a slot that was marked good before, as with RAUC. */
  readonly countsEveryBoot: boolean;
  /**
   * What the target is during an installation: marked `bad`, overwritten with its flags `kept`, or `untouched` until
   * the new release replaces it in one step.
   */
  readonly whileWritten: "bad" | "kept" | "untouched";
}

/** Whether a slot's boot was confirmed, may still be tried, or is skipped by the boot loader. */
export type SlotHealth = "good" | "trying" | "bad";

/** A deployment that has not booted yet. Its try only shows that, because it never stops being eligible. */
const STAGED = { tries: 1, successful: true } as const;

/** Returns the health of a slot. A running slot that has used its last attempt is still being tried. */
export function healthOf(slot: Slot, isRunning: boolean): SlotHealth {
  if (slot.priority > 0 && slot.successful) return "good";
  return isEligible(slot) || (isRunning && slot.priority > 0) ? "trying" : "bad";
}

/** Whether the next boot starts another slot than the running one. */
export function isArmed(slots: Slots, running: SlotName): boolean {
  return nextBoot(slots)?.slot === otherSlot(running);
}

/** Begins to write a release to the slot that does not run. */
export function beginInstall(
  slots: Slots,
  running: SlotName,
  version: string,
  { whileWritten }: SlotRules,
): void {
  if (whileWritten === "untouched") return;
  const target = otherSlot(running);
  if (whileWritten === "bad") applySlotFlags(slots, clearFlags(target));
  slots[target].version = version;
  slots[target].complete = false;
}

/** Completes an installation, and makes its slot the one that boots next. */
export function completeInstall(
  slots: Slots,
  running: SlotName,
  version: string,
  rules: SlotRules,
): void {
  const target = otherSlot(running);
  Object.assign(slots[target], { version, complete: true, successful: false });
  // A deployment is named after its content.
  if (rules.whileWritten === "untouched") delete slots[target].label;
  activate(slots, target, rules);
  if (rules.attempts === 0) Object.assign(slots[target], STAGED);
}

/** Makes a slot the one that boots next, with all its attempts. */
export function activate(slots: Slots, name: SlotName, rules: SlotRules): void {
  const slot = slots[name];
  if (rules.attempts === 0) slot.successful = true;
  else if (rules.countsEveryBoot || !slot.successful) slot.tries = rules.attempts;
  applySlotFlags(slots, prioritize(slots, name));
}

/** Confirms a slot. The order of the slots stays. */
export function markGood(slots: Slots, name: SlotName, rules: SlotRules): void {
  const slot = slots[name];
  slot.successful = true;
  slot.tries = rules.countsEveryBoot ? rules.attempts : 0;
  slot.priority = Math.max(slot.priority, 1);
}

/** Returns a slot with a complete image, or an empty one for the version null. */
export function slotWith(
  version: string | null,
  health: SlotHealth,
  place: { readonly isRunning: boolean; readonly isNext: boolean },
  { attempts, countsEveryBoot }: SlotRules,
): Slot {
  const image = { version, complete: version !== null };
  if (health === "bad") return { ...image, priority: 0, tries: 0, successful: false };
  const priority = place.isNext ? 2 : 1;
  if (health === "good") {
    return { ...image, priority, tries: countsEveryBoot ? attempts : 0, successful: true };
  }
  if (attempts === 0) return { ...image, priority, ...STAGED };
  return { ...image, priority, tries: attempts - (place.isRunning ? 1 : 0), successful: false };
}
