import { RLIMIT } from "../abi/index.js";
import { STACK_BYTES } from "../trace/index.js";
import { type Kernel, memoriesOf, type Task } from "./state.js";

/** What one line may use of the real machine. Beyond that, a run has no verdict. */
export const LIMITS = {
  memoryBytes: 4 * 2 ** 30,
  processes: 256,
  threads: 2048,
  /** These two count from the start of the line. */
  forks: 10_000,
  calls: 5_000_000,
  /** Of the pages in use on the disk of its host. Holes have none. */
  diskBytes: 2 * 2 ** 30,
  copiedBytes: 2 ** 30,
  /** Of CPU time between two system calls. */
  computingMs: 10_000,
  /** Of simulated time in a loop that yields. It may be a long computation, which the rests would make seem to hang. */
  spinningNs: 20e9,
  /** A tick does not count as computing if the line has grown by this much, since a virtual machine can take seconds for 1 GB of new pages. */
  growthBytes: 4 * 2 ** 20,
} as const;

export const gigabytes = (bytes: number): string => `${bytes / 2 ** 30} GB`;

const DEFAULT_LIMITS: Readonly<Record<number, number>> = {
  [RLIMIT.STACK]: STACK_BYTES,
  [RLIMIT.CORE]: 0,
  [RLIMIT.NPROC]: 65_536,
  [RLIMIT.NOFILE]: 65_536,
};

/** The soft and the hard limit of getrlimit(2). */
export function limitOf({ limits }: Task, resource: number): readonly [number, number] {
  const limit = DEFAULT_LIMITS[resource] ?? Infinity;
  return limits.get(resource) ?? [limit, resource === RLIMIT.NOFILE ? 2 ** 20 : Infinity];
}

/** Ends a line that has too much real memory. Returns the resident bytes of its processes. */
export function checkMemory(kernel: Kernel): number {
  const resident = (counting: "whole" | "share"): number =>
    memoriesOf(kernel).reduce((sum, memory) => sum + memory.residentBytes(counting), 0);
  const bytes = resident("whole");
  if (bytes > LIMITS.memoryBytes && resident("share") > LIMITS.memoryBytes)
    kernel.giveUp(
      `reached the limit of ${gigabytes(LIMITS.memoryBytes)} of memory; configure a smaller heap or cache`,
    );
  return bytes;
}
