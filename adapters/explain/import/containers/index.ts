/** Removes the layers of collectors and loggers from the lines of a file, and completes their times. */
export { FileClock, Guess, type TimeOptions } from "./clock.js";
export type { Collected } from "./collected.js";
export { Decoder } from "./decoder.js";
export { isTicket, looksLikeLog } from "./file-kind.js";
export { journalEntry } from "./journal.js";
export { type Logged, readLogger } from "./logger.js";
export { type Listed, type ListedNode, type ListedPod, listedOf } from "./objects.js";
export { isGeneralName, isNameOfContent, type Place, placeOf } from "./place.js";
export { readPrefix } from "./prefix.js";
export {
  inYear,
  nearestYear,
  unixStamp,
  yearOf,
  zoneText,
} from "./stamp.js";
