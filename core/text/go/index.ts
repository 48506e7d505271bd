/**
 * Text and JSON as Go's standard library reads and writes them, for the peers that are written in Go.
 *
 * ```ts
 * const bytes = toBytes("name: café"); // UTF-8, one character for each byte
 * quote(bytes);                        // "name: café" in quotes, like Go's %q
 * fields(bytes);                       // ["name:", "cafÃ©"]: split at white space, still as bytes
 * readWholeGoJson(toBytes("[1]"));     // null for anything that Go's Unmarshal refuses
 * ```
 */
export {
  type ByteText,
  decodeRune,
  encodeRune,
  fields,
  fromBytes,
  isSpace,
  quote,
  quoteRune,
  toBytes,
  trimSpace,
} from "./bytes.js";
export { crc32 } from "./crc32.js";
export { GoDecoder } from "./decoder.js";
export { parseGoDuration } from "./duration.js";
export {
  type GoJson,
  goJson,
  namesField,
  readGoJson,
  readWholeGoJson,
  unmarshalGoJson,
} from "./json.js";
export { scanClock } from "./scan.js";
