import type { Code } from "../cpu.js";
import { assembledWords } from "../listings.js";

const INJECTED = `
  d4000001  svc #0
  d61f0260  br x19`;

const STOP = `
  d28007e8  mov x8, SYS_read
  d4000001  svc #0`;

/** Returns seconds in x11 and ns in x12: of the wall clock if bit 0 of w10 is set. x9 points at the clock in the shared pages. */
const READ_CLOCK = `
  f9400d2b  ldr x11, [readingNs]
  f940012c  ldr x12, [now]
  8b0b018c  add x12, x12, x11
  f900012c  str x12, [now]
  3600006a  tbz w10, #0, +12
  f940052b  ldr x11, [wall]
  8b0b018c  add x12, x12, x11
  d299400d  mov x13, the low half of 1000000000
  f2a7734d  movk x13, its high half
  9acd098b  udiv x11, x12, x13
  9b0db16c  msub x12, x11, x13, x12
  d65f03c0  ret`;

/** Sets x9, and the flag N if this reading must be a system call. */
const COUNT_READING = `
  d2820009  mov x9, the low half of the address of now
  f2ae0009  movk x9, its high half
  b940112a  ldr w10, [readings]
  7100054a  subs w10, w10, #1
  b900112a  str w10, [readings]`;

const CLOCK_GETTIME = `
  d2800e28  mov x8, SYS_clock_gettime
  ${COUNT_READING}
  540001c4  b.mi slow
  71001c1f  cmp w0, CLOCK_BOOTTIME
  54000188  b.hi slow
  5280018a  mov w10, the bits of the clocks of CPU time
  1ac0254a  lsr w10, w10, w0
  3700012a  tbnz w10, #0, slow
  5280042a  mov w10, the bits of the wall clocks
  1ac0254a  lsr w10, w10, w0
  aa1e03ef  mov x15, x30
  97ffffe5  bl READ_CLOCK
  a900302b  stp x11, x12, [x1]
  d2800000  zero: mov x0, #0
  aa0f03fe  mov x30, x15
  d65f03c0  ret
  d4000001  slow: svc #0
  d65f03c0  ret`;

const GETTIMEOFDAY = `
  d2801528  mov x8, SYS_gettimeofday
  ${COUNT_READING}
  54fffec4  b.mi slow
  b4fffea0  cbz x0, slow
  b5fffe81  cbnz x1, slow
  5280002a  mov w10, #1
  aa1e03ef  mov x15, x30
  97ffffd1  bl READ_CLOCK
  d2807d0d  mov x13, #1000
  9acd098c  udiv x12, x12, x13
  a900300b  stp x11, x12, [x0]
  17ffffea  b zero`;

/** The flags and the offset of the mapping are already in their places. */
const MAP_AND_CLOSE = `
  b7fff840  tbnz x0, #63, STOP
  aa0003e4  mov x4, x0
  aa1403e0  mov x0, x20
  aa1503e1  mov x1, x21
  aa1603e2  mov x2, x22
  d2801bc8  mov x8, SYS_mmap
  10000053  adr x19, mapped
  17ffffb9  b INJECTED
  aa0003f4  mapped: mov x20, x0
  aa0403e0  mov x0, x4
  d2800728  mov x8, SYS_close
  10000053  adr x19, closed
  17ffffb4  b INJECTED
  aa1403e0  closed: mov x0, x20
  17ffffb4  b STOP`;

const BOOT = `
  d2800000  mov x0, PTRACE_TRACEME
  d2800ea8  mov x8, SYS_ptrace
  d4000001  svc #0
  b4000060  cbz x0, +12
  d2800ba8  mov x8, SYS_exit
  d4000001  svc #0
  d4200000  brk #0`;

const MAP_AND_STOP = `
  d2ae0000  mov x0, the address of the shared pages
  d4000001  svc #0
  ${STOP}`;

const sequels = { stop: 0x8, mapAndClose: 0x100 } as const;

export const CODE: Code = {
  callBytes: 4,
  alignment: 4,
  boot: assembledWords(BOOT),
  routines: [
    { offset: 0, code: assembledWords(INJECTED) },
    { offset: sequels.stop, code: assembledWords(STOP) },
    { offset: 0x10, code: assembledWords(READ_CLOCK) },
    { offset: 0x40, code: assembledWords(CLOCK_GETTIME), symbol: "__kernel_clock_gettime" },
    { offset: 0xa0, code: assembledWords(GETTIMEOFDAY), symbol: "__kernel_gettimeofday" },
    { offset: sequels.mapAndClose, code: assembledWords(MAP_AND_CLOSE) },
  ],
  sequels,
  mapAndStop: assembledWords(MAP_AND_STOP),
  vdsoVersion: { name: "LINUX_2.6.39", hash: 0x75fcb89 },
  // `yield` takes no time on most CPUs, so Rust and MySQL wait with `isb`.
  pauses: [assembledWords("d503203f  yield"), assembledWords("d5033fdf  isb")],
  operationBytes: () => [3],
  trap: { code: assembledWords("d4200000  brk #0"), stopsAt: 0, resumesAt: 4 },
  threadId: null,
  randomInt: null,
};
