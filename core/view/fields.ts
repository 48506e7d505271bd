/**
 * An object of unknown shape. The functions in this file return an empty value for a field that is missing
 * or has another type, so that logs of other versions can be shown as far as possible.
 */
export type Fields = Readonly<Record<string, unknown>>;

const NOTHING: Fields = {};

/** Returns the value if it is an object, else an empty object. */
export function fieldsOf(value: unknown): Fields {
  return isFields(value) ? value : NOTHING;
}

export function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Returns a field as text; "" unless it is a string, number or boolean. */
export function textOf(fields: Fields, name: string): string {
  const value = fields[name];
  if (typeof value === "string") return value;
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  return "";
}

/** Returns a field that is a number, else `otherwise`. */
export function numberOf(fields: Fields, name: string, otherwise = 0): number {
  const value = fields[name];
  return typeof value === "number" && Number.isFinite(value) ? value : otherwise;
}

export function flagOf(fields: Fields, name: string): boolean {
  return fields[name] === true;
}

/** Returns a field that is a list, else an empty list. */
export function listOf(fields: Fields, name: string): readonly unknown[] {
  const value = fields[name];
  return Array.isArray(value) ? value : [];
}

/** Returns the strings of a list. Other items are skipped. */
export function textsOf(fields: Fields, name: string): readonly string[] {
  return listOf(fields, name).filter((item): item is string => typeof item === "string");
}
