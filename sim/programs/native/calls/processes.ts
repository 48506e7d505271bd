/** Threads and processes are real, but a program only sees the ids of the simulation. */

import { unless } from "../../files/index.js";
import { AT, CLONE, E, fail, ints, RLIMIT } from "../abi/index.js";
import { CPU } from "../cpu/index.js";
import {
  absent,
  attached,
  type Calls,
  checkMemory,
  childInfo,
  endThread,
  full,
  type Kernel,
  LIMITS,
  limitOf,
  memoriesOf,
  NO_RETURN,
  partial,
  type Result,
  Task,
  Thread,
  threadsOf,
  type Wait,
  wakeFutex,
} from "../kernel/index.js";
import { answerThreadIdInside, cloneReal, SIGINFO_BYTES } from "../trace/index.js";
import { execveat } from "./exec.js";
import { ADDRESS, anyFlags, checkFlags, FOLDER, flagsOf, INT, PATH } from "./kinds.js";
import { isNamedBy } from "./signals.js";

/** No process is ever stopped or continued here, and all children end with SIGCHLD. So only a few of these have an effect. */
const OF_WAIT4 = {
  NOHANG: 1,
  UNTRACED: 2,
  CONTINUED: 8,
  NOTHREAD: 0x2000_0000,
  ALL: 0x4000_0000,
  CLONE: 1 << 31,
} as const;
const W = { ...OF_WAIT4, EXITED: 4, NOWAIT: 0x100_0000 } as const;
const ID_TYPE = { ALL: 0, PID: 1, PGID: 2 } as const;
export const RUSAGE_BYTES = 144;

const OF_ALL =
  CLONE.SIGNAL |
  CLONE.VM |
  CLONE.VFORK |
  CLONE.SETTLS |
  CLONE.PARENT_SETTID |
  CLONE.CHILD_SETTID |
  CLONE.CHILD_CLEARTID |
  CLONE.DETACHED |
  CLONE.UNTRACED;
const OF_THREADS = CLONE.THREAD | CLONE.FS | CLONE.FILES | CLONE.SIGHAND | CLONE.SYSVSEM;

const countsOf = attached((_: Kernel) => ({ forks: 0 }));

function checkRoom(kernel: Kernel, isThread: boolean): void {
  if (!isThread && ++countsOf(kernel).forks > LIMITS.forks)
    kernel.giveUp(
      `reached the limit of ${LIMITS.forks} started processes; let its workers live longer`,
    );
  if (
    !isThread &&
    kernel.tasks.size >= LIMITS.processes &&
    memoriesOf(kernel).length >= LIMITS.processes
  )
    kernel.giveUp(`reached the limit of ${LIMITS.processes} processes; configure fewer workers`);
  if (threadsOf(kernel).length >= LIMITS.threads)
    kernel.giveUp(`reached the limit of ${LIMITS.threads} threads; configure smaller pools`);
  if (!isThread && kernel.tasks.size > 2) checkMemory(kernel);
  if (!kernel.owner.isAlive) fail("EAGAIN");
}

function clone(
  thread: Thread,
  flags: number,
  stack = 0,
  parentIdAt = 0,
  childIdAt = 0,
  tls = 0,
): Result {
  const { kernel, task } = thread;
  const isThread = (flags & CLONE.THREAD) !== 0;
  checkFlags(thread, "clone", flags, isThread ? OF_ALL | OF_THREADS : OF_ALL);
  // Linux counts the threads of the user on the whole host, and exempts root: see getrlimit(2).
  const [allowed] = limitOf(task, RLIMIT.NPROC);
  if (task.credentials.uid.real !== 0 && threadsOf(kernel).length >= allowed) fail("EAGAIN");
  checkRoom(kernel, isThread);
  const real = cloneReal(thread.real, flags, stack, tls);
  if (typeof real === "number")
    return kernel.giveUp(
      "reached a limit of the real machine, which gave it no further thread; lower --workers",
    );
  const id = kernel.newId();
  const child = new Thread(kernel, isThread ? task : new Task(id, task, task.directory), id, real);
  kernel.tasks.set(child.task.pid, child.task);
  child.mask = thread.mask;
  child.scheduling = thread.scheduling;
  child.name = thread.name;
  child.wake();
  if (flags & CLONE.PARENT_SETTID) thread.memory.offer(parentIdAt, ints(id));
  if (flags & CLONE.CHILD_SETTID) child.memory.offer(childIdAt, ints(id));
  if (flags & CLONE.CHILD_CLEARTID) child.clearedAtExit = childIdAt;
  if (!(flags & CLONE.VFORK)) return id;
  // An exec ends the thread too.
  return { attempt: () => (child.isOver ? id : null), queues: [task], signals: "defer" };
}

function exitGroup({ kernel, task }: Thread, code: number): Result {
  kernel.endTask(task, (code & 0xff) << 8);
  return NO_RETURN;
}

function exit(thread: Thread, code: number): Result {
  const { task, real, memory, clearedAtExit } = thread;
  if (task.threads.every((each) => each === thread || each.isOver)) return exitGroup(thread, code);
  endThread(thread);
  // A detached thread may have unmapped that word with its stack.
  unless(() => memory.offer(clearedAtExit, ints(0)));
  wakeFutex(thread, clearedAtExit, 1, false);
  real.exit();
  task.threads = task.threads.filter((each) => !each.real.isGone);
  return NO_RETURN;
}

