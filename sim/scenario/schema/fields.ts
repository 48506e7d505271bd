import * as z from "zod";
import { FAMILIES, type Family } from "../../../core/host/index.js";
import type { DiagnosticCode } from "../../../core/kernel/index.js";
import { readDate, YEARS } from "../values/date.js";
import {
  DURATION_MAX,
  DURATION_UNITS,
  type QuantityReader,
  RATE_UNITS,
  readCount,
  readCountSpan,
  readDrift,
  readDuration,
  readRate,
  readShare,
  readSize,
  readSpan,
  roughValue,
  SHARE_UNITS,
  SIZE_UNITS,
  writeDuration,
} from "../values/quantity.js";
import type { Span } from "../values/span.js";
import { show } from "../yaml/document.js";

/** A problem with the value of a field. `issues.ts` adds its position. */
export interface FieldProblem {
  readonly code: DiagnosticCode;
  readonly found: string;
  readonly expected: string;
  readonly advice: string;
}

/** How a quantity is written, for messages and for the JSON Schema. */
interface Notation {
  /** A regular expression for one value, without anchors. */
  readonly pattern: string;
  readonly units: Readonly<Record<string, number>>;
  /** The largest value, as a scenario writes it. */
  readonly most: string;
  /** Units to suggest for a bare number; none if it needs no unit. */
  readonly suggest: readonly string[];
}

const amount = (units: Readonly<Record<string, number>>): string =>
  `\\d+(?:\\.\\d+)?(?:${Object.keys(units).join("|")})`;

const DURATION: Notation = {
  pattern: `-?(?:0|(?:${amount(DURATION_UNITS)})+)`,
  units: DURATION_UNITS,
  most: writeDuration(DURATION_MAX),
  suggest: ["s", "ms"],
};
const SIZE: Notation = {
  pattern: `(?:0|${amount(SIZE_UNITS)})`,
  units: SIZE_UNITS,
  most: "9000TB",
  suggest: ["MB", "KiB"],
};
const RATE: Notation = {
  pattern: `(?:0|${amount(RATE_UNITS)})`,
  units: RATE_UNITS,
  most: "9000000GB/s",
  suggest: ["Mbps", "MB/s"],
};
const SHARE: Notation = {
  pattern: `(?:0|${amount(SHARE_UNITS)})`,
  units: SHARE_UNITS,
  most: "100%",
  suggest: ["%", "ppm"],
};
const DRIFT: Notation = { ...SHARE, pattern: `-?${SHARE.pattern}`, most: "10%" };
const COUNT: Notation = { pattern: "\\d{1,7}", units: { "": 1 }, most: "1000000", suggest: [] };

/**
 * A quantity that `read` reads from a text or a bare number.
 *
 * @param pattern - of the whole text, for editors; default: one value
 */
function quantity<T>(
  expected: string,
  notation: Notation,
  read: (text: string) => T | null,
  pattern = notation.pattern,
) {
  const string = {
    type: "string",
    pattern: `^${pattern}$`,
    patternErrorMessage: `Write ${expected}.`,
  };
  const number = notation === COUNT ? { type: "integer", minimum: 0 } : { const: 0 };
  // It takes any value, in order to say what is wrong with it.
  return (z.unknown() as z.ZodType<unknown, string | number>)
    .transform((value, context): T => {
      if (typeof value === "string" || typeof value === "number") {
        const parsed = read(String(value).trim());
        if (parsed !== null) return parsed;
      }
      const params = problemWith(value, expected, notation, (text) => read(text) !== null);
      context.issues.push({ code: "custom", input: value, params: { ...params } });
      return z.NEVER;
    })
    .meta({ anyOf: [string, number] });
}

