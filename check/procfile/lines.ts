import { devNull } from "node:os";
import { dirname, resolve } from "node:path";
import type { Diagnostic, Parsed } from "../../core/kernel/index.js";
import {
  type DotenvSpec,
  keepDotenv,
  keepVariants,
  loadedDotenv,
  nativeEngineOf,
  RESERVED_NAMES,
  readText,
  referenceTo,
  Secrets,
  withKeptValues,
} from "../../sim/scenario/index.js";
import { type Checkout, type Command, commandOf } from "./commands.js";
import { defaultLineOf } from "./default-lines.js";
import { type Entries, type Entry, jobsOfEntries, serversOfEntries } from "./entries.js";
import { precededBy, withRelease } from "./release.js";
import { type Supplied, suppliedFor } from "./supplied.js";
import { dotenvPathOf, readVariables } from "./variables.js";
import { LineError, type Variables, type Warn } from "./words.js";

/** One server of a Procfile. */
export interface ProcfileLine extends Command {
  /** The line's name, as far as a host can have it. */
  readonly host: string;
  /** The files to which its arguments and variables refer. */
  readonly dotenv?: readonly DotenvSpec[];
  /** Further names that lead to it. */
  readonly aliases?: readonly string[];
  /** Present if Orrery has added this database: the names of machines that lead to it. */
  readonly suppliedAs?: readonly string[];
}

/** What runs before the servers, and beside them. */
export interface ReleaseOptions {
  /** A command that runs as the line `release` does, and before it. */
  readonly prepare?: string | undefined;
  /** Databases to add, each on a host of its own: `postgres`, `mysql`, `mongodb` or `redis`, or a URL that also names the user and the database. */
  readonly databases?: readonly string[] | undefined;
  /** A file of variables in place of the `.env` beside the Procfile. */
  readonly dotenv?: string | undefined;
  /** @internal Those of the client. */
  readonly ports?: readonly number[] | undefined;
}

interface ReadOptions extends Partial<Checkout>, ReleaseOptions {
  /** For all lines, in addition to those of `.env`. */
  readonly environment?: Variables | undefined;
  /** Of the references to its `.env`. */
  readonly prefix?: string;
  /** In place of the file's text. */
  readonly entries?: Entries | undefined;
  /** The entries of the first version, if this is the next one. */
  readonly former?: readonly ProcfileLine[];
}

/** A line with the values of secrets, and the names of the variables that are in its words. */
type ReadLine = ProcfileLine & { readonly expanded: ReadonlySet<string> };

/** foreman's numbers for `$PORT`. */
const PORTS = { first: 5000, step: 100 } as const;
/** Each line gets its own value of these. */
const NUMBERED: readonly string[] = ["PORT", "PS"];
const LINES_MAX = 50;
const LINE_END = /\r\n?|\n/;
const ENTRY = /^\s*([\w.-]{1,50})\s*:(.*)$/;
const EXAMPLE = "For example: web: node server.js";

/** It is writable on every machine, and has none of the user's settings. */
const HOME = "/tmp";

/** The variables of `.env` or of `--dotenv`, and all files to which a line may refer. */
function dotenvOf(path: string, options: ReadOptions) {
  const { entries, environment = {} } = options;
  // Compose gives no container the variables of its `.env`.
  const ofCompose = entries?.dotenv;
  const named = options.dotenv ?? (ofCompose && devNull);
  const prefix = options.prefix ?? (ofCompose ? "GIVEN" : "DOTENV");
  const read = readVariables(path, named);
  if (!read.ok) return read;
  const replaced = [...NUMBERED, ...Object.keys(environment)];
  const taken = Object.entries(read.value).filter(([name]) => !replaced.includes(name));
  const own =
    taken.length === 0
      ? []
      : [keepDotenv(dotenvPathOf(path, named), prefix, Object.fromEntries(taken))];
  const references = Object.fromEntries(taken.map(([name]) => [name, referenceTo(prefix, name)]));
  return { ...read, prefix, references, specs: [...(ofCompose ?? []), ...own] };
}

const withValues = (spec: DotenvSpec) => ({ ...spec, ...loadedDotenv(spec) });

