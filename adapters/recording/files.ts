import { existsSync, renameSync, type Stats, statSync } from "node:fs";
import {
  type Diagnostic,
  LOG_VERSION,
  type LogHeader,
  type LogRecord,
  type Micros,
  type Parsed,
} from "../../core/kernel/index.js";
import { errorIn } from "../../sim/scenario/index.js";
import { followLinks, LogWriter, openLog } from "../files/orlog/index.js";
import type { RecordSink, Segments } from "../live/index.js";

/** A log that is being written, and the position of its next record. */
export interface Recording {
  readonly sink: RecordSink;
  /** `seq` of the next record. */
  readonly seq: number;
  /** No record is earlier: 0, or the time a cut log is continued at. */
  readonly at: Micros;
}

/** A recording in a file. */
interface FileRecording extends Recording {
  /** `started` of its header. */
  readonly started: string;
  /** Its size so far. */
  bytes(): number;
}

/** What makes a log one of a command: its program and when its time began. */
export interface RecordingOrigin extends Readonly<Record<string, unknown>> {
  readonly program: string;
  /** ISO 8601 of time 0. */
  readonly started: string;
}

/** How the caller reports a log that cannot be opened or written. */
export interface Refusal {
  /** The option that has named the file, such as `--out`. */
  readonly option: string;
  errorOf(problem: Diagnostic): Error;
}

/**
 * Begins a recording, or continues one of the same program: `earlier` is then called with its
 * records first. Any other existing file is refused. Only the owner may read a recording.
 *
 * @throws the error of `refusal`
 */
export function openRecording(
  path: string,
  origin: RecordingOrigin,
  earlier: (record: LogRecord, header: LogHeader) => void,
  refusal: Refusal,
): FileRecording {
  const header: LogHeader = { orrery: LOG_VERSION, kind: "recording", origin };
  if (!hasHeader(path)) {
    const writer = accept(LogWriter.create(path, header, { private: true }), refusal);
    return {
      sink: sinkOf(writer, refusal),
      seq: 0,
      at: 0,
      started: origin.started,
      bytes: () => writer.bytes,
    };
  }
  const started = checkProgram(path, origin, refusal);
  let seq = -1;
  let at = 0;
  const resumed = LogWriter.resume(path, {
    reopen: true,
    private: true,
    earlier(record, header) {
      earlier(record, header);
      seq = record.seq;
      at = record.at;
    },
  });
  const writer = accept(resumed, refusal);
  const since = (Date.parse(origin.started) - Date.parse(started)) * 1_000;
  if (Number.isSafeInteger(since) && since > at) at = since;
  return { sink: sinkOf(writer, refusal), seq: seq + 1, at, started, bytes: () => writer.bytes };
}

/** When a recording goes on in a new file, and how many files there are at most. */
export interface Rotation {
  readonly bytes: number;
  readonly files: number;
}

/**
 * As {@link openRecording}, for a recording that moves to `PATH.1`, `PATH.2`, … when it is full. Pipes and
 * devices never are. All files count time from the same start.
 *
 * @throws the error of `refusal`
 */
export function openSegments(
  path: string,
  origin: RecordingOrigin,
  { bytes, files }: Rotation,
  refusal: Refusal,
): Recording & Segments {
  const first = followLinks(path);
  const names = Array.from({ length: files }, (_, age) => (age === 0 ? first : `${first}.${age}`));
  const checkOlder = (): void => {
    for (const name of names.slice(1)) if (existsSync(name)) checkProgram(name, origin, refusal);
  };
  checkOlder();
  let current = openRecording(path, origin, () => {}, refusal);
  const isFile = statusOf(path)?.isFile() === true;
  return {
    ...current,
    isFull: () => isFile && current.bytes() >= bytes,
    next() {
      checkOlder();
      for (let age = files - 1; age > 0; age--) {
        const [from = "", to = ""] = names.slice(age - 1);
        if (existsSync(from)) renameSync(from, to);
      }
      current = openRecording(path, { ...origin, started: current.started }, () => {}, refusal);
      return current.sink;
    },
  };
}

function statusOf(path: string): Stats | null {
  try {
    return statSync(path);
  } catch {
    return null;
  }
}

/** False for a missing file, a pipe or a device, and for one that a failed start left without a whole header. */
function hasHeader(path: string): boolean {
  const status = statusOf(path);
  if (status === null || !(status.isFile() || status.isBlockDevice())) return false;
  const opened = openLog(path);
  if (opened.ok) opened.value.close();
  return opened.ok || opened.diagnostics[0]?.code !== "E_LOG_TRUNCATED";
}

/** When a recording of this program was started. @throws for any other file */
function checkProgram(path: string, origin: RecordingOrigin, refusal: Refusal): string {
  const reader = accept(openLog(path), refusal);
  reader.close();
  const { kind } = reader.header;
  const { program, started } = reader.header.origin;
  if (kind === "recording" && program === origin.program) return String(started);
  const expected = `a new file, or a recording of ${origin.program}`;
  const found = `another log, ${path}`;
  throw refusal.errorOf(
    errorIn(refusal.option, found, expected, "Choose another path", "E_LOG_WRITE"),
  );
}

function sinkOf(writer: LogWriter, refusal: Refusal): RecordSink {
  const check = (problem: Diagnostic | null): void => {
    if (problem !== null) throw refusal.errorOf(problem);
  };
  return {
    write: (record) => check(writer.write(record)),
    flush: () => check(writer.flush()),
    close: () => check(writer.close()),
  };
}

function accept<T>(parsed: Parsed<T>, refusal: Refusal): T {
  if (parsed.ok) return parsed.value;
  const [first] = parsed.diagnostics;
  if (first === undefined) throw new Error("refused without a reason");
  throw refusal.errorOf(first);
}
