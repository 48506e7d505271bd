import {
  type Diagnostic,
  LogEncoder,
  type LogHeader,
  type LogRecord,
  type Parsed,
} from "../../../core/kernel/index.js";
import { thisProgram } from "./build.js";
import { type FilePlace, openLog, refuse } from "./reader.js";
import { type LogSink, openSink } from "./sink.js";
import { writeProblem } from "./write-problem.js";

/** Bytes buffered before they are written. */
export const CHUNK_BYTES = 64 * 1024;

/** How a log is written. */
export interface LogWriterOptions {
  /** Replace an existing file; otherwise an existing file is an error. */
  readonly overwrite?: boolean;
  /** Sync at every checkpoint record, or only when the log is closed. */
  readonly sync?: "checkpoints" | "close";
  /** False: do not lock the file, which takes some milliseconds, because no other process knows of it. */
  readonly lock?: boolean;
  /** Only the owner may read the file (mode 0600). */
  readonly private?: boolean;
}

/** How a log is continued. */
export interface LogResumeOptions extends Omit<LogWriterOptions, "overwrite"> {
  /** Also continue a complete log. Its end record is removed. */
  readonly reopen?: boolean;
  /** Called with each record of the log, apart from a removed end record, before anything is written. */
  readonly earlier?: (record: LogRecord, header: LogHeader) => void;
}

/**
 * Writes a log that stays readable whenever the process or the machine stops.
 *
 * Whole lines are appended in chunks, in order. Three calls say how safe the records so far are:
 * `flush` (they survive a kill of this process), `sync` and `persist` (they survive a power loss).
 * Checkpoint records and the close are synced.
 *
 * Only one writer can have a file open. After a failed write the file is cut to its last whole
 * line, and every later call returns the same diagnostic.
 */
export class LogWriter {
  readonly #sink: LogSink;
  readonly #path: string;
  readonly #encoder: LogEncoder;
  readonly #syncCheckpoints: boolean;
  readonly #chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  #filled = 0;
  /** Lines in the buffer. */
  #buffered = 0;
  /** Bytes of whole lines in the file. */
  #bytes: number;
  #records: number;
  #failure: Diagnostic | null = null;
  #closed = false;
  /** The sync under way, and the one that follows it for records written since. */
  #persisting: Promise<Diagnostic | null> | null = null;
  #following: Promise<Diagnostic | null> | null = null;

  private constructor(
    sink: LogSink,
    path: string,
    encoder: LogEncoder,
    start: { readonly bytes: number; readonly records: number },
    options: LogWriterOptions,
  ) {
    this.#sink = sink;
    this.#path = path;
    this.#encoder = encoder;
    this.#bytes = start.bytes;
    this.#records = start.records;
    this.#syncCheckpoints = options.sync !== "close";
  }

  /**
   * Begins a new log in a file. The header is on disk when this returns. If it cannot be written, a new file is removed.
   */
  static create(
    path: string,
    header: LogHeader,
    options: LogWriterOptions = {},
  ): Parsed<LogWriter> {
    let sink: LogSink;
    try {
      sink = openSink(
        path,
        options.overwrite === true ? "overwrite" : "refuse",
        options.lock,
        options.private,
      );
    } catch (error) {
      return { ok: false, diagnostics: [writeProblem(path, error, 0)] };
    }
    return LogWriter.to(sink, path, header, options);
  }

  /** Begins a new log on a sink; `path` is what problems call it. */
  static to(
    sink: LogSink,
    path: string,
    header: LogHeader,
    options: LogWriterOptions = {},
  ): Parsed<LogWriter> {
    const encoder = new LogEncoder();
    const { version, build } = thisProgram();
    const line = encoder.header(header, { version, build });
    const writer = new LogWriter(sink, path, encoder, { bytes: 0, records: 0 }, options);
    writer.#append(line);
    const problem = writer.sync();
    if (problem === null) return { ok: true, value: writer, warnings: [] };
    writer.#discard();
    writer.close();
    return { ok: false, diagnostics: [problem] };
  }

  /** Continues a log on a sink that ends at `place`. Its `records` count from there. */
  static after(sink: LogSink, path: string, { offset, sum }: FilePlace): LogWriter {
    return new LogWriter(sink, path, LogEncoder.after(sum), { bytes: offset, records: 0 }, {});
  }

  /**
   * Continues a log that a crash cut short. A torn last line is removed. A complete log is refused
   * unless `reopen` is set, and a damaged one always.
   */
  static resume(path: string, options: LogResumeOptions = {}): Parsed<LogWriter> {
    let sink: LogSink;
    try {
      sink = openSink(path, "append", options.lock, options.private);
    } catch (error) {
      return { ok: false, diagnostics: [writeProblem(path, error, 0)] };
    }
    let writer: LogWriter | null = null;
    try {
      const end = readToEnd(path, options);
      if (!end.ok) return end;
      const { offset, sum, records } = end.value;
      sink.truncate(offset);
      const start = { bytes: offset, records };
      writer = new LogWriter(sink, path, LogEncoder.after(sum), start, options);
      return { ok: true, value: writer, warnings: [] };
    } catch (error) {
      if (!isSystemError(error)) throw error;
      return { ok: false, diagnostics: [writeProblem(path, error, 0)] };
    } finally {
      if (writer === null) sink.close();
    }
  }

