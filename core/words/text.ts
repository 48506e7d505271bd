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
