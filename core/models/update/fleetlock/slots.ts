import { GoDecoder, goJson, namesField, toBytes, unmarshalGoJson } from "../../../text/go/index.js";
import { searchHolders } from "../semaphore.js";

/** The reboot slots of a group. */
export interface Slots {
  /** Up to 2^64 − 1. */
  readonly total: bigint;
  /**
   * Ids of hosts, sorted by their UTF-8 bytes unless they were edited by hand. Null counts as
   * empty.
   */
  readonly holders: readonly string[] | null;
}

export type SlotsRead =
  { readonly ok: true; readonly slots: Slots } | { readonly ok: false; readonly error: string };

export function encodeSlots({ total, holders }: Slots): string {
  return `{"total_slots":${total},"holders":${goJson(holders)}}`;
}

/** Decodes a stored value as airlock does. Missing fields are 0 and null, and errors are Go's. */
export function decodeSlots(text: string): SlotsRead {
  if (text === "") return { ok: false, error: "empty semaphore value" };
  const json = unmarshalGoJson(toBytes(text));
  if (!json.ok) return json;
  let slots: Slots = { total: 0n, holders: null };
  const decoder = new GoDecoder();
  decoder.struct(json.value, "lock.Semaphore", [], (name, value) => {
    const { total, holders } = slots;
    if (namesField(name, "total_slots")) {
      slots = { total: decoder.uint64(value, total, "Semaphore.total_slots"), holders };
    } else if (namesField(name, "holders")) {
      slots = { total, holders: decoder.texts(value, holders, "Semaphore.holders") };
    }
  });
  return decoder.error === null ? { ok: true, slots } : { ok: false, error: decoder.error };
}

/** Gives a host a slot. Returns the same object if it has one, and null if all are taken. */
export function takeSlot(slots: Slots, id: string): Slots | null {
  const holders = slots.holders ?? [];
  const at = searchHolders(holders, id);
  if (holders[at] === id) return slots;
  // As a signed number in airlock, so 2^63 slots and more are none.
  if (holders.length >= BigInt.asIntN(64, slots.total)) return null;
  return { ...slots, holders: holders.toSpliced(at, 0, id) };
}

/** Takes a host's slot back. Does nothing if it has none, or if unsorted holders hide it. */
export function returnSlot(slots: Slots, id: string): Slots {
  const holders = slots.holders ?? [];
  const at = searchHolders(holders, id);
  return holders[at] === id ? { ...slots, holders: holders.toSpliced(at, 1) } : slots;
}
