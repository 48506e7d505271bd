import {
  closeSync,
  fsyncSync,
  openSync,
  renameSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { basename } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { parseJson } from "../../../core/kernel/index.js";
import { textOfBytes } from "../../../core/text/words/index.js";
import type { Note, NoteBook } from "../../../viz/tui/index.js";
import { readInput } from "../../files/input/index.js";
import { followLinks } from "../../files/orlog/index.js";

/** A note as the file has it. Fields of other versions are kept. */
export interface StoredNote extends Note {
  /** ISO 8601. */
  readonly written?: string;
  /** Of real logs: the line that it is about. */
  readonly source?: unknown;
}

/** Notes in files. */
export interface SavedNotes extends NoteBook {
  all(): readonly StoredNote[];
  /** Why files with notes cannot be read. */
  problems(): readonly string[];
}

interface StoredNotes {
  readonly notes: readonly StoredNote[];
}

/** How long to wait for another program that writes the same notes. */
const WAIT_MS = 1_000;
/** A file older than this was left by a program that crashed while it wrote. */
const ABANDONED_MS = 10_000;

/**
 * The notes about a log, in `LOG.notes.json` beside it. The file is created with the first note, and written as a
 * whole: a new file replaces it. That new file also keeps others from writing at the same time.
 */
export function notesFile(log: string): SavedNotes {
  const path = `${log}.notes.json`;
  const read = (): readonly StoredNote[] => {
    const stored = load(path);
    return "problem" in stored ? [] : stored.notes;
  };
  return {
    read,
    all: read,
    problems: () => {
      const stored = load(path);
      return "problem" in stored ? [stored.problem] : [];
    },
    save(before, after) {
      try {
        return replace(followLinks(path), before, after);
      } catch (error) {
        return { problem: `the note is not saved: ${reasonOf(error)}` };
      }
    },
  };
}

function replace(
  path: string,
  before: readonly Note[],
  after: readonly Note[],
): { readonly notes: readonly Note[] } | { readonly problem: string } {
  const next = `${path}.new`;
  const file = create(next);
  let isWritten = false;
  try {
    const stored = load(path);
    if ("problem" in stored) return stored;
    const has = (notes: readonly StoredNote[], { seq, text, source }: StoredNote): boolean =>
      notes.some(
        (note) => note.seq === seq && note.text === text && isDeepStrictEqual(note.source, source),
      );
    const kept = stored.notes.filter((note) => has(after, note) || !has(before, note));
    const written = new Date().toISOString();
    const added = after
      .filter((note) => !has(before, note) && !has(kept, note))
      .map((note): StoredNote => ({ ...note, written }));
    const notes = [...kept, ...added].sort((a, b) => a.seq - b.seq);
    writeFileSync(file, `${JSON.stringify({ ...stored, notes }, null, 2)}\n`);
    fsyncSync(file);
    renameSync(next, path);
    isWritten = true;
    return { notes };
  } finally {
    closeSync(file);
    if (!isWritten) unlinkSync(next);
  }
}

/** Creates a file that must not exist. Waits if another program is about to replace the notes. */
function create(path: string): number {
  const end = Date.now() + WAIT_MS;
  for (;;) {
    try {
      return openSync(path, "wx");
    } catch (error) {
      if (codeOf(error) !== "EEXIST") throw error;
      if (ageOf(path) > ABANDONED_MS) unlinkSync(path);
      else if (Date.now() > end) throw new Error(`another program is writing ${basename(path)}`);
      else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
    }
  }
}

function ageOf(path: string): number {
  try {
    return Date.now() - statSync(path).mtimeMs;
  } catch {
    return 0;
  }
}

/** The content of the file; no notes if it is missing. */
function load(path: string): StoredNotes | { readonly problem: string } {
  let text: string;
  try {
    text = textOfBytes(readInput(path));
  } catch (error) {
    return codeOf(error) === "ENOENT"
      ? { notes: [] }
      : { problem: `${basename(path)} cannot be read (${codeOf(error) || reasonOf(error)})` };
  }
  const stored = parseJson(text);
  if (isStored(stored)) return stored;
  return { problem: `${basename(path)} has no list of notes; rename it to write new ones` };
}

function isStored(value: unknown): value is StoredNotes {
  if (typeof value !== "object" || value === null || !("notes" in value)) return false;
  return Array.isArray(value.notes) && value.notes.every(isNote);
}

function isNote(value: unknown): value is StoredNote {
  if (typeof value !== "object" || value === null) return false;
  return (
    "seq" in value &&
    Number.isSafeInteger(value.seq) &&
    "text" in value &&
    typeof value.text === "string"
  );
}

function codeOf(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : "";
}

function reasonOf(error: unknown): string {
  const code = codeOf(error);
  if (code === "EACCES" || code === "EPERM" || code === "EROFS")
    return "the folder can't be written";
  return error instanceof Error ? error.message : String(error);
}
