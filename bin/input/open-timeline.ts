import { lstatSync, mkdtempDisposableSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  IndexedPart,
  LogChanged,
  type LogReader,
  type LogStatus,
  removeIndex,
  writeIndex,
} from "../../adapters/files/orlog/index.js";
import type { LogRecord } from "../../core/kernel/index.js";
import {
  StoredRecords,
  Timeline,
  type TimelineIndex,
  TimelineIndexer,
} from "../../viz/analysis/timeline/index.js";
import { diagnosticText } from "../terminal/diagnostic.js";
import { EXIT } from "../terminal/exit.js";
import { liveScreen } from "../terminal/live-screen.js";
import { opening } from "../terminal/opening.js";
import { checkLog, openLogFile } from "./open-log.js";

/** Smaller logs are read into memory, which takes a second or two. */
const INDEX_FROM_BYTES = 20e6;

/** After this time, opening a log says why it will take as long again. */
const LONG_MS = 1_000;

type Indexed = IndexedPart<TimelineIndex>;

/** A log with the states of its cluster. */
export interface OpenTimeline {
  readonly timeline: Timeline;
  /** How the log ends. */
  readonly status: LogStatus | null;
}

/** Opens a log to answer a question about it: as `openTimeline`, but a damaged log is refused, and a cut one announced. */
export function readTimeline(path: string): OpenTimeline {
  const opened = openTimeline(path);
  checkLog(path, opened.status);
  return opened;
}

/**
 * Opens the intact part of a log file given by the user, as `openLogFile` does. A large log stays on disk. Its index is a file beside it,
 * `LOG.idx`, which is written if it is missing or doesn't fit the log.
 *
 * @param indexFrom - size in bytes from which a log gets an index
 */
export function openTimeline(path: string, indexFrom = INDEX_FROM_BYTES): OpenTimeline {
  const reader = openLogFile(path);
  const indexed = statSync(path).size < indexFrom ? null : openIndex(reader, indexFrom);
  if (indexed === null) {
    const timeline = Timeline.of(reader.header, withProgress(reader));
    return { timeline, status: reader.status };
  }
  const timeline = Timeline.stored(reader.header, indexed.index, {
    record: (index) => recordOf(indexed, index, path),
    isNear(index) {
      // The analysis blocks the thread, but asks this for the data of each record.
      opening()?.pulse();
      return indexed.isNear(index);
    },
    read: (place) => indexed.read(place) ?? endChanged(path, indexOf(path), 1),
  });
  for (const record of reader.records(indexed.end)) timeline.append(record);
  return { timeline, status: reader.status };
}

function* withProgress(reader: LogReader): Generator<LogRecord> {
  for (const record of reader.records()) {
    opening()?.progress(reader.offset);
    yield record;
  }
}

/**
 * Writes the index of a finished log if it is large, so that it opens at once. A small log that has replaced a large one
 * needs none, so the old one is removed.
 */
export function indexLog(path: string, indexFrom = INDEX_FROM_BYTES): void {
  const { size, isFile } = statOf(path);
  if (!isFile) return;
  if (size < indexFrom) {
    removeIndex(indexOf(path));
    return;
  }
  const reader = openLogFile(path);
  openIndex(reader, indexFrom)?.close();
  reader.close();
}

/** A link can lead to a place such as standard output, which has no folder for an index. */
function statOf(path: string): { readonly size: number; readonly isFile: boolean } {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  return { size: stat?.size ?? 0, isFile: stat?.isFile() === true };
}

const indexOf = (log: string): string => `${log}.idx`;

/** Opens or writes the index of a log; null if no folder can hold it. */
function openIndex(reader: LogReader, bytesMax: number): Indexed | null {
  const beside = indexOf(reader.path);
  const found = IndexedPart.open<TimelineIndex>(reader, beside);
  // The rest of a log that has grown is read into memory, so it must be small.
  if (found !== null && statSync(reader.path).size - found.end.offset <= bytesMax) return found;
  const started = performance.now();
  try {
    return write(reader, beside, found);
  } catch (error) {
    const reason = error instanceof Error && "code" in error ? String(error.code) : String(error);
    const index = writeElsewhere(reader);
    if (performance.now() - started > LONG_MS) {
      console.error(`${beside} cannot be written (${reason}), so the log is read again each time`);
    }
    return index;
  } finally {
    found?.close();
  }
}

/** Writes an index that disappears with this process. */
function writeElsewhere(reader: LogReader): Indexed | null {
  try {
    // The open file can still be read after the folder is gone.
    using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-index-"));
    return write(reader, join(folder.path, "index"));
  } catch {
    return null;
  }
}

/** @param earlier - the index at that path, if the log has only grown since */
function write(reader: LogReader, path: string, earlier: Indexed | null = null): Indexed | null {
  const screen = liveScreen();
  const size = Math.max(1, statSync(reader.path).size);
  const show = (bytes: number): void => {
    const percent = Math.floor((100 * bytes) / size);
    screen.show({ title: `reading ${reader.path} for the first time: ${percent} %`, done: bytes });
  };
  const known = earlier === null ? null : new StoredRecords(earlier.index, earlier);
  try {
    const create = (store: ConstructorParameters<typeof TimelineIndexer>[1]) =>
      new TimelineIndexer(reader.header, store, known);
    writeIndex(reader, path, create, show, earlier);
  } finally {
    screen.close();
  }
  return IndexedPart.open<TimelineIndex>(reader, path);
}

/** Reads a record. If the log has changed since it was indexed, removes the index and ends the program. */
function recordOf(indexed: Indexed, index: number, path: string): LogRecord {
  try {
    return indexed.record(index);
  } catch (error) {
    if (!(error instanceof LogChanged)) throw error;
    return endChanged(path, path, index + 2);
  }
}

/** @param file - the log or its index, whichever has changed since it was opened */
function endChanged(log: string, file: string, line: number): never {
  removeIndex(indexOf(log));
  const text = diagnosticText({
    code: "E_LOG_DAMAGED",
    severity: "error",
    position: { file, line, column: 1 },
    found: "a file that was changed or damaged after it was first read",
    expected: "the same content",
    advice: "Run the command again, which reads the whole log.",
  });
  // The screen of a replay is left first; otherwise it would hide the message.
  process.once("exit", () => console.error(text));
  return process.exit(EXIT.badInput);
}
