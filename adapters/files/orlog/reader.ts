import { closeSync, fstatSync, openSync } from "node:fs";
import {
  type Diagnostic,
  isTornLine,
  LOG_VERSION,
  type LogCreator,
  LogDecoder,
  type LogHeader,
  type LogPlace,
  type LogRecord,
  type Micros,
  type Parsed,
  sumOfLine,
} from "../../../core/kernel/index.js";
import { LineReader, type LogSource } from "./lines.js";

/** A position in a log file. */
export interface FilePlace extends Omit<LogPlace, "lines"> {
  /** Lines before this position, with the header; null if it was found by `seek`. */
  readonly lines: number | null;
  /** Byte offset of the next line. */
  readonly offset: number;
}

/** How a log ends. */
export type LogStatus =
  /** With its end record. */
  | { readonly kind: "ended"; readonly place: FilePlace }
  /** Without an end record: the run crashed or is still running. `torn` bytes of an unfinished line follow. */
  | { readonly kind: "truncated"; readonly place: FilePlace; readonly torn: number }
  /** With something that no writer wrote. `place` is the end of the intact part. */
  | { readonly kind: "damaged"; readonly place: FilePlace; readonly detail: string };

/** `verify` remembers a position every so many lines. */
export const INDEX_EVERY = 4_096;

/** Opens a log and reads its header. */
export function openLog(path: string): Parsed<LogReader> {
  let descriptor: number;
  try {
    descriptor = openSync(path, "r");
  } catch (error) {
    return refuse(path, "E_FILE_UNREADABLE", reasonOf(error), "a log", "Check the path.");
  }
  const opened = readHeader(path, descriptor);
  if (!opened.ok) closeSync(descriptor);
  return opened;
}

/** Opens a log that is in memory; `path` is what problems call it. */
export function openLogBytes(path: string, bytes: Buffer): Parsed<LogReader> {
  return readHeader(path, bytes);
}

function readHeader(path: string, source: LogSource): Parsed<LogReader> {
  if (typeof source === "number" && !fstatSync(source).isFile()) {
    const advice = "Save it to a file first.";
    return refuse(
      path,
      "E_FILE_UNREADABLE",
      "something that is not a regular file",
      "a log file",
      advice,
    );
  }
  const lines = new LineReader(source, 0);
  const line = lines.next();
  if (line === null) {
    if (!isTornLine(null, lines.tail)) return noHeader(path, "no Orrery log header");
    const found = lines.tail === "" ? "an empty file" : "a truncated header";
    const advice = "The run crashed before it wrote anything, or this is another file.";
    return refuse(path, "E_LOG_TRUNCATED", found, "an Orrery log", advice);
  }
  const decoder = new LogDecoder();
  const decoded = decoder.line(line);
  if (decoded.ok && "header" in decoded) {
    const start = { ...decoder.place, offset: line.length + 1 };
    const createdBy = decoded.createdBy ?? null;
    const reader = new LogReader(path, source, decoded.header, start, createdBy);
    return { ok: true, value: reader, warnings: [] };
  }
  if (!decoded.ok && decoded.problem === "version") {
    const advice = "Read it with the version of Orrery that wrote it, or a newer one.";
    return refuse(
      path,
      "E_LOG_VERSION",
      decoded.detail,
      `format version ${LOG_VERSION} or older`,
      advice,
    );
  }
  const change = changeOf(line);
  if (change === null) return noHeader(path, decoded.ok ? "no header" : decoded.detail);
  const advice = "An editor or a transfer changed the file. Copy the original in binary mode.";
  return refuse(path, "E_LOG_HEADER", change, "the bytes that were written", advice);
}

/** What a program that took the log for an ordinary text did to it; null if nothing. */
function changeOf(line: string): string | null {
  if (line.startsWith("\u00ef\u00bb\u00bf")) return "a byte-order mark before the header";
  return line.endsWith("\r") ? "line endings of Windows (CRLF)" : null;
}

