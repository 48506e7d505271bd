import type { Micros } from "../../../../core/kernel/index.js";
import { Importer, type ImportOptions } from "../importer.js";
import type { Imported } from "../records.js";

/** Imports texts by their paths, as if they were files written at `modified`. */
export function importTexts(
  texts: Readonly<Record<string, string>>,
  options: ImportOptions = {},
  modified: Micros = Date.now() * 1_000,
): Imported {
  const importer = new Importer(options);
  for (const [file, text] of Object.entries(texts)) {
    const reader = importer.open({ file, own: file, modified });
    for (const line of text.split(/\r?\n/)) reader.push(line);
    importer.close(reader);
  }
  return importer.finish();
}
