/** The readings of the CPU's counter, which Linux traps from 6.12 on. */

import type { Emulated, Stopped } from "../cpu.js";
import { x } from "./registers.js";

/** The low bits of `mrs` name the register that gets the value. All of them set mean that none does. */
const TARGET_BITS = 0x1f;
const MRS = { cntfrq: 0xd53be000, cntvct: 0xd53be040, cntvctss: 0xd53be0c0 } as const;
const COUNTER_HZ = 1e9;

function reading(instruction: number, read: (thread: Stopped) => number): Emulated {
  return {
    bytes: 4,
    kind: "clock",
    matches: (code) => (code.readUInt32LE() & ~TARGET_BITS) >>> 0 === instruction,
    emulate(thread, code) {
      const [target, value] = [code.readUInt32LE() & TARGET_BITS, read(thread)];
      if (target !== TARGET_BITS) thread.set(x(target), value);
    },
  };
}

function readCounter({ pages }: Stopped): number {
  pages.now += 10;
  return pages.now;
}

export const EMULATED: readonly Emulated[] = [
  reading(MRS.cntvct, readCounter),
  reading(MRS.cntvctss, readCounter),
  reading(MRS.cntfrq, () => COUNTER_HZ),
];
