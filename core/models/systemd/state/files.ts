import { globMatches } from "../../../kernel/index.js";
import { parseUnitName, templateOf, type UnitName, type UnitType } from "../unitfile/index.js";
import type { SystemdState } from "./state.js";

/** Directories of unit files. Earlier ones take precedence. */
export const UNIT_DIRECTORIES = [
  "/etc/systemd/system",
  "/run/systemd/system",
  "/usr/lib/systemd/system",
] as const;

/** The files found for a unit. */
export interface UnitFiles {
  readonly load: "loaded" | "not-found" | "masked";
  /** Path of the main file, or "" if there is none. */
  readonly fragment: string;
  /** The main file and its drop-ins, in the order in which they are read. */
  readonly paths: readonly string[];
  /** Units added by links in `.wants/` and `.requires/`. */
  readonly wants: readonly string[];
  readonly requires: readonly string[];
}

/** Follows symbolic links. Returns null if nothing is there, and `/dev/null` for a mask. */
export function resolvePath(state: SystemdState, path: string): string | null {
  let at = path;
  for (let hops = 0; hops < 16; hops++) {
    if (at === "/dev/null") return at;
    const target = state.links.get(at);
    if (target === undefined) return state.files.has(at) ? at : null;
    at = target;
  }
  return null;
}

/** The end of a chain of links, even if nothing is there. */
export function lastLink(state: SystemdState, path: string): string {
  let at = path;
  for (let hops = 0; hops < 16; hops++) {
    const target = state.links.get(at);
    if (target === undefined) break;
    at = target;
  }
  return at;
}

const MAY_ALIAS: ReadonlySet<UnitType> = new Set([
  "service",
  "socket",
  "target",
  "device",
  "timer",
  "path",
]);

/**
 * Why a name cannot be an alias of a unit: it is the unit's own name (`self`), or it has another
 * type or instance (`other`). Null if it can be one (unit_validate_alias_symlink_or_warn).
 */
export function aliasFault(alias: string, unit: UnitName): "self" | "other" | null {
  if (alias === unit.name) return "self";
  const name = parseUnitName(alias);
  if (name === null || name.type !== unit.type || !MAY_ALIAS.has(unit.type)) return "other";
  if (unit.instance === null || name.instance === null) {
    return unit.instance === name.instance ? null : "other";
  }
  return unit.instance === "" || unit.instance === name.instance ? null : "other";
}

/** The primary name of a unit. Links between unit files give one unit several names. */
export function canonicalName(state: SystemdState, given: string): string {
  let name = given;
  for (let hops = 0; hops < 16; hops++) {
    const next = aliased(state, name);
    if (next === null) break;
    name = next;
  }
  return name;
}

/** The unit that a name is an alias of, or null. */
function aliased(state: SystemdState, alias: string): string | null {
  if (state.links.size === 0) return null;
  const parsed = parseUnitName(alias);
  if (parsed === null) return null;
  const template = templateOf(parsed);
  for (const name of template === null ? [alias] : [alias, template]) {
    for (const directory of UNIT_DIRECTORIES) {
      const path = `${directory}/${name}`;
      if (state.files.has(path)) return null;
      const target = state.links.get(path);
      if (target === undefined) continue;
      const slash = target.lastIndexOf("/");
      // A link to a file elsewhere is a unit of its own; a link to nothing masks the unit.
      if (!UNIT_DIRECTORIES.some((folder) => folder === target.slice(0, slash))) return null;
      const unit = parseUnitName(target.slice(slash + 1));
      if (unit === null || aliasFault(name, unit) !== null) return null;
      const instance = parsed.instance ?? "";
      return unit.instance === "" && instance !== ""
        ? `${unit.prefix}@${instance}.${unit.type}`
        : unit.name;
    }
  }
  return null;
}

/** Entries of each directory below a unit directory, such as `/etc/systemd/system/a.service.d`. */
export type Folders = ReadonlyMap<string, readonly string[]>;

/** Lists the directories once, for use with many units. */
export function listFolders(state: SystemdState): Folders {
  const folders = new Map<string, string[]>();
  const add = (path: string) => {
    const slash = path.lastIndexOf("/");
    const folder = path.slice(0, slash);
    const names = folders.get(folder);
    if (names === undefined) folders.set(folder, [path.slice(slash + 1)]);
    else names.push(path.slice(slash + 1));
  };
  for (const path of state.files.keys()) add(path);
  for (const path of state.links.keys()) add(path);
  return folders;
}

/** Whether the unit or its template has a file or a mask. */
export function hasFragment(state: SystemdState, name: UnitName): boolean {
  const template = templateOf(name);
  return findFragment(state, template === null ? [name.name] : [name.name, template]) !== null;
}

