import { dirname, resolve } from "node:path";
import { type Diagnostic, MILLISECOND, type Micros } from "../../../core/kernel/index.js";
import { updateServer } from "../../../core/operate/update-server/index.js";
import { SERVICE_PROGRAM } from "../../../core/view/index.js";
import { type FilePlace, type LogReader, logProblem } from "../../files/orlog/index.js";
import type { Rederiver } from "../../live/index.js";
import { DataFolder } from "./folder.js";
import { type Replay, type Replayed, rederiverOf, withReplay } from "./replay.js";
import { readSnapshot, type Snapshot } from "./snapshot.js";
import { type Archive, accept, DataProblem } from "./storage.js";

/** What is stored. */
export interface Recovered extends Snapshot, Replayed {
  /** The number of the log file to write next. */
  readonly file: number;
  /** The end of its last whole record; null if the file is not begun. */
  readonly end: FilePlace | null;
  /** Damaged snapshots, which the log has made up for. */
  readonly skipped: readonly string[];
}

/** The state before the first record. @param epoch - UTC, in whole milliseconds */
export function firstSnapshot(epoch: Micros): Snapshot {
  return { state: updateServer.create({ profile: "fixed", epoch }), seq: 0, at: 0 };
}

const epochOf = ({ header }: LogReader): Micros =>
  Date.parse(String(header.origin.started)) * MILLISECOND;

const RESTORE = "Restore the data from a backup.";

/** Reads the state, and changes nothing. Returns null if no service has run yet. @throws DataProblem */
export function recover(archive: Archive): Recovered | null {
  return withReplay((replay) => read(archive, replay));
}

function read(archive: Archive, replay: Replay): Recovered | null {
  const skipped: string[] = [];
  const snapshots = archive.numbers("snapshots");
  let known: Recovered | null = null;
  const fresh = { end: null, untold: null, steps: 0, recalled: null, skipped };
  for (const file of snapshots.toReversed()) {
    const snapshot = readSnapshot(archive, file);
    if (snapshot === null) skipped.push(archive.file("snapshots", file));
    else {
      known = { ...snapshot, ...fresh, file };
      break;
    }
  }
  const last = Math.max(archive.numbers("log").at(-1) ?? 0, (snapshots.at(-1) ?? 0) - 1);
  for (let file = known?.file ?? 1; file <= last; file++) {
    const path = archive.file("log", file);
    const opened = archive.log(file);
    const [problem] = opened.ok ? [] : opened.diagnostics;
    const isNewest = file === last && (snapshots.at(-1) ?? 0) <= file;
    // A kill has left the file without its header.
    if (problem?.code === "E_LOG_TRUNCATED" && isNewest) break;
    if (problem?.code === "E_FILE_UNREADABLE") {
      const expected = "this part of the log, because there is no intact snapshot after it";
      throw new DataProblem({
        ...problem,
        expected,
        advice: `Check its permissions. If it is lost: ${RESTORE}`,
      });
    }
    const reader = accept(opened);
    try {
      known ??= { ...firstSnapshot(epochOf(reader)), ...fresh, file };
      known = readFile(reader, known, replay);
    } finally {
      reader.close();
    }
    if (known.end !== null && !isNewest) {
      throw DataProblem.at(
        path,
        "E_LOG_DAMAGED",
        "a file that is cut short",
        "its end record, because later files follow",
        RESTORE,
      );
    }
  }
  return known;
}

/** Steps the state through one file. */
function readFile(reader: LogReader, before: Recovered, replay: Replay): Recovered {
  const { path } = reader;
  const { program, firstSeq } = reader.header.origin;
  if (
    program !== SERVICE_PROGRAM ||
    firstSeq !== before.seq ||
    epochOf(reader) !== before.state.service.config.epoch
  ) {
    const advice = "Don't mix the files of two folders, or of two backups.";
    throw DataProblem.at(
      path,
      "E_LOG_HEADER",
      "another log",
      "the next part of this service's log",
      advice,
    );
  }
  const { steps, untold, recalled } = replay(reader.records(), before.state);
  const status = reader.status ?? reader.verify();
  if (status.kind === "damaged") {
    const advice = `${RESTORE} Or give up all later records: cut the file to ${status.place.offset} bytes, and move newer files away.`;
    throw new DataProblem({ ...(logProblem(path, status) as Diagnostic), advice });
  }
  const isBegun = status.kind === "truncated";
  return {
    ...before,
    seq: Math.max(before.seq, status.place.seq + 1),
    at: Math.max(before.at, status.place.at),
    file: before.file + (isBegun ? 0 : 1),
    end: isBegun ? status.place : null,
    untold,
    steps: before.steps + steps,
    recalled: recalled && [...(before.recalled ?? []), ...recalled],
  };
}

/**
 * Tells a log that a service has last written to here from a copy. Each file names the place where it was begun, and a copy cannot
 * have the same place. The files of earlier versions name none.
 */
export function provenanceOf(archive: Archive): "original" | "copy" | "unknown" {
  // A kill may have left the newest file without its header.
  for (const file of archive.numbers("log").slice(-2).toReversed()) {
    const opened = archive.log(file);
    if (!opened.ok) continue;
    const { place } = opened.value.header.origin;
    opened.value.close();
    if (typeof place !== "string") return "unknown";
    return archive.isAt(file, place) ? "original" : "copy";
  }
  return "unknown";
}

/** Returns what checks one file of a service's log; null if the file needs a snapshot that is not in its place. */
export function rederiverFor(reader: LogReader): Rederiver | null {
  const file = Number(reader.header.origin.file);
  const folder = new DataFolder(dirname(dirname(resolve(reader.path))));
  const snapshot = file === 1 ? firstSnapshot(epochOf(reader)) : readSnapshot(folder, file);
  return snapshot && rederiverOf(snapshot.state);
}
