/** The files that `include` and `extends` name. Compose merges them, but its output does not say where each service comes from. */

import { existsSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import type { Diagnostic } from "../../core/kernel/index.js";
import { type Path, readText, SourceDocument } from "../../sim/scenario/index.js";
import { withoutUrlSecrets } from "../../sim/secrets/index.js";
import { contentOf } from "./yaml.js";

export interface Source {
  readonly document: SourceDocument;
  readonly content: unknown;
}

/** A file of the project, or one that it includes. */
export interface Part extends Source {
  /** Absolute. Its relative paths begin there. */
  readonly folder: string;
  /** The files with the variables of an included project, from the working directory. An earlier one wins. */
  readonly dotenvs: readonly string[];
}

/** The keys that one file gives to a service, a secret or a config. */
export interface Definition {
  readonly keys: unknown;
  readonly folder: string;
}

export function sourceOf(text: string, path: string): Source {
  const document = new SourceDocument(text, path);
  return { document, content: contentOf(document) };
}

const listOf = (value: unknown): unknown[] => [value ?? []].flat();

/** Compose refuses a cycle, so we only have to end. */
const DEPTH_MAX = 10;

/** Follows the references of a project's files. */
export class Parts {
  /** Each file follows those that it includes. */
  readonly all: Part[] = [];
  readonly problems: Diagnostic[] = [];
  /** Whether a file has `include` or `extends`. */
  hasReferences = false;
  readonly #read = new Map<string, Source | undefined>();
  /** By service, what it extends. The nearest comes first. */
  readonly #bases = new Map<string, Definition[]>();

  /** @param folder - of the first file */
  constructor(sources: readonly Source[], folder: string) {
    for (const source of sources) this.#add({ ...source, folder, dotenvs: [] }, 0);
  }

  /** The file that first defines the service, secret or config in which a path lies. */
  partOf([section = "", name = ""]: Path): Part | undefined {
    return this.all.find(({ content }) => Object.hasOwn(Object(Object(content)[section]), name));
  }

  /** Those that win come first. */
  definitionsOf(section: string, name: string): Definition[] {
    const own = this.all.map(({ content, folder }) => ({
      keys: Object(content)[section]?.[name],
      folder,
    }));
    return [...own.reverse(), ...((section === "services" && this.#bases.get(name)) || [])];
  }

  #add(part: Part, depth: number): void {
    const { include, services } = Object(part.content);
    this.hasReferences ||= include !== undefined;
    for (const entry of depth < DEPTH_MAX ? listOf(include) : [])
      this.#include(part, typeof entry === "string" ? { path: entry } : entry, depth);
    this.all.push(part);
    for (const [name, keys] of Object.entries(Object(services))) {
      const bases = this.#basesOf(part, { keys, folder: part.folder }, name, 0);
      this.#bases.set(name, [...bases, ...(this.#bases.get(name) ?? [])]);
    }
  }

  #include(outer: Part, entry: unknown, depth: number): void {
    const { path, project_directory: directory, env_file: files } = Object(entry);
    const located = (given: unknown): string => resolve(outer.folder, String(given));
    const folder = directory ? located(directory) : dirname(located(listOf(path)[0]));
    const own = files ? listOf(files).map(located) : [join(folder, ".env")].filter(existsSync);
    const dotenvs = [...outer.dotenvs, ...own.reverse().map((each) => relative(".", each))];
    for (const given of listOf(path)) {
      const source = this.#open(outer, ["include"], String(given), outer.folder);
      if (source !== undefined) this.#add({ ...source, folder, dotenvs }, depth + 1);
    }
  }

  #basesOf(
    source: Source,
    { keys, folder }: Definition,
    name: string,
    depth: number,
  ): Definition[] {
    const given = Object(keys).extends;
    if (given == null || depth >= DEPTH_MAX) return [];
    this.hasReferences = true;
    const { service, file } = typeof given === "string" ? { service: given, file: null } : given;
    const place = ["services", name, "extends"];
    const other = file ? this.#open(source, place, String(file), folder) : source;
    if (other === undefined) return [];
    const base = {
      keys: Object(other.content).services?.[service],
      folder: file ? dirname(resolve(folder, String(file))) : folder,
    };
    return [base, ...this.#basesOf(other, base, service, depth + 1)];
  }

  /** It refuses all but local files, because Compose would download the others. */
  #open({ document }: Source, place: Path, given: string, folder: string): Source | undefined {
    const path = relative(".", resolve(folder, given));
    if (this.#read.has(path)) return this.#read.get(path);
    const text = readText(path, "a Compose file");
    const source = text.ok ? sourceOf(text.value, path) : undefined;
    this.#read.set(path, source);
    if (source !== undefined) this.problems.push(...source.document.problems);
    else
      this.problems.push({
        code: "E_PROGRAM",
        severity: "error",
        position: document.position(place, "value"),
        // A URL may have a password.
        found: `no file ${withoutUrlSecrets(given)}`,
        expected: "the path of a Compose file on this machine, without variables",
        advice: "Correct it, or check the output of: docker compose config --no-interpolate",
      });
    return source;
  }
}