/** Finds the files of a unit (shared/unit-file.c, shared/dropin.c). */
export function findUnitFiles(
  state: SystemdState,
  name: UnitName,
  folders: Folders = listFolders(state),
): UnitFiles {
  const names = [name.name];
  const template = templateOf(name);
  if (template !== null) names.push(template);
  const found = findFragment(state, names);
  const wants = linksIn(state, folders, names, ".wants");
  const requires = linksIn(state, folders, names, ".requires");
  const dropIns = findDropIns(state, folders, name, names);
  // Drop-ins and dependency links apply even if the main file is masked.
  if (found === "masked") return { load: "masked", fragment: "", paths: dropIns, wants, requires };
  if (found === null && dropIns.length === 0 && wants.length + requires.length === 0) {
    return { load: "not-found", fragment: "", paths: [], wants, requires };
  }
  const fragment = found ?? "";
  return {
    // Drop-ins alone don't make a service, because it has no command to start.
    load: found === null ? "not-found" : "loaded",
    fragment,
    paths: fragment === "" ? dropIns : [fragment, ...dropIns],
    wants,
    requires,
  };
}

function findFragment(state: SystemdState, names: readonly string[]): string | "masked" | null {
  for (const name of names) {
    for (const directory of UNIT_DIRECTORIES) {
      const path = resolvePath(state, `${directory}/${name}`);
      if (path === null) continue;
      // An empty file masks the unit, like a link to /dev/null.
      if (path === "/dev/null" || state.files.get(path) === "") return "masked";
      return path;
    }
  }
  return null;
}

/**
 * Directories of drop-ins: `foo-bar.service` also reads `foo-.service.d`, and every service reads
 * `service.d`.
 */
function dropInFolders(name: UnitName, names: readonly string[]): string[] {
  const folders = names.map((candidate) => `${candidate}.d`);
  let stem = name.prefix;
  for (let dash = stem.lastIndexOf("-", stem.length - 2); dash > 0;) {
    stem = stem.slice(0, dash);
    folders.push(`${stem}-.${name.type}.d`);
    dash = stem.lastIndexOf("-", stem.length - 1);
  }
  return [...folders, `${name.type}.d`];
}

function findDropIns(
  state: SystemdState,
  folders: Folders,
  name: UnitName,
  names: readonly string[],
): string[] {
  const byFile = new Map<string, string | null>();
  for (const folder of dropInFolders(name, names)) {
    for (const directory of UNIT_DIRECTORIES) {
      for (const file of folders.get(`${directory}/${folder}`) ?? []) {
        if (!file.endsWith(".conf") || byFile.has(file)) continue;
        const target = resolvePath(state, `${directory}/${folder}/${file}`);
        byFile.set(file, target === "/dev/null" ? null : target);
      }
    }
  }
  return [...byFile.keys()].sort().flatMap((file) => byFile.get(file) ?? []);
}

function linksIn(
  state: SystemdState,
  folders: Folders,
  names: readonly string[],
  suffix: string,
): string[] {
  const units = new Set<string>();
  for (const name of names) {
    for (const directory of UNIT_DIRECTORIES) {
      const folder = `${directory}/${name}${suffix}`;
      for (const unit of folders.get(folder) ?? []) {
        const masked = state.links.get(`${folder}/${unit}`) === "/dev/null";
        if (parseUnitName(unit) !== null && !masked) units.add(unit);
      }
    }
  }
  return [...units].sort();
}

/** Files and links whose path begins with `prefix`, sorted by path. */
export function pathsUnder(state: SystemdState, prefix: string): string[] {
  const paths: string[] = [];
  for (const path of state.files.keys()) if (path.startsWith(prefix)) paths.push(path);
  for (const path of state.links.keys()) if (path.startsWith(prefix)) paths.push(path);
  return paths.sort();
}

/** Whether a path exists. A directory exists if it contains something. */
export function pathExists(state: SystemdState, path: string): boolean {
  return state.files.has(path) || state.links.has(path) || isDirectory(state, path);
}

/** Whether the path is a directory, which means that it contains something. */
export function isDirectory(state: SystemdState, path: string): boolean {
  const folder = path.endsWith("/") ? path : `${path}/`;
  for (const name of state.files.keys()) if (name.startsWith(folder)) return true;
  return false;
}

/** Whether a directory has entries other than hidden files. */
export function directoryHasEntries(state: SystemdState, path: string): boolean {
  const folder = path.endsWith("/") ? path : `${path}/`;
  for (const name of state.files.keys()) {
    if (name.startsWith(folder) && !name.startsWith(".", folder.length)) return true;
  }
  return false;
}

/** Whether any file matches a glob. Each part of the path is matched separately. */
export function pathMatches(state: SystemdState, glob: string): boolean {
  const parts = glob.split("/");
  for (const name of state.files.keys()) {
    const names = name.split("/");
    const same = (part: string, at: number) => globMatches(part, names[at] ?? "");
    if (names.length === parts.length && parts.every(same)) return true;
  }
  return false;
}
