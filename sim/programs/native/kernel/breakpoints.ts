/**
 * Stops threads at the entry of a function. A trap replaces its first instruction, and is taken out while a thread steps over it. No
 * other thread can slip past meanwhile, because only one runs at a time.
 */

import { SIG } from "../abi/index.js";
import { CPU } from "../cpu/index.js";
import { R } from "../trace/index.js";
import { attached, type Image, type Thread } from "./state.js";

interface Breakpoint {
  /** The bytes that the trap has replaced. */
  readonly original: Buffer;
  readonly onEntry: (thread: Thread) => void;
}

const { stopsAt, resumesAt, code } = CPU.code.trap;
/** Without its padding, which could cover the second instruction. */
const TRAP = code.subarray(0, resumesAt);

/** By address. A fork inherits the traps with the memory, and shares the image. */
const breakpointsOf = attached((_: Image) => new Map<number, Breakpoint>());

/** From now on, `onEntry` gets each thread of this process that calls the function at an address. */
export function breakAtFunction(thread: Thread, at: number, onEntry: Breakpoint["onEntry"]): void {
  const original = thread.memory.read(at, TRAP.length);
  if (original.equals(TRAP)) return;
  breakpointsOf(thread.task.image).set(at, { original, onEntry });
  thread.real.writeCode(at, TRAP);
}

/** Whether a fault of a thread is only such a call. The thread is then past the trap. */
export function passesBreakpoint(thread: Thread, info: Buffer): boolean {
  const { real, task } = thread;
  const at = real.get(R.pc) - stopsAt;
  const breakpoint = breakpointsOf(task.image).get(at);
  if (info.readInt32LE() !== SIG.SIGTRAP || breakpoint === undefined) return false;
  real.set(R.pc, at);
  breakpoint.onEntry(thread);
  real.writeCode(at, breakpoint.original);
  real.storeRegisters();
  // If the instruction fails, as on a full stack, it must fail again without the trap.
  if (real.step()) real.writeCode(at, TRAP);
  return true;
}

/** Keeps a thread where it is, while the other threads and the clock go on. */
export function holdThread(thread: Thread): void {
  thread.isStalled = true;
  // At a breakpoint the thread has left its last call, and Go must hand its processor to another one.
  thread.task.sysmon?.noteCall(thread);
  thread.task.sysmon?.noteStall(thread, Infinity);
}

export function releaseThread(thread: Thread): void {
  thread.kernel.owner.enter(() => {
    thread.isStalled = false;
    thread.wake();
  });
}
