/** Masks and pending signals exist only here. Linux builds the frame of a handler, at a moment that we choose. See signal(7). */

import { bigWord, ints, NO_BYTES, SA, SIG, struct, words } from "../abi/index.js";
import { CPU } from "../cpu/index.js";
import { R, SIGINFO_BYTES } from "../trace/index.js";
import { noteFault, noteReturn, noteSent } from "./crashes.js";
import {
  type Action,
  INIT_PID,
  NO_RETURN,
  type PendingSignal,
  Task,
  type Thread,
} from "./state.js";

export const [SIG_DFL, SIG_IGN] = [0, 1];
export const SIGNAL_MAX = 64;
const SIGRTMIN = 32;

const HARMLESS: readonly number[] = [SIG.SIGCHLD, SIG.SIGURG, SIG.SIGWINCH, SIG.SIGCONT];
export const STOPPING: readonly number[] = [SIG.SIGSTOP, SIG.SIGTSTP, SIG.SIGTTIN, SIG.SIGTTOU];
const DEFAULT_ACTION: Action = { handler: SIG_DFL, flags: 0, restorer: 0, mask: 0n };

export const bitOf = (signal: number): bigint => 1n << BigInt(signal - 1);
export const UNBLOCKABLE: bigint = bitOf(SIG.SIGKILL) | bitOf(SIG.SIGSTOP);

export const actionOf = ({ actions }: Task, signal: number): Action =>
  actions.get(signal) ?? DEFAULT_ACTION;
const accepts = ({ isOver, mask }: Thread, signal: number): boolean =>
  !isOver && !(mask & bitOf(signal));

export const maskAt = ({ memory }: Thread, at: number): bigint =>
  memory.read(at, 8).readBigUInt64LE();

/** A `siginfo_t`. @param value - the status of a child, or the value of a timer */
export const signalInfo = (
  signal: number,
  code: number,
  sender?: Task | number,
  value: Buffer = NO_BYTES,
): Buffer => {
  const ids =
    sender instanceof Task ? ints(sender.pid, sender.credentials.uid.real) : ints(sender ?? 0, 0);
  return struct(SIGINFO_BYTES, ints(signal, 0, code, 0), ids, value);
};

export function isIgnored(task: Task, signal: number): boolean {
  const { handler } = actionOf(task, signal);
  // Process 1 gets only the signals that it handles: see pid_namespaces(7).
  return (
    handler === SIG_IGN ||
    (handler === SIG_DFL && (HARMLESS.includes(signal) || task.pid === INIT_PID))
  );
}

/** Sends a signal to a process or one of its threads. As in Linux's `complete_signal`, the main thread is preferred. */
export function sendSignal(target: Task | Thread, info: Buffer): void {
  const signal = info.readInt32LE();
  const task = target instanceof Task ? target : target.task;
  const threads = target instanceof Task ? target.threads : [target];
  if (task.status !== null || signal === 0) return;
  if (threads[0] !== undefined) noteSent(threads[0], info);
  if (signal === SIG.SIGKILL) {
    if (task.pid !== INIT_PID) threads[0]?.kernel.endTask(task, signal);
    return;
  }
  if (signal < SIGRTMIN && target.pending.some((each) => each.signal === signal)) return;
  const taker = threads.find((each) => accepts(each, signal));
  if (taker === threads[0] && isIgnored(task, signal)) return;
  target.pending.push({ signal, info, taker });
  target.pending.sort((a, b) => a.signal - b.signal);
  if (taker?.wait) taker.wake();
  task.changed();
}

export function setMask(thread: Thread, mask: bigint): void {
  thread.mask = mask & ~UNBLOCKABLE;
  passOnSignals(thread);
}

/** Wakes another thread for the signals that this one was chosen for, and no longer accepts. */
export function passOnSignals(thread: Thread): void {
  const { pending, threads } = thread.task;
  for (const { signal, taker } of pending) {
    const heir = taker === thread && threads.find((each) => accepts(each, signal));
    if (heir && heir !== thread && heir.wait) heir.wake();
  }
}

export const pendingFor = ({ pending, task }: Thread): PendingSignal[] => [
  ...pending,
  ...task.pending,
];

function dequeue(thread: Thread, taken: PendingSignal): void {
  for (const holder of [thread, thread.task])
    holder.pending = holder.pending.filter((each) => each !== taken);
}

/** Takes a signal of a set, in place of its action. */
export function takeSignal(thread: Thread, wanted: bigint): PendingSignal | undefined {
  const found = pendingFor(thread).find(({ signal }) => wanted & bitOf(signal));
  if (found !== undefined) dequeue(thread, found);
  return found;
}

/** Carries out the default actions, and returns the next signal that has a handler. */
export function nextHandled(thread: Thread): PendingSignal | null {
  const { task, kernel } = thread;
  if (thread.pending.length + task.pending.length === 0) return null;
  for (const pending of pendingFor(thread)) {
    const { signal, taker = thread } = pending;
    if (!accepts(thread, signal) || (taker !== thread && accepts(taker, signal))) continue;
    if (actionOf(task, signal).handler > SIG_IGN) return pending;
    dequeue(thread, pending);
    if (isIgnored(task, signal)) continue;
    if (STOPPING.includes(signal)) kernel.owner.refuse("a signal that stops a process");
    else kernel.endTask(task, signal);
  }
  return null;
}

/** Puts the frames of all due handlers on the stack of a thread that is about to return to its program. */
export function deliverSignals(thread: Thread): void {
  for (let next = nextHandled(thread); next !== null; next = nextHandled(thread)) {
    dequeue(thread, next);
    enterHandler(thread, next);
  }
  restoreMask(thread);
}

/** Ends the mask of a wait. */
export function restoreMask(thread: Thread): void {
  if (thread.savedMask !== null) setMask(thread, thread.savedMask);
  thread.savedMask = null;
}

/** The signal of a faulting instruction can be neither blocked nor ignored. */
export function deliverFault(thread: Thread, info: Buffer): void {
  const signal = info.readInt32LE();
  noteFault(thread, signal);
  if (accepts(thread, signal) && actionOf(thread.task, signal).handler > SIG_IGN)
    enterHandler(thread, { signal, info });
  else thread.kernel.endTask(thread.task, signal);
}

function enterHandler(thread: Thread, { signal, info }: PendingSignal): void {
  const { real, task, kernel, memory } = thread;
  const action = actionOf(task, signal);
  if (task.realActions.get(signal) !== action) {
    const flags = (action.flags | SA.NODEFER) & ~SA.RESETHAND;
    real.inject(
      "rt_sigaction",
      signal,
      real.pages.put(words(action.handler, flags, action.restorer, 0)),
      0,
      8,
    );
    task.realActions.set(signal, action);
  }
  if (!real.enterHandler(signal, info)) {
    kernel.endTask(task, SIG.SIGSEGV);
    return;
  }
  memory.write(
    real.get(R.sp) + CPU.abi.savedMask.atEntry,
    bigWord(thread.savedMask ?? thread.mask),
  );
  thread.savedMask = null;
  setMask(thread, thread.mask | action.mask | (action.flags & SA.NODEFER ? 0n : bitOf(signal)));
  if (action.flags & SA.RESETHAND) task.actions.delete(signal);
}

/** Takes the mask from the frame, and lets the real call restore the registers. */
export function leaveHandler(thread: Thread): typeof NO_RETURN {
  const { real, memory } = thread;
  const at = real.get(R.sp) + CPU.abi.savedMask.atReturn;
  setMask(thread, maskAt(thread, at));
  memory.write(at, words(0));
  noteReturn(thread);
  real.finishCall();
  return NO_RETURN;
}
