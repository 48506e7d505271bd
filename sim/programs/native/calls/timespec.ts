import { fail, words } from "../abi/index.js";
import type { Kernel, Kind, Thread } from "../kernel/index.js";
import { checkedInt } from "./kinds.js";

export const CLOCK = {
  REALTIME: 0,
  MONOTONIC: 1,
  PROCESS_CPUTIME: 2,
  THREAD_CPUTIME: 3,
  REALTIME_COARSE: 5,
  REALTIME_ALARM: 8,
  TAI: 11,
} as const;
/** A negative id is the CPU clock of a process or thread. */
export const CLOCK_ID: Kind<number> = checkedInt((clock) =>
  clock > CLOCK.TAI ? fail("EINVAL") : clock,
);
export const TIMER_ABSTIME = 1;
/** The unit of the second field of a `timeval`. That of a `timespec` is 1. */
export const TIMEVAL_NS = 1_000;

const WALL_CLOCKS: readonly number[] = [
  CLOCK.REALTIME,
  CLOCK.REALTIME_COARSE,
  CLOCK.REALTIME_ALARM,
  CLOCK.TAI,
];

export const isOfCpu = (clock: number): boolean =>
  clock < 0 || clock === CLOCK.PROCESS_CPUTIME || clock === CLOCK.THREAD_CPUTIME;

/** What a clock shows beyond the monotonic time. */
export const offsetOf = ({ pages }: Kernel, clock: number): bigint =>
  WALL_CLOCKS.includes(clock) ? pages.wallOffset : 0n;

function timeAt({ memory }: Thread, at: number, unitNs: number): bigint {
  const bytes = memory.read(at, 16);
  const [seconds, fraction] = [bytes.readBigInt64LE(), bytes.readBigInt64LE(8)];
  if (seconds < 0 || fraction < 0 || fraction >= 1e9) fail("EINVAL");
  return seconds * 1_000_000_000n + fraction * BigInt(unitNs);
}

/** In ns. */
export const spanAt = (thread: Thread, at: number, unitNs = 1): number =>
  Number(timeAt(thread, at, unitNs));

/** The monotonic end of a relative time. NULL means never. */
export const deadlineAt = (thread: Thread, at: number, unitNs = 1): number =>
  at === 0 ? Infinity : thread.kernel.now + spanAt(thread, at, unitNs);

/** The same for an absolute time. A later step of the wall clock does not move it, which is milder than Linux. */
export const momentAt = (thread: Thread, at: number, clock: number): number =>
  at === 0 ? Infinity : Number(timeAt(thread, at, 1) - offsetOf(thread.kernel, clock));

export const afterMs = ({ kernel }: Thread, ms: number): number =>
  ms < 0 ? Infinity : kernel.now + ms * 1e6;

export const timespec = (ns: number, unitNs = 1): Buffer =>
  words(Math.floor(ns / 1e9), Math.floor((ns % 1e9) / unitNs));

export const timeLeft = ({ kernel }: Thread, deadline: number, unitNs = 1): Buffer =>
  timespec(Math.max(0, deadline - kernel.now), unitNs);
