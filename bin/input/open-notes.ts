import { resolve } from "node:path";
import type { Imported, SettledLogs } from "../../adapters/explain/import/index.js";
import {
  lineNotes,
  notedLines,
  notesFile,
  type SavedNotes,
} from "../../adapters/explain/replay/index.js";
import { counted, printable } from "../../core/view/index.js";
import { statusOf } from "../output/index.js";

/**
 * Opens the notes about the logs that a command was given, and warns of those that it cannot show.
 *
 * @param real - what was read from the paths, if they are real logs
 */
export function openNotes(paths: readonly string[], real: Imported | null = null): SavedNotes {
  if (paths.some((path) => path === "-" || statusOf(path)?.isFIFO() === true))
    return noNotes("the logs come from a pipe; save them to a file first");
  const notes = real === null ? notesFile(resolve(paths[0] ?? "")) : lineNotes(paths, real.records);
  for (const problem of notes.problems()) console.error(printable(`skipped notes: ${problem}`));
  if (real?.header.origin.redacted !== true) return notes;
  const { length } = notes.all();
  if (length > 0)
    console.error(
      `skipped ${counted(length, "note")}: --redact cannot find the names in free text`,
    );
  return noNotes("open the logs without --redact");
}

/** Adds the lines that have a note but gave no fact. That takes a further reading, so it is done only if a note lacks its record. */
export async function withNotedLines(
  real: Imported,
  paths: readonly string[],
  settled: SettledLogs | undefined,
): Promise<Imported> {
  if (settled === undefined || real.header.origin.redacted === true) return real;
  const notes = lineNotes(paths, real.records);
  if (notes.read().length === notes.all().length) return real;
  const { withLines } = await import("../../adapters/explain/import/index.js");
  const noted = notedLines(paths);
  return withLines(real, paths, settled, undefined, (line) => noted.has(line));
}

/** Notes that cannot be saved, and why. */
export function noNotes(reason: string): SavedNotes {
  return {
    all: () => [],
    read: () => [],
    problems: () => [],
    save: () => ({ problem: `the note is not saved: ${reason}` }),
  };
}
