/**
 * A compilation unit of `.debug_info`. See DWARF 5, section 7.5. The table of lines alone would not do: where a function of
 * the standard library is inlined, it has only that function's line, and not the user's.
 */

import { ADDRESS_BYTES, type Field, FORM, OFFSET_BYTES, readField, textOf } from "./dwarf-forms.js";
import { LineTable, type Row } from "./dwarf-lines.js";
import type { Elf } from "./elf.js";
import { covers, type Range, triedOnce } from "./lookup.js";
import type { Reader } from "./reader.js";

/** `DW_AT_*` and `DW_RLE_*`. */
const AT = {
  stmt_list: 0x10,
  low_pc: 0x11,
  high_pc: 0x12,
  comp_dir: 0x1b,
  ranges: 0x55,
  call_file: 0x58,
  call_line: 0x59,
  addr_base: 0x73,
  rnglists_base: 0x74,
} as const;
const RLE = {
  end_of_list: 0,
  base_addressx: 1,
  startx_endx: 2,
  startx_length: 3,
  offset_pair: 4,
  base_address: 5,
  start_end: 6,
  start_length: 7,
} as const;
const TAG = { inlined_subroutine: 0x1d, subprogram: 0x2e } as const;
const UT_SKELETON = 4;
/** All bits set, as a number rounds it. */
const SELECTS_BASE = 2 ** 64;

/** The layout of some entries. */
interface Abbreviation {
  readonly tag: number;
  readonly attributes: readonly {
    readonly name: number;
    readonly form: number;
    readonly constant: number;
  }[];
}

/** The attributes of an entry, by name. */
type Entry = ReadonlyMap<number, Field>;

export interface SourceLine {
  /** Where the compiler ran. */
  readonly folder: string;
  readonly path: string;
  readonly line: number;
}

const numberIn = (entry: Entry, name: number): number => Number(entry.get(name)?.value ?? 0);
const isIndex = (form: number): boolean =>
  form === FORM.addrx || (form >= FORM.addrx1 && form <= FORM.addrx4);

function* abbreviationsIn(table: Reader): Generator<[code: number, Abbreviation]> {
  for (let code = table.uleb(); code !== 0; code = table.uleb()) {
    const [tag, _hasChildren] = [table.uleb(), table.u8()];
    const attributes = [];
    for (;;) {
      const [name, form] = [table.uleb(), table.uleb()];
      if (name === 0) break;
      attributes.push({ name, form, constant: form === FORM.implicit_const ? table.sleb() : 0 });
    }
    yield [code, { tag, attributes }];
  }
}

function readEntry(reader: Reader, { attributes }: Abbreviation): Entry {
  const entry = new Map<number, Field>();
  for (const { name, form, constant } of attributes)
    entry.set(
      name,
      form === FORM.implicit_const ? { form, value: constant } : readField(reader, form),
    );
  return entry;
}

function skipEntry(reader: Reader, { attributes }: Abbreviation): void {
  for (const { form } of attributes) if (form !== FORM.implicit_const) readField(reader, form);
}

