import type { Registers } from "../cpu.js";

/** The offset of x0 to x30 in `user_pt_regs`, which goes on with sp, pc and pstate. */
export const x = (number: number): number => 8 * number;

const REAL_BYTES = x(34);

export const REGISTERS: Registers = {
  // The stopped call is a register set of its own, and gets one more word here.
  bytes: REAL_BYTES + 8,
  realBytes: REAL_BYTES,
  pc: x(32),
  sp: x(31),
  framePointer: x(29),
  link: x(30),
  threadPointer: null,
  number: x(8),
  arguments: [0, 1, 2, 3, 4, 5].map(x),
  result: x(0),
  call: REAL_BYTES,
  sequel: x(19),
  mapping: [x(20), x(21), x(22)],
  stoppedResult: x(0),
};
