import { statSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, isAbsolute, relative, resolve } from "node:path";
import type * as z from "zod";
import type { Parsed } from "../../../core/kernel/index.js";
import {
  type DotenvSpec,
  InterpolationError,
  interpolate,
  keepDotenv,
  loadedDotenv,
  type Path,
  readComposeDotenv,
  referenceTo,
  Secrets,
  SourceDocument,
} from "../../../sim/scenario/index.js";

type Variables = Readonly<Record<string, string>>;

/** How a Compose file is read. */
export interface ComposeOptions {
  /** By the name of an image or a service, a file of `docker save`, or an OCI archive or folder. Default: ask the local Docker or Podman. */
  readonly images?: Readonly<Record<string, string>> | undefined;
  /** Services that are left out. */
  readonly without?: readonly string[] | undefined;
  /** Variables for the file, which replace those of `.env`. Of the shell's it gets only `HOME` and `PWD`. */
  readonly environment?: Readonly<Record<string, string>> | undefined;
}

/** Only processes read these keys of a service, so they can have references in place of secrets. */
const CONCEALED = /^(?:environment|command|entrypoint|healthcheck\.test)\b/;
/** In these maps a key is a name, even if it begins with `x-`. */
const OF_NAMES: readonly unknown[] = [
  "services",
  "environment",
  "depends_on",
  "volumes",
  "secrets",
  "configs",
];

/** Applies YAML's merge key, drops extensions, and turns scalars into texts. */
function plain(value: unknown, parent?: string): unknown {
  if (value === null) return null;
  if (typeof value !== "object") return String(value);
  if (Array.isArray(value)) return value.map((item) => plain(item));
  const { "<<": bases = [], ...own } = value as Record<string, unknown>;
  return Object.fromEntries([
    ...[bases]
      .flat()
      .reverse()
      .flatMap((base) => Object.entries(plain(base, parent) ?? {})),
    ...Object.entries(own)
      .filter(([key]) => !key.startsWith("x-") || OF_NAMES.includes(parent))
      .map(([key, item]) => [key, plain(item, key)]),
  ]);
}

/** A Compose file with its variables, and the problems that were found in it. */
export class ComposeFile {
  readonly folder: string;
  /** Before interpolation; undefined if it is no YAML. */
  readonly content: unknown;
  readonly variables: Variables = {};
  /** The same, with references in place of the values of `.env`. */
  readonly references: Variables;
  readonly dotenvs: DotenvSpec[] = [];
  readonly #source: SourceDocument;
  readonly #warned = new Set<string>();

  constructor(
    text: string,
    path: string,
    readonly options: ComposeOptions,
  ) {
    this.folder = resolve(dirname(path));
    this.#source = new SourceDocument(text, path);
    const values = this.#source.values();
    this.content = values === undefined ? undefined : plain(values);
    const references = this.hasFile(".env") ? this.readVariables(".env", "DOTENV") : {};
    const own = this.dotenvs[0] && loadedDotenv(this.dotenvs[0]).values;
    const ofShell = { PWD: this.folder, HOME: homedir() };
    this.variables = { ...ofShell, ...own, ...options.environment };
    this.references = { ...ofShell, ...references, ...options.environment };
  }

  get secrets(): Secrets {
    return new Secrets(this.dotenvs.map((spec) => ({ ...spec, ...loadedDotenv(spec) })));
  }

  get hasProblems(): boolean {
    return this.#source.problems.length > 0;
  }

  /** A path of the file, as seen from the working directory. */
  pathOf(given: string): string {
    const path = given.replace(/^~(?=\/|$)/, homedir);
    return isAbsolute(path) && !path.startsWith(this.folder)
      ? path
      : relative(".", resolve(this.folder, path)) || ".";
  }

  hasFile(given: string): boolean {
    return statSync(this.pathOf(given), { throwIfNoEntry: false })?.isFile() === true;
  }

  /** Returns references to the values of a file. @param prefix - has no digits, because those count words */
  readVariables(given: string, prefix = `ENVFILE${"X".repeat(this.dotenvs.length)}`): Variables {
    const path = relative(".", this.pathOf(given));
    let spec = this.dotenvs.find(({ module }) => module === path);
    if (spec === undefined) {
      const { environment = {} } = this.options;
      const [first] = this.dotenvs;
      const outer = first?.prefix === "DOTENV" ? loadedDotenv(first).values : {};
      const read = readComposeDotenv(path, { ...outer, ...environment });
      if (!read.ok) this.#source.problems.push(...read.diagnostics);
      spec = { ...keepDotenv(path, prefix, read.ok ? read.value : {}), compose: environment };
      this.dotenvs.push(spec);
    }
    const { prefix: own } = spec;
    return Object.fromEntries(
      Object.entries(loadedDotenv(spec).values).map(([name, value]) => [
        name,
        value && referenceTo(own, name),
      ]),
    );
  }

  /** Replaces the variables in the value at a path. */
  expand(value: unknown, path: Path): unknown {
    if (Array.isArray(value)) return value.map((item, i) => this.expand(item, [...path, i]));
    if (typeof value !== "string")
      return (
        value &&
        Object.fromEntries(
          Object.entries(value).map(([key, item]) => [key, this.expand(item, [...path, key])]),
        )
      );
    const advice = "Set it in .env or with --env, or write $$ for a dollar sign.";
    try {
      const variables = CONCEALED.test(path.slice(2).join(".")) ? this.references : this.variables;
      return interpolate(value, variables, (name) =>
        this.warn(path, `the unset variable ${name}`, "a value", `It is empty. ${advice}`),
      );
    } catch (error) {
      if (!(error instanceof InterpolationError)) throw error;
      this.refuse(path, error.message, "a variable with a value", advice);
      return value;
    }
  }

  /** Undefined if it has reported a problem. That quotes no value, because any may be a secret. */
  parse<Value>(schema: z.ZodType<Value>, value: unknown, path: Path): Value | undefined {
    const { data, error } = schema.safeParse(value);
    const advice =
      path[0] === "services"
        ? `Remove it, or leave the service out with --without ${String(path[1])}.`
        : "Remove it.";
    for (const issue of error?.issues ?? []) {
      const at = [...path, ...issue.path];
      if (issue.code !== "unrecognized_keys")
        this.refuse(at, `no valid ${at.join(".") || "Compose file"}`, issue.message, "Correct it.");
      else
        for (const key of issue.keys)
          this.refuse(
            [...at, key],
            `the key ${key}`,
            "one that Orrery can simulate",
            /^(?:extends|include)$/.test(key)
              ? "Check the output of: docker compose config --no-interpolate"
              : advice,
          );
    }
    return data;
  }

  refuse(path: Path, found: string, expected: string, advice: string): void {
    this.#source.report(path, "E_PROGRAM", found, expected, advice, "key");
  }

  /** Warns only at the first place of each finding. */
  warn(path: Path, found: string, expected: string, advice: string): void {
    if (!this.#warned.has(found)) this.#source.warn(path, "E_PROGRAM", found, expected, advice);
    this.#warned.add(found);
  }

  untested(path: Path, what = `the key ${String(path.at(-1))}`): void {
    this.warn(
      path,
      what,
      "only what Orrery simulates",
      "All services run without it, so it is untested.",
    );
  }

  result<Value>(value: Value): Parsed<Value> {
    const { problems, warnings } = this.#source;
    return this.hasProblems ? { ok: false, diagnostics: problems } : { ok: true, value, warnings };
  }
}
