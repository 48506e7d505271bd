import type { LogRecord } from "../../../core/kernel/index.js";
import type { LogTail } from "../../../viz/tui/index.js";
import type { LogReader, LogStatus } from "../../files/orlog/index.js";

/** Records that one call returns, so that the screen stays responsive while it catches up. */
const RECORDS_MAX = 20_000;

/** The tail of a log file, which also says how the file ends. */
export interface FileTail extends LogTail {
  readonly status: LogStatus | null;
}

/**
 * Reads on in a log that is still being written.
 *
 * @param start - where earlier reading ended
 */
export function logTail(reader: LogReader, start: LogStatus | null): FileTail {
  let records: Generator<LogRecord, unknown, undefined> | null = null;
  let status = start;
  return {
    read() {
      const found: LogRecord[] = [];
      if (records === null && status?.kind === "truncated") records = reader.records(status.place);
      while (records !== null && found.length < RECORDS_MAX) {
        const next = records.next();
        if (next.done === true) {
          records = null;
          status = reader.status;
        } else found.push(next.value);
      }
      return found;
    },
    get isOver() {
      return records === null && status?.kind !== "truncated";
    },
    get status() {
      return status;
    },
  };
}
