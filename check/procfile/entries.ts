/** Entries that no Procfile has: a Compose file or a Dockerfile gives them. */
import type { Diagnostic } from "../../core/kernel/index.js";
import type { DotenvSpec } from "../../sim/scenario/index.js";
import type { Command } from "./commands.js";
import { LineError, type Variables, type Warn } from "./words.js";

export interface Entry {
  readonly name: string;
  /** Its working directory, from the folder of the file. */
  readonly folder: string;
  /** Text for a shell, with the values of secrets. Undefined if only its image knows it. */
  readonly command: string | undefined;
  /** The names of the secrets in the command. */
  readonly secrets: readonly string[];
  /** With references in place of secrets. */
  readonly environment: Variables;
  /** What runs instead if the command is not found, such as `go run .` for a binary that the image builds. */
  readonly usual?: string | undefined;
  /** Commands that make its volumes. They run before the jobs. */
  readonly before: readonly string[];
  /** All names by which others reach it. */
  readonly names: readonly string[];
}

export interface Entries {
  /** The first one is the application, without which nothing can be checked. */
  readonly servers: readonly Entry[];
  /** They run in this order, as the entry `release` does. */
  readonly jobs: readonly Entry[];
  /** The files to which the references lead. Undefined if the entries get the `.env` beside their file. */
  readonly dotenv?: readonly DotenvSpec[];
  readonly warnings: readonly Diagnostic[];
}

type Line = Command & { readonly host: string };
/** Reads a command in the folder of an entry, with its variables. @throws LineError */
type Start<Read> = (entry: Entry, command: string) => Read;

function attempt<Read>(read: () => Read): Read | LineError {
  try {
    return read();
  } catch (error) {
    if (error instanceof LineError) return error;
    throw error;
  }
}

/** Reads the command of an entry, or else its usual one. */
function lineOfEntry<Read>(entry: Entry, start: Start<Read>, warn: Warn): Read | LineError {
  const { name, command, usual } = entry;
  const own =
    command === undefined
      ? new LineError("no command", "one that is installed here", "Write it into a Procfile.")
      : attempt(() => start(entry, command));
  if (!(own instanceof LineError)) return own;
  const found = `${own.found} for ${name}`;
  const other = usual === undefined ? own : attempt(() => start(entry, usual));
  if (other instanceof LineError) return new LineError(found, own.expected, own.advice);
  warn(new LineError(found, "a program of this machine", `It starts with: ${usual}`));
  return other;
}

function leftOut({ found, expected, advice }: LineError, warn: Warn): [] {
  warn(new LineError(found, expected, `That service is left out. ${advice}`));
  return [];
}

/** Leaves out each server that cannot start here. @throws LineError if that is the application */
export function serversOfEntries<Read extends Line>(
  servers: readonly Entry[],
  start: Start<Read>,
  warn: Warn,
): (Read & { readonly aliases: readonly string[] })[] {
  if (servers.length === 0)
    throw new LineError(
      "no service with the project's own files",
      "one that is built or mounted from a folder",
      "Write its command into a Procfile.",
    );
  return servers.flatMap((entry, index) => {
    const line = lineOfEntry(entry, start, warn);
    if (line instanceof LineError && index === 0) throw line;
    if (line instanceof LineError) return leftOut(line, warn);
    const names = entry.names.map((name) => name.toLowerCase());
    return { ...line, aliases: names.filter((name) => name !== line.host) };
  });
}

/** What runs once before the servers, in its order. */
export function jobsOfEntries<Read extends Line>(
  { servers, jobs }: Entries,
  start: Start<Read>,
  warn: Warn,
): Read[] {
  const before = [...servers, ...jobs].flatMap((entry) =>
    entry.before.map((command) => ({ ...entry, command, usual: undefined })),
  );
  const distinct = new Map(before.map((entry) => [`${entry.folder} ${entry.command}`, entry]));
  return [...distinct.values(), ...jobs].flatMap((entry) => {
    const line = lineOfEntry(entry, start, warn);
    return line instanceof LineError ? leftOut(line, warn) : [line];
  });
}