export class Unit {
  readonly #version: number;
  readonly #abbreviationsAt: number;
  readonly #root: Entry;
  readonly #children: Reader;
  readonly #inlinedCalls = triedOnce(() => [...this.#readInlinedCalls()]);
  readonly #lines = triedOnce(() => {
    const folder = this.#root.get(AT.comp_dir);
    return new LineTable(this.elf, numberIn(this.#root, AT.stmt_list), () =>
      folder ? textOf(this.elf, folder) : "",
    );
  });

  /** Reads only the first entry. @param content - what follows the unit's length */
  constructor(
    private readonly elf: Elf,
    content: Reader,
  ) {
    this.#version = content.u16();
    if (this.#version >= 5) {
      const [type, _addressBytes] = [content.u8(), content.u8()];
      this.#abbreviationsAt = content.u32();
      // Its id.
      if (type === UT_SKELETON) content.u64();
    } else {
      const [offset, _addressBytes] = [content.u32(), content.u8()];
      this.#abbreviationsAt = offset;
    }
    this.#root = this.#readRoot(content);
    this.#children = content.at(content.offset);
  }

  get ranges(): Range[] {
    return this.#root.has(AT.stmt_list) ? this.#rangesOf(this.#root) : [];
  }

  /** The line of an address, and then those of the inlined calls around it. */
  linesAt(address: number): SourceLine[] {
    const table = this.#lines();
    const row = table?.rowAt(address);
    if (!table || !row) return [];
    const calls = this.#inlinedCalls()?.filter((call) => covers(call, address)) ?? [];
    return [row, ...calls.reverse()].flatMap(({ file, line }) => {
      const path = table.paths[file];
      return path && line > 0 ? { folder: table.folder, path, line } : [];
    });
  }

  #abbreviations(): Iterable<[number, Abbreviation]> {
    return abbreviationsIn(this.elf.section(".debug_abbrev").at(this.#abbreviationsAt));
  }

  #readRoot(content: Reader): Entry {
    const wanted = content.uleb();
    for (const [code, abbreviation] of this.#abbreviations())
      if (code === wanted) return readEntry(content, abbreviation);
    return new Map();
  }

  /** Each comes before those within it. */
  *#readInlinedCalls(): Generator<Row> {
    const abbreviations = new Map(this.#abbreviations());
    // The calls in a function that the linker has discarded can seem to cover other code.
    let isDiscarded = false;
    for (const reader = this.#children; reader.hasMore;) {
      const code = reader.uleb();
      if (code === 0) continue;
      const abbreviation = abbreviations.get(code);
      if (abbreviation === undefined) throw new RangeError("an entry has no layout");
      if (abbreviation.tag === TAG.subprogram) {
        const [range] = this.#rangesOf(readEntry(reader, abbreviation));
        if (range !== undefined) isDiscarded = range.from === 0;
      } else if (abbreviation.tag === TAG.inlined_subroutine && !isDiscarded) {
        const entry = readEntry(reader, abbreviation);
        const [file, line] = [numberIn(entry, AT.call_file), numberIn(entry, AT.call_line)];
        for (const { from, to } of this.#rangesOf(entry)) yield { from, to, file, line };
      } else skipEntry(reader, abbreviation);
    }
  }

  #rangesOf(entry: Entry): Range[] {
    const [list, high] = [entry.get(AT.ranges), entry.get(AT.high_pc)];
    if (list !== undefined)
      return [...(this.#version >= 5 ? this.#rangeList(list) : this.#oldRangeList(list))];
    if (high === undefined) return [];
    const from = this.#addressIn(entry, AT.low_pc);
    const isLength = high.form !== FORM.addr && !isIndex(high.form);
    return [{ from, to: this.#addressIn(entry, AT.high_pc) + (isLength ? from : 0) }];
  }

  #addressIn(entry: Entry, name: number): number {
    const value = numberIn(entry, name);
    return isIndex(entry.get(name)?.form ?? 0) ? this.#addressAt(value) : value;
  }

  #addressAt(index: number): number {
    return this.elf
      .section(".debug_addr")
      .at(numberIn(this.#root, AT.addr_base) + index * ADDRESS_BYTES)
      .u64();
  }

  /** See section 2.17.3. */
  *#rangeList({ form, value }: Field): Generator<Range> {
    const [section, table] = [
      this.elf.section(".debug_rnglists"),
      numberIn(this.#root, AT.rnglists_base),
    ];
    const list = section.at(
      form === FORM.rnglistx
        ? table + section.at(table + Number(value) * OFFSET_BYTES).u32()
        : Number(value),
    );
    let base = this.#addressIn(this.#root, AT.low_pc);
    for (let kind = list.u8(); kind !== RLE.end_of_list; kind = list.u8()) {
      const address = (): number =>
        kind <= RLE.startx_length ? this.#addressAt(list.uleb()) : list.u64();
      if (kind === RLE.base_address || kind === RLE.base_addressx) base = address();
      else if (kind === RLE.offset_pair) yield { from: base + list.uleb(), to: base + list.uleb() };
      else if (kind === RLE.start_end || kind === RLE.startx_endx)
        yield { from: address(), to: address() };
      else {
        const from = address();
        yield { from, to: from + list.uleb() };
      }
    }
  }

  *#oldRangeList({ value }: Field): Generator<Range> {
    const list = this.elf.section(".debug_ranges").at(Number(value));
    for (let base = this.#addressIn(this.#root, AT.low_pc); ;) {
      const [from, to] = [list.u64(), list.u64()];
      if (from === 0 && to === 0) return;
      if (from === SELECTS_BASE) base = to;
      else yield { from: base + from, to: base + to };
    }
  }
}
