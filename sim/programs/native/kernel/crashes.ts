/** Tells a crash from a signal that a runtime handles, and from one with which a watchdog kills on purpose. */

import { basename } from "node:path";
import { SIGNALS } from "../../linux/index.js";
import { CRASH_SIGNALS } from "../../runtime/index.js";
import { SI } from "../abi/index.js";
import { attached, type Kernel, type Task, type Thread } from "./state.js";

/** A handler that prints a report and ends its process needs no longer. One that has left by `longjmp` is forgotten after this time. */
const HANDLER_NS = 1e9;
/** A process may need so long to follow a signal of another one. */
const OBEYS_NS = 10e9;
/** Of `si_code` and `si_pid` in a `siginfo_t`. */
const [CODE_AT, SENDER_AT] = [8, 16];

interface Signs {
  /** A signal of its own making, from whose handler it has not returned. */
  own: { readonly signal: number; readonly at: number; readonly thread: Thread } | null;
  /** When another process last sent it such a signal, or a child died of one. Wrappers such as npm then raise the same. */
  promptedAt: number;
}

const signsOf = attached<Task, Signs>(() => ({ own: null, promptedAt: -Infinity }));
const isOfCrash = (signal: number): boolean => CRASH_SIGNALS.has(SIGNALS[signal] ?? "");

function recentSignal(task: Task, now: number): number | undefined {
  const { own } = signsOf(task);
  return own !== null && now - own.at <= HANDLER_NS ? own.signal : undefined;
}

/** Notes the signal of a faulting instruction. The first one counts, because `abort` in process 1 goes on to a fault. */
export function noteFault(thread: Thread, signal: number): void {
  const { task, kernel } = thread;
  if (isOfCrash(signal) && recentSignal(task, kernel.now) === undefined)
    signsOf(task).own = { signal, at: kernel.now, thread };
}

/** Notes a signal that is sent to a thread. */
export function noteSent(thread: Thread, info: Buffer): void {
  const signal = info.readInt32LE();
  if (!isOfCrash(signal)) return;
  const code = info.readInt32LE(CODE_AT);
  const isOfKill = code === SI.USER || code === SI.TKILL;
  if (isOfKill && info.readInt32LE(SENDER_AT) === thread.task.pid) noteFault(thread, signal);
  else signsOf(thread.task).promptedAt = thread.kernel.now;
}

/** The JVM, Go and others use faults in their normal work, and return from the handler. */
export function noteReturn(thread: Thread): void {
  const signs = signsOf(thread.task);
  if (signs.own?.thread === thread) signs.own = null;
}

/**
 * Reports the end of a process if it is a crash. That includes a handler which exits with an error, as MySQL's does.
 *
 * @param killer - the signal that ends it; 0 for an exit
 */
export function noteEnd({ owner, now }: Kernel, task: Task, killer: number, code: number): void {
  if (killer === 0 ? code === 0 : !isOfCrash(killer)) return;
  const signal = recentSignal(task, now) ?? killer;
  if (signal === 0) return;
  if (task.parent !== null && killer !== 0) signsOf(task.parent).promptedAt = now;
  if (now - signsOf(task).promptedAt <= OBEYS_NS) return;
  owner.noteCrash(SIGNALS[signal] ?? "", { executable: basename(task.image.path) });
}
