import { interned, parseJson, remembered } from "../../../kernel/index.js";

/** Fleetds write and read the same values again and again. So many of each kind are remembered. */
export const KNOWN_MAX = 10_000;

/** The part of a key after the last slash. */
export function baseName(key: string): string {
  return knownBaseName(key);
}

const knownBaseName = remembered(
  (key: string) => interned(key.slice(key.lastIndexOf("/") + 1)),
  KNOWN_MAX,
);

/** A JSON object; null for anything else. */
export function parseObject(text: string): Record<string, unknown> | null {
  const value = parseJson(text);
  return value !== null && typeof value === "object" && !Array.isArray(value)
    ? (value as Record<string, unknown>)
    : null;
}

/** The text in a field, or "". */
export function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

/** The fields that are texts. */
export function textsOf(value: unknown): Record<string, string> {
  if (value === null || typeof value !== "object") return {};
  return Object.fromEntries(Object.entries(value).filter(([, text]) => typeof text === "string"));
}
