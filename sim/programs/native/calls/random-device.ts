/**
 * `std::random_device` of libstdc++ prefers `rdseed`, which nothing can hide where `cpuid` cannot be trapped, and no variable turns it off.
 * So its private mapping gets code that asks the kernel. A copy that is linked statically is missed.
 */

import { outside } from "../../runtime/index.js";
import { PROT } from "../abi/index.js";
import { CPU } from "../cpu/index.js";
import type { Thread } from "../kernel/index.js";
import { offsetOfFunction } from "../stacks/index.js";

const LIBRARY = /\/libstdc\+\+[^/]*\.so[\d.]*$/;
/** `std::random_device::_M_getval()`. */
const DRAW = "_ZNSt13random_device9_M_getvalEv";

interface Mapped {
  readonly path: string;
  readonly realPath: string;
  readonly at: number;
  readonly size: number;
  readonly offset: number;
  readonly protection: number;
}

/** Call it after a private mapping of a real file. */
export function seedRandomDevice(thread: Thread, mapped: Mapped): void {
  const { path, realPath, at, size, offset, protection } = mapped;
  const { randomInt } = CPU.code;
  if (randomInt === null || !(protection & PROT.EXEC) || !LIBRARY.test(path)) return;
  const found = outside(() => offsetOfFunction(thread, realPath, DRAW));
  if (found === null || found < offset || found + randomInt.length > offset + size) return;
  thread.real.inject("mprotect", at, size, PROT.READ | PROT.WRITE);
  thread.memory.write(at + found - offset, randomInt);
  thread.real.inject("mprotect", at, size, protection);
}
