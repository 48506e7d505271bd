/** The lines of real logs from which records were read. */
import { fieldsOf } from "../../core/view/index.js";
import { sourceOf } from "../analysis/incident/index.js";
import type { RecordStore } from "../analysis/timeline/index.js";
import type { FilePlace } from "./log-files.js";

/** The records of one line have one time, and lie at most so far apart. */
const APART_MAX = 20;

export const placeOf = (store: RecordStore, index: number): ReturnType<typeof sourceOf> =>
  index < 0 || index >= store.length ? null : sourceOf({ data: fieldsOf(store.data(index)) });

export const isSameLine = (one: FilePlace, other: FilePlace | null): boolean =>
  one.line === other?.line && one.file === other.file;

/** Whether an earlier record of a host already shows the line of this one. */
export function repeatsLine(store: RecordStore, index: number): boolean {
  const place = placeOf(store, index);
  if (place === null) return false;
  const first = Math.max(0, index - APART_MAX);
  for (let at = index - 1; at >= first && store.at(at) === store.at(index); at--) {
    const other = placeOf(store, at);
    // The items of a list may all be on one line.
    if (store.host(at) !== "" && isSameLine(place, other) && place.text === other?.text)
      return true;
  }
  return false;
}

/** Whether a record has nothing to say but a line that an earlier one shows. */
export const isEcho = (store: RecordStore, index: number): boolean =>
  isQuote(store, index) && repeatsLine(store, index);

/** Whether a record only quotes a line of a real log. */
export const isQuote = (store: RecordStore, index: number): boolean =>
  /^log\.(?:complaint|changed|line)$/.test(store.kind(index));

/** Whether a record shows a line that reports trouble. */
export const isTroubleLine = (store: RecordStore, index: number): boolean =>
  (/^log[.](?:complaint|problem)$/.test(store.kind(index)) ||
    store.dataText(index).includes('"isTrouble":true')) &&
  !repeatsLine(store, index);
