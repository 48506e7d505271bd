import { statSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, isAbsolute, relative, resolve } from "node:path";
import type * as z from "zod";
import type { Diagnostic, Parsed, Position } from "../../core/kernel/index.js";
import { quoteWord } from "../../core/models/shell/index.js";
import {
  type DotenvSpec,
  InterpolationError,
  interpolate,
  type Path,
  type Secrets,
} from "../../sim/scenario/index.js";
import { EnvFiles, type Surroundings, type Variables } from "./env-files.js";
import { filesOfProject } from "./overrides.js";
import type { Part } from "./parts.js";
import { Sources } from "./sources.js";

/** How a Compose file is read. */
export interface ComposeOptions {
  /** By the name of an image or a service, a file of `docker save`, or an OCI archive or folder. Default: ask the local Docker or Podman. */
  readonly images?: Readonly<Record<string, string>> | undefined;
  /** Services that are left out. */
  readonly without?: readonly string[] | undefined;
  /** Such as `web:8000`: a port that the client may use, as if the service had it under `ports`. */
  readonly publish?: readonly string[] | undefined;
  /** Variables for the file, which replace those of `.env`. Of the shell's it gets only `HOME` and `PWD`. */
  readonly environment?: Readonly<Record<string, string>> | undefined;
  /** Further files, from the working directory, that `docker compose config` merges into it. Docker Compose must be installed. */
  readonly overrides?: readonly string[] | undefined;
  /** A shell command, such as a migration. It runs in the container that the client writes to, before its server, until it has succeeded. */
  readonly prepare?: string | undefined;
  /** The ports of the client, which choose the container for `prepare`. Default: those of the services in front. */
  readonly ports?: readonly number[] | undefined;
  /** The file of the next version, or the folder of its checkout. A check then has only the drills of that upgrade. */
  readonly upgradeTo?: string | undefined;
  /** Whether the first version is then brought back, true. */
  readonly rollback?: boolean | undefined;
}

/** Only processes read these keys of a service or a config, so they can have references in place of secrets. */
const CONCEALED = /^(?:environment|command|entrypoint|healthcheck\.test|content)\b/;
/** Variables that Compose reads although no file uses them. */
const SETTINGS = ["COMPOSE_PROFILES", "COMPOSE_PROJECT_NAME", "COMPOSE_ENV_FILES"];
const UNSET_ADVICE = "Set it in .env or with --env, or write $$ for a dollar sign.";
const PROBLEMS_MAX = 50;

/** A Compose file with its variables, and the problems that were found in it. */
export class ComposeFile {
  readonly folder: string;
  /** Before interpolation; undefined if it is no YAML. */
  readonly content: unknown;
  readonly variables: Variables = {};
  readonly projectName: string;
  /** The services that need what Orrery cannot simulate. Reading them fills it. */
  readonly unsupported = new Set<string>();
  /** The variables, with references in place of the values of `.env`. */
  readonly #references: Variables = {};
  readonly #sources: Sources;
  readonly #envFiles: EnvFiles;
  /** The variables that come from neither `.env` nor `--env`. */
  readonly #implied: Variables;
  /** References to the variables that only an included project has. */
  readonly #included = new Map<Part | undefined, Variables>();
  readonly #problems: Diagnostic[];
  /** By what was found, because each finding is told only at its first place. */
  readonly #warnings = new Map<string, Diagnostic>();

