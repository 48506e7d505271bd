import { E, O, resultOfError, SA } from "../abi/index.js";
import { actionOf, nextHandled, restoreMask, setMask } from "./signals.js";
import type { Description, Thread, Wait } from "./state.js";

/** Runs a part of a call, and turns its failure into a result. */
export function guarded<Value>(part: () => Value): Value | number {
  try {
    return part();
  } catch (error) {
    return resultOfError(error);
  }
}

export function beginWait(thread: Thread, wait: Wait): void {
  thread.wait = wait;
  if (wait.mask === undefined) return;
  thread.savedMask = thread.mask;
  setMask(thread, wait.mask);
}

export function leaveWait(thread: Thread): void {
  for (const queue of thread.wait?.queues ?? []) queue.watchers.delete(thread.wake);
  thread.wait = null;
  thread.isParked = false;
}

/** Ends a wait if it can, and returns the result of its call. Null: the thread goes on waiting, or has ended. */
export function settle(thread: Thread, wait: Wait): number | "restart" | null {
  const { kernel, task } = thread;
  let result = wait.attempt === undefined ? null : guarded(wait.attempt);
  if (result === null && kernel.now >= (wait.deadline ?? Infinity)) result = wait.timeout ?? 0;
  const pending = result === null && wait.signals !== "defer" ? nextHandled(thread) : null;
  if (thread.isOver) return null;
  if (result === null && pending === null) {
    if (!thread.isParked) park(thread, wait);
    return null;
  }
  leaveWait(thread);
  // A handler still runs under the mask of the wait that it has interrupted.
  if (pending === null) restoreMask(thread);
  const value = wait.progress?.() || (result ?? -E.EINTR);
  const failure = guarded(() => void wait.done?.(value));
  if (pending !== null && wait.signals === "always-restart") return "restart";
  const mayRestart =
    pending !== null &&
    value < 0 &&
    wait.signals === "restart" &&
    (wait.deadline ?? Infinity) === Infinity;
  return mayRestart && actionOf(task, pending.signal).flags & SA.RESTART
    ? "restart"
    : (failure ?? value);
}

function park(thread: Thread, wait: Wait): void {
  thread.isParked = true;
  thread.calls = 0;
  thread.rests = 0;
  thread.spin = null;
  for (const queue of wait.queues ?? []) queue.watchers.add(thread.wake);
  if (wait.deadline !== undefined)
    thread.kernel.at(wait.deadline, () => thread.wait === wait, thread.wake);
}

/** Lets a call wait if its description blocks. Otherwise it is tried once. */
export function blocking(
  { kernel }: Thread,
  description: Description,
  side: "read" | "write",
  attempt: () => number | null,
  mayWait = true,
): Wait {
  const waits = mayWait && !(description.flags & O.NONBLOCK);
  const deadline = waits ? kernel.now + description.timeouts[side] : 0;
  return { attempt, queues: [description], signals: "restart", deadline, timeout: -E.EAGAIN };
}
