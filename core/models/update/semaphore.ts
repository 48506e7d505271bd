import { countWhile } from "../../kernel/index.js";
import { toBytes } from "../../text/go/index.js";
import { compareUtf8 } from "./utf8.js";

/** The reboot semaphore of a group. `semaphore + holders == max` unless it was edited by hand. */
export interface Semaphore {
  /** Remaining permits. Below 0 if the maximum was set below the number of holders. */
  readonly semaphore: number;
  readonly max: number;
  /** Holders sorted by their UTF-8 bytes. Null before the first lock, as Go writes a nil slice. */
  readonly holders: readonly string[] | null;
}

/** The result of an operation on the semaphore. Error messages are locksmith's. */
export type SemaphoreResult =
  | { readonly ok: true; readonly semaphore: Semaphore }
  | { readonly ok: false; readonly error: string };

/** lock.ErrExist. The daemon treats it as success. */
export const HOLDER_EXISTS = "holder exists";
/** lock.ErrNotExist. The daemon treats it as success. */
export const HOLDER_DOES_NOT_EXIST = "holder does not exist";

/** The semaphore that `init` creates. */
export const NEW_SEMAPHORE: Semaphore = { semaphore: 1, max: 1, holders: null };

const KEY_PREFIX = "/coreos.com/updateengine/rebootlock";

/**
 * Takes a permit. The count is checked before the holders, so a holder that asks again gets
 * `semaphore is at 0` if no permit is left.
 */
export function lock(s: Semaphore, holder: string): SemaphoreResult {
  if (s.semaphore <= 0) return { ok: false, error: `semaphore is at ${s.semaphore}` };
  const holders = s.holders ?? [];
  const at = searchHolders(holders, holder);
  if (holders[at] === holder) return { ok: false, error: HOLDER_EXISTS };
  return changed(s.semaphore - 1, s.max, holders.toSpliced(at, 0, holder));
}

/** Returns a permit. */
export function unlock(s: Semaphore, holder: string): SemaphoreResult {
  const holders = s.holders ?? [];
  const at = searchHolders(holders, holder);
  if (holders[at] !== holder) return { ok: false, error: HOLDER_DOES_NOT_EXIST };
  return changed(s.semaphore + 1, s.max, holders.toSpliced(at, 1));
}

/**
 * Changes the maximum. Any number is accepted, even a negative one. The permits change by the
 * difference and may become negative.
 */
export function setMax(s: Semaphore, max: number): SemaphoreResult {
  return changed(s.semaphore - (s.max - max), max, s.holders);
}

function changed(
  semaphore: number,
  max: number,
  holders: readonly string[] | null,
): SemaphoreResult {
  return { ok: true, semaphore: { semaphore, max, holders } };
}

/**
 * Go's sort.SearchStrings: returns the lowest index whose holder is not less than `holder`, by
 * binary search. In an unsorted list it may miss an existing holder.
 */
export function searchHolders(holders: readonly string[], holder: string): number {
  return countWhile(holders.length, (i) => compareUtf8(holders[i] ?? "", holder) < 0);
}

/**
 * Returns the key of a group's semaphore, as path.Join builds it from the escaped group. ".."
 * results in the default group's key, "." in one beside the groups. The path is absolute, as the
 * keys API requires.
 */
export function semaphoreKey(group: string): string {
  if (group === "" || group === "..") return `${KEY_PREFIX}/semaphore`;
  if (group === ".") return `${KEY_PREFIX}/groups/semaphore`;
  return `${KEY_PREFIX}/groups/${queryEscape(group)}/semaphore`;
}

const UNRESERVED = /[A-Za-z0-9\-_.~]/;

/** Go's url.QueryEscape. */
export function queryEscape(text: string): string {
  let escaped = "";
  for (const character of text) {
    if (character === " ") escaped += "+";
    else if (UNRESERVED.test(character)) escaped += character;
    else {
      for (const byte of Array.from(toBytes(character), (each) => each.charCodeAt(0))) {
        escaped += `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
      }
    }
  }
  return escaped;
}
