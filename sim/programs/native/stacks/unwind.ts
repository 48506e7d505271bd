import { CPU } from "../cpu/index.js";
import type { Thread } from "../kernel/index.js";
import { R } from "../trace/index.js";
import type { Binary } from "./binary.js";
import { CodeMap } from "./code-map.js";
import { tried } from "./lookup.js";

const DEPTH_MAX = 64;

/** An instruction that has made a call. */
export interface Caller {
  readonly binary: Binary;
  /** As the linker gave it. */
  readonly address: number;
  /** How far the file was moved in memory. */
  readonly shift: number;
}

/** The innermost first. The stack ends at generated code, at a signal handler, and where it cannot be read. */
export function* callersOf(thread: Thread): Generator<Caller> {
  const { real, memory } = thread;
  const code = new CodeMap(thread);
  const wordAt = (at: number): number => tried(() => memory.word(at)) ?? 0;
  // After a call, the thread is already at the next instruction, which may be of another line or function.
  let pc = real.get(R.pc) - (real.get(R.call) < 0 ? 0 : 1);
  let [sp, framePointer] = [real.get(R.sp), real.get(R.framePointer)];
  for (let depth = 0; depth < DEPTH_MAX && pc > 0; depth++) {
    const mapping = code.at(pc);
    const binary = mapping?.binary();
    if (!mapping || !binary) return;
    const address = binary.elf.addressOfOffset(pc - mapping.from + mapping.offset);
    yield { binary, address, shift: pc - address };
    const { register, offset, savedFramePointer, savedReturn } = binary.ruleAt(address);
    if (register === CPU.abi.dwarf.sp) sp += offset;
    else if (register === CPU.abi.dwarf.framePointer) sp = framePointer + offset;
    else return;
    if (savedFramePointer !== null) framePointer = wordAt(sp + savedFramePointer);
    // Each call overwrites the link register, so it only tells of the innermost function.
    if (savedReturn !== null) pc = wordAt(sp + savedReturn) - 1;
    else if (depth === 0 && R.link !== null) pc = real.get(R.link) - 1;
    else return;
  }
}
