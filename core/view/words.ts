import { printable } from "../text/words/index.js";
import { type Fields, fieldsOf, isFields } from "./fields.js";

const VALUE_LENGTH_MAX = 60;

/** Formats an object as `name=value` pairs in one line. Long values are cut. */
export function describeFields(fields: Fields, without: readonly string[] = []): string {
  const parts: string[] = [];
  for (const [name, value] of Object.entries(fields)) {
    // The lines that an imported fact quotes are shown apart.
    const isSource =
      name === "lastLines" || (name === "source" && fieldsOf(value).line !== undefined);
    if (value !== null && !isSource && !without.includes(name))
      parts.push(`${printable(name)}=${describeValue(value)}`);
  }
  return parts.join(" ");
}

/** Formats the simple fields of an object for a sentence: `last term 2, granted`. Empty and nested ones are left out. */
export function fieldsInWords(fields: Fields, without: readonly string[] = []): string {
  const parts = Object.entries(fields).flatMap(([key, value]) => {
    if (without.includes(key)) return [];
    const name = printable(key).replace(/[A-Z]/g, (capital) => ` ${capital.toLowerCase()}`);
    if (typeof value === "boolean") return value ? name : `not ${name}`;
    const items = [value]
      .flat()
      .filter((item) => typeof item !== "object" && item !== undefined && item !== "");
    return items.length === 0 ? [] : `${name} ${cut(printable(items.join(" ")))}`;
  });
  return parts.join(", ");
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
