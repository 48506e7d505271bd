/** How to find the caller of a function. See "Exception Frames" in the Linux Standard Base, and DWARF 5, section 6.4. */

import { CPU } from "../cpu/index.js";
import type { Elf } from "./elf.js";
import { covers, lastAtMost, type Range, Ranges, triedOnce } from "./lookup.js";
import type { Reader } from "./reader.js";

/** The caller's stack pointer, the "CFA", is a register plus `offset`. The other two are places, seen from the CFA. */
export interface Rule {
  readonly register: number;
  readonly offset: number;
  /** Null if the caller's frame pointer is still in its register. */
  readonly savedFramePointer: number | null;
  /** Null if the return address is still in the link register. */
  readonly savedReturn: number | null;
}

/** The frame pointer points at that of the caller, and the return address follows. */
export const FRAME_POINTER: Rule = {
  register: CPU.abi.dwarf.framePointer,
  offset: 16,
  savedFramePointer: -16,
  savedReturn: -8,
};
const NO_CALLER: Rule = { register: -1, offset: 0, savedFramePointer: null, savedReturn: null };

/** `DW_CFA_*`. The last three have an operand in their low bits. */
const CFA = {
  nop: 0,
  advance_loc1: 2,
  advance_loc2: 3,
  advance_loc4: 4,
  offset_extended: 5,
  restore_extended: 6,
  remember_state: 10,
  restore_state: 11,
  def_cfa: 12,
  def_cfa_register: 13,
  def_cfa_offset: 14,
  offset_extended_sf: 17,
  AARCH64_negate_ra_state: 0x2d,
  GNU_args_size: 0x2e,
  advance_loc: 0x40,
  offset: 0x80,
  restore: 0xc0,
} as const;
const OPERAND_MASK = 0x3f;
/** `DW_EH_PE_*`, the encodings of pointers. */
const PE = { absptr: 0, SIZE_MASK: 7, signed: 8, pcrel: 0x10 } as const;
const POINTER_BYTES: Readonly<Record<number, number>> = { 2: 2, 3: 4 };
/** `.eh_frame_hdr`, with the version and encodings that all linkers write. */
const INDEX = { FORMAT: 0x3b031b01, count: 8, rows: 12, ROW_BYTES: 8 } as const;
const LENGTH_BYTES = 4;

/** A "CIE": what many functions share. */
interface Common {
  readonly codeFactor: number;
  readonly dataFactor: number;
  readonly returnRegister: number;
  readonly encoding: number;
  readonly isAugmented: boolean;
  readonly program: Reader;
}

/** An "FDE": the rules of one function. */
interface Entry extends Range {
  readonly common: Common;
  readonly program: Reader;
}

function readPointer(reader: Reader, encoding: number): number {
  const size = POINTER_BYTES[encoding & PE.SIZE_MASK] ?? 8;
  return encoding & PE.signed ? reader.signed(size) : reader.unsigned(size);
}

function readCommon(reader: Reader): Common {
  const record = reader.take(reader.u32());
  const [_id, _version, augmentation] = [record.u32(), record.u8(), record.text()];
  const [codeFactor, dataFactor, returnRegister] = [record.uleb(), record.sleb(), record.uleb()];
  const isAugmented = augmentation.startsWith("z");
  const fields = record.take(isAugmented ? record.uleb() : 0);
  let encoding: number = PE.absptr;
  for (const letter of augmentation) {
    if (letter === "R") encoding = fields.u8();
    if (letter === "P") readPointer(fields, fields.u8());
    if (letter === "L") fields.u8();
  }
  return { codeFactor, dataFactor, returnRegister, encoding, isAugmented, program: record };
}

