/** Reads real logs again behind the screen: once for their lines, or with `--follow` whenever they change. */
import { globSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Command } from "commander";
import type { Imported } from "../../../adapters/explain/import/index.js";
import { logFiles } from "../../../adapters/explain/replay/index.js";
import { Timeline } from "../../../viz/analysis/timeline/index.js";
import type { LogFiles, NoteBook, Rereading } from "../../../viz/tui/index.js";
import { statusOf } from "../../output/index.js";
import { type RealLogFlags, readAgain, type SettledImport } from "../import/real-logs.js";

interface Context {
  readonly paths: readonly string[];
  readonly command: Command;
  readonly notesOf: (logs: Imported) => NoteBook;
}

const LOOK_EVERY_MS = 100;

/** The files of real logs, or why they cannot be opened. */
export function filesAt(
  paths: readonly string[],
  { logs, settled }: SettledImport,
): LogFiles | string {
  if (logs.header.origin.redacted === true)
    return "the files are not redacted; open the logs without --redact";
  if (settled === undefined) return "a pipe is read only once; add --follow, or save it to a file";
  return logFiles(paths, Date.now(), settled);
}

/** Logs that have few enough lines, with all of them. */
export async function* withAllLines(
  first: SettledImport,
  context: Context,
  signal: AbortSignal,
): AsyncGenerator<Rereading> {
  const { LINE_RECORDS_MAX } = await import("../../../adapters/explain/import/index.js");
  if (first.logs.header.origin.lines <= LINE_RECORDS_MAX && hasFiles(first, context))
    yield await shown(first, context, signal);
}

/** A reading after each change of the files. It rests as long as it has worked, so that the screen stays quick. */
export async function* followed(context: Context, signal: AbortSignal): AsyncGenerator<Rereading> {
  let known = "";
  while (!signal.aborted) {
    const began = performance.now();
    const sizes = sizesOf(context.paths);
    if (sizes !== known) {
      known = sizes;
      const reading = await readAgain(context.paths, context.command);
      // A rotation may leave no line for a moment.
      if (reading.logs.header.origin.files.length > 0) yield await shown(reading, context, signal);
    }
    await sleep(Math.max(LOOK_EVERY_MS, performance.now() - began), null, { ref: false });
  }
}

const hasFiles = ({ settled }: SettledImport, { command }: Context): boolean =>
  settled !== undefined && command.opts<RealLogFlags>().redact !== true;

async function shown(
  reading: SettledImport,
  context: Context,
  signal: AbortSignal,
): Promise<Rereading> {
  const { withLines } = await import("../../../adapters/explain/import/index.js");
  const { paths, notesOf } = context;
  const logs =
    reading.settled && hasFiles(reading, context)
      ? await withLines(reading.logs, paths, reading.settled, signal)
      : reading.logs;
  const timeline = Timeline.of(logs.header, logs.records);
  return { timeline, notes: notesOf(logs), files: filesAt(paths, reading) };
}

const sizesOf = (paths: readonly string[]): string =>
  paths
    .flatMap((path) =>
      statusOf(path)?.isDirectory() === true
        ? globSync("**/*", { cwd: path }).map((name) => join(path, name))
        : path,
    )
    .map((file) => {
      const status = statusOf(file);
      return `${file} ${status?.ino} ${status?.size}`;
    })
    .join("\n");
