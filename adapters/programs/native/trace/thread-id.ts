/**
 * Answers `gettid` within the process. A JVM asks thousands of times at each start, which is two fifths of its stops. It does so through
 * syscall(2) of glibc, whose moves of the arguments are replaced by a call of our own.
 */
import { MOVES_OF_SYSCALL, MOVES_OR_THREAD_ID, SYSCALL_BYTES } from "./machine-code.js";
import { R, type Tracee } from "./tracee.js";

const WORD_BYTES = 8;

/** Changes the function in which the thread has stopped, if it is that one. No other thread can be within those moves, because they make no call. */
export function answerThreadIdInside(real: Tracee): void {
  const at = real.get(R.rip) - SYSCALL_BYTES - MOVES_OF_SYSCALL.length;
  const code = real.memory.read(at, MOVES_OF_SYSCALL.length + SYSCALL_BYTES);
  if (code.indexOf(MOVES_OF_SYSCALL) !== 0) return;
  MOVES_OR_THREAD_ID.copy(code);
  for (let offset = 0; offset < MOVES_OR_THREAD_ID.length; offset += WORD_BYTES)
    real.poke(at + offset, code.subarray(offset, offset + WORD_BYTES));
}
