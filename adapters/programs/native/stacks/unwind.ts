import type { Thread } from "../kernel/index.js";
import { R } from "../trace/index.js";
import type { Binary } from "./binary.js";
import { CodeMap } from "./code-map.js";
import { REGISTER } from "./eh-frame.js";
import { tried } from "./lookup.js";

const DEPTH_MAX = 64;
const RETURN_ADDRESS_BYTES = 8;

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
  // After a call, rip is already at the next instruction, which may be of another line or function.
  let pc = real.get(R.rip) - (real.get(R.call) < 0 ? 0 : 1);
  let [rsp, rbp] = [real.get(R.rsp), real.get(R.rbp)];
  for (let depth = 0; depth < DEPTH_MAX && pc > 0; depth++) {
    const mapping = code.at(pc);
    const binary = mapping?.binary();
    if (!mapping || !binary) return;
    const address = binary.elf.addressOfOffset(pc - mapping.from + mapping.offset);
    yield { binary, address, shift: pc - address };
    const { register, offset, savedRbp } = binary.ruleAt(address);
    if (register !== REGISTER.rsp && register !== REGISTER.rbp) return;
    rsp = (register === REGISTER.rsp ? rsp : rbp) + offset;
    if (savedRbp !== null) rbp = wordAt(rsp + savedRbp);
    pc = wordAt(rsp - RETURN_ADDRESS_BYTES) - 1;
  }
}
