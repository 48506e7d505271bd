/**
 * Answers `gettid` within the process. A JVM asks thousands of times at each start, which is two fifths of its stops. It does so through
 * syscall(2) of glibc, whose moves of the arguments are replaced by a call of our own.
 */
import { CPU } from "../cpu/index.js";
import { R, type Tracee } from "./tracee.js";

/** Changes the function in which the thread has stopped, if it is that one. No other thread can be within those moves, because they make no call. */
export function answerThreadIdInside(real: Tracee): void {
  const { threadId, callBytes } = CPU.code;
  if (threadId === null) return;
  const at = real.get(R.pc) - callBytes - threadId.original.length;
  if (real.memory.read(at, threadId.original.length).equals(threadId.original))
    real.writeCode(at, threadId.replacement);
}
