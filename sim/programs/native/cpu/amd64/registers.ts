import type { Registers } from "../cpu.js";

/** Offsets in `user_regs_struct`. */
export const R = {
  r14: 8,
  r13: 16,
  r12: 24,
  rbp: 32,
  rbx: 40,
  r10: 56,
  r9: 64,
  r8: 72,
  rax: 80,
  rcx: 88,
  rdx: 96,
  rsi: 104,
  rdi: 112,
  origRax: 120,
  rip: 128,
  rsp: 152,
  fs: 168,
} as const;

const BYTES = 216;

export const REGISTERS: Registers = {
  bytes: BYTES,
  realBytes: BYTES,
  pc: R.rip,
  sp: R.rsp,
  framePointer: R.rbp,
  link: null,
  threadPointer: R.fs,
  number: R.rax,
  arguments: [R.rdi, R.rsi, R.rdx, R.r10, R.r8, R.r9],
  result: R.rax,
  call: R.origRax,
  sequel: R.rbx,
  mapping: [R.r12, R.r13, R.r14],
  stoppedResult: R.rdi,
};
