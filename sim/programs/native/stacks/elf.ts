/** The sections, segments and symbols of a 64-bit executable or library. See elf(5). */

import { inflateSync, zstdDecompressSync } from "node:zlib";
import { NO_BYTES } from "../abi/index.js";
import { covers, type Range, Ranges, tried, triedOnce } from "./lookup.js";
import { Reader } from "./reader.js";

const MAGIC = "\x7fELF\x02\x01";
/** Offsets in `Elf64_Ehdr`, `Elf64_Phdr`, `Elf64_Shdr` and `Elf64_Chdr`. */
const EHDR = { phoff: 32, shoff: 40, phnum: 56, shnum: 60, shstrndx: 62 } as const;
const PHDR = { type: 0, offset: 8, vaddr: 16, filesz: 32, BYTES: 56 } as const;
const SHDR = { name: 0, type: 4, flags: 8, addr: 16, offset: 24, size: 32, BYTES: 64 } as const;
const CHDR = { type: 0, size: 8, BYTES: 24 } as const;
const PT_LOAD = 1;
const SHT_NOBITS = 8;
const SHF_COMPRESSED = 0x800;
/** By `ch_type`, which is `ELFCOMPRESS_ZLIB` or `ELFCOMPRESS_ZSTD`. */
const DECOMPRESSORS = new Map<
  number,
  (packed: Buffer, limit: { maxOutputLength: number }) => Buffer
>([
  [1, inflateSync],
  [2, zstdDecompressSync],
]);
const SHN_UNDEF = 0;
const SYMBOL_BYTES = 24;
const DT_NEEDED = 1;
const STT = { OBJECT: 1, FUNC: 2, MASK: 15 } as const;
/** A compressed section can only be read whole, and each worker keeps its own. */
const INFLATED_BYTES_MAX = 128 << 20;

const contentOf = (file: Reader, header: Reader): Reader =>
  file.at(header.at(SHDR.offset).u64()).take(header.at(SHDR.size).u64());

function inflated(content: Reader): Reader | null {
  const size = content.at(CHDR.size).u64();
  const decompress = DECOMPRESSORS.get(content.at(CHDR.type).u32());
  if (decompress === undefined || size > INFLATED_BYTES_MAX) return null;
  const packed = content.at(CHDR.BYTES).bytes(content.size - CHDR.BYTES);
  return Reader.of(decompress(packed, { maxOutputLength: size }));
}

/** Its addresses are those that the linker gave, before the file is moved in memory. */
export class Elf {
  readonly #segments: (Range & { readonly offset: number })[] = [];
  readonly #headers = new Map<string, Reader>();
  readonly #functions = triedOnce(() => new Ranges(this.#symbols(STT.FUNC)));
  readonly #content = triedOnce((header: Reader) => {
    const content = contentOf(this.file, header);
    return header.at(SHDR.flags).u32() & SHF_COMPRESSED ? inflated(content) : content;
  });

  /** @throws Error if Linux could not load it either */
  constructor(readonly file: Reader) {
    if (file.at(0).bytes(MAGIC.length).toString() !== MAGIC)
      throw new Error("not a 64-bit ELF file");
    for (const header of this.#table(EHDR.phoff, EHDR.phnum, PHDR.BYTES)) {
      if (header.at(PHDR.type).u32() !== PT_LOAD) continue;
      const [from, offset] = [header.at(PHDR.vaddr).u64(), header.at(PHDR.offset).u64()];
      this.#segments.push({ from, to: from + header.at(PHDR.filesz).u64(), offset });
    }
    tried(() => this.#readSectionHeaders());
  }

  has(section: string): boolean {
    return this.#headers.has(section);
  }

  /** It is empty if it is missing or unreadable. */
  section(name: string): Reader {
    const header = this.#headers.get(name);
    return (header && this.#content(header)?.at(0)) ?? Reader.of(NO_BYTES);
  }

  addressOfSection(name: string): number {
    return this.#headers.get(name)?.at(SHDR.addr).u64() ?? 0;
  }

  addressOfOffset(wanted: number): number {
    const segment = this.#segments.find((each) => covers(each, wanted - each.offset + each.from));
    return segment ? wanted - segment.offset + segment.from : wanted;
  }

  /** The data from an address to the end of its segment. */
  dataAt(address: number): Reader {
    const segment = this.#segments.find((each) => covers(each, address));
    if (segment === undefined) return Reader.of(NO_BYTES);
    return this.file.at(address - segment.from + segment.offset).take(segment.to - address);
  }

  /** The symbol of the function that contains an address. */
  functionAt(address: number): string | null {
    const symbol = this.#functions()?.at(address);
    return symbol === undefined ? null : tried(() => this.#nameAt(symbol.nameAt));
  }

  addressOfVariable(name: string): number | undefined {
    return this.#addressOf(STT.OBJECT, name);
  }

  readonly offsetOfFunction = triedOnce((name: string) => {
    const address = this.#addressOf(STT.FUNC, name);
    if (address === undefined) return null;
    const segment = this.#segments.find((each) => covers(each, address));
    return segment ? address - segment.from + segment.offset : null;
  });

  /** The symbols that the file takes from others. */
  *imports(): Generator<string> {
    for (const table = this.section(".dynsym"); table.hasMore;) {
      const symbol = table.take(SYMBOL_BYTES);
      const [nameAt, _type, section] = [symbol.u32(), symbol.u16(), symbol.u16()];
      if (section === SHN_UNDEF && nameAt !== 0) yield this.section(".dynstr").at(nameAt).text();
    }
  }

  /** The libraries that are loaded with the file. */
  *libraries(): Generator<string> {
    for (const table = this.section(".dynamic"); table.hasMore;) {
      const [tag, value] = [table.u64(), table.u64()];
      if (tag === DT_NEEDED) yield this.section(".dynstr").at(value).text();
    }
  }

  #addressOf(type: number, name: string): number | undefined {
    for (const { from, nameAt } of this.#symbols(type))
      if (this.#nameAt(nameAt) === name) return from;
    return undefined;
  }

  #nameAt(offset: number): string {
    return this.section(this.has(".symtab") ? ".strtab" : ".dynstr")
      .at(offset)
      .text();
  }

  *#symbols(wantedType: number): Generator<Range & { readonly nameAt: number }> {
    const table = this.section(this.has(".symtab") ? ".symtab" : ".dynsym");
    while (table.hasMore) {
      const nameAt = table.u32();
      const type = table.u16() & STT.MASK;
      const isDefined = table.u16() !== SHN_UNDEF;
      const from = table.u64();
      const to = from + table.u64();
      if (type === wantedType && isDefined) yield { from, to, nameAt };
    }
  }

  #readSectionHeaders(): void {
    const headers = this.#table(EHDR.shoff, EHDR.shnum, SHDR.BYTES);
    const ofNames = headers[this.file.at(EHDR.shstrndx).u16()];
    if (ofNames === undefined) return;
    const names = contentOf(this.file, ofNames);
    for (const header of headers)
      if (header.at(SHDR.type).u32() !== SHT_NOBITS)
        this.#headers.set(names.at(header.at(SHDR.name).u32()).text(), header);
  }

  #table(offsetField: number, countField: number, rowBytes: number): Reader[] {
    const rows = this.file.at(this.file.at(offsetField).u64());
    return Array.from({ length: this.file.at(countField).u16() }, () => rows.take(rowBytes));
  }
}
