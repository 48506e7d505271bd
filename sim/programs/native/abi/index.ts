/** The numbers and the layout of data of Linux on this CPU. */

export {
  aligned,
  bigWord,
  cString,
  ints,
  NO_BYTES,
  setWord,
  shorts,
  struct,
  wordAt,
  words,
} from "./bytes.js";
export { CALL_NAMES, callNumber, hasCall } from "./call-numbers.js";
export { E, type ErrorName, fail, resultOfError } from "./errors.js";
export {
  AF,
  AT,
  CLONE,
  MAP,
  MAY,
  O,
  PAGE_BYTES,
  POLL,
  PROT,
  RLIMIT,
  S,
  SA,
  SEEK,
  SI,
  SIG,
  SOCK,
} from "./flags.js";
export { bytesOfName, textOfName } from "./names.js";
