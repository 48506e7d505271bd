import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { Importer, type ImportOptions } from "./importer.js";
import type { Imported } from "./records.js";

/** Reads files and folders of real logs. */
export async function importLogs(
  paths: readonly string[],
  options: ImportOptions = {},
): Promise<Imported> {
  const importer = new Importer(options);
  for (const path of paths) {
    const names = statSync(path).isDirectory()
      ? readdirSync(path, { recursive: true, encoding: "utf8" }).sort()
      : [""];
    for (const name of names) {
      const stat = statSync(join(path, name));
      if (!stat.isFile()) continue;
      const reader = importer.open(name || path, stat.mtimeMs * 1_000);
      for (const line of readFileSync(join(path, name), "utf8").split(/\r?\n/)) reader.push(line);
      importer.close(reader);
    }
  }
  return importer.finish();
}
