/** See "Debugging Information in Separate Files" in the manual of GDB. */

import { dirname, join } from "node:path";
import { Elf } from "./elf.js";
import { tried } from "./lookup.js";
import { Reader } from "./reader.js";

const DEBUG_ROOT = "/usr/lib/debug";
/** An `Elf64_Nhdr` and the name "GNU". */
const NOTE_HEAD_BYTES = 16;

function buildIdOf(elf: Elf): string | null {
  const note = elf.section(".note.gnu.build-id");
  return tried(() =>
    note
      .at(NOTE_HEAD_BYTES)
      .bytes(note.size - NOTE_HEAD_BYTES)
      .toString("hex"),
  );
}

/** The file that has the lines and symbols of another. It must have the same build id, because a stale one would name wrong lines. */
export function debugFileOf(elf: Elf, path: string): Elf {
  const id = buildIdOf(elf);
  if (elf.has(".debug_info") || !id) return elf;
  const link = tried(() => elf.section(".gnu_debuglink").text());
  const folders = [dirname(path), join(dirname(path), ".debug"), join(DEBUG_ROOT, dirname(path))];
  const candidates = [
    join(DEBUG_ROOT, ".build-id", id.slice(0, 2), `${id.slice(2)}.debug`),
    ...(link ? folders.map((folder) => join(folder, link)) : []),
  ];
  const files = candidates.flatMap((each) => tried(() => new Elf(Reader.ofFile(each))) ?? []);
  return files.find((file) => buildIdOf(file) === id) ?? elf;
}
