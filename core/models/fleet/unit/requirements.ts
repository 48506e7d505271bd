import { type ByteText, fields, fromBytes, quote, toBytes } from "../../../text/go/index.js";
import { globMatches } from "./glob.js";
import { type Section, type UnitFile, unitContents } from "./unit-file.js";
import { lexUnitFile } from "./unit-lexer.js";
import { unitNameInfo } from "./unit-name.js";

/**
 * The requirements in a unit's `[X-Fleet]` section, with specifiers replaced. Source: job/job.go.
 */
export interface Requirements {
  /** A machine ID in full, or its first eight characters. No machine matches "". */
  readonly requiredTarget: string | null;
  /** A machine must have one of the values for every key. Keys and values are sorted. */
  readonly metadata: readonly MetadataRequirement[];
  /** Units that must be on the same machine. */
  readonly peers: readonly string[];
  /** Globs of units that must not be on the same machine. */
  readonly conflicts: readonly string[];
  /** Globs of units that this one replaces. */
  readonly replaces: readonly string[];
  /** The unit runs on every matching machine and isn't scheduled. */
  readonly global: boolean;
}

/** Accepted values of one metadata key. */
export interface MetadataRequirement {
  readonly key: string;
  readonly values: readonly string[];
}

const KNOWN = [
  "MachineID",
  "X-ConditionMachineID",
  "X-ConditionMachineBootID",
  "MachineOf",
  "X-ConditionMachineOf",
  "MachineMetadata",
  "X-ConditionMachineMetadata",
  "Conflicts",
  "X-Conflicts",
  "Replaces",
  "Global",
];

/**
 * The requirements of a unit file for a unit name, which the specifiers depend on.
 *
 * @param valuesPart - split the values of all options that name units at blanks; see `FleetFixes`
 */
export function requirements(name: string, unit: UnitFile, valuesPart = false): Requirements {
  const parts = (texts: readonly ByteText[]): string[] =>
    (valuesPart ? texts.flatMap(fields) : texts).map(fromBytes);
  const section = unitContents(unit)["X-Fleet"] ?? {};
  const values = (key: string): readonly ByteText[] =>
    (section[key] ?? []).map((value) => replaceSpecifiers(value, name));
  const required = [
    ...values("MachineID").slice(0, 1),
    ...values("X-ConditionMachineID").slice(0, 1),
    ...values("X-ConditionMachineBootID").slice(0, 1),
  ];
  return {
    requiredTarget: required[0] === undefined ? null : fromBytes(required[0]),
    metadata: metadataRequirements([
      ...values("X-ConditionMachineMetadata"),
      ...values("MachineMetadata"),
    ]),
    peers: parts([...values("X-ConditionMachineOf"), ...values("MachineOf")]),
    conflicts: [...values("X-Conflicts"), ...values("Conflicts")].flatMap(fields).map(fromBytes),
    replaces: parts(values("Replaces")),
    global: isTruthy(values("Global").at(-1) ?? ""),
  };
}

/** Whether a unit file is global. Null if a specifier makes that depend on the unit's name. */
export function isGlobalUnit(unit: UnitFile): boolean | null {
  const value = (unitContents(unit)["X-Fleet"]?.Global ?? []).at(-1) ?? "";
  return value.includes("%") ? null : isTruthy(value);
}

function isTruthy(value: ByteText): boolean {
  switch (value.toLowerCase()) {
    case "true":
    case "yes":
    case "1":
    case "on":
    case "t":
      return true;
    default:
      return false;
  }
}

/** Parses `k=v` values by key. fleet silently ignores anything else. */
function metadataRequirements(values: readonly ByteText[]): MetadataRequirement[] {
  const byKey = new Map<string, Set<string>>();
  for (const pair of values) {
    const parts = pair.split("=");
    const [key, value] = parts;
    if (parts.length !== 2 || !key || !value) continue;
    const alternatives = byKey.get(fromBytes(key)) ?? new Set();
    alternatives.add(fromBytes(value));
    byKey.set(fromBytes(key), alternatives);
  }
  return [...byKey]
    .map(([key, alternatives]) => ({ key, values: [...alternatives].sort() }))
    .sort((left, right) => (left.key < right.key ? -1 : 1));
}

/**
 * Replaces `%n`, `%N`, `%p` and `%i` one after the other in the whole text, so that an inserted
 * text can be replaced again. If the name has no dot, nothing is replaced.
 */
function replaceSpecifiers(value: ByteText, name: string): ByteText {
  if (!value.includes("%")) return value;
  const info = unitNameInfo(name);
  if (info === null) return value;
  return value
    .replaceAll("%n", () => toBytes(info.fullName))
    .replaceAll("%N", () => toBytes(info.name))
    .replaceAll("%p", () => toBytes(info.prefix))
    .replaceAll("%i", () => toBytes(info.instance));
}

/** Unknown keys, as fleetctl's warnings in file order. The server accepts them. */
export function unknownRequirements(unit: UnitFile): string[] {
  return Object.keys(unitContents(unit)["X-Fleet"] ?? ({} satisfies Section))
    .filter((key) => !KNOWN.includes(key))
    .map((key) => `unrecognized requirement in [X-Fleet] section: ${quote(key)}`);
}

/**
 * The errors of fleet's API for the options of a new unit. If several pairs are invalid, Go's map
 * order decides which one is reported, so all messages are returned, up to one thousand. Empty if
 * the options are accepted.
 */
export function validateOptions(unit: UnitFile): string[] {
  const readBack = lexUnitFile(unit.serialized);
  if (!readBack.ok) return [readBack.error];
  // The unit has no name here, so specifiers are not replaced.
  const { peers, conflicts, replaces, requiredTarget, global } = requirements("", unit);
  const conflicting = offending(peers, conflicts, "conflict");
  if (conflicting.length > 0) return conflicting;
  const replacing = offending(peers, replaces, "replace");
  if (replacing.length > 0) return replacing;
  const pinned = requiredTarget !== null;
  const exclusions: [boolean, string][] = [
    [pinned && peers.length > 0, "MachineID cannot be used with Peers"],
    [pinned && conflicts.length > 0, "MachineID cannot be used with Conflicts"],
    [pinned && global, "MachineID cannot be used with Global"],
    [pinned && replaces.length > 0, "MachineID cannot be used with Replaces"],
    [global && peers.length > 0, "Global cannot be used with Peers"],
    [global && replaces.length > 0, "Global cannot be used with Replaces"],
    [conflicts.length > 0 && replaces.length > 0, "Conflicts cannot be used with Replaces"],
  ];
  return exclusions
    .filter(([applies]) => applies)
    .slice(0, 1)
    .map(([, text]) => text);
}

/** Limit of reported pairs. Two lists of a megabyte would have billions. */
const OFFENDING_MAX = 1_000;

/**
 * One message for each peer that a glob matches. Both lists may be as long as the file and contain
 * duplicates.
 */
function offending(peers: readonly string[], globs: readonly string[], what: string): string[] {
  const names = new Set(peers.map(toBytes));
  const errors: string[] = [];
  for (const glob of new Set(globs.map(toBytes))) {
    const candidates = isPlain(glob) ? [glob].filter((name) => names.has(name)) : names;
    for (const name of candidates) {
      if (errors.length >= OFFENDING_MAX) return errors;
      if (!globMatches(glob, name)) continue;
      errors.push(`unresolvable requirements: peer ${quote(name)} matches ${what} ${quote(glob)}`);
    }
  }
  return errors;
}

/** Whether a glob matches only itself. */
const isPlain = (glob: ByteText): boolean => !/[*?[\\]/.test(glob);
