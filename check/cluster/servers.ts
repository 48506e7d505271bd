import { dirname, relative, resolve } from "node:path";
import type { Parsed } from "../../core/kernel/index.js";
import {
  keepVariants,
  type NextVersion,
  type Scenario,
  SERVER_UNIT,
} from "../../sim/scenario/index.js";
import type { ComposeVersions, Container } from "../compose/index.js";
import {
  type Command,
  linesOfDatabases,
  migrates,
  runsDatabase,
  type VersionedLine,
} from "../procfile/index.js";
import { readStart, type StartOptions } from "../project/index.js";
import { type Candidate, candidateOfLine, candidatesOfCompose } from "./dependencies.js";
import { type Program, pathOf } from "./programs.js";

/** The requests of the built-in client. */
export interface WorkloadOptions {
  /** With a Compose file these are published ports, by default those of the services in front. */
  readonly ports?: readonly number[] | undefined;
  /** Such as `PUT /{key} {value}`, or `SET {key} {value}` for the protocol of Redis. */
  readonly write?: string;
  /** Such as `GET /{key}`, or `GET /notes/{id}` with a name from the write's reply. In a rollout it needs no `write`, and then only has to succeed. */
  readonly read?: string;
  /** Such as `DELETE /{key}`. */
  readonly delete?: string;
  /** Such as `PUT /{key} {value}`, for a key that has a value. */
  readonly update?: string;
  /** Requests that change something, such as `POST /orders/{key} {value}`. A check strikes each of their statements in turn. */
  readonly steps?: readonly string[];
  /** Requests that show the result of the steps, such as `GET /payments/{key}`. */
  readonly views?: readonly string[];
  /** A command that sends requests, such as `sh smoke.sh`, or a HAR file. A check tries each that stores something again, with faults and rivals. */
  readonly tests?: string;
  /** Whether `write` and `read` only name two requests of `tests`, as the check of a folder prints them. */
  readonly replay?: boolean;
  /** In place of `tests`: an OpenAPI document, as a file of the project or a path of the server. */
  readonly openapi?: string;
  /** Fields of the views that may differ. */
  readonly ignore?: readonly string[];
  /** A module that exports `write` and `read`, or `transact`, in place of all requests. It may export `operate`, also alone beside the requests. */
  readonly client?: string | URL;
  /** Such as `POST /login user=demo`. Later requests get the cookies of the replies, and their fields such as `{token}`. */
  readonly setup?: readonly string[];
  /** Such as `Authorization: Bearer secret`. */
  readonly headers?: readonly string[];
  /** Whether it also writes and reads shared keys, with the claims that `linearizable()` judges. */
  readonly registers?: boolean;
  /** Whether it also calls the `transact` of the module `client`, with the claims that `isolated(level)` judges. */
  readonly transactions?: boolean;
  /** With `everywhere`, it asks all servers after each write of a shared key, and no partition cuts it off. */
  readonly reads?: "one" | "everywhere";
}

/** The programs of a Procfile or a Compose file, and its key in a scenario. */
export interface Servers {
  readonly programs: readonly Program[];
  readonly procfile: NonNullable<Scenario["procfile"]>;
  /** The default of the client's ports. */
  readonly ports?: readonly number[];
  /** The hosts that are dependencies, unless the client writes to them. */
  readonly candidates: readonly Candidate[];
}

/** For `initdb` and a migration. Code takes no simulated time, so this is for sleeps and syncs. */
const FIRST_START_MS = 5000;

type Line = Command & { readonly host: string };

/** @param line - in whose folder the steps run */
function startsOf(line: Line, version: Command): NonNullable<NextVersion["starts"]> {
  const steps = version.steps?.map(({ command, ...step }) => {
    if (command === undefined) return step;
    const { file, args, environment } = command;
    const folder = resolve(line.directory, relative(version.directory, command.directory));
    return {
      ...step,
      command: { module: pathOf(file), args: [...args], environment, directory: shortPath(folder) },
    };
  });
  return steps === undefined ? [] : [{ host: line.host, server: pathOf(version.file), steps }];
}

const shortPath = (folder: string): string => relative(".", folder) || ".";

/** The lines that start in another folder than that of their checkout. */
const directoriesOf = (
  lines: readonly Line[],
  checkout: string,
): { host: string; path: string }[] =>
  lines
    .filter(({ directory }) => directory !== resolve(checkout))
    .map(({ host, directory }) => ({ host, path: shortPath(directory) }));

