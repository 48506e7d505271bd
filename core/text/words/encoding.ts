export type Encoding = "utf-8" | "utf-16le" | "utf-16be" | "windows-1252";

/**
 * The encoding of a file that begins with these bytes. PowerShell saves UTF-16 with a byte-order mark, and Excel saves Windows-1252,
 * in which no accented letter is valid UTF-8.
 */
export function encodingOf(start: Uint8Array): Encoding {
  if (start[0] === 0xff && start[1] === 0xfe) return "utf-16le";
  if (start[0] === 0xfe && start[1] === 0xff) return "utf-16be";
  // The bytes may end within a character.
  const text = new TextDecoder().decode(start).replace(/\ufffd$/, "");
  return text.includes("\ufffd") && !/[\x80-\ufffc]/.test(text) ? "windows-1252" : "utf-8";
}

/** The text of a file, without its byte-order mark. */
export const textOfBytes = (bytes: Uint8Array): string =>
  new TextDecoder(encodingOf(bytes)).decode(bytes);