  /** Adds a record. Returns null, or why the log cannot be written. */
  write(record: LogRecord): Diagnostic | null {
    if (this.#closed) throw new Error("the log is closed");
    if (this.#failure !== null) return this.#failure;
    this.#append(this.#encoder.record(record));
    this.#records++;
    if (record.type === "checkpoint" && this.#syncCheckpoints) return this.sync();
    return this.#failure;
  }

  /** Hands buffered lines to the operating system: readers see them, and they survive a kill of this process. */
  flush(): Diagnostic | null {
    if (this.#failure === null && this.#filled > 0) {
      this.#send(this.#chunk.subarray(0, this.#filled));
      this.#filled = 0;
      this.#buffered = 0;
    }
    return this.#failure;
  }

  /** Flushes, and blocks until all records survive a power loss. */
  sync(): Diagnostic | null {
    this.flush();
    if (this.#failure !== null) return this.#failure;
    try {
      this.#sink.sync();
    } catch (error) {
      this.#failure = writeProblem(this.#path, error);
    }
    return this.#failure;
  }

  /**
   * Resolves once every record written so far survives a power loss, or with why it does not.
   *
   * Calls share syncs: while one is under way, all later calls wait for the next. A server that
   * awaits this before each reply therefore pays one sync for many replies.
   */
  persist(): Promise<Diagnostic | null> {
    this.#following ??= this.#persistAfter(this.#persisting);
    return this.#following;
  }

  async #persistAfter(earlier: Promise<unknown> | null): Promise<Diagnostic | null> {
    await earlier;
    this.#persisting = this.#following;
    this.#following = null;
    if (this.#closed || this.flush() !== null) return this.#failure;
    try {
      if (this.#sink.syncLater === undefined) this.#sink.sync();
      else await this.#sink.syncLater();
    } catch (error) {
      // Closing the log syncs it, and ends the file descriptor under a sync that has not begun.
      if (!this.#closed) this.#failure ??= writeProblem(this.#path, error);
    }
    return this.#failure;
  }

  /** Syncs and closes the file. A log without an end record counts as cut short. */
  close(): Diagnostic | null {
    if (this.#closed) return this.#failure;
    this.sync();
    this.#closed = true;
    try {
      this.#sink.close();
    } catch (error) {
      this.#failure ??= writeProblem(this.#path, error);
    }
    return this.#failure;
  }

  /** Bytes written or buffered. */
  get bytes(): number {
    return this.#bytes + this.#filled;
  }

  /** Records written or buffered, without the header. */
  get records(): number {
    return this.#records;
  }

  /** The checksum of the last line, which depends on all lines before it. */
  get sum(): string {
    return this.#encoder.sum;
  }

  #discard(): void {
    try {
      this.#sink.discard?.();
    } catch {
      // Then an empty file stays, which the next start takes for its own.
    }
  }

  #append(line: string): void {
    if (this.#filled + line.length > CHUNK_BYTES) this.flush();
    if (this.#failure !== null) return;
    if (line.length > CHUNK_BYTES) {
      this.#send(Buffer.from(line, "latin1"));
      return;
    }
    this.#filled += this.#chunk.write(line, this.#filled, "latin1");
    this.#buffered++;
  }

  #send(bytes: Uint8Array): void {
    let sent = 0;
    try {
      while (sent < bytes.length) sent += this.#sink.write(bytes.subarray(sent));
      this.#bytes += bytes.length;
    } catch (error) {
      const taken = bytes.subarray(0, sent);
      const lost = this.#buffered - taken.filter((byte) => byte === NEWLINE).length;
      this.#failure = writeProblem(this.#path, error, Math.max(0, this.#records - lost));
      this.#bytes += taken.lastIndexOf(NEWLINE) + 1;
      this.#filled = 0;
      try {
        this.#sink.truncate(this.#bytes);
      } catch {
        // Then a torn line stays, which readers skip.
      }
    }
  }
}

const NEWLINE = 0x0a;

/** Where a log is continued: behind its last record, or before its end record. */
interface ResumePlace {
  readonly offset: number;
  readonly sum: string;
  readonly records: number;
}

function readToEnd(path: string, { reopen, earlier }: LogResumeOptions): Parsed<ResumePlace> {
  const opened = openLog(path);
  if (!opened.ok) return opened;
  const reader = opened.value;
  try {
    let records = 0;
    let end: LogRecord | null = null;
    for (const record of reader.records()) {
      if (record.type === "end") end = record;
      else {
        records++;
        earlier?.(record, reader.header);
      }
    }
    const { status } = reader;
    if (status === null || status.kind === "damaged") return cannotResume(path, "a damaged log");
    if (end === null) return resumeAt(status.place, records);
    const place = reopen === true ? reader.seek({ seq: end.seq }) : null;
    return place === null ? cannotResume(path, "a complete log") : resumeAt(place, records);
  } finally {
    reader.close();
  }
}

function resumeAt({ offset, sum }: FilePlace, records: number): Parsed<ResumePlace> {
  return { ok: true, value: { offset, sum, records }, warnings: [] };
}

function cannotResume(path: string, found: string): Parsed<never> {
  return refuse(path, "E_LOG_WRITE", found, "a truncated log", "Write to another file.");
}

function isSystemError(error: unknown): boolean {
  return error instanceof Error && "code" in error;
}
