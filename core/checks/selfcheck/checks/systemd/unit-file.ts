import { type Micros, SECOND } from "../../../../kernel/index.js";

/**
 * What a unit's files say, read without systemd's own code, so that a mistake there doesn't mislead the
 * checks. Only settings that the checks need are read.
 */
export interface UnitSettings {
  /** Names in each kind of dependency, as written: `Requires`, `After` and so on. */
  readonly names: ReadonlyMap<string, readonly string[]>;
  /** The last value of each other setting. */
  readonly values: ReadonlyMap<string, string>;
  /** Number of commands by setting: `ExecStartPre`, `ExecStop` and so on. */
  readonly commands: ReadonlyMap<string, number>;
  /** The triggers of a timer: settings and values, in order. */
  readonly triggers: readonly (readonly [setting: string, value: string])[];
}

const LISTS: ReadonlySet<string> = new Set([
  "Requires",
  "Requisite",
  "Wants",
  "BindsTo",
  "PartOf",
  "Upholds",
  "Conflicts",
  "Before",
  "After",
  "OnFailure",
  "OnSuccess",
  "PropagatesReloadTo",
  "PropagatesStopTo",
]);

const TRIGGERS = /^On(Active|Boot|Startup|UnitActive|UnitInactive)Sec$|^OnCalendar$/;

const known = new Map<string, UnitSettings>();
const KNOWN_MAX = 10_000;

/** Reads a unit's file and its drop-ins, in order. */
export function readSettings(unit: string, texts: readonly string[]): UnitSettings {
  const key = [unit, ...texts].join("\0");
  let settings = known.get(key);
  if (settings === undefined) {
    settings = parseSettings(unit, texts);
    if (known.size >= KNOWN_MAX) known.clear();
    known.set(key, settings);
  }
  return settings;
}

function parseSettings(unit: string, texts: readonly string[]): UnitSettings {
  const names = new Map<string, string[]>();
  const values = new Map<string, string>();
  const commands = new Map<string, number>();
  const triggers: [string, string][] = [];
  for (const [key, value] of texts.flatMap(assignments)) {
    if (LISTS.has(key)) {
      const list = names.get(key) ?? [];
      for (const name of value.split(/\s+/)) if (name !== "") list.push(specified(name, unit));
      names.set(key, list);
    } else if (key.startsWith("Exec")) {
      commands.set(key, value === "" ? 0 : (commands.get(key) ?? 0) + 1);
    } else if (TRIGGERS.test(key)) {
      if (value === "") triggers.length = 0;
      else triggers.push([key, value]);
    } else values.set(key, value);
  }
  return { names, values, commands, triggers };
}

/** The assignments of a file, without those of [Install] and of sections that systemd ignores. */
function assignments(text: string): [key: string, value: string][] {
  const found: [string, string][] = [];
  let section = "";
  for (const line of text.replace(/\\\n/g, " ").split("\n")) {
    const trimmed = line.trim();
    if (trimmed === "" || trimmed.startsWith("#") || trimmed.startsWith(";")) continue;
    if (trimmed.startsWith("[")) section = trimmed;
    const equals = trimmed.indexOf("=");
    if (equals < 1 || section === "[Install]" || section.startsWith("[X-")) continue;
    found.push([trimmed.slice(0, equals).trim(), trimmed.slice(equals + 1).trim()]);
  }
  return found;
}

function specified(text: string, unit: string): string {
  const stem = unit.slice(0, unit.lastIndexOf("."));
  const at = stem.indexOf("@");
  const [prefix, instance] = at < 0 ? [stem, ""] : [stem.slice(0, at), stem.slice(at + 1)];
  return text
    .replaceAll("%n", unit)
    .replaceAll("%N", stem)
    .replaceAll("%p", prefix)
    .replaceAll("%i", instance);
}

const UNITS: Readonly<Record<string, number>> = {
  us: 1,
  ms: 1_000,
  "": SECOND,
  s: SECOND,
  sec: SECOND,
  m: 60 * SECOND,
  min: 60 * SECOND,
  h: 3_600 * SECOND,
  hr: 3_600 * SECOND,
  d: 86_400 * SECOND,
};

/** A time span of systemd.time(7) in µs, or null if this reader doesn't know its form. */
export function timeSpan(text: string): Micros | null {
  if (text === "infinity") return Number.POSITIVE_INFINITY;
  let total = 0;
  const rest = text.replace(/(\d+)\s*([a-z]*)\s*/g, (_all, digits: string, unit: string) => {
    total += Number(digits) * (UNITS[unit] ?? Number.NaN);
    return "";
  });
  return rest === "" && text !== "" && !Number.isNaN(total) ? total : null;
}

/** Whether a boolean setting is on. */
export const isYes = (text: string | undefined): boolean =>
  text !== undefined && /^(1|yes|y|true|t|on)$/i.test(text);