function programOf(versions: VersionedLine, rollback: boolean): Program {
  const {
    file,
    next,
    directory: _,
    dotenv: _dotenv,
    suppliedAs: _names,
    aliases: _aliases,
    ...line
  } = versions;
  const tools = [...(line.steps ?? []), ...(next?.steps ?? [])].flatMap(({ command }) =>
    command ? { path: pathOf(command.file), engine: command.engine } : [],
  );
  const program = { ...line, unit: SERVER_UNIT, path: pathOf(file), tools };
  if (next === undefined) return program;
  const stays =
    !line.isAdded &&
    runsDatabase(versions) &&
    `${[file, line.args]}` === `${[next.file, next.args]}`;
  const successor = stays ? {} : { successor: programOf(next, rollback) };
  return { ...program, nextPath: pathOf(next.file), nextLine: next, rollback, ...successor };
}

/** Its drop-ins are added once all programs are known. */
function nextVersionOf(lines: readonly Line[], folder: string, rollback: boolean): NextVersion {
  return {
    hosts: lines.map(({ host }) => host),
    folders: [shortPath(folder)],
    starts: lines.flatMap((line) => startsOf(line, line)),
    directories: directoriesOf(lines, folder),
    units: {},
    rollback,
  };
}

export function serversOf(path: string, options: StartOptions): Parsed<Servers> {
  const { upgradeTo, rollback = true } = options;
  const read = readStart(path, options);
  if (!read.ok) return read;
  const programs = read.value.map((line) => programOf(line, rollback));
  const lines = read.value.filter(({ isAdded }) => !isAdded);
  const folders = [dirname(path), upgradeTo ?? []].flat().map(shortPath);
  const moved = directoriesOf(lines, dirname(path));
  const specs = read.value.flatMap(({ dotenv, next }) => [dotenv ?? [], next?.dotenv ?? []].flat());
  const dotenv = [
    ...new Map(specs.map((spec) => [spec.prefix, spec])).values(),
    ...keepVariants([...folders, ...moved.map((each) => each.path)]),
  ];
  const starts = lines.flatMap((line) =>
    [line, line.next ?? []].flat().flatMap((version) => startsOf(line, version)),
  );
  const supplied = lines.filter(({ suppliedAs }) => suppliedAs).map(({ host }) => host);
  const names = lines.flatMap(({ suppliedAs = [], aliases = [] }) => [...suppliedAs, ...aliases]);
  const later = read.value.flatMap(({ next }) => next ?? []);
  const procfile = {
    hosts: lines.map(({ host }) => host),
    ...((supplied.length > 0 || options.prepare !== undefined) && { start_ms: FIRST_START_MS }),
    ...(supplied.length > 0 && { supplied }),
    ...(lines.some(migrates) && { migrates: true }),
    ...(names.length > 0 && { local_names: names }),
    ...(starts.length > 0 && { starts }),
    folders,
    ...(moved.length > 0 && { directories: moved }),
    ...(dotenv.length > 0 && { dotenv }),
    ...(upgradeTo !== undefined && { next: nextVersionOf(later, upgradeTo, rollback) }),
  };
  const candidates = lines.filter(runsDatabase).map(candidateOfLine);
  return { ...read, value: { programs, procfile, candidates } };
}

/** Databases for the programs of a test, as the only lines of a Procfile. @throws TypeError if one is unknown or not installed */
export function serversOfDatabases(
  wanted: readonly string[],
): Pick<Servers, "programs" | "procfile"> & { readonly variables: Program["environment"] } {
  const { lines, variables } = linesOfDatabases(wanted);
  const hosts = lines.map(({ host }) => host);
  const names = lines.flatMap(({ suppliedAs = [] }) => suppliedAs);
  const procfile = {
    hosts,
    supplied: hosts,
    dependencies: hosts,
    start_ms: FIRST_START_MS,
    starts: lines.flatMap((line) => startsOf(line, line)),
    folders: ["."],
    ...(names.length > 0 && { local_names: names }),
  };
  return { programs: lines.map((line) => programOf(line, false)), procfile, variables };
}

function programOfContainer({
  service: { host, restart },
  program: spec,
  args,
  stopMs,
}: Container): Program {
  return {
    unit: SERVER_UNIT,
    path: spec.module,
    engine: "native",
    host,
    restart,
    spec,
    args,
    stopMs,
  };
}

export function serversOfCompose(
  path: string,
  { containers, dotenv, startMs, ports, upgrade }: ComposeVersions,
): Servers {
  const services = containers.map(({ service }) => service);
  const hosts = services.map(({ host }) => host);
  const successors = upgrade?.created.map(programOfContainer) ?? [];
  const programs = [
    ...containers.map(programOfContainer),
    ...successors.flatMap((each) =>
      hosts.includes(each.host ?? "") ? [] : { ...each, isAdded: true as const },
    ),
  ].map((program) => {
    const successor = successors.find(({ host }) => host === program.host);
    return { ...program, ...(successor && { successor }) };
  });
  const procfile = {
    hosts,
    folders: [dirname(path)],
    services,
    start_ms: startMs,
    ...(dotenv.length > 0 && { dotenv }),
    ...(upgrade && { next: upgrade.version }),
  };
  return { programs, procfile, ports, candidates: candidatesOfCompose(containers) };
}
