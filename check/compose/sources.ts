import { dirname, isAbsolute, join, relative, resolve } from "node:path";
import type { Diagnostic, Position } from "../../core/kernel/index.js";
import { type Path, readText } from "../../sim/scenario/index.js";
import { merge } from "./overrides.js";
import { Parts, sourceOf } from "./parts.js";

/** How many keys of a path a content has. */
function depthIn(content: unknown, [key, ...rest]: Path): number {
  if (key === undefined || !Object.hasOwn(Object(content), key)) return 0;
  return 1 + depthIn(Object(content)[key], rest);
}

/** The maps of Compose's output that have a path of this machine, each with the place of that path. */
function pathsIn(content: unknown): { entry: Record<string, unknown>; place: Path }[] {
  const entriesOf = (value: unknown) => Object.entries<Record<string, unknown>>(Object(value));
  const ofServices = entriesOf(Object(content).services).flatMap(([name, keys]) =>
    Object.entries({ volumes: "source", env_file: "path" }).flatMap(([list, key]) =>
      entriesOf(Object(keys)[list]).map(([i, entry]) => ({
        entry,
        place: ["services", name, list, i, key],
      })),
    ),
  );
  const ofGrants = ["secrets", "configs"].flatMap((section) =>
    entriesOf(Object(content)[section]).map(([name, entry]) => ({
      entry,
      place: [section, name, "file"],
    })),
  );
  return [...ofServices, ...ofGrants];
}

/** The `environment` of a service, in either syntax. A name without a value has null. */
function variablesIn(keys: unknown): [name: string, value: unknown][] {
  const { environment } = Object(keys);
  if (!Array.isArray(environment)) return Object.entries(Object(environment));
  return environment.map((item) => {
    const [name = "", value = null] = String(item).split(/=(.*)/s, 2);
    return [name, value];
  });
}

/** A Compose file with its overrides and the files that they name: their merged content, and the place where each key is written. */
export class Sources {
  /** Before interpolation; undefined if there are problems. */
  readonly content: unknown;
  readonly problems: Diagnostic[] = [];
  readonly isMerged: boolean;
  readonly parts: Parts;
  readonly #folder: string;
  /** By their places, the paths that begin with a variable in a file of another folder. */
  readonly #foreign = new Map<string, { readonly folder: string; readonly mayBeName: boolean }>();

  constructor(text: string, path: string, overrides: readonly string[]) {
    const first = sourceOf(text, path);
    const sources = [first];
    for (const override of overrides) {
      const read = readText(override, "a Compose file");
      if (read.ok) sources.push(sourceOf(read.value, override));
      else this.problems.push(...read.diagnostics);
    }
    this.#folder = resolve(dirname(path));
    this.parts = new Parts(sources, this.#folder);
    this.isMerged = sources.length > 1 || this.parts.hasReferences;
    this.problems.push(...sources.flatMap(({ document }) => document.problems));
    this.problems.push(...this.parts.problems);
    if (this.problems.length > 0) return;
    this.content = this.isMerged ? this.#merged([path, ...overrides]) : first.content;
  }

  /** In the last file that has most of the path. A merge reorders lists, so their items are then not told apart. */
  position(path: Path, at: "value" | "key"): Position {
    const index = this.isMerged ? path.findIndex((key) => typeof key === "number") : -1;
    const keys = index === -1 ? path : path.slice(0, index);
    const best = this.parts.all.reduce((found, source) =>
      depthIn(source.content, keys) >= depthIn(found.content, keys) ? source : found,
    );
    return best.document.position(keys, at);
  }

  /** Lets a relative path that a variable has given begin at the first file's folder. Any other text stays as it is. */
  anchored(place: Path, text: string): string {
    const { folder, mayBeName } = this.#foreign.get(place.join("/")) ?? {};
    if (folder === undefined || isAbsolute(text) || text.startsWith("~")) return text;
    return mayBeName && !text.startsWith(".") ? text : `./${join(folder, text)}`;
  }

  #merged(paths: readonly string[]): unknown {
    const merged = merge(paths, this.parts.hasReferences);
    if (merged.ok) {
      const { document, content } = sourceOf(merged.text, "the output of docker compose config");
      this.problems.push(...document.problems);
      for (const { entry, place } of pathsIn(content)) this.#noteForeign(Object(entry), place);
      for (const [name, keys] of Object.entries(Object(Object(content).services)))
        this.#restoreBareNames(name, Object(keys));
      return content;
    }
    const { ok: _, ...problem } = merged;
    const position = this.position([], "value");
    this.problems.push({ code: "E_PROGRAM", severity: "error", position, ...problem });
    return undefined;
  }

  /** In an included file, Compose gives `environment: [PIN]` its value from `.env`. That secret would then count as plain text. */
  #restoreBareNames(service: string, keys: Record<string, unknown>): void {
    const written = this.parts
      .definitionsOf("services", service)
      .flatMap((definition) => variablesIn(definition.keys));
    const isBare = (name: string): boolean => written.find(([each]) => each === name)?.[1] === null;
    const merged = variablesIn(keys);
    if (merged.some(([name, value]) => value !== null && isBare(name)))
      keys.environment = Object.fromEntries(
        merged.map(([name, value]) => [name, isBare(name) ? null : value]),
      );
  }

  /** Without the variables, Compose takes `${DATA}` for the name of a volume, or else for a relative path. Either may be wrong. */
  #noteForeign(entry: Record<string, unknown>, place: Path): void {
    const key = String(place.at(-1));
    const text = String(entry[key]);
    for (const definition of this.parts.definitionsOf(String(place[0]), String(place[1]))) {
      const folder = relative(this.#folder, definition.folder);
      const written = text.startsWith(`${folder}/$`) ? text.slice(folder.length + 1) : text;
      const isWrittenHere = JSON.stringify(definition.keys)?.includes(`"${written}`);
      if (!written.startsWith("$") || !isWrittenHere) continue;
      entry[key] = written;
      if (folder !== "")
        this.#foreign.set(place.join("/"), { folder, mayBeName: entry.type === "volume" });
      return;
    }
  }
}