/** Why a quantity cannot be read, and how to write it. */
function problemWith(
  value: unknown,
  expected: string,
  notation: Notation,
  reads: (text: string) => boolean,
): FieldProblem {
  if (value === undefined) {
    return { code: "E_SCENARIO_MISSING_KEY", found: "nothing", expected, advice: "Add it." };
  }
  const problem = { code: "E_SCENARIO_VALUE", found: show(value), expected } as const;
  const { suggest, most, units } = notation;
  if (typeof value !== "string" && typeof value !== "number") {
    return { ...problem, advice: "Write it as one text." };
  }
  const text = String(value).trim();
  const withUnits = suggest.map((unit) => text + unit);
  if (withUnits.some(reads)) {
    return { ...problem, advice: `Add a unit: ${withUnits.join(" or ")}.` };
  }
  const tidy = inUsualUnits(text);
  if (tidy !== text && reads(tidy)) return { ...problem, advice: `Write ${tidy}.` };
  const [low = "", high] = text.split("..");
  if (high !== undefined && reads(`${high}..${low}`)) {
    return { ...problem, advice: `Write the smaller value first: ${high}..${low}.` };
  }
  if ([low, high ?? ""].some((end) => isAbove(end, units, most))) {
    return { ...problem, expected: `${expected}, at most ${most}`, advice: "Use a smaller value." };
  }
  if (text.startsWith("-") && reads(text.slice(1))) {
    return { ...problem, advice: "Use a value that is not negative." };
  }
  return { ...problem, advice: "Correct the value." };
}

const USUAL_UNITS: readonly (readonly [RegExp, string])[] = [
  [/(?<=[\d.])(?:milliseconds?|millis|msecs?)/g, "ms"],
  [/(?<=[\d.])(?:microseconds?|micros|usecs?|μs)/g, "us"],
  [/(?<=[\d.])(?:seconds?|secs?|S)(?![a-z])/g, "s"],
  [/(?<=[\d.])(?:minutes?|mins?)/g, "m"],
  [/(?<=[\d.])(?:hours?|hrs?|H)/g, "h"],
  [/(?<=[\d.])(?:days?|D)/g, "d"],
  [/(?<=[\d.])([KMG])bit\/s/g, "$1bps"],
  [/(?<=[\d.])([KMGT])(?=$|\.\.)/g, "$1B"],
  [/(?<=[\d.])(?:mb|Mb)(?=$|\.\.)/g, "MB"],
  [/(?<=[\d.])(?:gb|Gb)(?=$|\.\.)/g, "GB"],
];

/** A quantity with spaces, a decimal comma or long names of units, written as scenarios write it. */
function inUsualUnits(text: string): string {
  let tidy = text
    .replace(/\s+/g, "")
    .replace(/(\d),(\d)/g, "$1.$2")
    .replace(/(?<=[\dA-Za-z%])(?:-|–|to)(?=\d)/, "..");
  for (const [pattern, unit] of USUAL_UNITS) tidy = tidy.replace(pattern, unit);
  return tidy;
}

/** Whether a well-formed value exceeds the largest one. */
function isAbove(text: string, units: Notation["units"], most: string): boolean {
  const value = roughValue(text.trim().replace(/^-/, ""), units);
  return value !== null && value > (roughValue(most, units) ?? 0);
}

const notNegative =
  (read: QuantityReader): QuantityReader =>
  (text) => {
    const value = read(text);
    return value !== null && value >= 0 ? value : null;
  };

const positive =
  (read: QuantityReader): QuantityReader =>
  (text) => {
    const value = read(text);
    return value !== null && value > 0 ? value : null;
  };

const span =
  (read: QuantityReader) =>
  (text: string): Span | null =>
    readSpan(text, read);

/** A range of which either end may be left out. */
const openSpan =
  (read: QuantityReader, least: string, most: string) =>
  (text: string): Span | null =>
    text === ".."
      ? null
      : readSpan(text.replace(/^\.\./, `${least}..`).replace(/\.\.$/, `..${most}`), read);

