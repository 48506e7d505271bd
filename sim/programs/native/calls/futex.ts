import { E, fail, ints } from "../abi/index.js";
import {
  ANY_BITS,
  type Calls,
  FUTEX_WORD,
  full,
  partial,
  type Result,
  type Sleeper,
  sleepersAt,
  type Thread,
  type Wait,
  wakeFutex,
} from "../kernel/index.js";
import { ADDRESS, INT, LONG } from "./kinds.js";
import { CLOCK, deadlineAt, momentAt } from "./timespec.js";

const FUTEX = {
  WAIT: 0,
  WAKE: 1,
  REQUEUE: 3,
  CMP_REQUEUE: 4,
  LOCK_PI: 6,
  UNLOCK_PI: 7,
  TRYLOCK_PI: 8,
  WAIT_BITSET: 9,
  WAKE_BITSET: 10,
  LOCK_PI2: 13,
  PRIVATE_FLAG: 0x80,
  CLOCK_REALTIME: 0x100,
} as const;

function sleep(sleeper: Sleeper, expected: number, deadline: number): Result {
  const { kernel, memory } = sleeper.thread;
  if (memory.int(sleeper.at) !== expected) return -E.EAGAIN;
  const sleepers = kernel.host.sleepers.add(sleeper);
  return {
    attempt: () => (sleepers.has(sleeper) ? null : 0),
    deadline,
    timeout: -E.ETIMEDOUT,
    signals: "restart",
    done: () => sleepers.delete(sleeper),
  };
}

/** A futex with priority inheritance holds the id of its owner. Priorities mean nothing here, so the waiters compete for it. */
function lock(sleeper: Sleeper, deadline: number, timeout: number): Wait {
  const { thread, at } = sleeper;
  const sleepers = thread.kernel.host.sleepers;
  const attempt = (): number | null => {
    const word = thread.memory.int(at);
    const owner = word & FUTEX_WORD.TID_MASK;
    if (owner === thread.id) return -E.EDEADLK;
    // With this bit, the next unlock is a system call.
    thread.memory.write(at, ints(word | FUTEX_WORD.WAITERS | (owner || thread.id)));
    if (owner === 0) return 0;
    sleepers.add(sleeper);
    return null;
  };
  return {
    attempt,
    deadline,
    timeout,
    signals: "always-restart",
    done: () => sleepers.delete(sleeper),
  };
}

function unlock(thread: Thread, at: number, isShared: boolean): void {
  if ((thread.memory.int(at) & FUTEX_WORD.TID_MASK) !== thread.id) fail("EPERM");
  thread.memory.write(at, ints(0));
  wakeFutex(thread, at, Infinity, isShared);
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
  const sleeper = { thread, at, isShared, bits: ANY_BITS };
  switch (command) {
    case FUTEX.WAIT:
      return sleep(sleeper, value, deadlineAt(thread, fourth));
    case FUTEX.WAIT_BITSET:
      return sleep({ ...sleeper, bits: last }, value, momentAt(thread, fourth, clock));
    case FUTEX.WAKE:
      return wakeFutex(thread, at, Math.max(value, 1), isShared);
    case FUTEX.WAKE_BITSET:
      return wakeFutex(thread, at, Math.max(value, 1), isShared, last);
    case FUTEX.LOCK_PI:
      return lock(sleeper, momentAt(thread, fourth, CLOCK.REALTIME), -E.ETIMEDOUT);
    case FUTEX.LOCK_PI2:
      return lock(sleeper, momentAt(thread, fourth, clock), -E.ETIMEDOUT);
    case FUTEX.TRYLOCK_PI:
      return lock(sleeper, 0, -E.EAGAIN);
    case FUTEX.UNLOCK_PI:
      return unlock(thread, at, isShared);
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
  futex: partial(
    [ADDRESS, INT, INT, LONG, ADDRESS, INT],
    futex,
    "`FUTEX_WAKE_OP` and the requeues with priority are refused",
  ),
  set_robust_list: full([ADDRESS], (thread, at) => {
    thread.robustList = at;
  }),
  set_tid_address: full([ADDRESS], (thread, at) => {
    thread.clearedAtExit = at;
    return thread.id;
  }),
};
