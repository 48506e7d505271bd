import { existsSync, statSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import type { LogHeader, LogRecord } from "../../../core/kernel/index.js";
import { isServiceLog } from "../../../core/view/index.js";
import { type FilePlace, type LogReader, logProblem, openLog } from "../../files/orlog/index.js";
import { DataFolder } from "./folder.js";
import { readSnapshot, type Snapshot } from "./snapshot.js";
import { accept, DataProblem } from "./storage.js";

/** Reads the log of a service, which may be running: one file, or all files of its folder. It writes and locks nothing. */
export class ServiceLogReader {
  readonly header: LogHeader;
  /** The state before the first record. Null for the first file of a service, and if the snapshot is missing. */
  readonly before: Snapshot | null;
  /** Null if only one file is read. */
  readonly #folder: DataFolder | null;
  #reader: LogReader;
  #place: FilePlace;

  private constructor(reader: LogReader, folder: DataFolder, isWhole: boolean) {
    const { file, firstSeq, started } = reader.header.origin;
    const snapshot = readSnapshot(folder, Number(file));
    const isOwn = snapshot?.state.service.config.epoch === Date.parse(String(started)) * 1_000;
    this.before = isOwn && snapshot.seq === firstSeq ? snapshot : null;
    this.header = isWhole ? withLatestEpoch(reader.header, folder) : reader.header;
    this.#folder = isWhole ? folder : null;
    this.#reader = reader;
    this.#place = reader.start;
  }

  /**
   * Opens a data folder, its folder `log`, or a file of it. Returns null for anything else.
   *
   * @param bytesMax - older files of a folder are skipped once the newer ones have this size
   * @throws DataProblem
   */
  static open(path: string, bytesMax: number): ServiceLogReader | null {
    const whole = resolve(path);
    if (!statSync(path).isDirectory()) {
      const reader = ofService(accept(openLog(path)));
      return reader && new ServiceLogReader(reader, new DataFolder(dirname(dirname(whole))), false);
    }
    for (const root of basename(whole) === "log" ? [path, dirname(whole)] : [path]) {
      const folder = new DataFolder(root);
      const first = firstOf(folder, bytesMax);
      const reader =
        first === undefined ? null : ofService(accept(openLog(folder.file("log", first))));
      if (reader !== null) return new ServiceLogReader(reader, folder, true);
    }
    return null;
  }

  /** Whether nothing can follow. A folder goes on when its service starts again. */
  get isOver(): boolean {
    return this.#folder === null && this.#place.ended;
  }

  /** The records that were written since the last call. @throws DataProblem if a file is damaged or missing */
  *records(): Generator<LogRecord> {
    for (;;) {
      const reader = this.#reader;
      const file = Number(reader.header.origin.file);
      // A file is complete before the next one exists, so the folder is listed first.
      const last = this.#folder?.numbers("log").at(-1) ?? file;
      const status = yield* reader.records(this.#place);
      this.#place = status.place;
      const problem = logProblem(reader.path, status);
      if (problem?.severity === "error") throw new DataProblem(problem);
      if (this.#folder === null || last <= file) return;
      const path = this.#folder.file("log", file + 1);
      const next = openLog(path);
      if (!next.ok && last === file + 1 && next.diagnostics[0]?.code === "E_LOG_TRUNCATED") return;
      if (!next.ok || next.value.header.origin.firstSeq !== status.place.seq + 1) {
        const found = next.ok ? "a gap in the log" : (next.diagnostics[0]?.found ?? "");
        const expected = `the records that follow ${basename(reader.path)}`;
        throw DataProblem.at(path, "E_LOG_DAMAGED", found, expected, "Read the files one by one.");
      }
      reader.close();
      this.#reader = next.value;
      this.#place = next.value.start;
    }
  }
}

/** A correction of the clock moves all times, as it does in the interface. */
function withLatestEpoch(header: LogHeader, folder: DataFolder): LogHeader {
  const newest = folder.log(folder.numbers("log").at(-1) ?? 0);
  if (!newest.ok) return header;
  newest.value.close();
  return { ...header, origin: { ...header.origin, started: newest.value.header.origin.started } };
}

function ofService(reader: LogReader): LogReader | null {
  if (isServiceLog(reader.header)) return reader;
  reader.close();
  return null;
}

function firstOf(folder: DataFolder, bytesMax: number): number | undefined {
  try {
    let bytes = 0;
    return folder.numbers("log").findLast((file, index) => {
      bytes += statSync(folder.file("log", file)).size;
      return index === 0 || (bytes >= bytesMax && existsSync(folder.file("snapshots", file)));
    });
  } catch {
    // Among real logs, `log` may be a file, or closed to this user. Their reader says so.
    return undefined;
  }
}