function noHeader(path: string, found: string): Parsed<never> {
  const expected = "an Orrery log, which begins with its header";
  const advice = "Check the path. If it is right, the first line is damaged.";
  return refuse(path, "E_LOG_HEADER", found, expected, advice);
}

/**
 * Reads a log, completely or from some position on, and checks each line. Memory is limited by the longest
 * line. The log can grow while it is read.
 */
export class LogReader {
  readonly header: LogHeader;
  readonly path: string;
  /** The program that began the log; null in format 1, which does not name it. */
  readonly createdBy: LogCreator | null;
  /** The place behind the header. */
  readonly start: FilePlace;
  readonly #source: LogSource;
  /** Places in the file, ascending; more of them once the log was verified. */
  #index: FilePlace[];
  #status: LogStatus | null = null;
  #place: () => FilePlace;
  /** Byte offset behind the record that `records` returned last. */
  offset: number;

  /** Use `openLog`. */
  constructor(
    path: string,
    source: LogSource,
    header: LogHeader,
    start: FilePlace,
    createdBy: LogCreator | null = null,
  ) {
    this.path = path;
    this.header = header;
    this.createdBy = createdBy;
    this.start = start;
    this.#source = source;
    this.#index = [start];
    this.#place = () => start;
    this.offset = start.offset;
  }

  /** The position behind the record that `records` returned last. */
  get place(): FilePlace {
    return this.#place();
  }

  /** How the log ends, once `records` or `verify` has read to the end; null before that. */
  get status(): LogStatus | null {
    return this.#status;
  }

  /** Reads and checks the whole log. Later seeks are faster. */
  verify(): LogStatus {
    const index: FilePlace[] = [this.start];
    const walk = this.#walk(this.start, index);
    for (let step = walk.next(); ; step = walk.next()) {
      if (step.done === true) {
        this.#index = index;
        return step.value;
      }
    }
  }

  /** The intact records from a position on, by default all. `status` then says how the log ends. */
  *records(place: FilePlace = this.start): Generator<LogRecord, LogStatus, undefined> {
    return yield* this.#walk(place, null);
  }

  /**
   * Finds the position before the first record with at least this time or `seq`, by bisection. The records
   * before it are not checked. Returns null if it meets a damaged line; reading from the start finds the damage.
   */
  seek(target: { readonly at: Micros } | { readonly seq: number }): FilePlace | null {
    const before = (record: { readonly at: number; readonly seq: number }): boolean =>
      "at" in target ? record.at < target.at : record.seq < target.seq;
    let low = this.start;
    let high =
      typeof this.#source === "number" ? fstatSync(this.#source).size : this.#source.length;
    for (const place of this.#index) {
      if (place.seq >= 0 && !before(place)) {
        high = Math.min(high, place.offset);
        break;
      }
      low = place;
    }
    // A short range is read line by line, which is faster than bisecting it.
    while (high - low.offset > SEEK_STOP_BYTES) {
      const middle = low.offset + Math.floor((high - low.offset) / 2);
      const place = this.#placeAfter(middle, high);
      if (place === "damaged") return null;
      if (place !== null && before(place)) low = place;
      else high = middle;
    }
    return this.#scan(low, before);
  }

