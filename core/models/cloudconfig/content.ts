import { decodeBase64 } from "./decode.js";
import { gunzip } from "./gzip.js";
import { utf8 } from "./utf8.js";

/** Maximum size of a file after decompression. */
const CONTENT_MAX_BYTES = 16 * 1024 * 1024;

const BASE64 = new Set(["base64", "b64"]);
const GZIP = new Set(["gz", "gzip"]);
const GZIP_BASE64 = new Set(["gz+base64", "gzip+base64", "gz+b64", "gzip+b64"]);

/**
 * Decodes the content of a `write_files` entry (config/decode.go).
 *
 * @returns null if the encoding is unknown or the content cannot be decoded
 */
export function decodeContent(content: string, encoding: string): readonly number[] | null {
  if (encoding === "") return utf8(content);
  if (BASE64.has(encoding)) return decodeBase64(content);
  if (GZIP.has(encoding)) return gunzip(utf8(content), CONTENT_MAX_BYTES);
  if (!GZIP_BASE64.has(encoding)) return null;
  const packed = decodeBase64(content);
  return packed === null ? null : gunzip(packed, CONTENT_MAX_BYTES);
}
