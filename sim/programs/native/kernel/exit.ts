import { ints, SA, SI, SIG } from "../abi/index.js";
import { Tracee } from "../trace/index.js";
import { closeDescriptor } from "./descriptors.js";
import { releaseFutexes } from "./futexes.js";
import { actionOf, passOnSignals, SIG_IGN, sendSignal, signalInfo } from "./signals.js";
import { INIT_PID, type Kernel, type Task, type Thread } from "./state.js";
import { leaveWait } from "./waits.js";

const CLD = { EXITED: 1, KILLED: 2 } as const;

/** The parts of a status of wait(2). */
export const signalIn = (status: number): number => status & 0x7f;
export const exitCodeIn = (status: number): number => status >> 8;

/** The `siginfo_t` about a child that has ended. */
export const childInfo = (child: Task, status: number): Buffer =>
  signalInfo(
    SIG.SIGCHLD,
    signalIn(status) ? CLD.KILLED : CLD.EXITED,
    child,
    ints(signalIn(status) || exitCodeIn(status)),
  );

export function endThread(thread: Thread): void {
  if (thread.isOver) return;
  thread.isOver = true;
  leaveWait(thread);
  releaseFutexes(thread);
  passOnSignals(thread);
}

/** Ends all threads of a process, and the real process. */
export function killThreads({ threads }: Task): void {
  for (const thread of threads) endThread(thread);
  Tracee.kill(threads.map(({ real }) => real));
}

/** Turns a process into a zombie, as Linux's `do_exit` does. */
export function exitTask({ tasks }: Kernel, task: Task, status: number): void {
  task.status = status;
  killThreads(task);
  for (const fd of task.descriptors.keys()) closeDescriptor(task, fd);
  let reaper = task.parent;
  while (reaper !== null && !reaper.isSubreaper) reaper = reaper.parent;
  if (task.pid !== INIT_PID) reaper ??= tasks.get(INIT_PID) ?? null;
  for (const child of tasks.values()) {
    if (child.parent !== task) continue;
    child.parent = reaper;
    if (child.status === null)
      sendSignal(child, signalInfo(child.parentDeathSignal, SI.USER, task));
    else notifyParent(tasks, child, child.status);
  }
  notifyParent(tasks, task, status);
}

function notifyParent(tasks: Map<number, Task>, child: Task, status: number): void {
  const { parent, pid } = child;
  const action = parent && actionOf(parent, SIG.SIGCHLD);
  if (action === null || action.handler === SIG_IGN || action.flags & SA.NOCLDWAIT)
    tasks.delete(pid);
  if (parent === null) return;
  sendSignal(parent, childInfo(child, status));
  parent.changed();
}