/** Reads a Procfile. Its commands are looked up in its own folder, unless the options name another. */
export function readProcfile(path: string, options: ReadOptions = {}): Parsed<ProcfileLine[]> {
  const text = readText(path, "a Procfile");
  if (!text.ok) return text;
  const dotenv = dotenvOf(path, options);
  if (!dotenv.ok) return dotenv;
  const { entries } = options;
  const { specs, prefix } = dotenv;
  const secrets = new Secrets(
    specs.map((spec) => ({ prefix: spec.prefix, ...loadedDotenv(spec) })),
  );
  const given: Variables = { HOME, ...dotenv.value, ...options.environment };
  const usual = defaultLineOf(path);
  const folder = resolve(options.folder ?? dirname(path));
  const checkout = {
    folder,
    dotenvFolder: folder,
    isInferred: (entries ?? usual) !== undefined,
    program: options.program,
    native: options.native?.map(hostOf),
  };
  const lines: ProcfileLine[] = [];
  const warnings: Diagnostic[] = [...dotenv.warnings, ...(entries?.warnings ?? [])];
  const refusal = (line: number, error: LineError, file = path): Parsed<never> => ({
    ok: false,
    diagnostics: [error.at(file, line, "error")],
  });
  const concealing = ({ expanded, ...read }: ReadLine, entry?: Entry): ProcfileLine => {
    if (specs.length === 0) return read;
    const written = { ...entry?.environment, ...dotenv.references };
    const used = [...expanded].flatMap((name) => secrets.split(written[name] ?? ""));
    const names = new Set([...used.flatMap(({ name }) => name ?? []), ...(entry?.secrets ?? [])]);
    const conceal = (each: Command): Command => concealed(each, secrets, written, names);
    return { ...read, dotenv: specs, ...mapCommands(read, conceal) };
  };
  const revealed = ({ environment }: Entry): Variables =>
    Object.fromEntries(
      Object.entries(environment).map(([name, each]) => [name, secrets.reveal(each)]),
    );
  let place = { file: "--database", line: 1 };
  const warn: Warn = (problem) => warnings.push(problem.at(place.file, place.line, "warning"));
  /** They run before the servers, in this order. */
  const firsts: ProcfileLine[] = [];
  const databases: ProcfileLine[] = [];
  try {
    // A check learns the name of a database from masked output, so the URL may have references.
    const known = new Secrets([
      { prefix, values: dotenv.value },
      ...[...(entries?.dotenv ?? []), ...keepVariants([dirname(path)])].map(withValues),
    ]);
    const ofEntries = Object.assign({}, ...(entries?.servers ?? []).map(revealed).reverse());
    const supplied = (options.databases ?? []).map((each) =>
      suppliedFor(withKeptValues(known.reveal(each)), { ...ofEntries, ...given }),
    );
    const defaults = Object.assign({}, ...supplied.map(({ variables }) => variables).reverse());
    const common = { ...defaults, ...given };
    const start = (entry: Entry, command: string): ProcfileLine => {
      const environment = { ...defaults, ...revealed(entry), ...given };
      const directory = resolve(folder, entry.folder);
      const own = { ...checkout, dotenvFolder: directory };
      return concealing(
        started(hostOf(entry.name), command, environment, directory, own, warn),
        entry,
      );
    };
    place = { file: path, line: 1 };
    if (entries !== undefined) {
      lines.push(...serversOfEntries(entries.servers, start, warn));
      firsts.push(...jobsOfEntries(entries, start, warn));
    } else
      for (const [index, line] of (usual ?? text.value).split(LINE_END).entries()) {
        place = { file: path, line: index + 1 };
        if (!/^\s*(?:#|$)/.test(line))
          lines.push(concealing(lineOf(line, lines, common, checkout, warn, options.former)));
      }
    place = { file: "--prepare", line: 1 };
    const [application] = entries?.servers ?? [];
    const prepare = options.prepare?.replace(/\s*\n\s*/g, "; ");
    const ofPrepare = { ...checkout, program: undefined, isInferred: false };
    if (prepare !== undefined && application !== undefined)
      firsts.push(start({ ...application, name: "release" }, prepare));
    else if (prepare !== undefined)
      firsts.push(concealing(lineOf(`release: ${prepare}`, [], common, ofPrepare, warn)));
    for (const each of supplied)
      databases.push(concealing(lineOfSupplied(each, [...lines, ...databases], folder, warn)));
  } catch (error) {
    if (!(error instanceof LineError)) throw error;
    return refusal(place.line, error, place.file);
  }
  if (lines.length === 0)
    return refusal(1, new LineError("no server", "a line NAME: COMMAND", EXAMPLE));
  const hosts = lines.map(({ host }) => host);
  const unknown = checkout.native?.find((name) => !hosts.includes(name));
  if (unknown !== undefined)
    return refusal(
      1,
      new LineError(`no entry ${unknown} to run natively`, hosts.join(" or "), "Correct the name."),
    );
  const released = withRelease(lines, options.ports);
  const prepared = firsts.reduceRight((later, first) => precededBy(first, later), released);
  return { ok: true, value: [...prepared, ...databases], warnings };
}

/**
 * The lines of databases without a Procfile, each named after its kind, and the variables that lead to them.
 *
 * @param wanted - kinds or URLs
 * @throws TypeError if a kind is unknown, or its server is not installed
 */
export function linesOfDatabases(wanted: readonly string[]): {
  readonly lines: readonly ProcfileLine[];
  readonly variables: Variables;
} {
  try {
    const supplied = wanted.map((each) => suppliedFor(each, {}));
    const lines = supplied.map((each) => {
      const { expanded: _, ...line } = lineOfSupplied(each, [], resolve("."), () => {});
      return { ...line, host: each.kind };
    });
    return { lines, variables: Object.assign({}, ...supplied.map(({ variables }) => variables)) };
  } catch (cause) {
    if (!(cause instanceof LineError)) throw cause;
    const { found, expected, advice } = cause.at("database", 1, "error");
    throw new TypeError(`database: found ${found}, expected ${expected}. ${advice}`, { cause });
  }
}

function lineOfSupplied(
  { kind, prepare, serve, names }: Supplied,
  earlier: readonly ProcfileLine[],
  folder: string,
  warn: Warn,
): ReadLine {
  const host =
    [kind === "redis" ? kind : "db", kind].find((name) =>
      earlier.every((line) => line.host !== name),
    ) ?? `${kind}-added`;
  const line = lineOf(`${host}: ${serve}`, [], { HOME }, { folder, native: [host] }, warn);
  const environment = { HOME };
  const command = {
    file: "/bin/sh",
    args: ["-c", prepare],
    engine: "native",
    environment,
    directory: folder,
  } as const;
  return { ...line, environment, steps: [{ command, once: true }], suppliedAs: names };
}

/** A name, as far as a host can have it. */
export function hostOf(name: string): string {
  const stem =
    name
      .toLowerCase()
      .match(/[a-z0-9]+/g)
      ?.join("-") ?? "app";
  return RESERVED_NAMES.has(stem) ? `${stem}-app` : stem;
}

/** The hosts of the entries in the text of a Procfile. */
export const hostsIn = (text: string): string[] =>
  text
    .split(LINE_END)
    .flatMap((line) => ENTRY.exec(line)?.[1] ?? [])
    .map(hostOf);

/** An entry keeps its port in the next version, because its clients do. A new entry takes the first free one from its own place on. */
function portOf(
  host: string,
  first: number,
  earlier: readonly ProcfileLine[],
  former: readonly ProcfileLine[],
): number {
  const portOfLine = ({ environment }: ProcfileLine): number => Number(environment.PORT);
  const kept = former.find((line) => line.host === host);
  if (kept !== undefined && portOfLine(kept) > 0) return portOfLine(kept);
  const taken = [...former, ...earlier].map(portOfLine);
  let port = first + PORTS.step * earlier.length;
  while (taken.includes(port)) port += PORTS.step;
  return port;
}

function lineOf(
  text: string,
  earlier: readonly ProcfileLine[],
  common: Variables,
  checkout: Checkout,
  warn: Warn,
  former: readonly ProcfileLine[] = [],
): ReadLine {
  const [, name, command = ""] = ENTRY.exec(text) ?? [];
  if (name === undefined) throw new LineError("a line without a name", "NAME: COMMAND", EXAMPLE);
  const host = hostOf(name);
  if (earlier.some((each) => each.host === host))
    throw new LineError(`a second ${name}`, "each name once", "Rename it.");
  if (earlier.length === LINES_MAX)
    throw new LineError("too many servers", `at most ${LINES_MAX}`, "Check fewer.");
  const port = portOf(host, Number(common.PORT) || PORTS.first, earlier, former);
  const environment = { ...common, PORT: String(port), PS: `${name}.1` };
  return started(host, command, environment, checkout.folder, checkout, warn);
}

function started(
  host: string,
  command: string,
  environment: Variables,
  directory: string,
  checkout: Checkout,
  warn: Warn,
): ReadLine {
  const isNative = checkout.native?.includes(host) === true;
  const expanded = new Set<string>();
  const shell = {
    checkout,
    directory,
    environment,
    depth: 0,
    warn,
    expanded,
    isNative,
  };
  const moved = (each: Command): Command => ({
    ...(isNative && { engine: nativeEngineOf(each.file) }),
    ...each,
  });
  return { host, expanded, ...mapCommands(commandOf(command, shell), moved) };
}

function mapCommands(line: Command, change: (command: Command) => Command): Command {
  const steps = line.steps?.map((step) =>
    step.command ? { ...step, command: change(step.command) } : step,
  );
  return { ...change(line), ...(steps && { steps }) };
}

/**
 * Replaces the values of `.env` by references, because the line becomes part of every log.
 *
 * @param written - variables with their references
 * @param names - of the secrets that may be in its words
 */
function concealed(
  line: Command,
  secrets: Secrets,
  written: Variables,
  names: ReadonlySet<string>,
): Command {
  const conceal = (text: string): string => secrets.conceal(text, names);
  const environment = Object.entries(line.environment).map(([name, value]) => {
    const own = written[name];
    if (own !== undefined && secrets.reveal(own) === value) return [name, own];
    // A short value, such as 0, would be found in the port by chance.
    return [name, NUMBERED.includes(name) ? value : conceal(value)];
  });
  const args = line.args.map(conceal);
  return { ...line, args, environment: Object.fromEntries(environment) };
}
