import { Importer, type ImportOptions } from "./importer.js";
import type { Imported } from "./records.js";
import { type Limits, type Progress, sourcesAt, Unpacker } from "./sources/index.js";

/**
 * Reads real logs from files, folders, gzip, tar and ZIP archives, and `-` for standard input. What cannot be read is listed in the header,
 * which has no `files` if nothing could.
 *
 * @throws TooLarge if the input is beyond a limit
 */
export async function importLogs(
  paths: readonly string[],
  options: ImportOptions & { readonly limits?: Limits; readonly onProgress?: Progress } = {},
): Promise<Imported> {
  const importer = new Importer(options);
  const unpacker = new Unpacker(importer, options.limits, options.onProgress);
  for (const source of sourcesAt(paths)) await unpacker.read(source);
  return importer.finish();
}
