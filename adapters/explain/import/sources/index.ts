/** Finds the files in folders and archives, and splits them into lines. */

export { scanLines, uniqueName } from "./scan.js";
export {
  type FileSink,
  type Limits,
  type LineSink,
  type Progress,
  packingOf,
  TooLarge,
  Unpacker,
} from "./unpack.js";
export { type Name, sourcesAt } from "./walk.js";
