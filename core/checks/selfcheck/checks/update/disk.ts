import type { SlotName, SlotView } from "../../../../models/update/index.js";

/** What the partition table and the images of one slot should be. */
interface Slot {
  priority: number;
  tries: number;
  successful: boolean;
  version: string | null;
  /** Null if it is not known, because update_engine was killed while it wrote the slot. */
  complete: boolean | null;
}

/** The two slots of a host, in the order of the partition table. */
type Pair = [Slot, Slot];

const NAMES: readonly SlotName[] = ["USR-A", "USR-B"];

/**
 * What the two slots of a host must look like. It follows from the documentation of CoreOS: a new slot has one try and
 * the highest priority, the boot loader uses up a try before it loads the kernel, and a slot that was marked good keeps
 * booting.
 */
export class Disk {
  readonly #slots: Pair;

  constructor(version: string) {
    this.#slots = [
      { priority: 1, tries: 0, successful: true, version, complete: true },
      { priority: 0, tries: 0, successful: false, version: null, complete: false },
    ];
  }

  /** The boot loader selects a slot and uses up one of its tries. Returns null if no slot can boot. */
  boot(): { readonly slot: SlotName; readonly version: string | null } | null {
    const [first, second] = this.#slots;
    const [a, b] = [rankOf(first), rankOf(second)];
    if (a === 0 && b === 0) return null;
    const at = b > a ? 1 : 0;
    const slot = this.#slots[at];
    slot.tries = Math.max(slot.tries - 1, 0);
    return { slot: nameOf(at), version: slot.version };
  }

  /** The first bytes of an image reach the slot that does not run. */
  beginWrite(running: SlotName, version: string): void {
    const slot = this.#of(other(running));
    slot.version = version;
    slot.complete = false;
  }

  /** update_engine was killed, and nobody knows whether the rest of the image still reached the disk. */
  abandonWrite(running: SlotName): void {
    this.#of(other(running)).complete = null;
  }

  /** The slot that does not run must not boot any more, as some systems want it before they write. */
  clear(running: SlotName): void {
    const slot = this.#of(other(running));
    slot.priority = 0;
    slot.tries = 0;
    slot.successful = false;
  }

  /** The new image is complete and is to boot next. CoreOS gives it one try. */
  install(running: SlotName, tries = 1): void {
    const slot = this.#of(other(running));
    slot.complete = true;
    slot.successful = false;
    slot.tries = tries;
    this.prefer(other(running));
  }

  markGood(running: SlotName): void {
    const slot = this.#of(running);
    slot.successful = true;
    slot.tries = 0;
    this.prefer(running);
  }

  /** Whether the slot that does not run was tried in vain, and is the preferred one. */
  hasFailed(running: SlotName): boolean {
    const slot = this.#of(other(running));
    return slot.priority > this.#of(running).priority && rankOf(slot) === 0;
  }

  /** Returns both slots. */
  view(): SlotView[] {
    return this.#slots.map((slot, at) => ({
      ...slot,
      name: at === 0 ? "USR-A" : "USR-B",
      complete: slot.complete === true,
    }));
  }

  /** Returns the first difference from what a host has; null if there is none. */
  difference(found: readonly SlotView[]): string | null {
    for (const [at, slot] of this.#slots.entries()) {
      const view = found.find(({ name }) => name === NAMES[at]);
      if (view === undefined) return `${NAMES[at]} is missing`;
      for (const key of ["version", "priority", "tries", "successful", "complete"] as const) {
        if (slot[key] === view[key] || (key === "complete" && slot.complete === null)) continue;
        return `${key} of ${view.name} is ${view[key]}, not ${slot[key]}`;
      }
    }
    return null;
  }

  #of(name: SlotName): Slot {
    return this.#slots[name === "USR-A" ? 0 : 1];
  }

  /** Gives a slot the highest priority. Priorities count from 1, and 0 remains 0. */
  prefer(name: SlotName): void {
    const rival = this.#of(other(name));
    this.#of(name).priority = rival.priority === 0 ? 1 : 2;
    if (rival.priority !== 0) rival.priority = 1;
  }
}

/** The priority of a slot if it may boot, or else 0. */
function rankOf({ priority, tries, successful }: Slot): number {
  return successful || tries > 0 ? priority : 0;
}

function other(name: SlotName): SlotName {
  return name === "USR-A" ? "USR-B" : "USR-A";
}

function nameOf(at: 0 | 1): SlotName {
  return at === 0 ? "USR-A" : "USR-B";
}
