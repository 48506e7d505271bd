import { remembered } from "../../kernel/index.js";

/** `other`: the two differ, and have no evident order. */
type Relation = "same" | "older" | "newer" | "other";

/** A number, or a word in lower case. */
type Part = bigint | string;

/** `v1.0.0-rc1@sha256:…` has the prefix "", three numbers, and the suffix rc, 1. */
interface Version {
  readonly label: string;
  readonly digest: string;
  readonly prefix: string;
  /** Empty for a hash or a code name. */
  readonly numbers: readonly bigint[];
  readonly suffix: readonly Part[];
}

/** Words that put a version before the one without them, the earliest first. */
const STAGES: readonly Part[] = ["dev", "alpha", "beta", "pre", "rc"];

/** A commit or a checksum, also as `git describe` writes it. Its digits mean nothing. */
const HASH = /^g?(?=.*[a-f])(?=.*\d)[\da-f]{7,}$/;

/** A number of eight digits or more is a date. */
const isDate = (number: bigint): boolean => number >= 10_000_000n;

function partsOf(word: string): Part[] {
  if (HASH.test(word)) return [word];
  return (word.match(/\d+|\D+/g) ?? []).map((part) => (/^\d/.test(part) ? BigInt(part) : part));
}

const read = remembered((text: string): Version => {
  const [label = "", digest = ""] = text.split("@sha256:");
  const [, prefix = "", numbers = "", rest = ""] =
    /^(\D*?)v?(\d+(?:\.\d+)*)(.*)$/s.exec(label.toLowerCase()) ?? [];
  const firstNumbered = label.toLowerCase().match(/[a-z]*\d[a-z\d]*/)?.[0];
  if (firstNumbered === undefined || HASH.test(firstNumbered)) {
    return { label, digest, prefix: label, numbers: [], suffix: [] };
  }
  const suffix = (rest.match(/[a-z\d]+|\+/g) ?? []).flatMap(partsOf);
  return { label, digest, prefix, numbers: numbers.split(".").map(BigInt), suffix };
}, 4_096);

const sign = <T extends Part | number>(left: T, right: T): number =>
  left < right ? -1 : left > right ? 1 : 0;

/** Missing numbers are 0, so 2 is 2.0.0. */
function compareNumbers(left: readonly bigint[], right: readonly bigint[]): number {
  for (let i = 0; i < Math.max(left.length, right.length); i++) {
    const order = sign(left[i] ?? 0n, right[i] ?? 0n);
    if (order !== 0) return order;
  }
  return 0;
}

/** Stages come first, then the end of the suffix, then numbers, then other words. */
function rankOf(part: Part | undefined): number {
  if (part === undefined) return STAGES.length;
  if (STAGES.includes(part)) return STAGES.indexOf(part);
  return STAGES.length + (typeof part === "bigint" ? 1 : 2);
}

/** Orders any two suffixes, and says whether that order means anything. */
function compareSuffixes(left: readonly Part[], right: readonly Part[]) {
  for (let i = 0; i < Math.max(left.length, right.length); i++) {
    const [a, b] = [left[i], right[i]];
    if (a === b) continue;
    const ranks = [rankOf(a), rankOf(b)] as const;
    const isNumber = (part: Part | undefined) =>
      // 1.0.0-5 is older than 1.0.0 in semver, and newer in Debian. rc1 is newer than rc in both.
      typeof part === "bigint" || (part === undefined && i > 0);
    return {
      order: sign(...ranks) || sign(a ?? "", b ?? ""),
      isEvident: Math.min(...ranks) < STAGES.length || (isNumber(a) && isNumber(b)),
    };
  }
  return { order: 0, isEvident: true };
}

/**
 * RHCOS 416.94.202501270445-0 belongs to OpenShift 4.17.3, and is not newer. No system has a date in only some of its
 * versions, or goes from hundreds of major versions back to a tenth of them.
 */
function isSameScheme(left: Version, right: Version): boolean {
  const [[a, ...ownRest], [b, ...otherRest]] = [left.numbers, right.numbers];
  if (a === undefined || b === undefined || left.prefix !== right.prefix) return false;
  const [low, high] = a < b ? [a, b] : [b, a];
  if (ownRest.length > 0 && otherRest.length > 0 && high >= 100n && high >= 10n * low) return false;
  return left.numbers.every((number, i) => isDate(number) === isDate(right.numbers[i] ?? number));
}

/**
 * Says how the version of a host relates to a release. Either may be written `LABEL@sha256:…`. Only labels are ordered, and
 * a host runs a release with a digest only if it shows the same one.
 */
export function relationOf(version: string, release: string): Relation {
  const [own, other] = [read(version), read(release)];
  const same = other.digest === "" || own.digest === other.digest ? "same" : "other";
  if (own.label === other.label) return same;
  if (!isSameScheme(own, other)) return "other";
  const suffixes = compareSuffixes(own.suffix, other.suffix);
  const order = compareNumbers(own.numbers, other.numbers);
  if (order === 0 && !suffixes.isEvident) return "other";
  const sum = order || suffixes.order;
  return sum === 0 ? same : sum < 0 ? "older" : "newer";
}

/** False also if the two have no evident order, as hashes and code names. */
export function isNewer(version: string, than: string): boolean {
  return relationOf(version, than) === "newer";
}

/** Whether a host has to be updated. All have to if their version is unknown, or the release is "": a plain reboot. */
export function needsUpdate(version: string | null, release: string): boolean {
  if (version === null || release === "") return true;
  const relation = relationOf(version, release);
  return relation === "older" || relation === "other";
}

/** Sorts any texts, the oldest first. It agrees with `isNewer`, but decides nothing: it also orders hashes. */
export function byVersion(left: string, right: string): number {
  const [a, b] = [read(left), read(right)];
  return (
    sign(a.prefix, b.prefix) ||
    compareNumbers(a.numbers, b.numbers) ||
    compareSuffixes(a.suffix, b.suffix).order ||
    sign(left, right)
  );
}