const ranged = ({ pattern }: Notation): string => `${pattern}(?:\\s*\\.\\.\\s*${pattern})?`;
const openRanged = ({ pattern }: Notation): string =>
  `(?:${pattern}|${pattern}\\.\\.(?:${pattern})?|\\.\\.${pattern})`;

export const duration = quantity(
  "a duration such as 250ms or 1m30s",
  DURATION,
  notNegative(readDuration),
);
export const positiveDuration = quantity(
  "a duration longer than 0, such as 40s",
  DURATION,
  positive(readDuration),
);
export const signedDuration = quantity("a duration such as 250ms or -2s", DURATION, readDuration);
export const durationSpan = quantity(
  "a duration or a range of durations, such as 2ms or 2ms..6ms",
  DURATION,
  span(notNegative(readDuration)),
  ranged(DURATION),
);
export const positiveDurationSpan = quantity(
  "a duration or a range of durations longer than 0, such as 10s..40s",
  DURATION,
  span(positive(readDuration)),
  ranged(DURATION),
);
export const signedDurationSpan = quantity(
  "a duration or a range of durations, such as -50ms..50ms",
  DURATION,
  span(readDuration),
  ranged(DURATION),
);
export const driftSpan = quantity(
  "a clock drift or a range of drifts, such as -50ppm..50ppm",
  DRIFT,
  span(readDrift),
  ranged(DRIFT),
);
export const drift = quantity("a clock drift such as 50ppm or -200ppm", DRIFT, readDrift);
export const size = quantity("a size such as 512KiB or 300MB", SIZE, positive(readSize));
export const rate = quantity("a rate such as 1Gbps or 100MB/s", RATE, positive(readRate));
export const share = quantity("a share such as 1%, 0.1% or 500ppm", SHARE, readShare);
export const shareSpan = quantity(
  "a share or a range of shares, such as 1% or 0%..5%",
  SHARE,
  span(readShare),
  ranged(SHARE),
);
export const openDurationSpan = quantity(
  "a duration or a range of durations, such as ..5s, 2s..10s or 30s..",
  DURATION,
  openSpan(notNegative(readDuration), "0s", "3650d"),
  openRanged(DURATION),
);
export const openShareSpan = quantity(
  "a share or a range of shares, such as ..5%, 40%..60% or 95%..",
  SHARE,
  openSpan(readShare, "0%", "100%"),
  openRanged(SHARE),
);
export const countSpan = quantity(
  "a count or a range of counts, such as 3, 1..3 or ..1",
  COUNT,
  readCountSpan,
  openRanged(COUNT),
);
export const countOrAll = quantity(
  "a count, a range of counts, or all",
  COUNT,
  (text) => (text === "all" ? ("all" as const) : readCountSpan(text)),
  `(?:all|${openRanged(COUNT)})`,
);
export const count = quantity("a whole number from 0", COUNT, readCount);
export const countOrShare = quantity(
  "a whole number from 0, or a share such as 10%",
  COUNT,
  (text) => {
    const ppm = readShare(text);
    return readCount(text) ?? (ppm === null || ppm === 0 ? ppm : { ppm });
  },
  `(?:${COUNT.pattern}|${SHARE.pattern})`,
);
export const positiveCount = quantity("a whole number from 1", COUNT, positive(readCount));

export const positiveCountSpan = quantity(
  "a whole number from 1 or a range, such as 100 or 5..200",
  COUNT,
  span(positive(readCount)),
  ranged(COUNT),
);
export const sizeSpan = quantity(
  "a size or a range of sizes, such as 1KiB or 0..1MiB",
  SIZE,
  span(readSize),
  ranged(SIZE),
);

const DATE = /^(\d{4})-(\d\d)-(\d\d)(?:[T ](\d\d):(\d\d)(?::(\d\d))?Z?)?$/;

/** A date with an optional time, in UTC. Its value is in µs since 1970. */
export const date = z
  .string()
  .transform((written, context) => {
    const at = DATE.test(written) ? readDate(written) : null;
    if (at !== null) return at;
    context.issues.push({ code: "custom", input: written, params: { ...dateProblem(written) } });
    return z.NEVER;
  })
  .meta({ type: "string", pattern: DATE.source });

