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
    const advice = "Check that this is the right file, and save it again.";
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
  if (start.startsWith("fffe") || isWide(bytes, 1)) return decodeAs("utf-16le", bytes);
  if (start.startsWith("feff") || isWide(bytes, 0)) return decodeAs("utf-16be", bytes);
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    const text = decodeAs("windows-1252", bytes);
    const found = "bytes that are not UTF-8, read as Windows-1252";
    const advice = "If names look wrong, save the file as UTF-8.";
    const at = text.search(/[\x80-\uffff]/);
    problems.warn(placeOf(text, Math.max(0, at)), "E_FILE_NOT_TEXT", found, "UTF-8 text", advice);
    return text;
  }
}

const decodeAs = (encoding: string, bytes: Uint8Array): string =>
  new TextDecoder(encoding).decode(bytes);

/** Whether every other byte is 0: UTF-16 without its mark. */
function isWide(bytes: Uint8Array, from: 0 | 1): boolean {
  if (bytes.length < 8) return false;
  for (let i = from; i < 8; i += 2) if (bytes[i] !== 0 || bytes[i ^ 1] === 0) return false;
  return true;
}

/** Empties the first and last line of a text that was copied with its Markdown fence. */
function withoutFence(text: string): string {
  const open = /^\s*```[^\n`]*\n/.exec(text)?.[0];
  if (open === undefined) return text;
  const close = text.trimEnd().endsWith("\n```") ? text.lastIndexOf("```") : text.length;
  return open.replace(/[^\n]/g, "") + text.slice(open.length, close);
}
