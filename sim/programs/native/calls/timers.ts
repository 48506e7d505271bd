import { fail, ints, POLL, SI, SIG, words } from "../abi/index.js";
import {
  attached,
  type Calls,
  Description,
  full,
  ignored,
  install,
  type Kernel,
  partial,
  sendSignal,
  signalInfo,
  type Task,
  type Thread,
  Timer,
} from "../kernel/index.js";
import {
  ADDRESS,
  anyFlags,
  fileOf,
  flagsOf,
  INT,
  OF_NEW_DESCRIPTOR,
  oneOf,
  UNSIGNED,
} from "./kinds.js";
import {
  CLOCK,
  CLOCK_ID,
  isOfCpu,
  momentAt,
  spanAt,
  TIMER_ABSTIME,
  TIMEVAL_NS,
  timespec,
} from "./timespec.js";

const ITIMER = { REAL: 0, VIRTUAL: 1, PROF: 2 } as const;
const SIGEV = { SIGNAL: 0, NONE: 1, THREAD_ID: 4 } as const;
/** Offsets in a `sigevent`, which begins with its value, and in an `itimerspec`, which begins with its interval. */
const EVENT = { signal: 8, notify: 12, thread: 16, bytes: 20 } as const;
const VALUE_AT = 16;

interface ClockTimer {
  readonly timer: Timer;
  readonly clock: number;
}

const settingOf = ({ timer }: ClockTimer, unitNs = 1): Buffer =>
  Buffer.concat([timespec(timer.intervalNs, unitNs), timespec(timer.leftNs, unitNs)]);

function setTimer(
  thread: Thread,
  which: ClockTimer,
  flags: number,
  at: number,
  oldAt: number,
  unitNs = 1,
): void {
  const { kernel, memory } = thread;
  const [intervalNs, valueNs] = [spanAt(thread, at, unitNs), spanAt(thread, at + VALUE_AT, unitNs)];
  const deadline =
    flags & TIMER_ABSTIME ? momentAt(thread, at + VALUE_AT, which.clock) : kernel.now + valueNs;
  memory.offer(oldAt, settingOf(which, unitNs));
  if (!isOfCpu(which.clock)) which.timer.set(valueNs === 0 ? null : deadline, intervalNs);
  else if (valueNs > 0) kernel.lacks("a timer of CPU time");
}

const alarmsOf = attached((kernel: Kernel) =>
  attached(
    (task: Task) =>
      new Timer(kernel, () => {
        sendSignal(task, signalInfo(SIG.SIGALRM, SI.KERNEL));
        return task.status === null;
      }),
  ),
);

const intervalTimer = ({ kernel, task }: Thread, which: number): ClockTimer =>
  which === ITIMER.REAL
    ? { timer: alarmsOf(kernel)(task), clock: CLOCK.MONOTONIC }
    : { timer: new Timer(kernel, () => false), clock: CLOCK.PROCESS_CPUTIME };

function alarm(thread: Thread, seconds: number): number {
  const { timer } = intervalTimer(thread, ITIMER.REAL);
  const left = Math.ceil(timer.leftNs / 1e9);
  timer.set(seconds === 0 ? null : thread.kernel.now + seconds * 1e9);
  return left;
}

/** By id, with a gap for each deleted one. */
const timersOf = attached((_: Task): (ClockTimer | undefined)[] => []);
const timerOf = ({ task }: Thread, id: number): ClockTimer => timersOf(task)[id] ?? fail("EINVAL");

function timerCreate(
  { kernel, task, memory }: Thread,
  clock: number,
  eventAt: number,
  idAt: number,
): void {
  const id = timersOf(task).length;
  const event =
    eventAt === 0 ? ints(id, 0, SIG.SIGALRM, SIGEV.SIGNAL, 0) : memory.read(eventAt, EVENT.bytes);
  const how = event.readInt32LE(EVENT.notify);
  const target =
    how === SIGEV.THREAD_ID
      ? (task.threads.find((each) => each.id === event.readInt32LE(EVENT.thread)) ?? fail("EINVAL"))
      : task;
  const info = signalInfo(
    event.readInt32LE(EVENT.signal),
    SI.TIMER,
    id,
    event.subarray(0, EVENT.signal),
  );
  const { image } = task;
  const expire = (): boolean => {
    // An exec deletes the timers.
    if (task.status !== null || task.image !== image) return false;
    if (how !== SIGEV.NONE && target.pending.every((each) => each.info !== info))
      sendSignal(target, info);
    return true;
  };
  memory.write(idAt, ints(id));
  timersOf(task).push({ timer: new Timer(kernel, expire), clock });
}

function timerDelete(thread: Thread, id: number): void {
  timerOf(thread, id).timer.set(null);
  timersOf(thread.task)[id] = undefined;
}

/** See timerfd_create(2). */
class TimerFile extends Description implements ClockTimer {
  readonly timer: Timer;
  expirations = 0;

  constructor(
    kernel: Kernel,
    readonly clock: number,
  ) {
    super();
    this.timer = new Timer(kernel, (count) => {
      this.expirations += count;
      this.changed();
      return this.references > 0;
    });
  }

  override poll(): number {
    return this.expirations > 0 ? POLL.IN : 0;
  }

  override read(size: number): Buffer | null {
    if (size < 8) fail("EINVAL");
    const { expirations } = this;
    this.expirations = 0;
    return expirations === 0 ? null : words(expirations);
  }
}

function timerfdSettime(
  thread: Thread,
  file: TimerFile,
  flags: number,
  at: number,
  oldAt: number,
): void {
  setTimer(thread, file, flags, at, oldAt);
  file.expirations = 0;
}

const WHICH = oneOf("ITIMER_", ITIMER);
const TIMERFD_FLAGS = flagsOf("TFD_", { TIMER_ABSTIME, TIMER_CANCEL_ON_SET: 2 });

const NO_CPU = "A timer of CPU time never expires";

export const TIMER_CALLS: Calls = {
  alarm: full([UNSIGNED], alarm),
  setitimer: partial(
    [WHICH, ADDRESS, ADDRESS],
    (thread, which, at, oldAt) =>
      setTimer(thread, intervalTimer(thread, which), 0, at, oldAt, TIMEVAL_NS),
    NO_CPU,
  ),
  getitimer: full([WHICH, ADDRESS], (thread, which, at) =>
    thread.memory.write(at, settingOf(intervalTimer(thread, which), TIMEVAL_NS)),
  ),
  timer_create: partial([CLOCK_ID, ADDRESS, ADDRESS], timerCreate, NO_CPU),
  timer_settime: full(
    [INT, anyFlags("", { TIMER_ABSTIME }), ADDRESS, ADDRESS],
    (thread, id, flags, at, oldAt) => setTimer(thread, timerOf(thread, id), flags, at, oldAt),
  ),
  timer_gettime: full([INT, ADDRESS], (thread, id, at) =>
    thread.memory.write(at, settingOf(timerOf(thread, id))),
  ),
  timer_delete: full([INT], timerDelete),
  timerfd_create: full([CLOCK_ID, flagsOf("TFD_", OF_NEW_DESCRIPTOR)], (thread, clock, flags) =>
    install(thread, new TimerFile(thread.kernel, clock), flags),
  ),
  timerfd_settime: full([fileOf(TimerFile), TIMERFD_FLAGS, ADDRESS, ADDRESS], timerfdSettime),
  timerfd_gettime: full([fileOf(TimerFile), ADDRESS], (thread, file, at) =>
    thread.memory.write(at, settingOf(file)),
  ),
  ...ignored("timer_getoverrun", "Always 0"),
};
