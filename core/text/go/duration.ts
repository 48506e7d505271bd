import { encodeRune } from "./bytes.js";

/** Nanoseconds per unit, as named by Go's time.ParseDuration. Both micro signs are accepted. */
const UNITS: ReadonlyMap<string, bigint> = new Map([
  ["ns", 1n],
  ["us", 1_000n],
  ["\u00b5s", 1_000n],
  ["\u03bcs", 1_000n],
  ["ms", 1_000_000n],
  ["s", 1_000_000_000n],
  ["m", 60_000_000_000n],
  ["h", 3_600_000_000_000n],
]);

const LIMIT = 1n << 63n;

export type GoDuration =
  { readonly ok: true; readonly ns: bigint } | { readonly ok: false; readonly error: string };

/**
 * Parses a duration as Go's time.ParseDuration does: a sign, then numbers with units (`1h30m`,
 * `.5h`, `1.h`), or a bare 0. Results and error messages are Go's, including overflow. Nanoseconds
 * reach 2^63, so the result is a bigint.
 */
export function parseGoDuration(text: string): GoDuration {
  const invalid: GoDuration = { ok: false, error: `time: invalid duration ${quote(text)}` };
  let at = text.startsWith("-") || text.startsWith("+") ? 1 : 0;
  const negative = text.startsWith("-");
  if (text.slice(at) === "0") return { ok: true, ns: 0n };
  if (at === text.length) return invalid;
  let total = 0n;
  while (at < text.length) {
    const whole = digitsFrom(text, at);
    let value = leadingInteger(whole);
    if (value === null) return invalid;
    at += whole.length;
    let fraction = "";
    if (text[at] === ".") {
      fraction = digitsFrom(text, at + 1);
      at += 1 + fraction.length;
    }
    if (whole === "" && fraction === "") return invalid;
    const name = unitFrom(text, at);
    if (name === "") {
      return { ok: false, error: `time: missing unit in duration ${quote(text)}` };
    }
    at += name.length;
    const unit = UNITS.get(name);
    if (unit === undefined) {
      return { ok: false, error: `time: unknown unit ${quote(name)} in duration ${quote(text)}` };
    }
    if (value > LIMIT / unit) return invalid;
    value = value * unit + fractionOf(fraction, unit);
    // Go adds in 64 bits and checks afterwards, so twice 2^63 is 0.
    total = BigInt.asUintN(64, total + value);
    if (value > LIMIT || total > LIMIT) return invalid;
  }
  if (negative) return { ok: true, ns: -total };
  return total === LIMIT ? invalid : { ok: true, ns: total };
}

function digitsFrom(text: string, from: number): string {
  let at = from;
  while (isDigit(text[at])) at += 1;
  return text.slice(from, at);
}

function unitFrom(text: string, from: number): string {
  let at = from;
  while (at < text.length && text[at] !== "." && !isDigit(text[at])) at += 1;
  return text.slice(from, at);
}

function isDigit(character: string | undefined): boolean {
  return character !== undefined && character >= "0" && character <= "9";
}

/** Returns null if the value exceeds 2^63. */
function leadingInteger(digits: string): bigint | null {
  const value = digits === "" ? 0n : BigInt(digits);
  return value > LIMIT ? null : value;
}

/** Go computes the fraction in doubles, from as many digits as fit into 63 bits. */
function fractionOf(digits: string, unit: bigint): bigint {
  let value = 0n;
  let scale = 1;
  for (const digit of digits) {
    if (value > (LIMIT - 1n) / 10n) break;
    const next = value * 10n + BigInt(digit);
    if (next > LIMIT) break;
    value = next;
    scale *= 10;
  }
  return value === 0n ? 0n : BigInt(Math.trunc(Number(value) * (Number(unit) / scale)));
}

/**
 * Quotes a text as Go's package time does: characters other than printable ASCII appear as their
 * UTF-8 bytes.
 */
function quote(text: string): string {
  let quoted = "";
  for (const character of text) {
    const point = character.codePointAt(0) ?? 0;
    if (character === '"' || character === "\\") quoted += `\\${character}`;
    else if (point >= 0x20 && point < 0x80) quoted += character;
    else
      for (const byte of encodeRune(point))
        quoted += `\\x${byte.charCodeAt(0).toString(16).padStart(2, "0")}`;
  }
  return `"${quoted}"`;
}
