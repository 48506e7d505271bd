import { encodingOf, textOfBytes } from "../../core/text/words/index.js";
import { type Problems, placeOf, START } from "./problems.js";

/** Largest input, in bytes. A cluster of 1,000 hosts with 30,000 pods has about 200 MB. */
export const INVENTORY_BYTES_MAX = 500_000_000;

/**
 * Decodes an input as programs and spreadsheets save it: UTF-8, UTF-16 or Windows-1252, with any line ends. Accented letters
 * get their usual form (NFC), so that names from two files are equal if they look the same. Returns null if it is no text.
 */
export function decodeInput(content: string | Uint8Array, problems: Problems): string | null {
  if (content.length > INVENTORY_BYTES_MAX) {
    const found = `${Math.round(content.length / 1e6)} MB`;
    const expected = `at most ${Math.floor(INVENTORY_BYTES_MAX / 1e6)} MB`;
    problems.refuse(START, "E_FILE_TOO_LARGE", found, expected, "Read a part of the cluster.");
    return null;
  }
  const text = typeof content === "string" ? content : decodeBytes(content, problems);
  if (text === null) return null;
  const nul = text.indexOf("\0");
  if (nul >= 0) {
    const advice = "Check that this is the right file, and save it as UTF-8.";
    problems.refuse(placeOf(text, nul), "E_FILE_NOT_TEXT", "a NUL character", "text", advice);
    return null;
  }
  const plain = text.startsWith("\ufeff") ? text.slice(1) : text;
  const lines = plain.includes("\n") ? plain : plain.replaceAll("\r", "\n");
  return withoutFence(lines.normalize("NFC"));
}

/** The first bytes of files that people mistake for their text. */
const OTHERS: readonly (readonly [start: string, found: string, advice: string])[] = [
  ["504b0304", "a workbook or a ZIP archive", "Save the sheet as CSV."],
  ["d0cf11e0", "an old Excel workbook", "Save the sheet as CSV."],
  ["1f8b", "a file compressed with gzip", "Unpack it with gunzip."],
  ["28b52ffd", "a file compressed with zstd", "Unpack it with unzstd."],
];

function decodeBytes(bytes: Uint8Array, problems: Problems): string | null {
  const start = Buffer.from(bytes.subarray(0, 4)).toString("hex");
  const other = OTHERS.find(([magic]) => start.startsWith(magic));
  if (other !== undefined) {
    problems.refuse(START, "E_FILE_NOT_TEXT", other[1], "text", other[2]);
    return null;
  }
  const text = textOfBytes(bytes);
  if (encodingOf(bytes) === "windows-1252") {
    const found = "bytes that are not UTF-8, read as Windows-1252";
    const advice = "If names look wrong, save the file as UTF-8.";
    const at = text.search(/[\x80-\uffff]/);
    problems.warn(placeOf(text, Math.max(0, at)), "E_FILE_NOT_TEXT", found, "UTF-8 text", advice);
  }
  return text;
}

/** Empties the first and last line of a text that was copied with its Markdown fence. */
function withoutFence(text: string): string {
  const open = /^\s*```[^\n`]*\n/.exec(text)?.[0];
  if (open === undefined) return text;
  const close = text.trimEnd().endsWith("\n```") ? text.lastIndexOf("```") : text.length;
  return open.replace(/[^\n]/g, "") + text.slice(open.length, close);
}
