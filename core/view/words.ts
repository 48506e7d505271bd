import { type Fields, fieldsOf, isFields } from "./fields.js";

const VALUE_LENGTH_MAX = 60;

/** Formats an object as `name=value` pairs in one line. Long values are cut. */
export function describeFields(fields: Fields, without: readonly string[] = []): string {
  const parts: string[] = [];
  for (const [name, value] of Object.entries(fields)) {
    // The line that an imported fact was read from is shown apart.
    const isSource = name === "source" && fieldsOf(value).line !== undefined;
    if (value !== null && !isSource && !without.includes(name))
      parts.push(`${printable(name)}=${describeValue(value)}`);
  }
  return parts.join(" ");
}

export function describeValue(value: unknown): string {
  if (typeof value === "string") return value === "" ? '""' : cut(printable(value));
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return cut(value.map(describeItem).join(","));
  return cut(`{${describeFields(fieldsOf(value))}}`);
}

function describeItem(item: unknown): string {
  if (Array.isArray(item)) return `[${item.map(describeItem).join(",")}]`;
  return isFields(item) ? `{${describeFields(item)}}` : printable(String(item));
}

function cut(text: string): string {
  return text.length <= VALUE_LENGTH_MAX ? text : `${text.slice(0, VALUE_LENGTH_MAX - 1)}…`;
}

const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Co}\p{Cs}]/gu;

/**
 * Replaces control and direction characters with `·`, so that text from a log cannot control the terminal.
 */
export function printable(text: string): string {
  return text.replace(UNPRINTABLE, "·");
}

/** `1 host`, `2 hosts`, `2 tries`. */
export function counted(count: number, one: string, many = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`;
}

/** Names before the others are only counted. */
const NAMES_MAX = 3;

/** `a`, `a and b`, `a, b and c`, `core-1 to core-5`, or `a, b and 4 more`. */
export function listNames(names: readonly string[]): string {
  if (names.length > 2 && isRow(names))
    return `${printable(names[0] ?? "")} to ${printable(names.at(-1) ?? "")}`;
  const shown = names.length > NAMES_MAX + 1 ? names.slice(0, NAMES_MAX - 1) : names;
  const rest = names.length - shown.length;
  const items = [...shown.map(printable), ...(rest > 0 ? [`${rest} more`] : [])];
  const last = items.pop() ?? "";
  return items.length === 0 ? last : `${items.join(", ")} and ${last}`;
}

/** Whether names differ only in a number, which grows by one. */
function isRow(names: readonly string[]): boolean {
  const parts = names.map((name) => /^(.*?)(\d+)(\D*)$/.exec(name));
  const [first] = parts;
  return parts.every((part, i) => {
    if (part === null || first === null || first === undefined) return false;
    return part[1] === first[1] && part[3] === first[3] && Number(part[2]) === Number(first[2]) + i;
  });
}
