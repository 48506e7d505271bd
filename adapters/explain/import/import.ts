import type { Micros } from "../../../core/kernel/index.js";
import { Importer, type ImportOptions } from "./importer.js";
import type { SettledLogs } from "./merge.js";
import { type Imported, startOf } from "./records.js";
import { type Limits, type Progress, sourcesAt, Unpacker } from "./sources/index.js";

export interface ReadOptions extends ImportOptions {
  readonly limits?: Limits;
  readonly onProgress?: Progress;
  /** Chooses a time of the whole logs. They are then read again up to that time, so no path may be a pipe. */
  readonly until?: (whole: Imported["header"]) => Micros;
  /** Gets what `mergeLines` needs. */
  readonly onSettled?: (settled: SettledLogs) => void;
}

/**
 * Reads real logs from files, folders, gzip, zstd, xz, tar and ZIP archives, and `-` for standard input. What cannot be read is listed in the header,
 * which has no `files` if nothing could.
 *
 * @throws TooLarge if the input is beyond a limit
 */
export async function importLogs(
  paths: readonly string[],
  options: ReadOptions = {},
): Promise<Imported> {
  const importer = new Importer(options);
  const whole = await read(importer, paths, options);
  options.onSettled?.(importer.settled);
  if (options.until === undefined || whole.header.origin.files.length === 0) return whole;
  const end = startOf(whole) + options.until(whole.header);
  // The start is rounded down to a millisecond, so it may precede the first line.
  const first = startOf(whole) + (whole.records[0]?.at ?? 0);
  const cut = await read(importer.until(Math.max(end, first)), paths, options);
  return cut.header.origin.files.length === 0 ? whole : cut;
}

async function read(
  importer: Importer,
  paths: readonly string[],
  options: ReadOptions,
): Promise<Imported> {
  const unpacker = new Unpacker(importer, options.limits, options.onProgress);
  for (const source of sourcesAt(paths)) await unpacker.read(source);
  return importer.finish();
}
