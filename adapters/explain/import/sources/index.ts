/** Finds the files in folders and archives, and splits them into lines. */
export {
  type FileSink,
  LIMITS,
  type Limits,
  type Progress,
  packingOf,
  TooLarge,
  Unpacker,
} from "./unpack.js";
export { type Name, sourcesAt } from "./walk.js";
