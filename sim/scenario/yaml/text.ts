import { isUtf8 } from "node:buffer";
import type { Diagnostic, Parsed } from "../../../core/kernel/index.js";
import { encodingOf, textOfBytes } from "../../../core/text/words/index.js";
import { failedIn } from "../file-error.js";

/** Largest scenario or included file, in bytes. */
export const FILE_BYTES_MAX = 1024 * 1024;

/** Decodes a file that Orrery itself interprets, in whichever way an editor or a shell has saved it. */
export function decodeText(
  bytes: Uint8Array,
  file: string,
  bytesMax = FILE_BYTES_MAX,
): Parsed<string> {
  if (bytes.length <= bytesMax) return checkText(textOfBytes(bytes), file);
  const advice = "Check that this is the right file.";
  return failedIn(file, "a larger file", `at most ${bytesMax} bytes`, advice, "E_FILE_TOO_LARGE");
}

/**
 * Decodes a file for another program, such as a unit or a script, which takes only UTF-8. A byte-order mark is kept, because
 * coreos-cloudinit doesn't recognize a file that begins with one.
 */
export function decodeVerbatim(
  bytes: Uint8Array,
  file: string,
  bytesMax = FILE_BYTES_MAX,
): Parsed<string> {
  if (bytes.length > bytesMax) return decodeText(bytes, file, bytesMax);
  const text = Buffer.from(bytes).toString();
  if (isUtf8(bytes)) return checkText(text, file);
  const found = encodingOf(bytes).startsWith("utf-16") ? "UTF-16" : "bytes that are not UTF-8";
  const advice = "Save the file as UTF-8. If it is not a text file, check the file name.";
  return notText(file, text, text.indexOf("\ufffd"), { found, expected: "UTF-8 text", advice });
}

/** Refuses a text with NUL characters, which only binary files have. */
export function checkText(text: string, file: string): Parsed<string> {
  const nul = text.indexOf("\0");
  if (nul < 0) return { ok: true, value: text, warnings: [] };
  const advice = "Check the file name. If it is a text file, save it as UTF-8.";
  return notText(file, text, nul, { found: "a NUL character", expected: "text", advice });
}

function notText(
  file: string,
  text: string,
  offset: number,
  problem: Pick<Diagnostic, "found" | "expected" | "advice">,
): Parsed<never> {
  const position = { file, ...lineAndColumn(text, offset) };
  const diagnostic = { code: "E_FILE_NOT_TEXT", severity: "error", position, ...problem } as const;
  return { ok: false, diagnostics: [diagnostic] };
}

function lineAndColumn(text: string, offset: number): { line: number; column: number } {
  let line = 1;
  let start = 0;
  for (let i = text.indexOf("\n"); i >= 0 && i < offset; i = text.indexOf("\n", i + 1)) {
    line++;
    start = i + 1;
  }
  return { line, column: offset - start + 1 };
}
