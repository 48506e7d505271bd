import { parseSpan } from "./value.js";

/** Parses an integer as systemd's safe_atoi does: with a sign, and decimal, octal, 0x, 0o or 0b. */
export function parseInteger(text: string): number | null {
  const match = /^\s*([+-]?)(0[xX][0-9a-fA-F]+|0[bB][01]+|0[oO]?[0-7]+|0|[1-9][0-9]*)$/.exec(text);
  const digits = match?.[2];
  if (digits === undefined) return null;
  const octal = /^0[0-7]+$/.test(digits);
  const value = octal ? Number.parseInt(digits, 8) : Number(digits);
  return match?.[1] === "-" ? 0 - value : value;
}

/** Parses an unsigned integer below 2^32 (safe_atou). */
export function parseUnsigned(text: string): number | null {
  const value = parseInteger(text);
  return value === null || value < 0 || value >= 2 ** 32 || text.includes("-") ? null : value;
}

/** Suffixes of sizes, largest first. */
const SIZE_UNITS = "EPTGMKB";

/**
 * Parses a size in bytes such as `512M`, `1.5G` or `1G 512M` (parse_size). Suffixes are upper case,
 * to the base of 1024, and get smaller.
 *
 * @returns null if it is invalid or too large
 */
export function parseSize(text: string): number | null {
  const term = /\s*\+?([0-9]+)(\.[0-9]*)?\s*([EPTGMKB]?)\s*/y;
  let total = 0;
  let largest = 0;
  for (let at = 0; at < text.length || total === 0;) {
    term.lastIndex = at;
    const match = term.exec(text);
    if (match === null) return null;
    const [, whole = "", fraction = "", suffix = ""] = match;
    const unit = suffix === "" ? SIZE_UNITS.length : SIZE_UNITS.indexOf(suffix);
    if (unit < largest) return null;
    largest = unit + 1;
    total += Number(`${whole}${fraction}`) * 1024 ** Math.max(0, 6 - unit);
    at = term.lastIndex;
    if (at >= text.length) break;
  }
  return total < 2 ** 64 ? total : null;
}

/** Parses a share such as `50%`, `12.5%` or `500‰` and returns hundredths of a percent. */
export function parseShare(text: string): number | null {
  const percent = /^([0-9]+)(?:\.([0-9]{1,2}))?%$/.exec(text);
  if (percent !== null) {
    return Number(percent[1]) * 100 + Number((percent[2] ?? "").padEnd(2, "0"));
  }
  const permille = /^([0-9]+)(?:\.([0-9]))?‰$/.exec(text);
  if (permille !== null) return Number(permille[1]) * 10 + Number(permille[2] ?? "0");
  const permyriad = /^([0-9]+)‱$/.exec(text);
  return permyriad === null ? null : Number(permyriad[1]);
}

/** The unit of a resource limit: a count, bytes, seconds, microseconds or a nice level. */
export type LimitUnit = "count" | "bytes" | "seconds" | "microseconds" | "nice";

/**
 * Parses the value of a `Limit…=` directive: `N`, `SOFT:HARD` or `infinity` (rlimit_parse).
 *
 * @returns the limits, where infinity is `Infinity`; null if it is invalid
 */
export function parseLimit(
  text: string,
  unit: LimitUnit,
): { readonly soft: number; readonly hard: number } | null {
  const parts = text.split(":").map((part) => parseLimitPart(part, unit));
  const [soft, hard = soft] = parts;
  if (parts.length > 2 || soft === undefined || soft === null || hard === null) return null;
  return hard === undefined ? null : { soft, hard };
}

function parseLimitPart(text: string, unit: LimitUnit): number | null {
  if (unit === "nice") return parseNiceLimit(text);
  if (text === "infinity") return Number.POSITIVE_INFINITY;
  if (unit === "bytes") return parseSize(text);
  if (unit !== "count") return parseSpan(text);
  const value = parseInteger(text);
  return value === null || value < 0 || value >= 2 ** 64 || text.includes("-") ? null : value;
}

/** With a sign it is a nice level from -20 to 19, without one the raw limit from 0 to 40. */
function parseNiceLimit(text: string): number | null {
  const value = parseInteger(text);
  if (value === null) return null;
  if (/^[+-]/.test(text)) return value < -20 || value > 19 ? null : 20 - value;
  return value > 40 ? null : value;
}
