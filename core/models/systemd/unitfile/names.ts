/** Unit types, which are also the suffixes of unit names. */
export const UNIT_TYPES = [
  "service",
  "target",
  "timer",
  "path",
  "socket",
  "mount",
  "automount",
  "swap",
  "device",
  "slice",
  "scope",
] as const;

/** One of `UNIT_TYPES`. */
export type UnitType = (typeof UNIT_TYPES)[number];

/** The maximum length of a unit name (UNIT_NAME_MAX - 1). */
const UNIT_NAME_MAX = 255;

/** The parts of a unit name: `foo@bar.service` has prefix `foo` and instance `bar`. */
export interface UnitName {
  readonly name: string;
  readonly prefix: string;
  /** Null without an `@`, "" for a template. */
  readonly instance: string | null;
  readonly type: UnitType;
}

/** Parses a unit name (basic/unit-name.c). Returns null if it is invalid. */
export function parseUnitName(name: string): UnitName | null {
  const dot = name.lastIndexOf(".");
  if (dot <= 0 || name.length > UNIT_NAME_MAX) return null;
  const type = UNIT_TYPES.find((candidate) => candidate === name.slice(dot + 1));
  const stem = name.slice(0, dot);
  if (type === undefined || !/^[0-9A-Za-z:\-_.\\@]+$/.test(stem)) return null;
  const at = stem.indexOf("@");
  if (at < 0) return { name, prefix: stem, instance: null, type };
  if (at === 0) return null;
  return { name, prefix: stem.slice(0, at), instance: stem.slice(at + 1), type };
}

/** The template of an instance, such as `foo@.service`. Null for other units. */
export function templateOf(name: UnitName): string | null {
  return name.instance === null || name.instance === "" ? null : `${name.prefix}@.${name.type}`;
}

/**
 * Unescapes a part of a unit name: `-` becomes `/` and `\x2d` becomes a byte. Invalid escapes are
 * kept.
 */
export function unescapeName(text: string): string {
  return text.replace(/-|\\x([0-9a-f]{2})/g, (match, hex: string | undefined) =>
    match === "-" ? "/" : String.fromCharCode(Number.parseInt(hex ?? "0", 16)),
  );
}
