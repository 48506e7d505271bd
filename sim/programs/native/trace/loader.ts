/** The part of Linux's `load_elf_binary` that we do ourselves, because Linux would take a program's loader from the real files. See elf(5). */
import { aligned, fail, MAP, O, PAGE_BYTES, PROT, wordAt } from "../abi/index.js";
import { CPU } from "../cpu/index.js";
import type { Tracee } from "./tracee.js";

const EHDR = {
  class: 4,
  type: 16,
  machine: 18,
  entry: 24,
  phoff: 32,
  phnum: 56,
  BYTES: 64,
} as const;
const PHDR = { type: 0, flags: 4, offset: 8, vaddr: 16, filesz: 32, memsz: 40, BYTES: 56 } as const;
const PT = { LOAD: 1, INTERP: 3 } as const;
const PF = { X: 1, W: 2, R: 4 } as const;
const [ELFCLASS64, ET_EXEC] = [2, 2];

interface Segment {
  readonly type: number;
  readonly flags: number;
  readonly offset: number;
  readonly at: number;
  readonly fileBytes: number;
  readonly memoryBytes: number;
}

export interface ElfHeaders {
  readonly isFixed: boolean;
  readonly entry: number;
  /** The address of the program headers, and their number. */
  readonly tableAt: number;
  readonly count: number;
  readonly loader: string | undefined;
  readonly loads: readonly Segment[];
}

/** Fails the call with ENOEXEC unless it is a program for this CPU. */
export function elfHeadersOf(read: (size: number, at: number) => Buffer): ElfHeaders {
  const exactly = (size: number, at: number): Buffer => {
    const bytes = size >= 0 && at >= 0 && Number.isSafeInteger(at) ? read(size, at) : null;
    return bytes?.length === size ? bytes : fail("ENOEXEC");
  };
  const head = exactly(EHDR.BYTES, 0);
  if (head[EHDR.class] !== ELFCLASS64 || head.readUInt16LE(EHDR.machine) !== CPU.abi.elfMachine)
    fail("ENOEXEC");
  const [tableOffset, count] = [wordAt(head, EHDR.phoff), head.readUInt16LE(EHDR.phnum)];
  const table = exactly(count * PHDR.BYTES, tableOffset);
  const segments = Array.from({ length: count }, (_, i): Segment => {
    const row = table.subarray(i * PHDR.BYTES);
    return {
      type: row.readUInt32LE(PHDR.type),
      flags: row.readUInt32LE(PHDR.flags),
      offset: wordAt(row, PHDR.offset),
      at: wordAt(row, PHDR.vaddr),
      fileBytes: wordAt(row, PHDR.filesz),
      memoryBytes: wordAt(row, PHDR.memsz),
    };
  });
  const loads = segments.filter(({ type }) => type === PT.LOAD);
  const named = segments.find(({ type }) => type === PT.INTERP);
  const withTable = loads.find(
    ({ offset, fileBytes }) => offset <= tableOffset && tableOffset < offset + fileBytes,
  );
  return {
    isFixed: head.readUInt16LE(EHDR.type) === ET_EXEC,
    entry: wordAt(head, EHDR.entry),
    tableAt: withTable ? withTable.at - withTable.offset + tableOffset : 0,
    count,
    loader:
      named &&
      exactly(Math.min(named.fileBytes, PAGE_BYTES), named.offset).toString().replace(/\0.*/s, ""),
    loads,
  };
}

const pageOf = (at: number): number => at - (at % PAGE_BYTES);
/** Fails the present call if one that maps memory for it has failed. */
export const checked = (result: number): number => (result < 0 ? fail("ENOMEM") : result);

/** Maps private memory, anywhere if `at` is 0. */
export function mapPrivate(
  real: Tracee,
  at: number,
  size: number,
  protection: number,
  fd = -1,
  offset = 0,
): number {
  const flags = MAP.PRIVATE | (at === 0 ? 0 : MAP.FIXED) | (fd < 0 ? MAP.ANONYMOUS : 0);
  return checked(real.inject("mmap", at, size, protection, flags, fd, offset));
}

function mapSegment(
  real: Tracee,
  fd: number,
  at: number,
  { flags, offset, fileBytes, memoryBytes }: Segment,
): void {
  const protection =
    (flags & PF.R && PROT.READ) | (flags & PF.W && PROT.WRITE) | (flags & PF.X && PROT.EXEC);
  const [from, endOfFile, end] = [pageOf(at), at + fileBytes, at + memoryBytes];
  const zerosAt = fileBytes > 0 ? aligned(endOfFile, PAGE_BYTES) : from;
  if (fileBytes > 0) {
    mapPrivate(real, from, endOfFile - from, protection, fd, pageOf(offset));
    if (end > endOfFile && flags & PF.W)
      real.memory.write(endOfFile, Buffer.alloc(zerosAt - endOfFile));
  }
  if (end > zerosAt) mapPrivate(real, zerosAt, end - zerosAt, protection);
}

/** Maps a program beside its loader. Returns by how much its addresses have moved. */
export function mapProgram(real: Tracee, path: string, { isFixed, loads }: ElfHeaders): number {
  const from = pageOf(Math.min(...loads.map(({ at }) => at)));
  const size = Math.max(...loads.map(({ at, memoryBytes }) => at + memoryBytes)) - from;
  // The reservation fails in place of overwriting our shared pages.
  const flags = MAP.PRIVATE | MAP.ANONYMOUS | (isFixed ? MAP.FIXED_NOREPLACE : 0);
  const bias = checked(real.inject("mmap", isFixed ? from : 0, size, 0, flags, -1, 0)) - from;
  return checked(
    real.withFile(path, O.RDONLY, (fd) => {
      for (const segment of loads) mapSegment(real, fd, bias + segment.at, segment);
      return bias;
    }),
  );
}
