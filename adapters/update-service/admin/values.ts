import * as z from "zod";
import { DAY, HOUR, MINUTE, type Micros, SECOND } from "../../../core/kernel/index.js";
import { ARCHES } from "../../../core/operate/update-server/index.js";
import { fields } from "../../protocols/web/index.js";

/** Like Go, reads null and a missing field as the empty value. */
export const orEmpty = <T>(schema: z.ZodType<T>, empty: T): z.ZodType<T> =>
  schema.nullish().transform((value) => value ?? empty);

/** A text that may be left out. */
export const anyText = orEmpty(fields.text(256), "");

/** The id of another object; "" is none. */
export const reference = anyText.transform((id) => id || null);

/** A processor, by its number. */
export const arch = fields
  .whole(0, ARCHES.length - 1)
  .transform((number) => ARCHES[number] ?? "all");

const SPANS = {
  "1h": { length: HOUR, step: 15 * MINUTE },
  "1d": { length: DAY, step: HOUR },
  "7d": { length: 7 * DAY, step: DAY },
  "30d": { length: 30 * DAY, step: 3 * DAY },
};

/** How far a query looks back, and the steps of its timeline. */
export const lookBack = z.object({
  duration: z
    .enum(["1h", "1d", "7d", "30d"])
    .default("1d")
    .transform((name) => SPANS[name]),
});

/** PostgreSQL's units. Those with a name are also written, because Nebraska's form knows no larger ones. */
const UNITS: readonly (readonly [words: RegExp, length: Micros, name?: string])[] = [
  [/^(y|yrs?|years?)$/, 365 * DAY],
  [/^(mons?|months?)$/, 30 * DAY],
  [/^(w|weeks?)$/, 7 * DAY],
  [/^(d|days?)$/, DAY, "days"],
  [/^(h|hrs?|hours?)$/, HOUR, "hours"],
  [/^(m|mins?|minutes?)$/, MINUTE, "minutes"],
  [/^(|s|secs?|seconds?)$/, SECOND],
  [/^(ms|milliseconds?)$/, SECOND / 1_000],
];

/** Returns NaN if the text is no interval. */
function readInterval(text: string): Micros {
  const words = text
    .toLowerCase()
    .trim()
    .replace(/(\d+):(\d\d)(?::(\d\d))?$/, (_, h, m, s = 0) => `${h}h ${m}m ${s}s`);
  let sum = 0;
  const rest = words.replace(/(\d+(?:\.\d+)?) *([a-z]+|$) */g, (_, amount, unit) => {
    sum += Number(amount) * (UNITS.find(([names]) => names.test(unit))?.[1] ?? Number.NaN);
    return "";
  });
  return words !== "" && rest === "" ? Math.round(sum) : Number.NaN;
}

/** An interval of PostgreSQL, such as `15 minutes`, `1 day 2 hours` or `01:30:00`, with its words. */
export const wordedInterval = fields
  .text(64)
  .refine((text) => fields.duration.safeParse(readInterval(text)).success, {
    error: 'a duration of at most ten years, such as "15 minutes"',
  })
  .transform((words) => ({ words, length: readInterval(words) }));

export const interval = wordedInterval.transform(({ length }) => length);

/** Returns `words` if they mean this length, or Terraform would plan a change forever. Else it uses the largest unit that fits. */
export function writeInterval(length: Micros, words = ""): string {
  if (readInterval(words) === length) return words;
  const fitting = UNITS.find(([, unit, name]) => name !== undefined && length % unit === 0);
  const [, unit = SECOND, name = "seconds"] = fitting ?? [];
  return `${length / unit} ${name}`;
}
