import { fstatSync } from "node:fs";
import { extname } from "node:path";
import { type Command, InvalidArgumentError } from "commander";
import type {
  Imported,
  ImportOrigin,
  ReadOptions,
  SettledLogs,
  Skipped,
} from "../../../adapters/explain/import/index.js";
import { startOfFile } from "../../../adapters/files/orlog/index.js";
import { counted, offsetOfZone, printable } from "../../../core/view/index.js";
import { errorIn } from "../../../sim/scenario/index.js";
import { limitYoungGeneration } from "../../../sim/threads/index.js";
import { collect } from "../../flags/option-table.js";
import { fileKind } from "../../input/file-kind.js";
import { isPipe } from "../../input/is-pipe.js";
import { checkLog, openLogFile } from "../../input/open-log.js";
import { scenarioNames } from "../../input/scenarios.js";
import { statusOf } from "../../output/index.js";
import { liveScreen } from "../../terminal/live-screen.js";
import { accept, refuse } from "../../terminal/refuse.js";

/** Flags of the commands that read real logs. */
export interface RealLogFlags {
  readonly year?: number;
  readonly zone?: string;
  readonly messages?: readonly string[];
  readonly redact?: true;
}

export const REAL_LOG_FLAGS = ["year", "zone", "messages", "redact"] as const;

/** Adds the options of `RealLogFlags`. */
export function realLogOptions(command: Command): Command {
  return command
    .option("--year <year>", "year of the first line of real logs that have none", readYear)
    .option("--zone <zone>", "time zone of real logs that have none, such as +02:00 or CET")
    .option("--messages <file>", "a table of your own messages in real logs", collect)
    .option("--redact", "replace the names, addresses and secrets in real logs");
}

function readYear(text: string): number {
  if (/^(?:19[7-9]|2[01]\d)\d$/.test(text)) return Number(text);
  throw new InvalidArgumentError("Expected a year such as 2024.");
}

/** The paths, or standard input if there are none and it is a pipe or a file. */
export function orStandardInput(
  paths: readonly string[],
  command: Command,
): readonly [string, ...string[]] {
  const [first, ...others] = paths;
  if (first !== undefined) return [first, ...others];
  const input = statusOf(0) === null ? null : fstatSync(0);
  return input === null || input.isCharacterDevice() ? missingArgument(command) : ["-"];
}

function missingArgument(command: Command): never {
  return command.error(
    `error: missing required argument '${command.registeredArguments[0]?.name()}'`,
  );
}

type Rereading = Pick<ReadOptions, "until" | "onSettled">;

/** What a command adds to the flags. */
type Reading = Rereading & Pick<ReadOptions, "asked">;

