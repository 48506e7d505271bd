const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Co}\p{Cs}]/gu;

/**
 * Replaces control and direction characters with `·`, so that text from a log cannot control the terminal.
 */
export function printable(text: string): string {
  return text.replace(UNPRINTABLE, "·");
}

/** The form of a word that agrees with a count: `plural(2, "host")`, `plural(2, "is", "are")`. */
export function plural(count: number, one: string, many = `${one}s`): string {
  return count === 1 ? one : many;
}

/** `1 host`, `2 hosts`, `2 tries`. */
export function counted(count: number, one: string, many = `${one}s`): string {
  return `${count} ${plural(count, one, many)}`;
}

/** A whole number with commas: `12,345`. */
export function formatCount(count: number): string {
  return String(Math.round(count)).replace(/\B(?=(\d{3})+$)/g, ",");
}

export function capitalised(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** A text without its middle, if it is too long. The beginning of an error says what failed, and its end why. */
export function shortened(text: string, length: number): string {
  const head = Math.floor(length * 0.4);
  return text.length <= length ? text : `${text.slice(0, head)}…${text.slice(head + 1 - length)}`;
}

/** The part of a path or key after its last slash. */
export function baseName(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** Decodes a part of a URL. A part with a broken escape stays as it is. */
export function decodedPart(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
