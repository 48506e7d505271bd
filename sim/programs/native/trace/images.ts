/** The two ELF files that a traced process gets from us: its first program, and its vDSO. */

import { ints, PAGE_BYTES, shorts, struct, words } from "../abi/index.js";
import { CPU, SHARED } from "../cpu/index.js";

const { boot, callBytes, alignment, routines, vdsoVersion } = CPU.code;
const CODE_AT = 0x400;
const BOOT_AT = 0x6000_0000;

/** Where an injected call begins, and where it does before the process has the filter. The trap behind that is as short as can be. */
export const STUB: number = SHARED.at + CODE_AT;
export const BOOT_STUB: number = BOOT_AT + CODE_AT + boot.length - callBytes - alignment;

/** See elf(5). */
const ELF = {
  ET_EXEC: 2,
  ET_DYN: 3,
  PT_LOAD: 1,
  PT_DYNAMIC: 2,
  PF_RX: 5,
  GLOBAL_FUNC: 0x12,
} as const;
const DT = {
  HASH: 4,
  STRTAB: 5,
  SYMTAB: 6,
  STRSZ: 10,
  SYMENT: 11,
  SONAME: 14,
  VERSYM: 0x6ffffff0,
  VERDEF: 0x6ffffffc,
  VERDEFNUM: 0x6ffffffd,
} as const;
const SIZE = { ident: 16, header: 64, segment: 56, symbol: 24, verdef: 20 } as const;
const VERSION = { ...vdsoVersion, index: 2 } as const;

function image(type: number, entry: number, segments: readonly Buffer[]): Buffer {
  return struct(
    PAGE_BYTES,
    struct(SIZE.ident, Buffer.from("\x7fELF\x02\x01\x01")),
    shorts(type, CPU.abi.elfMachine),
    ints(1),
    words(entry, SIZE.header, 0),
    ints(0),
    shorts(SIZE.header, SIZE.segment, segments.length, 0, 0, 0),
    ...segments,
  );
}

const segment = (type: number, offset: number, at: number, size: number): Buffer =>
  Buffer.concat([
    ints(type, ELF.PF_RX),
    words(offset, at, at, size, size, type === ELF.PT_LOAD ? PAGE_BYTES : 8),
  ]);

/** The first program of a process. It asks to be traced, and the tracer injects all the rest. */
export function bootImage(): Buffer {
  const bytes = image(ELF.ET_EXEC, BOOT_AT + CODE_AT, [
    segment(ELF.PT_LOAD, 0, BOOT_AT, PAGE_BYTES),
  ]);
  boot.copy(bytes, CODE_AT);
  return bytes;
}

/** A vDSO with one hash bucket. */
export function vdsoImage(): Buffer {
  const at = {
    dynamic: 0x100,
    hash: 0x1c0,
    symbols: 0x200,
    versym: 0x280,
    verdef: 0x2a0,
    names: 0x300,
  };
  const exported = routines.filter(({ symbol }) => symbol !== undefined);
  const names = [
    "",
    "linux-vdso.so.1",
    VERSION.name,
    ...exported.map(({ symbol }) => symbol),
    "",
  ].join("\0");
  const dynamic = Buffer.concat([
    words(DT.HASH, at.hash),
    words(DT.STRTAB, at.names),
    words(DT.SYMTAB, at.symbols),
    words(DT.STRSZ, names.length),
    words(DT.SYMENT, SIZE.symbol),
    words(DT.SONAME, 1),
    words(DT.VERSYM, at.versym),
    words(DT.VERDEF, at.verdef),
    words(DT.VERDEFNUM, 1),
    words(0, 0),
  ]);
  const bytes = image(ELF.ET_DYN, 0, [
    segment(ELF.PT_LOAD, 0, 0, PAGE_BYTES),
    segment(ELF.PT_DYNAMIC, at.dynamic, at.dynamic, dynamic.length),
  ]);
  dynamic.copy(bytes, at.dynamic);
  bytes.write(names, at.names);
  // The bucket leads to the last symbol, and each symbol to the one before.
  ints(1, exported.length + 1, exported.length, 0, ...exported.keys()).copy(bytes, at.hash);
  shorts(0, ...exported.map(() => VERSION.index)).copy(bytes, at.versym);
  const version = ints(VERSION.hash, SIZE.verdef, 0, names.indexOf(VERSION.name), 0);
  Buffer.concat([shorts(1, 0, VERSION.index, 1), version]).copy(bytes, at.verdef);
  for (const [i, { symbol, offset }] of exported.entries()) {
    const fields = [
      ints(names.indexOf(`${symbol}\0`)),
      shorts(ELF.GLOBAL_FUNC, 1),
      words(CODE_AT + offset, 0x40),
    ];
    Buffer.concat(fields).copy(bytes, at.symbols + SIZE.symbol * (i + 1));
  }
  for (const { offset, code } of routines) code.copy(bytes, CODE_AT + offset);
  return bytes;
}