function dateProblem(written: string): FieldProblem {
  return {
    code: "E_SCENARIO_VALUE",
    found: show(written),
    expected: `a date of the calendar from ${YEARS.first} to ${YEARS.last}, such as 2017-03-25 or 2017-03-25 22:30`,
    advice: "Write year, month and day, then hours and minutes of UTC if you need them.",
  };
}

/** A non-empty text. Numbers are refused: `3.10` without quotes is the number 3.1. */
export const text = z.string().min(1).max(4_096);

/** A text that may have many lines. */
export const longText = z.string().max(512 * 1024);

/** Name of a host, group, zone or scenario. It must be valid as a host name. */
export const name = z
  .string()
  .regex(/^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/, "a name of a-z, 0-9 and -, up to 63 characters");

/** Version of an OS release or of etcd. */
export const version = z
  .string()
  .regex(/^\d{1,9}(?:\.\d{1,9}){0,3}$/, "a version such as 1010.0.0");

/** Version of an OS release, as hosts report it. Update services order only those that are numbers with dots. */
export const release = z
  .string()
  .regex(/^[^\p{C}\s](?:[^\p{C}]{0,126}[^\p{C}\s])?$/u, "a version such as 1010.0.0");

/** Name of a single host, which may also be a domain name or an address. */
export const hostName = z
  .string()
  .regex(/^[A-Za-z0-9][\w.-]{0,252}$/, "a name of letters, digits, dots, _ and -");

/** The families of operating systems. */
export const FAMILY_NAMES = Object.keys(FAMILIES) as [Family, ...Family[]];

/** Name of a systemd unit. */
export const unitName = z
  .string()
  .regex(
    /^[0-9a-zA-Z:_.\\@-]{1,240}\.(?:service|socket|timer|path|target|mount|automount|device)$/,
    "a unit name such as web@1.service",
  );

/** Name of a systemd unit, or a glob for some. */
export const unitGlob = z
  .string()
  .regex(
    /^[0-9a-zA-Z:_.\\@*?[\]!-]{0,240}(?:\*|\.(?:service|socket|timer|path|target|mount|automount|device))$/,
    "a unit name such as web@1.service, or a glob such as web@*.service",
  );

/** One or several. */
export function oneOrMore<T extends z.ZodType>(item: T) {
  const list = z.array(item).min(1).max(10_000);
  return z.preprocess(
    (value: z.input<T> | z.input<T>[]) =>
      Array.isArray(value) || value === undefined ? value : [value],
    list,
  );
}

/** Hosts: a name, a group, `zone:a`, a glob such as `core-*`, or `*`; or a list of these. */
export const hosts = oneOrMore(text).describe(
  "Hosts: a name, a group, zone:a, a glob such as core-*, or a list of these",
);

/** The host to which an operator sends a request. */
export const via = text
  .optional()
  .describe("Host whose server receives the request. Default: any that replies");

/** A map with these keys and no others. An error lists them, for "did you mean". */
export function keys<T extends z.ZodRawShape>(shape: T) {
  const known = Object.keys(shape).join(" ");
  return z.strictObject(shape, {
    error: (issue) => (issue.code === "unrecognized_keys" ? known : undefined),
  });
}

/** One of the maps that the rows of a table describe, which differ in `key`. The table also gives their type. */
export function unionOf<T>(key: string, maps: readonly z.ZodObject[]): z.ZodType<T> {
  const union: z.ZodType = z.discriminatedUnion(key, maps as [z.ZodObject, ...z.ZodObject[]]);
  return union as z.ZodType<T>;
}

/** The description of `lose_unsynced`, in a fault and in an action. */
export const LOSE_UNSYNCED =
  "Probability that each write that was not synced is lost. Without it, modelled programs lose all, and chance decides what the files of real ones keep";
