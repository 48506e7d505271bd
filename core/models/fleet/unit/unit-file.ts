import { sha1Hex } from "../../../kernel/index.js";
import { type ByteText, fromBytes, toBytes } from "../../../text/go/index.js";
import { lexUnitFile, type UnitOption } from "./unit-lexer.js";

/** The values of each option of a section, in file order, by option name. */
export type Section = Readonly<Record<ByteText, readonly ByteText[]>>;

/** A unit file as fleet stores it. All texts are byte strings. */
export interface UnitFile {
  readonly options: readonly UnitOption[];
  /** The formatted options, without comments and blank lines, grouped by section. */
  readonly serialized: ByteText;
  /** SHA-1 of `serialized` as 40 hex digits. It identifies the file in the registry. */
  readonly hash: string;
}

/** A unit file, or the parser's error. */
export type ParsedUnitFile =
  { readonly ok: true; readonly unit: UnitFile } | { readonly ok: false; readonly error: string };

/** Parses a unit file given as text; see `parseUnitBytes`. */
export function parseUnit(text: string): ParsedUnitFile {
  return parseUnitBytes(toBytes(text));
}

/** Parses a unit file given as a byte string. Errors use the wording of go-systemd. */
export function parseUnitBytes(bytes: ByteText): ParsedUnitFile {
  const lexed = lexUnitFile(bytes);
  return lexed.ok ? { ok: true, unit: unitFromOptions(lexed.options) } : lexed;
}

/**
 * Creates a unit file from options. They are not checked, because the API accepts any from clients.
 */
export function unitFromOptions(options: readonly UnitOption[]): UnitFile {
  const serialized = serializeOptions(options);
  return { options, serialized, hash: sha1Hex(serialized) };
}

/** The text that is stored in the registry and written to disk. */
export function unitText(unit: UnitFile): string {
  return fromBytes(unit.serialized);
}

/** Formats options: sections in order of first appearance, separated by a blank line. */
export function serializeOptions(options: readonly UnitOption[]): ByteText {
  const sections = new Map<ByteText, string>();
  for (const { section, name, value } of options) {
    const lines = sections.get(section) ?? `[${section}]\n`;
    sections.set(section, `${lines}${name}=${value}\n`);
  }
  return [...sections.values()].join("\n");
}

/** Values by section and name. Quoted lists in `X-Fleet` are split. */
export function unitContents(unit: UnitFile): Readonly<Record<ByteText, Section>> {
  const contents = emptyRecord<Record<ByteText, ByteText[]>>();
  for (const { section, name, value } of unit.options) {
    contents[section] ??= emptyRecord<ByteText[]>();
    const options = contents[section];
    options[name] ??= [];
    const values = section === "X-Fleet" ? splitMultiValue(value) : [value];
    // Added one by one, because a line can have more values than a function call allows arguments.
    for (const each of values) options[name].push(each);
  }
  return contents;
}

// Without a prototype, so that an option named `constructor` isn't found unless it exists.
function emptyRecord<T>(): Record<ByteText, T> {
  return Object.create(null) as Record<ByteText, T>;
}

/** Whether the unit has any option in the section. */
export function hasSection(unit: UnitFile, section: string): boolean {
  return unit.options.some((option) => option.section === section);
}

/**
 * Splits the value of an X-Fleet line: `"a" "b"` are two values, and anything not quoted at both
 * ends is one. Each space outside quotes ends a value, so two spaces create an empty one.
 */
function splitMultiValue(line: ByteText): ByteText[] {
  if (!line.startsWith('"') || !line.endsWith('"')) return [line];
  const values: ByteText[] = [];
  let value = "";
  let quoted = false;
  for (const byte of line) {
    if (byte === '"') quoted = !quoted;
    else if (byte === " " && !quoted) {
      values.push(value);
      value = "";
    } else value += byte;
  }
  values.push(value);
  return values;
}