  constructor(
    text: string,
    readonly path: string,
    readonly options: ComposeOptions,
  ) {
    const { environment = {}, overrides = [] } = options;
    this.folder = resolve(dirname(path));
    this.#sources = new Sources(text, path, overrides);
    this.#problems = [...this.#sources.problems];
    this.content = this.#sources.content;
    this.#envFiles = new EnvFiles(environment);
    const ofShell = { PWD: this.folder, HOME: homedir() };
    const dotenv = relative(".", this.pathOf(".env"));
    const read = this.hasFile(".env")
      ? this.#envFiles.read(dotenv, { earlier: ofShell }, "DOTENV")
      : undefined;
    this.variables = { ...ofShell, ...this.#envFiles.ofProject, ...environment };
    this.projectName = this.#nameOfProject();
    this.#implied = { ...ofShell, COMPOSE_PROJECT_NAME: this.projectName };
    this.variables = { ...this.#implied, ...this.variables };
    this.#references = { ...this.#implied, ...read?.references, ...environment };
    if (read !== undefined) this.#report(dotenv, read);
    for (const name of SETTINGS) this.noteUse(name, []);
    this.#warnOfOtherFiles();
    for (const part of this.#sources.parts.all) this.#readIncluded(part);
  }

  get dotenvs(): readonly DotenvSpec[] {
    return this.#envFiles.specs;
  }

  get secrets(): Secrets {
    return this.#envFiles.secrets;
  }

  get hasProblems(): boolean {
    return this.#problems.length > 0;
  }

  get isMerged(): boolean {
    return this.#sources.isMerged;
  }

  /** The files that `docker compose up` would read in this shell. */
  get filesOfProject(): string[] {
    const { ofProject } = this.#envFiles;
    return filesOfProject(this.path, { ...ofProject, ...process.env, ...this.options.environment });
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

  /** The variables that the keys at a path can use, with references in place of secrets. */
  referencesAt(place: Path): Variables {
    return { ...this.#includedAt(place), ...this.#references };
  }

  /** Returns references to the values of an `env_file`. @param place - of its service */
  readVariables(given: string, place: Path, surroundings: Surroundings = {}): Variables {
    const path = relative(".", this.pathOf(given));
    const outer = { ...surroundings.outer, ...this.#includedAt(place), ...this.#implied };
    const read = this.#envFiles.read(path, { ...surroundings, outer });
    this.#report(path, read);
    return read.references;
  }

  /** Warns if Compose would take a variable from the shell. Orrery does not, because a saved command must repeat elsewhere. */
  noteUse(name: string, place: Path | Position): void {
    const value = Object.hasOwn(process.env, name) ? process.env[name] : undefined;
    const own = this.variables[name];
    if (value === undefined || value === own || own === this.folder) return;
    if (Object.hasOwn(this.options.environment ?? {}, name)) return;
    this.warn(
      place,
      `the variable ${name}, which your shell sets`,
      "one of .env or --env",
      `Compose would use the shell's value, and Orrery does not. To use it, add: --env ${name}="$${name}"`,
    );
  }

  /** The text at a path with the values of its variables. @throws InterpolationError */
  interpolated(text: string, path: Path, onUse?: Parameters<typeof interpolate>[2]): string {
    const isConcealed = CONCEALED.test(path.slice(2).join("."));
    const variables = isConcealed ? this.referencesAt(path) : this.#variablesAt(path);
    return this.#sources.anchored(path, interpolate(text, variables, onUse));
  }

  /** Replaces the variables in the value at a path, and reports their problems. */
  expand(value: unknown, path: Path): unknown {
    if (Array.isArray(value)) return value.map((item, i) => this.expand(item, [...path, i]));
    if (typeof value !== "string")
      return (
        value &&
        Object.fromEntries(
          Object.entries(value).map(([key, item]) => [key, this.expand(item, [...path, key])]),
        )
      );
    try {
      return this.interpolated(value, path, (name, isMissing) => {
        this.noteUse(name, path);
        if (isMissing)
          this.warn(path, `the unset variable ${name}`, "a value", `It is empty. ${UNSET_ADVICE}`);
      });
    } catch (error) {
      if (!(error instanceof InterpolationError)) throw error;
      this.refuse(path, error.message, "a variable with a value", UNSET_ADVICE);
      return value;
    }
  }

  /** Undefined if it has reported a problem. That quotes no value, because any may be a secret. */
  parse<Value>(schema: z.ZodType<Value>, value: unknown, path: Path): Value | undefined {
    const { data, error } = schema.safeParse(value);
    for (const issue of error?.issues ?? []) {
      const at = [...path, ...issue.path];
      if (issue.code !== "unrecognized_keys")
        this.refuse(at, `no valid ${at.join(".") || "Compose file"}`, issue.message, "Correct it.");
      else
        for (const key of issue.keys)
          this.refuseUnsupported([...at, key], `the key ${key}`, "one that Orrery can simulate");
    }
    return data;
  }

  refuse(path: Path, found: string, expected: string, advice: string): void {
    const position = this.#sources.position(path, "key");
    if (this.#problems.length < PROBLEMS_MAX)
      this.#problems.push({
        code: "E_PROGRAM",
        severity: "error",
        position,
        found,
        expected,
        advice,
      });
  }

  /** Refuses what is right for Docker, and cannot be simulated. */
  refuseUnsupported(path: Path, found: string, expected: string): void {
    const service = path[0] === "services" ? String(path[1]) : undefined;
    if (service !== undefined) this.unsupported.add(service);
    const otherwise = service && `, or leave the service out with --without ${service}`;
    this.refuse(path, found, expected, `Remove it${otherwise ?? ""}.`);
  }

  /** Warns only at the first place of each finding. */
  warn(place: Path | Position, found: string, expected: string, advice: string): void {
    if (this.#warnings.has(found)) return;
    const position = "line" in place ? place : this.#sources.position(place, "value");
    const finding = { position, found, expected, advice };
    this.#warnings.set(found, { code: "E_PROGRAM", severity: "warning", ...finding });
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
    return this.hasProblems
      ? { ok: false, diagnostics: this.#problems }
      : { ok: true, value, warnings: [...this.#warnings.values()] };
  }

  #includedAt(place: Path): Variables {
    return this.#included.get(this.#sources.parts.partOf(place)) ?? {};
  }

  #variablesAt(place: Path): Variables {
    const included = Object.entries(this.#includedAt(place));
    const revealed = included.map(([name, text]) => [name, this.secrets.reveal(text)]);
    return { ...Object.fromEntries(revealed), ...this.variables };
  }

  #readIncluded(part: Part): void {
    let known: Variables = {};
    for (const path of part.dotenvs) {
      const read = this.#envFiles.read(path, { outer: { ...known, ...this.#implied } });
      this.#report(path, read);
      known = { ...read.references, ...known };
    }
    this.#included.set(part, known);
  }

  #nameOfProject(): string {
    const given =
      this.variables.COMPOSE_PROJECT_NAME ||
      this.expand(Object(this.content).name, ["name"]) ||
      basename(this.folder);
    return String(given)
      .toLowerCase()
      .replace(/[^\w-]/g, "")
      .replace(/^[_-]+/, "");
  }

  #report(file: string, { uses, problems }: ReturnType<EnvFiles["read"]>): void {
    // Several services may name one file.
    if (!this.#problems.some(({ position }) => position.file === file))
      this.#problems.push(...problems);
    for (const { name, line, isMissing } of uses) {
      const position = { file, line, column: 1 };
      this.noteUse(name, position);
      // What follows a dollar sign in a password is a part of that password.
      const what = /^[A-Z][A-Z_]*$/.test(name) ? name : `in line ${line} of ${file}`;
      const advice =
        "It is empty. Set it earlier or with --env, or put the value in single quotes.";
      if (isMissing) this.warn(position, `the unset variable ${what}`, "a value", advice);
    }
  }

  /** A saved command must repeat, so files that it does not name are not read. */
  #warnOfOtherFiles(): void {
    const read = [this.path, ...(this.options.overrides ?? [])].map((each) => relative(".", each));
    const others = this.filesOfProject.filter((each) => !read.includes(each));
    if (others.length > 0)
      this.warn(
        [],
        `${others.join(" and ")}, which docker compose up would read`,
        "only the files that are named",
        `The run is without that. To merge the files as Compose does, run: orrery check ${quoteWord(dirname(this.path))}`,
      );
  }
}
