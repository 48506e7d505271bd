import type { Diagnostic, Parsed } from "../../../core/kernel/index.js";

/** Largest scenario or included file, in bytes. */
export const FILE_BYTES_MAX = 1024 * 1024;

/**
 * Decodes a file: UTF-8 without NUL characters. A byte-order mark is kept, because coreos-cloudinit
 * doesn't recognize a file that begins with one.
 */
export function decodeText(
  bytes: Uint8Array,
  file: string,
  bytesMax = FILE_BYTES_MAX,
): Parsed<string> {
  if (bytes.length > bytesMax) {
    return refuse(
      file,
      1,
      1,
      "E_FILE_TOO_LARGE",
      "a larger file",
      `at most ${bytesMax} bytes`,
      "Check that this is the right file.",
    );
  }
  let text: string;
  try {
    text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    const { line, column } = firstMalformed(bytes);
    return refuse(
      file,
      line,
      column,
      "E_FILE_NOT_TEXT",
      /^(?:254,255|255,254)$/.test(bytes.slice(0, 2).join())
        ? "UTF-16"
        : "bytes that are not UTF-8",
      "UTF-8 text",
      "Save the file as UTF-8. If it is not a text file, check the file name.",
    );
  }
  return checkText(text, file);
}

/** Refuses a text with NUL characters, which only binary files have. */
export function checkText(text: string, file: string): Parsed<string> {
  const nul = text.indexOf("\0");
  if (nul >= 0) {
    const { line, column } = lineAndColumn(text, nul);
    return refuse(
      file,
      line,
      column,
      "E_FILE_NOT_TEXT",
      "a NUL character",
      "text",
      "This looks like a binary file. Check the file name.",
    );
  }
  return { ok: true, value: text, warnings: [] };
}

function refuse(
  file: string,
  line: number,
  column: number,
  code: Diagnostic["code"],
  found: string,
  expected: string,
  advice: string,
): Parsed<never> {
  const position = { file, line, column };
  return {
    ok: false,
    diagnostics: [{ code, severity: "error", position, found, expected, advice }],
  };
}

/** Returns the position of the first byte that is not valid UTF-8, which the decoder does not tell. */
function firstMalformed(bytes: Uint8Array): { line: number; column: number } {
  // Binary search: in stream mode a prefix decodes if and only if it ends before the invalid byte.
  let good = 0;
  let bad = bytes.length;
  while (bad - good > 1) {
    const middle = (good + bad) >>> 1;
    if (decodes(bytes.subarray(0, middle))) good = middle;
    else bad = middle;
  }
  const text = new TextDecoder("utf-8").decode(bytes.subarray(0, good), { stream: true });
  return lineAndColumn(text, text.length);
}

function decodes(bytes: Uint8Array): boolean {
  try {
    new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes, { stream: true });
    return true;
  } catch {
    return false;
  }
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