/** Whether a path may be real logs, and is not surely a scenario or a log of Orrery. */
function mayBeReal(path: string): boolean {
  const status = statusOf(path);
  if (path === "-" || status?.isDirectory() === true) return !scenarioNames().includes(path);
  // A pipe, such as `<(journalctl)`, can be read only once, and scenarios are not read from one.
  if (status?.isFIFO() === true) return true;
  if (status?.isFile() !== true || extname(path) === ".orlog" || fileKind(path) !== null)
    return false;
  return !/^\W{0,3}orrery["']?\s*:/m.test(startOfFile(path));
}

/**
 * Reads the real logs that the arguments of a command name, and names the files that were skipped. Returns null if they name a scenario or
 * a log of Orrery, unless that is an imported one to be redacted. Ends the program if nothing can be read.
 *
 * @param reading - may prepare a further reading, which is ignored for input that can be read only once
 */
export async function openRealLogs(
  paths: readonly string[],
  command: Command,
  { asked, ...again }: Reading = {},
): Promise<Imported | null> {
  const [path = "", ...others] = paths;
  const flags = command.opts<RealLogFlags>();
  if (others.length > 0 || mayBeReal(path)) {
    const reading = { ...(asked !== undefined && { asked }), ...(!paths.some(isPipe) && again) };
    const imported = await read(paths, flags, command, reading);
    // The reader of scenarios says better what is wrong with one.
    const isMeant = others.length > 0 || !/\.ya?ml$/.test(path);
    if (isMeant || imported.header.origin.files.length > 0)
      return checked(imported, paths, command);
  }
  const given = REAL_LOG_FLAGS.filter((name) => flags[name] !== undefined);
  if (given.length === 0) return null;
  const stored = given.join() === "redact" && fileKind(path) === "log" ? readStored(path) : null;
  if (stored !== null) return checked(stored, paths, command);
  return command.error(
    `error: option '--${given[0]}' applies only to real logs, such as a journal`,
  );
}

/** Real logs, with what a further reading of their lines needs. A pipe has nothing `settled`. */
export interface SettledImport {
  readonly logs: Imported;
  readonly settled: SettledLogs | undefined;
}

/** As `openRealLogs`, for a command that shows lines. */
export async function openSettledLogs(
  paths: readonly string[],
  command: Command,
  reading: Reading = {},
): Promise<SettledImport | null> {
  const { promise, resolve } = Promise.withResolvers<SettledLogs | undefined>();
  const logs = await openRealLogs(paths, command, { ...reading, onSettled: resolve });
  resolve(undefined);
  return logs && { logs, settled: await promise };
}

/** Reads logs that are already on the screen, so it prints nothing. */
export async function readAgain(
  paths: readonly string[],
  command: Command,
): Promise<SettledImport> {
  const { importLogs, redacted } = await import("../../../adapters/explain/import/index.js");
  const flags = command.opts<RealLogFlags>();
  const { promise, resolve } = Promise.withResolvers<SettledLogs | undefined>();
  const logs = await importLogs(paths, {
    ...(await optionsOf(flags, command)),
    onSettled: resolve,
  });
  resolve(undefined);
  return { logs: flags.redact === true ? redacted(logs) : logs, settled: await promise };
}

/** As `openRealLogs`, for a command that takes nothing else. */
export async function importRealLogs(
  paths: readonly string[],
  command: Command,
): Promise<Imported> {
  return (
    (await openRealLogs(paths, command)) ?? checked(await read(paths, {}, command), paths, command)
  );
}

async function read(
  paths: readonly string[],
  flags: RealLogFlags,
  command: Command,
  reading: Reading = {},
): Promise<Imported> {
  const missing = paths.filter((path) => path !== "-" && statusOf(path) === null);
  if (missing.length > 0) {
    refuse(
      missing.map((path) =>
        errorIn(path, "no such file", "a file or a folder", "Check the path.", "E_FILE_UNREADABLE"),
      ),
    );
  }
  const { importLogs, TooLarge } = await import("../../../adapters/explain/import/index.js");
  const options = await optionsOf(flags, command);
  const screen = liveScreen();
  using young = limitYoungGeneration();
  try {
    return await importLogs(paths, {
      ...options,
      ...reading,
      onProgress: (file, files, bytes) => {
        young.check();
        screen.show(() => ({
          title: `read ${Math.round(bytes / 1e6)} MB of logs; file ${files}: ${file}`,
          done: bytes,
        }));
      },
    }).finally(screen.close);
  } catch (error) {
    if (!(error instanceof TooLarge)) throw error;
    const advice = "Unpack the logs of the incident, and give only these.";
    return refuse([errorIn(error.file, error.found, error.expected, advice, "E_FILE_TOO_LARGE")]);
  }
}

async function optionsOf(flags: RealLogFlags, command: Command): Promise<ReadOptions> {
  const { readTables } = await import("../../../adapters/explain/import/index.js");
  const { year, zone, messages = [] } = flags;
  const offset = zone === undefined ? undefined : offsetOfZone(zone.toUpperCase());
  if (offset === null) {
    return command.error(
      `error: option '--zone <zone>' argument '${printable(zone ?? "")}' is invalid. Expected an offset such as +02:00, or UTC.`,
    );
  }
  const programs = messages.flatMap((file) => accept(readTables(file)));
  return { programs, ...(year !== undefined && { year }), ...(offset !== undefined && { offset }) };
}

/** A log that `orrery import` wrote; null for another one. */
function readStored(path: string): Imported | null {
  const reader = openLogFile(path);
  const { header } = reader;
  if (header.origin.program !== "import") return null;
  const records = [...reader.records()];
  checkLog(path, reader.status);
  return { header: { ...header, origin: header.origin as ImportOrigin }, records };
}

/** Skipped files beyond this number are only counted. */
const NAMED_MAX = 5;

const COLLECT = "Collect logs on each host with `journalctl -o json -a --since -2h > HOST.json`.";

async function checked(
  read: Imported,
  paths: readonly string[],
  command: Command,
): Promise<Imported> {
  const { files, skipped } = read.header.origin;
  const [only, other] = skipped;
  if (files.length === 0 && command.args.length === 0 && only?.reason === "it is empty")
    missingArgument(command);
  if (files.length === 0) {
    if (other !== undefined) printSkipped(skipped);
    const isFolder = statusOf(paths[0] ?? "")?.isDirectory() === true;
    const one =
      only && `${isFolder ? `only ${only.file}` : "a file"} that was skipped: ${only.reason}`;
    const found = other === undefined ? (one ?? "no file") : `no log among ${skipped.length} files`;
    const expected =
      "a log of Orrery, or real logs such as journals, syslog files and the logs of pods";
    refuse([
      errorIn(
        paths[0] === "-" ? "stdin" : (paths[0] ?? ""),
        found,
        expected,
        COLLECT,
        "E_IMPORT_EMPTY",
      ),
    ]);
  }
  const isRedacted = command.opts<RealLogFlags>().redact === true;
  const imported = isRedacted
    ? (await import("../../../adapters/explain/import/index.js")).redacted(read)
    : read;
  printSkipped(imported.header.origin.skipped);
  return imported;
}

/** Those that hold logs come first, because the user can do something about them. */
function printSkipped(skipped: readonly Skipped[]): void {
  const isPlain = ({ reason }: Skipped): number => Number(/^it is (?:not |empty)/.test(reason));
  for (const { file, reason } of skipped
    .toSorted((a, b) => isPlain(a) - isPlain(b))
    .slice(0, NAMED_MAX)) {
    console.error(printable(`skipped ${file}: ${reason}`));
  }
  if (skipped.length > NAMED_MAX)
    console.error(`skipped ${counted(skipped.length - NAMED_MAX, "more file")}`);
}

/** The path and the options by which another command opens the same logs; none if there are several, or if it must not be shown. */
export function pathToShow(
  paths: readonly string[],
  { messages = [], redact, year, zone }: RealLogFlags,
): { readonly path?: string; readonly readWith?: readonly string[] } {
  const readWith = [
    ...(year === undefined ? [] : [`--year=${year}`]),
    ...(zone === undefined ? [] : [`--zone=${zone}`]),
    ...messages.map((file) => `--messages=${file}`),
  ];
  const [path = "-", other] = paths;
  return isPipe(path) || other !== undefined || redact === true
    ? {}
    : { path: path.replace(/(.)\/+$/, "$1"), readWith };
}
