import { ints, wordAt, words } from "../abi/index.js";
import {
  attached,
  type Calls,
  full,
  type Kernel,
  noteYield,
  partial,
  type Thread,
  type Wait,
} from "../kernel/index.js";
import { ADDRESS, anyFlags } from "./kinds.js";
import { withDoze } from "./sysmon.js";
import {
  CLOCK,
  CLOCK_ID,
  deadlineAt,
  isOfCpu,
  momentAt,
  offsetOf,
  TIMER_ABSTIME,
  TIMEVAL_NS,
  timeLeft,
  timespec,
} from "./timespec.js";

/** Linux's default timer slack. It also keeps short sleeps from being costly. */
const SLACK_NS = 50_000;
/** A thread that only sleeps while its line does nothing is polling, as Go's `sysmon` does every 20 µs. */
const POLLER = { repeats: 2, sleepNsMin: 2e6 } as const;
/** Computing takes no time, but a clock of CPU time that stands still would hang those who wait for it. */
const CPU_NS_PER_MICRO = 10;

/** The CPU time that a line has spent on reading its CPU time. */
const spentOf = attached((_: Kernel) => ({ ns: 0 }));

/** In ns. */
export const cpuTimeOf = (kernel: Kernel): number =>
  kernel.owner.uptime * CPU_NS_PER_MICRO + spentOf(kernel).ns;

function readCpuTime(kernel: Kernel): number {
  const spent = spentOf(kernel);
  // MySQL reads this clock until two readings in a row differ.
  spent.ns += kernel.pages.readingNs;
  return cpuTimeOf(kernel);
}

function readClock({ kernel }: Thread, clock: number, unitNs = 1): Buffer {
  kernel.pages.now += kernel.pages.readingNs;
  const ns = isOfCpu(clock)
    ? BigInt(readCpuTime(kernel))
    : BigInt(kernel.now) + offsetOf(kernel, clock);
  return words(Number(ns / 1_000_000_000n), Math.floor(Number(ns % 1_000_000_000n) / unitNs));
}

function gettimeofday(thread: Thread, at: number, zoneAt: number): void {
  thread.memory.offer(at, readClock(thread, CLOCK.REALTIME, TIMEVAL_NS));
  thread.memory.offer(zoneAt, ints(0, 0));
}

function time(thread: Thread, at: number): number {
  const seconds = wordAt(readClock(thread, CLOCK.REALTIME), 0);
  thread.memory.offer(at, words(seconds));
  return seconds;
}

function clockNanosleep(
  thread: Thread,
  clock: number,
  flags: number,
  at: number,
  leftAt: number,
): Wait {
  if (flags & TIMER_ABSTIME) return { deadline: momentAt(thread, at, clock) + SLACK_NS };
  const deadline = deadlineAt(thread, at);
  const done = (result: number): void => {
    if (result < 0) thread.memory.offer(leftAt, timeLeft(thread, deadline));
  };
  const earliest = thread.repeats < POLLER.repeats ? 0 : thread.kernel.now + POLLER.sleepNsMin;
  const sleep = { deadline: Math.max(deadline + SLACK_NS, earliest), done };
  return withDoze(thread, deadline - thread.kernel.now, sleep);
}

export const CLOCK_CALLS: Calls = {
  clock_gettime: partial(
    [CLOCK_ID, ADDRESS],
    (thread, clock, at) => thread.memory.write(at, readClock(thread, clock)),
    "CPU time is a hundredth of the line's age, and 1 µs for each reading of it",
  ),
  clock_getres: full([CLOCK_ID, ADDRESS], ({ memory }, _, at) => memory.offer(at, timespec(1))),
  gettimeofday: full([ADDRESS, ADDRESS], gettimeofday),
  time: full([ADDRESS], time),
  nanosleep: full([ADDRESS, ADDRESS], (thread, at, leftAt) =>
    clockNanosleep(thread, CLOCK.MONOTONIC, 0, at, leftAt),
  ),
  clock_nanosleep: partial(
    [CLOCK_ID, anyFlags("", { TIMER_ABSTIME }), ADDRESS, ADDRESS],
    clockNanosleep,
    "No wait or timer follows a later step of the wall clock, which is milder",
  ),
  sched_yield: partial([], noteYield, "Other threads may only run after ten of them"),
};
