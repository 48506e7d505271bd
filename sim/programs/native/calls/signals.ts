import { SIGNALS } from "../../linux/index.js";
import { bigWord, E, fail, ints, POLL, SI, struct, wordAt, words } from "../abi/index.js";
import {
  actionOf,
  bitOf,
  type Calls,
  Description,
  describedAs,
  full,
  INIT_PID,
  install,
  isIgnored,
  type Kernel,
  leaveHandler,
  type PendingSignal,
  partial,
  pendingFor,
  STOPPING,
  sendSignal,
  setMask,
  signalInfo,
  type Task,
  type Thread,
  takeSignal,
  threadsOf,
  UNBLOCKABLE,
  type Wait,
} from "../kernel/index.js";
import { SIGINFO_BYTES } from "../trace/index.js";
import { taskSeenBy, VISITORS } from "../vfs/index.js";
import {
  ADDRESS,
  flagsOf,
  INT,
  OF_NEW_DESCRIPTOR,
  optional,
  SET_BYTES,
  SIGNAL,
  SIGNAL_SET,
} from "./kinds.js";
import { deadlineAt } from "./timespec.js";

const HOW = { BLOCK: 0, UNBLOCK: 1, SETMASK: 2 } as const;

function rtSigaction({ memory, task }: Thread, signal: number, at: number, oldAt: number): void {
  if (signal === 0 || (at !== 0 && bitOf(signal) & UNBLOCKABLE)) fail("EINVAL");
  const old = actionOf(task, signal);
  if (at !== 0) {
    const bytes = memory.read(at, 32);
    task.actions.set(signal, {
      handler: wordAt(bytes, 0),
      flags: bytes.readUInt32LE(8),
      restorer: wordAt(bytes, 16),
      mask: bytes.readBigUInt64LE(24),
    });
    for (const holder of isIgnored(task, signal) ? [task, ...task.threads] : [])
      holder.pending = holder.pending.filter((each) => each.signal !== signal);
  }
  memory.offer(
    oldAt,
    Buffer.concat([words(old.handler, old.flags, old.restorer), bigWord(old.mask)]),
  );
}

function rtSigprocmask(thread: Thread, how: number, set: bigint | undefined, oldAt: number): void {
  const old = thread.mask;
  if (set !== undefined) {
    setMask(
      thread,
      { [HOW.BLOCK]: old | set, [HOW.UNBLOCK]: old & ~set, [HOW.SETMASK]: set }[how] ??
        fail("EINVAL"),
    );
  }
  thread.memory.offer(oldAt, bigWord(old));
}

const setOf = (pending: readonly PendingSignal[]): bigint =>
  pending.reduce((set, { signal }) => set | bitOf(signal), 0n);

function rtSigtimedwait(thread: Thread, wanted: bigint, infoAt: number, timeAt: number): Wait {
  const attempt = (): number | null => {
    const taken = takeSignal(thread, wanted);
    if (taken !== undefined) thread.memory.offer(infoAt, taken.info);
    return taken?.signal ?? null;
  };
  return {
    attempt,
    queues: [thread.task],
    deadline: deadlineAt(thread, timeAt),
    timeout: -E.EAGAIN,
  };
}

/** See signalfd(2). */
class SignalFile extends Description {
  wanted = 0n;
  readonly #watcher = (): void => this.changed();

