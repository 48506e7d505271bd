import { resolve } from "node:path";
import type { Imported } from "../../adapters/explain/import/index.js";
import { lineNotes, notesFile, type SavedNotes } from "../../adapters/explain/replay/index.js";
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

/** Notes that cannot be saved, and why. */
export function noNotes(reason: string): SavedNotes {
  return {
    all: () => [],
    read: () => [],
    problems: () => [],
    save: () => ({ problem: `the note is not saved: ${reason}` }),
  };
}
