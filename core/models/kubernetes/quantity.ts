import { remembered } from "../../kernel/index.js";

/** What a resource is counted in: thousandths, or whole bytes and pieces. */
export type Scale = "milli" | "whole";

/** Powers of ten and two that Kubernetes writes behind a number. */
const SUFFIXES: ReadonlyMap<string, readonly [base: 2 | 10, exponent: number]> = new Map([
  ["n", [10, -9]],
  ["u", [10, -6]],
  ["m", [10, -3]],
  ["", [10, 0]],
  ["k", [10, 3]],
  ["M", [10, 6]],
  ["G", [10, 9]],
  ["T", [10, 12]],
  ["P", [10, 15]],
  ["E", [10, 18]],
  ["Ki", [2, 10]],
  ["Mi", [2, 20]],
  ["Gi", [2, 30]],
  ["Ti", [2, 40]],
  ["Pi", [2, 50]],
  ["Ei", [2, 60]],
]);

/** Longer numbers are mistakes, and computing with them would take long. */
const DIGITS_MAX = 60;

const QUANTITY = /^\+?(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d{1,3})|([numkMGTPE]|[KMGTPE]i)?)$/;

/**
 * Reads a quantity of Kubernetes: `250m`, `1.5`, `16Gi`, `1e3`. Parts of the smallest unit are rounded up, as Kubernetes does.
 * Null if it is none, negative, or above 2^53.
 */
export function readQuantity(text: string, scale: Scale): number | null {
  return scale === "milli" ? inMilli(text) : inWhole(text);
}

const KNOWN_MAX = 10_000;
const inMilli = remembered((text: string) => compute(text, 3), KNOWN_MAX);
const inWhole = remembered((text: string) => compute(text, 0), KNOWN_MAX);

function compute(text: string, shift: number): number | null {
  const match = text.length > DIGITS_MAX ? null : QUANTITY.exec(text);
  if (match === null) return null;
  const [, whole = "", part = "", exponent, suffix = ""] = match;
  if (whole === "" && part === "") return null;
  const [base, power] =
    exponent === undefined ? (SUFFIXES.get(suffix) ?? [10, 0]) : [10, +exponent];
  const ten = shift - part.length + (base === 10 ? power : 0);
  const up = 10n ** BigInt(Math.max(0, ten)) * (base === 2 ? 1n << BigInt(power) : 1n);
  const down = 10n ** BigInt(Math.max(0, -ten));
  const amount = (BigInt(whole + part) * up + down - 1n) / down;
  return amount <= Number.MAX_SAFE_INTEGER ? Number(amount) : null;
}
