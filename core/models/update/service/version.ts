import { remembered } from "../../../kernel/index.js";
import type { Dialect } from "./state.js";

/** A semantic version (semver 2.0.0). Parsed strictly, as in Nebraska's library. */
export interface SemanticVersion {
  readonly major: number;
  readonly minor: number;
  readonly patch: number;
  /** Identifiers after `-`, separated by dots. */
  readonly prerelease: readonly string[];
}

const NUMBER = "(0|[1-9][0-9]*)";
const IDENTIFIERS = "([0-9A-Za-z-]+(?:\\.[0-9A-Za-z-]+)*)";
const PATTERN = new RegExp(
  `^${NUMBER}\\.${NUMBER}\\.${NUMBER}(?:-${IDENTIFIERS})?(?:\\+${IDENTIFIERS})?$`,
);
const NUMERIC = /^[0-9]+$/;

/** Parses a semantic version, or returns null. */
export function parseVersion(text: string): SemanticVersion | null {
  const match = PATTERN.exec(text);
  if (match === null) return null;
  const prerelease = match[4]?.split(".") ?? [];
  if (prerelease.some((id) => NUMERIC.test(id) && id.length > 1 && id.startsWith("0"))) return null;
  const [major, minor, patch] = [Number(match[1]), Number(match[2]), Number(match[3])];
  return { major, minor, patch, prerelease };
}

const ZERO: SemanticVersion = { major: 0, minor: 0, patch: 0, prerelease: [] };

/** A version of Fedora CoreOS, such as 41.20250105.3.0. */
const FOUR_NUMBERS = /^(\d+\.\d+\.\d+)\.(\d{1,9})$/;

const readVersion = remembered((text: string): SemanticVersion & { readonly revision: number } => {
  const [, first = text, revision = 0] = FOUR_NUMBERS.exec(text) ?? [];
  return { ...(parseVersion(first) ?? ZERO), revision: Number(revision) };
}, 4_096);

/** Whether the clients of an application may have this version. */
export function isVersion(dialect: Dialect, text: string): boolean {
  const first = dialect === "zincati" ? FOUR_NUMBERS.exec(text)?.[1] : undefined;
  return parseVersion(first ?? text) !== null;
}

/**
 * Compares two versions, which may have a fourth number: the result is below, equal to or above 0. As in Nebraska, an invalid
 * version counts as 0.0.0.
 */
export function compareNebraskaVersions(a: string, b: string): number {
  const x = readVersion(a);
  const y = readVersion(b);
  return (
    x.major - y.major ||
    x.minor - y.minor ||
    x.patch - y.patch ||
    x.revision - y.revision ||
    comparePrerelease(x.prerelease, y.prerelease)
  );
}

/** Compares two versions without their prerelease parts. */
export function compareReleases(a: string, b: string): number {
  const x = parseVersion(a) ?? ZERO;
  const y = parseVersion(b) ?? ZERO;
  return x.major - y.major || x.minor - y.minor || x.patch - y.patch;
}

/** A version without a prerelease is higher than the same version with one. */
function comparePrerelease(a: readonly string[], b: readonly string[]): number {
  if (a.length === 0 || b.length === 0) return b.length - a.length;
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const order = compareIdentifiers(a[i] ?? "", b[i] ?? "");
    if (order !== 0) return order;
  }
  return a.length - b.length;
}

/** Numbers rank below words. Numbers are compared by value, words by ASCII. */
function compareIdentifiers(a: string, b: string): number {
  const [aNumeric, bNumeric] = [NUMERIC.test(a), NUMERIC.test(b)];
  if (aNumeric && bNumeric) return Number(a) - Number(b);
  if (aNumeric !== bNumeric) return aNumeric ? -1 : 1;
  return a < b ? -1 : a > b ? 1 : 0;
}