  close(): void {
    if (typeof this.#source === "number") closeSync(this.#source);
  }

  *#walk(place: FilePlace, index: FilePlace[] | null): Generator<LogRecord, LogStatus, undefined> {
    const lines = new LineReader(this.#source, place.offset);
    // The number of lines before a position found by bisection is unknown.
    const decoder = LogDecoder.after({ ...place, lines: place.lines ?? 1 });
    const placeAt = (offset: number): FilePlace => {
      const { lines: count, ...rest } = decoder.place;
      return { ...rest, lines: place.lines === null ? null : count, offset };
    };
    this.offset = place.offset;
    this.#place = () => placeAt(this.offset);
    for (let line = lines.next(); line !== null; line = lines.next()) {
      const decoded = decoder.line(line);
      const offset = lines.offset - line.length - 1;
      if (!decoded.ok) {
        return this.#stop({
          kind: "damaged",
          place: placeAt(offset),
          detail: decoded.detail,
        });
      }
      this.offset = lines.offset;
      if ("header" in decoded) throw new Error("a decoder past the header met a header");
      if (index !== null && decoder.lines % INDEX_EVERY === 0) {
        index.push(placeAt(lines.offset));
      }
      yield decoded.record;
    }
    const end = placeAt(lines.offset);
    if (!isTornLine(decoder.place, lines.tail)) {
      const detail = end.ended ? "follows the end record" : "does not begin with a record";
      return this.#stop({ kind: "damaged", place: end, detail });
    }
    if (end.ended) return this.#stop({ kind: "ended", place: end });
    return this.#stop({ kind: "truncated", place: end, torn: lines.tail.length });
  }

  #stop(status: LogStatus): LogStatus {
    this.#status = status;
    return status;
  }

  /** The position behind the first line that begins after `offset`; null if there is none before `end`. */
  #placeAfter(offset: number, end: number): FilePlace | "damaged" | null {
    const lines = new LineReader(this.#source, offset);
    if (lines.next() === null || lines.offset >= end) return null;
    const line = lines.next();
    if (line === null) return null;
    return placeOf(line, lines.offset) ?? "damaged";
  }

  #scan(
    low: FilePlace,
    before: (record: { readonly at: number; readonly seq: number }) => boolean,
  ): FilePlace | null {
    const lines = new LineReader(this.#source, low.offset);
    let place = low;
    for (let line = lines.next(); line !== null; line = lines.next()) {
      const next = placeOf(line, lines.offset);
      if (next === null) return null;
      if (!before(next)) return place;
      place = { ...next, lines: place.lines === null ? null : place.lines + 1 };
    }
    return place;
  }
}

/** Ranges of the file below this size are not bisected. */
const SEEK_STOP_BYTES = 128 * 1024;

const HEAD = /^\{"seq":(\d{1,16}),"at":(\d{1,16}),"host":"(?:[^"\\]|\\.)*","type":"([a-z]+)"/;

/** The position behind a line, from its own fields; null if it is not a whole record. */
function placeOf(line: string, offset: number): FilePlace | null {
  const head = HEAD.exec(line);
  const sum = sumOfLine(line);
  if (head === null || sum === null) return null;
  const ended = head[3] === "end";
  return { lines: null, seq: Number(head[1]), at: Number(head[2]), sum, ended, offset };
}

/** The diagnostic for a log that is not complete; null if it is. */
export function logProblem(path: string, status: LogStatus): Diagnostic | null {
  if (status.kind === "ended") return null;
  const { lines, seq, at, offset } = status.place;
  const position = { file: path, line: (lines ?? 0) + 1, column: 1 };
  const last = seq < 0 ? "its header" : `the record of seq ${seq} at ${at} µs`;
  if (status.kind === "truncated") {
    return {
      code: "E_LOG_TRUNCATED",
      severity: "warning",
      position,
      found: `the end of the file after ${last}`,
      expected: "an end record",
      advice: "The run crashed or is still running. The log is intact up to there.",
    };
  }
  return {
    code: "E_LOG_DAMAGED",
    severity: "error",
    position,
    found: `record ${lines}, at byte ${offset}, which ${status.detail}`,
    expected: "the record that was written there",
    advice: `The log is intact up to ${last}.`,
  };
}

export function refuse(
  path: string,
  code: Diagnostic["code"],
  found: string,
  expected: string,
  advice: string,
): Parsed<never> {
  const position = { file: path, line: 1, column: 1 };
  return {
    ok: false,
    diagnostics: [{ code, severity: "error", position, found, expected, advice }],
  };
}

function reasonOf(error: unknown): string {
  const code = error instanceof Error && "code" in error ? String(error.code) : "";
  if (code === "ENOENT") return "no such file";
  if (code === "EACCES" || code === "EPERM") return "no permission to read it";
  return error instanceof Error ? error.message : String(error);
}