function waitFor(
  { kernel, task }: Thread,
  pid: number,
  options: number,
  report: (child: Task, status: number) => number,
): Wait {
  const attempt = (): number | null => {
    const children = [...kernel.tasks.values()].filter(
      (each) => each.parent === task && isNamedBy(pid, task, each),
    );
    if (children.length === 0) return -E.ECHILD;
    for (const child of children) {
      if (child.status === null || !(options & W.EXITED)) continue;
      if (!(options & W.NOWAIT)) kernel.tasks.delete(child.pid);
      return report(child, child.status);
    }
    return options & W.NOHANG ? 0 : null;
  };
  return { attempt, queues: [task], signals: "restart" };
}

function wait4(thread: Thread, pid: number, at: number, options: number, usageAt: number): Wait {
  return waitFor(thread, pid, options | W.EXITED, (child, status) => {
    thread.memory.offer(at, ints(status));
    thread.memory.offer(usageAt, Buffer.alloc(RUSAGE_BYTES));
    return child.pid;
  });
}

function waitid(thread: Thread, type: number, id: number, at: number, options: number): Wait {
  const pid = { [ID_TYPE.ALL]: -1, [ID_TYPE.PID]: id, [ID_TYPE.PGID]: -id }[type] ?? fail("EINVAL");
  if (!(options & (W.EXITED | W.UNTRACED | W.CONTINUED))) fail("EINVAL");
  thread.memory.offer(at, Buffer.alloc(SIGINFO_BYTES));
  return waitFor(thread, pid, options, (child, status) => {
    thread.memory.offer(at, childInfo(child, status));
    return 0;
  });
}

export const taskOf = ({ kernel, task }: Thread, pid: number): Task =>
  pid === 0 ? task : (kernel.tasks.get(pid) ?? fail("ESRCH"));

/** See setpgid(2). */
function setpgid(thread: Thread, pid: number, given: number): void {
  if (given < 0) fail("EINVAL");
  const task = taskOf(thread, pid);
  if (task !== thread.task && task.parent !== thread.task) fail("ESRCH");
  const group = given || task.pid;
  const isInSession = (each: Task): boolean =>
    each.group === group && each.session === thread.task.session;
  if (task.session !== thread.task.session) fail("EPERM");
  if (group !== task.pid && ![...thread.kernel.tasks.values()].some(isInSession)) fail("EPERM");
  task.group = group;
}

function setsid({ task }: Thread): number {
  if (task.group === task.pid) fail("EPERM");
  task.group = task.pid;
  task.session = task.pid;
  return task.pid;
}

/** Only a program that calls `gettid` this often is patched. Most call it a few times for each thread. */
const OFTEN = 200;

const askedOf = attached((_: Task["image"]) => ({ count: 0 }));

function gettid({ id, task, real }: Thread): number {
  const isOften = ++askedOf(task.image).count % OFTEN === 0;
  if (isOften) unless(() => answerThreadIdInside(real));
  return id;
}

export const PROCESS_CALLS: Calls = {
  clone: partial(
    [anyFlags("CLONE_", CLONE), ADDRESS, ADDRESS, ADDRESS, ADDRESS],
    (thread, flags, stack, parentIdAt, fourth, fifth) =>
      CPU.abi.hasTlsFirst
        ? clone(thread, flags, stack, parentIdAt, fifth, fourth)
        : clone(thread, flags, stack, parentIdAt, fourth, fifth),
    "Namespaces are refused, and so are processes that share their descriptors",
  ),
  fork: full([], (thread) => clone(thread, 0)),
  vfork: full([], (thread) => clone(thread, CLONE.VM | CLONE.VFORK)),
  execve: full([PATH, ADDRESS, ADDRESS], (thread, path, argv, environment) =>
    execveat(thread, AT.FDCWD, path, argv, environment),
  ),
  execveat: full(
    [
      FOLDER,
      PATH,
      ADDRESS,
      ADDRESS,
      flagsOf("AT_", { EMPTY_PATH: AT.EMPTY_PATH, SYMLINK_NOFOLLOW: AT.SYMLINK_NOFOLLOW }),
    ],
    execveat,
  ),
  exit: full([INT], exit),
  exit_group: full([INT], exitGroup),
  wait4: full([INT, ADDRESS, flagsOf("W", OF_WAIT4), ADDRESS], wait4),
  waitid: full([INT, INT, ADDRESS, flagsOf("W", W)], waitid),
  gettid: full([], gettid),
  getpid: partial(
    [],
    ({ task }) => task.pid,
    "Outside of containers no id is used twice, which is milder for a stale pid file",
  ),
  getppid: full([], ({ task }) => task.parentPid),
  getpgrp: full([], ({ task }) => task.group),
  getpgid: full([INT], (thread, pid) => taskOf(thread, pid).group),
  getsid: full([INT], (thread, pid) => taskOf(thread, pid).session),
  setpgid: partial(
    [INT, INT],
    setpgid,
    "It also accepts the leader of a session, and a child after its exec, which is milder",
  ),
  setsid: full([], setsid),
  ...absent("clone3 pidfd_open", "ENOSYS", "Programs then use an older call", "routine"),
  ...absent("rseq", "ENOSYS", "Programs do without it", "routine"),
};
