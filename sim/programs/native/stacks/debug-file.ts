/** See "Debugging Information in Separate Files" in the manual of GDB. */

import fs from "node:fs";
import { dirname, join } from "node:path";
import { crc32 } from "node:zlib";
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

const CHECKSUM_BYTES = 4;

/**
 * The file that has the lines and symbols of another. A stale one would name wrong lines, so it must have the same build id, or without
 * one the checksum at the end of the link.
 */
export function debugFileOf(elf: Elf, path: string): Elf {
  if (elf.has(".debug_info")) return elf;
  const id = buildIdOf(elf);
  const section = elf.section(".gnu_debuglink");
  const link = tried(() => section.at(0).text());
  const folders = [dirname(path), join(dirname(path), ".debug"), join(DEBUG_ROOT, dirname(path))];
  const candidates = [
    ...(id ? [join(DEBUG_ROOT, ".build-id", id.slice(0, 2), `${id.slice(2)}.debug`)] : []),
    ...(link ? folders.map((folder) => join(folder, link)) : []),
  ];
  const opened = (candidate: string): Elf | null => {
    const file = new Elf(Reader.ofFile(candidate));
    const isSame = id
      ? buildIdOf(file) === id
      : crc32(fs.readFileSync(candidate)) === section.at(section.size - CHECKSUM_BYTES).u32();
    return isSame ? file : null;
  };
  return candidates.flatMap((each) => tried(() => opened(each)) ?? [])[0] ?? elf;
}
