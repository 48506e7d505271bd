import { createHash } from "node:crypto";
import { join, resolve, sep } from "node:path";
import type { LogRecord } from "../../../core/kernel/index.js";
import { fieldsOf, numberOf, textOf } from "../../../core/view/index.js";
import type { Note } from "../../../viz/tui/index.js";
import { notesFile, type SavedNotes, type StoredNote } from "./notes-file.js";

/** The `seq` of a note whose line has changed, or is no longer a record. */
const NO_RECORD = -1;

/**
 * The notes about real logs. Each is kept beside the path that has its line, and names that line, because `seq` changes with the other
 * paths and with the importer.
 *
 * @param paths - files, folders and archives, as they were given to the importer
 */
export function lineNotes(paths: readonly string[], records: readonly LogRecord[]): SavedNotes {
  const books = new Map(paths.map((path) => [resolve(path), notesFile(resolve(path))]));
  const placed = (path: string, { text, source }: StoredNote): Note => {
    const wanted = fieldsOf(source);
    const ofLine = records.filter((record) => {
      if (numberOf(fieldsOf(fieldsOf(record.data).source), "line") !== wanted.line) return false;
      const { owner, anchor } = anchorOf(record, paths);
      const isInPath = owner === path || record.type === "end";
      return isInPath && anchor.file === wanted.file && anchor.hash === wanted.hash;
    });
    const record = ofLine.find(({ kind }) => kind === wanted.kind) ?? ofLine[0];
    return { seq: record?.seq ?? NO_RECORD, text };
  };
  const all = (): Note[] =>
    [...books]
      .flatMap(([path, book]) => book.all().map((note) => placed(path, note)))
      .sort((a, b) => a.seq - b.seq);
  const read = (): Note[] => all().filter(({ seq }) => seq !== NO_RECORD);
  return {
    all,
    read,
    problems: () => [...books.values()].flatMap((book) => book.problems()),
    save(before, after) {
      const gone = before.filter((note) => !has(after, note));
      const written = after.filter((note) => !has(before, note));
      for (const [path, book] of books) {
        const removed = book.all().filter((note) => has(gone, placed(path, note)));
        const added = written.flatMap((note): StoredNote[] => {
          const record = records[note.seq];
          const place = record && anchorOf(record, paths);
          return place?.owner === path ? [{ ...note, source: place.anchor }] : [];
        });
        if (removed.length + added.length === 0) continue;
        const saved = book.save(removed, added);
        if ("problem" in saved) return saved;
      }
      return { notes: read() };
    },
  };
}

/** The numbers of the lines that have notes. */
export const notedLines = (paths: readonly string[]): ReadonlySet<number> =>
  new Set(
    paths.flatMap((path) =>
      notesFile(resolve(path))
        .all()
        .map(({ source }) => numberOf(fieldsOf(source), "line")),
    ),
  );

const has = (notes: readonly Note[], { seq, text }: Note): boolean =>
  notes.some((note) => note.seq === seq && note.text === text);

interface Anchor {
  /** Inside the folder or archive; "" if the path is the file itself. */
  readonly file: string;
  /** 0 for the end of the logs. */
  readonly line: number;
  /** Of the message, so that a note does not move to another one when its file is replaced. */
  readonly hash: string;
  /** One line can give several records. */
  readonly kind: string;
}

/** The absolute path that has the line of a record, and the place in it. Neither depends on how the path was spelled. */
function anchorOf(
  { data, kind }: LogRecord,
  paths: readonly string[],
): { readonly owner: string; readonly anchor: Anchor } {
  const source = fieldsOf(fieldsOf(data).source);
  const name = textOf(source, "file");
  const [first = "", other] = paths;
  // The importer leaves out a folder or archive that was given alone.
  const isInside = name === "" || (other === undefined && resolve(name) !== resolve(first));
  const whole = resolve(isInside ? join(first, name) : name);
  const owner = resolve(
    paths.find((path) => (whole + sep).startsWith(resolve(path) + sep)) ?? first,
  );
  const file = whole.slice(owner.length + 1).replaceAll(sep, "/");
  const hash = createHash("sha256").update(textOf(source, "original")).digest("hex").slice(0, 12);
  return { owner, anchor: { file, line: numberOf(source, "line"), hash, kind } };
}
