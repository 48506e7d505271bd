/**
 * The one way to write a duration, a count, a list of names or a table, and to turn the bytes of a file into text. `core/view` exports most of these again.
 *
 * ```ts
 * `${listNames(hosts)} ${plural(hosts.length, "was", "were")} down for ${formatDuration(span)}`;
 * ```
 *
 * Formats of other programs, such as Go's durations, are with the models of these programs.
 */
export { aligned, columnWidths, labelled, markdownTable } from "./columns.js";
export { type Encoding, encodingOf, textOfBytes } from "./encoding.js";
export { groupBy } from "./group-by.js";
export { compareNames, listNames } from "./names.js";
export {
  agreeing,
  DOES,
  HAS,
  IS,
  ITS,
  ofMany,
  ofOne,
  type Predicate,
  RUNS,
  says,
  WAS,
} from "./predicate.js";
export {
  baseName,
  capitalised,
  counted,
  decodedPart,
  formatCount,
  plural,
  printable,
  shortened,
} from "./text.js";
export { exactDuration, formatDuration, formatTime, parseTime, roughDuration } from "./time.js";
export { take, widthOf } from "./width.js";
export { wording } from "./wording.js";