  constructor(private readonly task: Task) {
    super();
    task.watchers.add(this.#watcher);
  }

  override poll(): number {
    return setOf(this.task.threads.flatMap(pendingFor)) & this.wanted ? POLL.IN : 0;
  }

  override read(size: number, thread: Thread): Buffer | null {
    if (size < SIGINFO_BYTES) fail("EINVAL");
    const info = takeSignal(thread, this.wanted)?.info;
    if (info === undefined) return null;
    const [kind, sender, status, value] = [
      info.subarray(0, 12),
      info.subarray(16, 24),
      info.subarray(24, 28),
      info.subarray(24, 32),
    ];
    return struct(SIGINFO_BYTES, struct(40, kind, sender), status, status, value);
  }

  protected override close(): void {
    this.task.watchers.delete(this.#watcher);
  }
}

function signalfd(thread: Thread, fd: number, wanted: bigint, _: number, flags: number): number {
  const file = fd === -1 ? new SignalFile(thread.task) : describedAs(thread, fd, SignalFile);
  file.wanted = wanted;
  file.changed();
  return fd === -1 ? install(thread, file, flags) : fd;
}

/** Whether the `pid` of kill(2) or wait(2) names a process. */
export function isNamedBy(pid: number, caller: Task, task: Task): boolean {
  if (pid > 0) return task.pid === pid;
  return pid === -1
    ? task !== caller && task.pid !== INIT_PID
    : task.group === (-pid || caller.group);
}

function signalAll(targets: readonly (Task | Thread)[], info: Buffer): void {
  if (targets.length === 0) fail("ESRCH");
  for (const target of targets) sendSignal(target, info);
}

/** A visitor can also signal the servers beside it. Returns false if none has this id. */
function killBeside(kernel: Kernel, pid: number, info: Buffer): boolean {
  const visitor = VISITORS.get(kernel);
  if (visitor === undefined || kernel.tasks.has(pid)) return false;
  const signal = info.readInt32LE();
  const name = SIGNALS[signal] ?? `SIG${signal}`;
  if (STOPPING.includes(signal)) kernel.refuse("a signal that stops a process", "EPERM");
  const server = visitor.servers().find((each) => each.pid === pid);
  if (name === "SIGKILL") server?.kill(name);
  else if (signal !== 0) server?.enter(() => server.signal(name));
  const task = taskSeenBy(kernel, pid);
  const home = task?.threads[0]?.kernel;
  if (task && home)
    home.at(
      home.now,
      () => true,
      () => sendSignal(task, info),
    );
  return server !== undefined || task !== undefined;
}

function kill({ kernel, task }: Thread, pid: number, info: Buffer): void {
  if (killBeside(kernel, pid, info)) return;
  // Init exists, and belongs to root.
  if (pid === INIT_PID && !kernel.tasks.has(pid)) fail("EPERM");
  signalAll(
    [...kernel.tasks.values()].filter((each) => isNamedBy(pid, task, each)),
    info,
  );
}

/** @param pid - of the process that must have the thread; null for any */
function tkill({ kernel }: Thread, pid: number | null, id: number, info: Buffer): void {
  if (id <= 0 || (pid !== null && pid <= 0)) fail("EINVAL");
  signalAll(
    threadsOf(kernel).filter((each) => each.id === id && (pid ?? each.task.pid) === each.task.pid),
    info,
  );
}

const sentBy = ({ task }: Thread, signal: number, code: number): Buffer =>
  signalInfo(signal, code, task);
const queued = ({ memory }: Thread, signal: number, at: number): Buffer =>
  struct(SIGINFO_BYTES, ints(signal), memory.read(at + 4, 28));

export const SIGNAL_CALLS: Calls = {
  rt_sigaction: full([SIGNAL, ADDRESS, ADDRESS, SET_BYTES], rtSigaction),
  rt_sigprocmask: full([INT, optional(SIGNAL_SET), ADDRESS, SET_BYTES], rtSigprocmask),
  rt_sigreturn: full([], leaveHandler),
  rt_sigpending: full([ADDRESS], (thread, at) =>
    thread.memory.write(at, bigWord(setOf(pendingFor(thread)) & thread.mask)),
  ),
  rt_sigsuspend: full([SIGNAL_SET, SET_BYTES], (_, mask) => ({ mask })),
  rt_sigtimedwait: full([SIGNAL_SET, ADDRESS, ADDRESS, SET_BYTES], rtSigtimedwait),
  pause: full([], () => ({})),
  signalfd4: partial(
    [INT, SIGNAL_SET, SET_BYTES, flagsOf("SFD_", OF_NEW_DESCRIPTOR)],
    signalfd,
    "It only gets ready for the process that has made it",
  ),
  kill: partial(
    [INT, SIGNAL],
    (thread, pid, signal) => kill(thread, pid, sentBy(thread, signal, SI.USER)),
    "A signal arrives at a system call. One that stops a process is refused. Any user may send one, which is milder",
  ),
  tkill: full([INT, SIGNAL], (thread, id, signal) =>
    tkill(thread, null, id, sentBy(thread, signal, SI.TKILL)),
  ),
  tgkill: full([INT, INT, SIGNAL], (thread, pid, id, signal) =>
    tkill(thread, pid, id, sentBy(thread, signal, SI.TKILL)),
  ),
  rt_sigqueueinfo: full([INT, SIGNAL, ADDRESS], (thread, pid, signal, at) =>
    kill(thread, pid, queued(thread, signal, at)),
  ),
  rt_tgsigqueueinfo: full([INT, INT, SIGNAL, ADDRESS], (thread, pid, id, signal, at) =>
    tkill(thread, pid, id, queued(thread, signal, at)),
  ),
};
