import { E, fail } from "../abi/index.js";
import {
  ANY_BITS,
  type Calls,
  full,
  partial,
  type Result,
  type Sleeper,
  sleepersAt,
  sleepersOf,
  type Thread,
  wakeFutex,
} from "../kernel/index.js";
import { CLOCK, deadlineAt, momentAt } from "./timespec.js";

const FUTEX = {
  WAIT: 0,
  WAKE: 1,
  REQUEUE: 3,
  CMP_REQUEUE: 4,
  WAIT_BITSET: 9,
  WAKE_BITSET: 10,
  PRIVATE_FLAG: 0x80,
  CLOCK_REALTIME: 0x100,
} as const;

function sleep(sleeper: Sleeper, expected: number, deadline: number): Result {
  const { kernel, memory } = sleeper.thread;
  if (memory.int(sleeper.at) !== expected) return -E.EAGAIN;
  const sleepers = sleepersOf(kernel).add(sleeper);
  return {
    attempt: () => (sleepers.has(sleeper) ? null : 0),
    deadline,
    timeout: -E.ETIMEDOUT,
    signals: "restart",
    done: () => sleepers.delete(sleeper),
  };
}

/** @param fourth - the address of a time, or how many sleepers are moved to `otherAt` */
function futex(
  thread: Thread,
  at: number,
  operation: number,
  value: number,
  fourth: number,
  otherAt: number,
  last: number,
): Result {
  const isShared = !(operation & FUTEX.PRIVATE_FLAG);
  const clock = operation & FUTEX.CLOCK_REALTIME ? CLOCK.REALTIME : CLOCK.MONOTONIC;
  const command = operation & ~(FUTEX.PRIVATE_FLAG | FUTEX.CLOCK_REALTIME);
  switch (command) {
    case FUTEX.WAIT:
      return sleep({ thread, at, isShared, bits: ANY_BITS }, value, deadlineAt(thread, fourth));
    case FUTEX.WAIT_BITSET:
      return sleep({ thread, at, isShared, bits: last }, value, momentAt(thread, fourth, clock));
    case FUTEX.WAKE:
      return wakeFutex(thread, at, Math.max(value, 1), isShared);
    case FUTEX.WAKE_BITSET:
      return wakeFutex(thread, at, Math.max(value, 1), isShared, last);
    case FUTEX.REQUEUE:
    case FUTEX.CMP_REQUEUE: {
      if (command === FUTEX.CMP_REQUEUE && thread.memory.int(at) !== last) fail("EAGAIN");
      // The other address means nothing in another process, so those sleepers wake early, which a futex may always do.
      if (isShared) return wakeFutex(thread, at, value + (fourth | 0), isShared);
      const woken = wakeFutex(thread, at, value, isShared);
      const moved = sleepersAt(thread, at, isShared).slice(0, fourth | 0);
      for (const each of moved) each.at = otherAt;
      return woken + moved.length;
    }
    default:
      return thread.kernel.refuse(`the futex operation ${command}`);
  }
}

export const FUTEX_CALLS: Calls = {
  futex: partial("liilli", futex, "Priority inheritance and `FUTEX_WAKE_OP` are refused"),
  set_robust_list: full("l", (thread, at) => {
    thread.robustList = at;
  }),
  set_tid_address: full("l", (thread, at) => {
    thread.clearedAtExit = at;
    return thread.id;
  }),
};
