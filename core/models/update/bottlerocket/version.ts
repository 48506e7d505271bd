import { ascending } from "../../../kernel/index.js";

/** The parts of a version by which the Rust library semver 1.0 orders it. */
interface Parts {
  readonly numbers: readonly string[];
  readonly prerelease: string;
  readonly build: string;
}

const NUMBER = "(0|[1-9][0-9]*)";
const IDENTIFIERS = "([0-9A-Za-z-]+(?:\\.[0-9A-Za-z-]+)*)";
const PATTERN = new RegExp(
  `^${NUMBER}\\.${NUMBER}\\.${NUMBER}(?:-${IDENTIFIERS})?(?:\\+${IDENTIFIERS})?$`,
);
const DIGITS = /^[0-9]*$/;
const U64_MAX = "18446744073709551615";

function partsOf(text: string): Parts | null {
  const match = PATTERN.exec(text);
  if (match === null) return null;
  const numbers = match.slice(1, 4).map(String);
  if (numbers.some((number) => compareNumbers(number, U64_MAX) > 0)) return null;
  const [prerelease = "", build = ""] = match.slice(4);
  if (prerelease.split(".").some((id) => DIGITS.test(id) && /^0./.test(id))) return null;
  return { numbers, prerelease, build };
}

/** Whether Bottlerocket's updater accepts the text as a version. It has exactly one spelling. */
export function isVersion(text: string): boolean {
  return partsOf(text) !== null;
}

/**
 * Compares two versions as Bottlerocket's updater does: the result is below, equal to or above 0.
 * In contrast to `compareVersions`, build metadata counts, so 1.0.0 is older than 1.0.0+1.
 *
 * @throws RangeError if one is not a version
 */
export function compareReleases(a: string, b: string): number {
  const [x, y] = [partsOf(a), partsOf(b)];
  if (x === null || y === null) throw new RangeError(`not a version: ${x === null ? a : b}`);
  for (const [i, number] of x.numbers.entries()) {
    const order = compareNumbers(number, y.numbers[i] ?? "");
    if (order !== 0) return order;
  }
  const release = Number(x.prerelease === "") - Number(y.prerelease === "");
  return (
    release ||
    compareIdentifiers(x.prerelease, y.prerelease, compareNumbers) ||
    compareIdentifiers(x.build, y.build, comparePadded)
  );
}

function compareIdentifiers(
  a: string,
  b: string,
  compareDigits: (a: string, b: string) => number,
): number {
  const [left, right] = [a.split("."), b.split(".")];
  for (const [i, x] of left.entries()) {
    const y = right[i];
    if (y === undefined) return 1;
    const [xDigits, yDigits] = [DIGITS.test(x), DIGITS.test(y)];
    // Numbers rank below words.
    if (xDigits !== yDigits) return xDigits ? -1 : 1;
    const order = xDigits ? compareDigits(x, y) : ascending(x, y);
    if (order !== 0) return order;
  }
  return left.length - right.length;
}

/** Compares numbers without leading zeros, of any size. */
function compareNumbers(a: string, b: string): number {
  return a.length - b.length || ascending(a, b);
}

/** Build metadata may have leading zeros: 0 < 00 < 1 < 01 < 2. */
function comparePadded(a: string, b: string): number {
  const bare = (digits: string) => digits.replace(/^0+/, "");
  return compareNumbers(bare(a), bare(b)) || a.length - b.length;
}
