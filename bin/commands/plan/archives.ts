import { closeSync, openSync, statSync } from "node:fs";
import {
  packingOf,
  sourcesAt,
  TooLarge,
  Unpacker,
} from "../../../adapters/explain/import/index.js";
import { readStart } from "../../../adapters/files/input/index.js";
import type { Archives } from "../../../adapters/inventory/index.js";
import type { Diagnostic } from "../../../core/kernel/index.js";
import { refuseIn } from "../../terminal/refuse.js";

/** The files are held in memory, because only all their names tell which of them a plan needs. */
const BYTES_MAX = 1e9;

/** Objects, and archives that may have some. Most of a dump is logs. */
const WANTED = /\.(?:json|ya?ml|zip|t[gx]z|tar(?:\.[gx]z)?)$/i;
const HIDDEN = /(?:^|\/)\.[^./]/;

/** Unpacks the archives among these paths. Ends the program if one is damaged, since its lost part may have the pod that blocks. */
export async function readArchives(paths: readonly string[]): Promise<Archives> {
  const archives = new Map<string, Map<string, Uint8Array>>();
  for (const path of paths.filter(isArchive)) archives.set(path, await readArchive(path));
  return archives;
}

function isArchive(path: string): boolean {
  try {
    // A pipe can be read only once.
    if (path === "-" || !statSync(path).isFile()) return false;
    const descriptor = openSync(path, "r");
    const start = Buffer.from(readStart(descriptor));
    closeSync(descriptor);
    return packingOf(path, start) !== null;
  } catch {
    // The reader of plain files says what is wrong with the path.
    return false;
  }
}

async function readArchive(path: string): Promise<Map<string, Uint8Array>> {
  const members = new Map<string, Uint8Array>();
  let bytes = 0;
  const unpacker = new Unpacker({
    wants: (name) => WANTED.test(name) && !HIDDEN.test(name),
    async take(file, chunks) {
      const parts: Buffer[] = [];
      for await (const chunk of chunks) {
        bytes += chunk.length;
        if (bytes > BYTES_MAX)
          throw new TooLarge(path, "more JSON and YAML", `at most ${BYTES_MAX / 1e9} GB`);
        parts.push(chunk);
      }
      members.set(file.slice(path.length + 1), Buffer.concat(parts));
    },
    skip: (file, reason) =>
      refuseArchive(
        file,
        "E_FILE_UNREADABLE",
        `that ${reason.replace(/;.*/, "")}`,
        "a whole, readable archive",
      ),
  });
  try {
    for (const source of sourcesAt([path])) await unpacker.read({ ...source, isAlone: false });
  } catch (error) {
    if (!(error instanceof TooLarge)) throw error;
    refuseArchive(error.file, "E_FILE_TOO_LARGE", error.found, error.expected);
  }
  return members;
}

function refuseArchive(
  file: string,
  code: Diagnostic["code"],
  found: string,
  expected: string,
): never {
  const advice = "Check that the copy is complete, or unpack it and name the folder.";
  return refuseIn(file, found, expected, advice, code);
}
