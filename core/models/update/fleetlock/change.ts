import {
  type FleetLockAnswer,
  type FleetLockConfig,
  failure,
  type SlotRequest,
} from "./request.js";
import { decodeSlots, encodeSlots, returnSlot, takeSlot } from "./slots.js";

/** What a valid request leads to. */
export interface SlotChange {
  /**
   * The new value of the group's key; null if it stays. Answer `conflict` if the key has changed
   * since it was read.
   */
  readonly write: string | null;
  readonly answer: FleetLockAnswer;
}

const DONE: FleetLockAnswer = { status: 200, body: "" };

/** The answer if another request has changed the group at the same time. */
export const CONFLICT = failure(500, "failed_lock", "conflict on semaphore detected, aborting");

/**
 * Decides about a valid request.
 *
 * @param stored - the value of the group's key, after it was created if necessary
 */
export function changeSlots(
  { profile }: FleetLockConfig,
  { purpose, id }: SlotRequest,
  stored: string,
): SlotChange {
  const read = decodeSlots(stored);
  if (!read.ok) return { write: null, answer: failure(500, "failed_lock", read.error) };
  const { slots } = read;
  // A slot is returned with a write even if the host has none.
  if (purpose === "unlock") return { write: encodeSlots(returnSlot(slots, id)), answer: DONE };
  const taken = takeSlot(slots, id);
  if (taken === null) {
    const value = `all ${slots.total} semaphore slots currently locked`;
    const status = profile === "fixed" ? 409 : 500;
    return { write: null, answer: failure(status, "failed_lock", value) };
  }
  return { write: taken === slots ? null : encodeSlots(taken), answer: DONE };
}
