import * as z from "zod";

// The parts of the schemas of requests. Each message says what was expected.

export function text(max: number, min = 0): z.ZodString {
  const error = `a text of ${min === 0 ? "at most" : `${min} to`} ${max} characters`;
  return z.string({ error }).min(min, { error }).max(max, { error });
}

export function whole(min: number, max: number, unit = ""): z.ZodInt {
  const error = `a whole number from ${min} to ${max}${unit}`;
  return z.int({ error }).min(min, { error }).max(max, { error });
}

export function list<Item extends z.ZodType>(item: Item, max: number): z.ZodArray<Item> {
  const error = `a list of at most ${max} items`;
  return z.array(item, { error }).max(max, { error });
}

function isWebUrl(url: string): boolean {
  return /^https?:\/\/[^\s\p{Cc}]+$/iu.test(url) && URL.canParse(url);
}

/** Without a scheme or a host. */
const PATH = /^(?!\/\/)[^:\\\p{Cc}]*$/u;

const TEN_YEARS = 3_653 * 86_400 * 1_000_000;

export const id = text(256, 1);
export const name = text(256, 1);
export const description = text(4_096);
export const flag = z.boolean({ error: "true or false" });
export const count = whole(0, 2 ** 31 - 1);
export const bytes = whole(0, Number.MAX_SAFE_INTEGER);
export const duration = whole(0, TEN_YEARS, " (microseconds)");
export const share = whole(0, 1_000_000, " (parts per million)");
export const webUrl = text(2_048).refine(isWebUrl, { error: "a URL with http:// or https://" });

export const payloadFolder = text(2_048).refine((url) => isWebUrl(url) || PATH.test(url), {
  error: "a URL with http:// or https://, or the path of a payload of this service",
});

/** A parameter of a query. An empty one counts as missing. */
export const parameter = <Value extends z.ZodType>(value: Value) =>
  z.preprocess((given) => (given === "" ? undefined : given), value);

export const digits = <Value extends z.ZodType>(value: Value) =>
  parameter(z.preprocess((given) => (/^\d+$/.test(String(given)) ? Number(given) : given), value));
