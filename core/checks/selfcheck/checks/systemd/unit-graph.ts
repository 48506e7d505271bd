import type { SystemdState } from "../../../../models/systemd/index.js";
import { isYes, readSettings, type UnitSettings } from "./unit-file.js";

/** Directories of unit files, as systemd.unit(5) orders them. */
const DIRECTORIES = ["/etc/systemd/system", "/run/systemd/system", "/usr/lib/systemd/system"];

const EMPTY: UnitSettings = {
  names: new Map(),
  values: new Map(),
  commands: new Map(),
  triggers: [],
};

/**
 * The dependencies between the loaded units of a host, from their files and from the links in `.wants/` and
 * `.requires/`. Implicit and default dependencies are left out, except the order of targets and timers.
 */
export class UnitGraph {
  #settings = new Map<string, UnitSettings>();
  /** Units without a file, as long as the host has the same number of files and links. */
  readonly #fileless = new Set<string>();
  #fileCount = 0;
  /** The links as they were when systemd last read all files. */
  #links: ReadonlyMap<string, readonly string[]> | null = null;
  /** Null until it is asked for, because few hosts have units that need it. */
  #dependents: ReadonlyMap<string, ReadonlyMap<string, ReadonlySet<string>>> | null = null;
  #size = -1;

  /** The files are read again: systemd has started, or reloaded its units. */
  forget(): void {
    this.#settings = new Map();
    this.#fileless.clear();
    this.#links = null;
    this.#size = -1;
  }

  /** Reads the files of units that were loaded since the last call, before the files change. */
  refresh(systemd: SystemdState): void {
    if (this.#size === systemd.units.size) return;
    this.#size = systemd.units.size;
    this.#dependents = null;
    this.#links ??= linksByFolder(systemd);
    for (const { name, load } of systemd.units.values()) {
      if (load === "loaded") this.settings(systemd, name);
    }
  }

  settings(systemd: SystemdState, unit: string): UnitSettings {
    const known = this.#settings.get(unit);
    if (known !== undefined) return known;
    const fileCount = systemd.files.size + systemd.links.size;
    if (fileCount !== this.#fileCount) this.#fileless.clear();
    this.#fileCount = fileCount;
    if (this.#fileless.has(unit)) return EMPTY;
    const texts = textsOf(systemd, unit);
    if (texts.length === 0) {
      this.#fileless.add(unit);
      return EMPTY;
    }
    const settings = readSettings(unit, texts);
    this.#settings.set(unit, settings);
    return settings;
  }

  /** The loaded units that this one names in a setting, such as `Requires`. */
  named(systemd: SystemdState, unit: string, kind: string): readonly string[] {
    const names = this.settings(systemd, unit).names.get(kind) ?? [];
    const linked = kind === "Wants" || kind === "Requires" ? this.#linked(systemd, unit, kind) : [];
    if (names.length + linked.length === 0) return names;
    return [...new Set([...names, ...linked].map((name) => canonical(systemd, name)))].filter(
      (name) => name !== unit && systemd.units.get(name)?.load === "loaded",
    );
  }

  /** The loaded units that name this one in a setting. */
  naming(systemd: SystemdState, unit: string, kind: string): Iterable<string> {
    this.refresh(systemd);
    this.#dependents ??= this.#findDependents(systemd);
    return this.#dependents.get(kind)?.get(unit) ?? [];
  }

  /** Whether a unit is ordered after another one. */
  isAfter(systemd: SystemdState, unit: string, other: string): boolean {
    if (this.named(systemd, unit, "After").includes(other)) return true;
    if (this.named(systemd, other, "Before").includes(unit)) return true;
    if (!unit.endsWith(".target") || this.named(systemd, unit, "Before").includes(other))
      return false;
    // A target comes after what it pulls in.
    const pulls = ["Requires", "Wants", "BindsTo"];
    const isPlain = (name: string) => {
      const value = this.settings(systemd, name).values.get("DefaultDependencies");
      return value === undefined || isYes(value);
    };
    return (
      isPlain(unit) &&
      isPlain(other) &&
      pulls.some((kind) => this.named(systemd, unit, kind).includes(other))
    );
  }

  #linked(systemd: SystemdState, unit: string, kind: string): readonly string[] {
    this.#links ??= linksByFolder(systemd);
    return this.#links.get(`${unit}.${kind.toLowerCase()}`) ?? [];
  }

  #findDependents(systemd: SystemdState): Map<string, Map<string, Set<string>>> {
    const dependents = new Map<string, Map<string, Set<string>>>();
    for (const { name, load } of systemd.units.values()) {
      if (load !== "loaded") continue;
      const kinds = new Set([...this.settings(systemd, name).names.keys(), "Wants", "Requires"]);
      for (const kind of kinds) {
        for (const other of this.named(systemd, name, kind)) {
          const byUnit = dependents.get(kind) ?? new Map<string, Set<string>>();
          dependents.set(kind, byUnit);
          byUnit.set(other, (byUnit.get(other) ?? new Set()).add(name));
        }
      }
    }
    return dependents;
  }
}

/** The names in `.wants/` and `.requires/` folders, by the last part of the folder's path. */
function linksByFolder({ links }: SystemdState): Map<string, string[]> {
  const found = new Map<string, string[]>();
  for (const [path, target] of links) {
    const [name = "", folder = ""] = path.split("/").reverse();
    if (!/\.(wants|requires)$/.test(folder) || target === "/dev/null") continue;
    const names = found.get(folder) ?? [];
    names.push(name);
    found.set(folder, names);
  }
  return found;
}

/** The texts of a unit's file and of its drop-ins. */
function textsOf({ files, links }: SystemdState, unit: string): string[] {
  const template = unit.replace(/@[^@]+(\.[a-z]+)$/, "@$1");
  const names = template === unit ? [unit] : [unit, template];
  const texts: string[] = [];
  for (const path of names.flatMap((name) => DIRECTORIES.map((folder) => `${folder}/${name}`))) {
    const text = files.get(links.get(path) ?? path);
    if (text === undefined) continue;
    texts.push(text);
    break;
  }
  const dropIns = new Map<string, string>();
  for (const [path, text] of files) {
    if (!path.endsWith(".conf")) continue;
    const [file = "", folder = "", ...above] = path.split("/").reverse();
    if (!names.some((name) => folder === `${name}.d`)) continue;
    const directory = above.reverse().join("/");
    if (DIRECTORIES.includes(directory)) dropIns.set(file, text);
  }
  for (const file of [...dropIns.keys()].sort()) texts.push(dropIns.get(file) ?? "");
  return texts;
}

/** The name that a unit has itself; links give it others. */
function canonical({ links }: SystemdState, name: string): string {
  for (const folder of DIRECTORIES) {
    const target = links.get(`${folder}/${name}`);
    if (target === undefined) continue;
    const slash = target.lastIndexOf("/");
    return DIRECTORIES.includes(target.slice(0, slash)) ? target.slice(slash + 1) : name;
  }
  return name;
}
