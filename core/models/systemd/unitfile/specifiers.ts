import { type UnitName, unescapeName } from "./names.js";

/** The values of specifiers that don't depend on the unit's name. */
export interface SpecifierContext {
  readonly hostname: string;
  readonly machineId: string;
  readonly bootId: string;
}

/**
 * Replaces the specifiers of systemd.unit(5) in one pass. A `%` before anything but a letter or a
 * digit is kept, as in systemd. So are specifiers that this model has no value for, such as the
 * kernel release (`%v`) and the fields of os-release.
 *
 * @returns null if the text has an unknown specifier, which systemd refuses
 */
export function expandSpecifiers(
  text: string,
  unit: UnitName,
  context: SpecifierContext,
): string | null {
  if (!text.includes("%")) return text;
  if (unknownSpecifier(text) !== null) return null;
  return text.replace(
    /%(.?)/gs,
    (match, letter: string) => specifier(letter, unit, context) ?? match,
  );
}

/** The first unknown specifier in a text, such as `%z`, or null. */
export function unknownSpecifier(text: string): string | null {
  for (const [match, letter = ""] of text.matchAll(/%(.?)/gs)) {
    if (/[A-Za-z0-9]/.test(letter) && !KNOWN.includes(letter)) return match;
  }
  return null;
}

/** The specifiers of systemd 252. `%c`, `%r` and `%R` are obsolete but accepted. */
const KNOWN = "aAbBcCdEfgGhHiIjJlLmMnNopPqrRsStTuUvVwWyY";

const FIXED: Readonly<Record<string, string>> = {
  "%": "%",
  a: "x86-64",
  t: "/run",
  S: "/var/lib",
  C: "/var/cache",
  L: "/var/log",
  E: "/etc",
  T: "/tmp",
  V: "/var/tmp",
  u: "root",
  U: "0",
  g: "root",
  G: "0",
  h: "/root",
  s: "/bin/sh",
};

function specifier(letter: string, unit: UnitName, context: SpecifierContext): string | null {
  switch (letter) {
    case "n":
      return unit.name;
    case "N":
      return unit.name.slice(0, unit.name.lastIndexOf("."));
    case "p":
      return unit.prefix;
    case "P":
      return unescapeName(unit.prefix);
    case "i":
      return unit.instance ?? "";
    case "I":
      return unescapeName(unit.instance ?? "");
    case "f":
      return `/${unescapeName(unit.instance ?? unit.prefix).replace(/^\/+/, "")}`;
    case "j":
      return unit.prefix.slice(unit.prefix.lastIndexOf("-") + 1);
    case "J":
      return unescapeName(unit.prefix.slice(unit.prefix.lastIndexOf("-") + 1));
    case "d":
      return `/run/credentials/${unit.name}`;
    case "H":
      return context.hostname;
    case "l":
      return context.hostname.split(".", 1)[0] ?? "";
    case "m":
      return context.machineId;
    case "b":
      return context.bootId;
    default:
      return FIXED[letter] ?? null;
  }
}
