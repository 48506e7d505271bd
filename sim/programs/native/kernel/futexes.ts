/** See futex(2). */

import { unless } from "../../files/index.js";
import { ints, PAGE_BYTES } from "../abi/index.js";
import { attached, type Sleeper, type Thread } from "./state.js";

export const ANY_BITS = -1;
export const FUTEX_WORD = { WAITERS: 1 << 31, OWNER_DIED: 1 << 30, TID_MASK: 0x3fff_ffff } as const;
const ROBUST_LIST_LIMIT = 2048;

/** Names a word of shared memory, wherever a process has mapped it; null for private memory. */
function keyOf({ memory }: Thread, at: number): string | null {
  const area = memory.areas("shared").find(({ from, to }) => at >= from && at < to);
  return area ? `${area.identity} ${area.offset + at - area.from}` : null;
}

const keyOfSleeper = attached(({ thread, at }: Sleeper) => keyOf(thread, at) ?? "");

export function sleepersAt(thread: Thread, at: number, isShared: boolean): Sleeper[] {
  let key: string | null | undefined;
  return [...thread.kernel.host.sleepers].filter((each) => {
    if (each.thread.task === thread.task && each.at === at) return true;
    // A key is costly, and most words already differ in their place within a page.
    if (
      !isShared ||
      each.thread.isOver ||
      !each.isShared ||
      (each.at - at) % PAGE_BYTES !== 0 ||
      keyOfSleeper(each) === ""
    )
      return false;
    if (key === undefined) key = keyOf(thread, at);
    return key === keyOfSleeper(each);
  });
}

/** Returns how many it has woken. */
export function wakeFutex(
  thread: Thread,
  at: number,
  count: number,
  isShared: boolean,
  bits: number = ANY_BITS,
): number {
  const woken = sleepersAt(thread, at, isShared)
    .filter((each) => each.bits & bits)
    .slice(0, count);
  for (const each of woken) {
    thread.kernel.host.sleepers.delete(each);
    each.thread.wake();
  }
  return woken.length;
}

/** An empty list points at its own head. */
export const holdsRobustMutex = ({ memory, robustList: head }: Thread): boolean =>
  head !== 0 && unless(() => memory.word(head) !== head) === true;

/** Forgets the wait of a thread that ends, and marks its robust mutexes, as Linux's `exit_robust_list` does. */
export function releaseFutexes(thread: Thread): void {
  const { kernel, memory, robustList: head } = thread;
  const { sleepers } = kernel.host;
  for (const each of sleepers) if (each.thread === thread) sleepers.delete(each);
  if (head === 0) return;
  const next = (at: number): number => 2 * Math.floor(memory.word(at) / 2);
  unless(() => {
    for (
      let entry = next(head), count = 0;
      entry !== head && count < ROBUST_LIST_LIMIT;
      entry = next(entry), count++
    ) {
      const at = entry + memory.word(head + 8);
      const value = memory.int(at);
      if ((value & FUTEX_WORD.TID_MASK) !== thread.id) continue;
      memory.write(at, ints((value & FUTEX_WORD.WAITERS) | FUTEX_WORD.OWNER_DIED));
      wakeFutex(thread, at, 1, true);
    }
  });
}
