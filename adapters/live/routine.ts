import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import { type LogRecord, type Micros, SECOND } from "../../core/kernel/index.js";
import type { RecordSink } from "./record.js";

/**
 * A stimulus that stands for many records of steps in which nothing happened, such as polls and heartbeats.
 * Data: `records`, their number, and `brotli`, base64 of a compressed JSON list of them.
 */
export const WORLD_ROUTINE = "world.routine";

/** A kill loses at most this much routine. */
const SPAN_MAX: Micros = 60 * SECOND;
const PACK_BYTES_MAX = 4 << 20;
const UNPACKED_BYTES_MAX = 256 << 20;

/** A record, with `seq` and `at` as steps from the record before it and `cause` as a distance. They repeat. */
type Row = readonly [
  seq: number,
  at: Micros,
  host: string,
  type: LogRecord["type"],
  kind: string,
  data: unknown,
  cause: number | null,
];

/**
 * Packs steps whose records are all routine into records of the kind {@link WORLD_ROUTINE}. Nothing is left
 * out. A step is what lies between two calls of `flush`. Any other step is passed on at once, after the
 * routine before it.
 *
 * @param recordsMin - fewer records in a row are passed on as they are, because a small pack costs time and saves nothing
 */
export function packRoutine(
  sink: RecordSink,
  isRoutine: (record: LogRecord) => boolean,
  recordsMin = 1,
): RecordSink {
  let step: LogRecord[] = [];
  let rows: string[] = [];
  let bytes = 0;
  /** The first records of the pack. */
  let first: LogRecord[] = [];
  let last = { seq: 0, at: 0 };
  const writePack = (): void => {
    if (rows.length < recordsMin) for (const record of first) sink.write(record);
    else {
      const params = { [constants.BROTLI_PARAM_QUALITY]: 6 };
      const brotli = brotliCompressSync(`[${rows.join(",")}]`, { params }).toString("base64");
      const data = { records: rows.length, brotli };
      sink.write({ ...last, host: "", type: "stimulus", kind: WORLD_ROUTINE, data, cause: null });
    }
    [rows, bytes, first, last] = [[], 0, [], { seq: 0, at: 0 }];
  };
  const add = (record: LogRecord): void => {
    const { seq, at, host, type, kind, data, cause } = record;
    const distance = cause === null ? null : seq - cause;
    const row = JSON.stringify([
      seq - last.seq,
      at - last.at,
      host,
      type,
      kind,
      data,
      distance,
    ] satisfies Row);
    rows.push(row);
    bytes += row.length;
    if (first.length < recordsMin) first.push(record);
    last = { seq, at };
  };
  const endStep = (): void => {
    const records = step;
    step = [];
    if (records.every(isRoutine)) {
      for (const record of records) add(record);
      if (bytes >= PACK_BYTES_MAX || last.at - (first[0]?.at ?? 0) >= SPAN_MAX) writePack();
      return;
    }
    writePack();
    for (const record of records) sink.write(record);
  };
  return {
    write: (record) => void step.push(record),
    flush() {
      endStep();
      sink.flush();
    },
    close() {
      endStep();
      writePack();
      sink.close();
    },
  };
}

/** The records in one of the kind {@link WORLD_ROUTINE}. @throws Error if it is damaged */
export function unpackRoutine(pack: LogRecord): LogRecord[] {
  const packed = Buffer.from(String(Object(pack.data).brotli), "base64");
  const text = brotliDecompressSync(packed, { maxOutputLength: UNPACKED_BYTES_MAX }).toString();
  const rows: readonly Row[] = JSON.parse(text);
  let [seq, at] = [0, 0];
  return rows.map(([seqStep, atStep, host, type, kind, data, distance]) => {
    if (typeof kind !== "string" || kind === WORLD_ROUTINE) throw new Error("invalid kind");
    seq += seqStep;
    at += atStep;
    return { seq, at, host, type, kind, data, cause: distance === null ? null : seq - distance };
  });
}
