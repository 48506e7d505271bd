/** The table of one unit in `.debug_line`. See section 6.2 of DWARF 4 and 5. */

import { posix } from "node:path";
import { readField, textOf } from "./dwarf-forms.js";
import type { Elf } from "./elf.js";
import { type Range, Ranges } from "./lookup.js";
import type { Reader } from "./reader.js";

/** `DW_LNS_*`, `DW_LNE_*` and `DW_LNCT_*`. */
const LNS = {
  extended: 0,
  copy: 1,
  advance_pc: 2,
  advance_line: 3,
  set_file: 4,
  const_add_pc: 8,
  fixed_advance_pc: 9,
} as const;
const LNE = { end_sequence: 1, set_address: 2 } as const;
const LNCT = { path: 1, directory_index: 2 } as const;
const OPCODE_MAX = 255;

/** Code that belongs to a line. `file` is an index of `paths`. Line 0 means that the compiler has merged several. */
export interface Row extends Range {
  readonly file: number;
  readonly line: number;
}

interface Named {
  path: string;
  folder: number;
}

/** The folders or the files of version 5. */
function readList(elf: Elf, header: Reader): Named[] {
  const columns = Array.from({ length: header.u8() }, () => ({
    type: header.uleb(),
    form: header.uleb(),
  }));
  return Array.from({ length: Math.min(header.uleb(), header.size) }, () => {
    const named = { path: "", folder: 0 };
    for (const { type, form } of columns) {
      const field = readField(header, form);
      if (type === LNCT.path) named.path = textOf(elf, field);
      if (type === LNCT.directory_index) named.folder = Number(field.value);
    }
    return named;
  });
}

/** Before version 5, the lists count from 1. */
function readOldList(header: Reader, of: "folders" | "files"): Named[] {
  const list = [{ path: "", folder: 0 }];
  for (let path = header.text(); path !== ""; path = header.text()) {
    const [folder = 0, _time, _size] =
      of === "files" ? [header.uleb(), header.uleb(), header.uleb()] : [];
    list.push({ path, folder });
  }
  return list;
}

export class LineTable {
  /** Where the compiler ran. */
  readonly folder: string;
  /** Absolute, or seen from `folder`. */
  readonly paths: readonly string[];
  readonly #program: Reader;
  /** The unit of most steps of the address. */
  readonly #instructionBytes: number;
  readonly #lineBase: number;
  readonly #lineRange: number;
  /** Of each standard opcode, from 1. All higher ones are "special". */
  readonly #operandCounts: Buffer;
  /** Only these are kept, because the rows of a large unit would take too much memory. */
  readonly #sequences: Ranges<Range & { readonly offset: number }>;

  /** @param folderOfUnit - only needed before version 5 */
  constructor(elf: Elf, offset: number, folderOfUnit: () => string) {
    const section = elf.section(".debug_line").at(offset);
    this.#program = section.take(section.u32());
    const version = this.#program.u16();
    // The fields that are skipped have only one sensible value on our CPUs, or mark statements for debuggers.
    if (version >= 5) this.#program.skip(2);
    const header = this.#program.take(this.#program.u32());
    this.#instructionBytes = header.u8();
    header.skip(version >= 4 ? 2 : 1);
    this.#lineBase = header.signed(1);
    this.#lineRange = header.u8();
    this.#operandCounts = header.bytes(header.u8() - 1);
    const folders = version >= 5 ? readList(elf, header) : readOldList(header, "folders");
    const files = version >= 5 ? readList(elf, header) : readOldList(header, "files");
    this.folder = folders[0]?.path || folderOfUnit();
    this.paths = files.map(({ path, folder }) =>
      posix.join(folder === 0 || posix.isAbsolute(path) ? "" : (folders[folder]?.path ?? ""), path),
    );
    this.#sequences = new Ranges(this.#findSequences());
  }

  rowAt(address: number): Row | undefined {
    const sequence = this.#sequences.at(address);
    if (sequence === undefined) return undefined;
    for (const row of this.#rows(this.#program.at(sequence.offset)))
      if (address < row.to) return row;
    return undefined;
  }

  *#findSequences(): Generator<Range & { readonly offset: number }> {
    while (this.#program.hasMore) {
      const sequence = { offset: this.#program.offset, from: Infinity, to: 0 };
      for (const { from, to } of this.#rows(this.#program)) {
        sequence.from = Math.min(sequence.from, from);
        sequence.to = to;
      }
      yield sequence;
    }
  }

  /** Runs the program to the end of a sequence. */
  *#rows(code: Reader): Generator<Row> {
    const firstSpecial = this.#operandCounts.length + 1;
    const stepOf = (opcode: number): number =>
      Math.floor((opcode - firstSpecial) / this.#lineRange) * this.#instructionBytes;
    let [address, file, line] = [0, 1, 1];
    let open: Omit<Row, "to"> | null = null;
    for (let isOver = false; !isOver;) {
      const opcode = code.u8();
      if (opcode >= firstSpecial) {
        address += stepOf(opcode);
        line += this.#lineBase + ((opcode - firstSpecial) % this.#lineRange);
      } else if (opcode === LNS.extended) {
        const operands = code.take(code.uleb());
        const extended = operands.u8();
        if (extended === LNE.set_address) address = operands.u64();
        isOver = extended === LNE.end_sequence;
      } else if (opcode === LNS.advance_pc) address += code.uleb() * this.#instructionBytes;
      else if (opcode === LNS.advance_line) line += code.sleb();
      else if (opcode === LNS.set_file) file = code.uleb();
      else if (opcode === LNS.const_add_pc) address += stepOf(OPCODE_MAX);
      else if (opcode === LNS.fixed_advance_pc) address += code.u16();
      else for (let left = this.#operandCounts[opcode - 1] ?? 0; left > 0; left--) code.uleb();
      if (opcode < firstSpecial && opcode !== LNS.copy && !isOver) continue;
      if (open !== null) yield { from: open.from, to: address, file: open.file, line: open.line };
      open = { from: address, file, line };
    }
  }
}