/** Only the stack pointer and the frame pointer are followed, because compilers base frames on no other register. */
function ruleIn({ from, common, program }: Entry, address: number): Rule {
  let [rule, location] = [{ ...NO_CALLER }, from];
  const remembered: Rule[] = [];
  const save = (register: number, slot: number | null): void => {
    const place = slot && slot * common.dataFactor;
    if (register === CPU.abi.dwarf.framePointer) rule.savedFramePointer = place;
    if (register === common.returnRegister) rule.savedReturn = place;
  };
  for (const code of [common.program, program].map((each) => each.at(each.offset)))
    while (code.hasMore && location <= address) {
      const byte = code.u8();
      switch (byte & ~OPERAND_MASK || byte) {
        // No return address is signed, because pointer authentication is off.
        case CFA.AARCH64_negate_ra_state:
        case CFA.nop:
          break;
        case CFA.advance_loc:
          location += (byte & OPERAND_MASK) * common.codeFactor;
          break;
        case CFA.advance_loc1:
        case CFA.advance_loc2:
        case CFA.advance_loc4:
          location += code.unsigned(1 << (byte - CFA.advance_loc1)) * common.codeFactor;
          break;
        case CFA.offset:
          save(byte & OPERAND_MASK, code.uleb());
          break;
        case CFA.offset_extended:
          save(code.uleb(), code.uleb());
          break;
        case CFA.restore_extended:
          save(code.uleb(), null);
          break;
        case CFA.offset_extended_sf:
          save(code.uleb(), code.sleb());
          break;
        case CFA.restore:
          save(byte & OPERAND_MASK, null);
          break;
        case CFA.remember_state:
          remembered.push({ ...rule });
          break;
        case CFA.restore_state:
          rule = remembered.pop() ?? rule;
          break;
        case CFA.def_cfa:
          rule.register = code.uleb();
          rule.offset = code.uleb();
          break;
        case CFA.def_cfa_register:
          rule.register = code.uleb();
          break;
        case CFA.def_cfa_offset:
          rule.offset = code.uleb();
          break;
        case CFA.GNU_args_size:
          code.uleb();
          break;
        // The first function of a thread, or an expression, as below a signal handler.
        default:
          return NO_CALLER;
      }
    }
  return rule;
}

export class EhFrame {
  readonly #commonAt = triedOnce((offset: number) =>
    readCommon(this.elf.section(".eh_frame").at(offset)),
  );
  readonly #scanned = triedOnce(() => new Ranges(this.#entries()));

  constructor(private readonly elf: Elf) {}

  /** Null where the file has none, as in Go. */
  ruleAt(address: number): Rule | null {
    const entry = this.#entryFor(address);
    return entry && covers(entry, address) ? ruleIn(entry, address) : null;
  }

  #entryFor(address: number): Entry | undefined {
    const index = this.elf.section(".eh_frame_hdr");
    // Static executables often have no index.
    if (!index.hasMore || index.u32() !== INDEX.FORMAT) return this.#scanned()?.at(address);
    const base = this.elf.addressOfSection(".eh_frame_hdr");
    const rowAt = (i: number): { from: number; entry: number } => {
      const row = index.at(INDEX.rows + i * INDEX.ROW_BYTES);
      return { from: base + row.signed(4), entry: base + row.signed(4) };
    };
    const found = lastAtMost(index.at(INDEX.count).u32(), (i) => rowAt(i).from, address);
    if (found < 0) return undefined;
    return this.#readEntry(
      this.elf.section(".eh_frame").at(rowAt(found).entry - this.elf.addressOfSection(".eh_frame")),
    );
  }

  *#entries(): Generator<Entry> {
    for (const section = this.elf.section(".eh_frame"); section.hasMore;) {
      const entry = this.#readEntry(section);
      if (entry !== undefined) yield entry;
    }
  }

  /** Skips a record of another kind. */
  #readEntry(section: Reader): Entry | undefined {
    const start = section.offset + LENGTH_BYTES;
    const record = section.take(section.u32());
    const distance = record.hasMore ? record.u32() : 0;
    const common = distance === 0 ? null : this.#commonAt(start - distance);
    if (common === null) return undefined;
    const here = this.elf.addressOfSection(".eh_frame") + start + record.offset;
    const from = readPointer(record, common.encoding) + (common.encoding & PE.pcrel ? here : 0);
    const to = from + readPointer(record, common.encoding);
    if (common.isAugmented) record.skip(record.uleb());
    return { from, to, common, program: record };
  }
}
