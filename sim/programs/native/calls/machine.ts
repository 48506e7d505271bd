/** The calls about the machine, the user and the settings of a process. */

import { cString, E, fail, ints, RLIMIT, struct, words } from "../abi/index.js";
import { CPU } from "../cpu/index.js";
import { type Calls, full, limitOf, partial, SIGNAL_MAX, type Thread } from "../kernel/index.js";
import { KERNEL_RELEASE, MEMORY_KB, RESIDENT_KB } from "../vfs/index.js";
import { scatter, sizeOf } from "./buffers.js";
import { cpuTimeOf } from "./clocks.js";
import { THREAD_NAME_MAX } from "./exec.js";
import { ADDRESS, checkedInt, flagsOf, INT, LONG, oneOf } from "./kinds.js";
import { RUSAGE_BYTES, taskOf } from "./processes.js";
import { TIMEVAL_NS, timespec } from "./timespec.js";
import { USER_CALLS, USER_OPTIONS } from "./users.js";

const PR = {
  SET_PDEATHSIG: 1,
  GET_DUMPABLE: 3,
  SET_NAME: 15,
  GET_NAME: 16,
  SET_CHILD_SUBREAPER: 36,
} as const;
/** They change nothing that a program could notice here. */
const PR_IGNORED = {
  SET_DUMPABLE: 4,
  SET_TIMERSLACK: 29,
  SET_THP_DISABLE: 41,
  GET_THP_DISABLE: 42,
  SET_PTRACER: 0x59616d61,
};
/** Runtimes try these, and do without them as on an older Linux. */
const PR_PROBED = {
  GET_SECCOMP: 21,
  GET_AUXV: 0x41555856,
  SET_VMA: 0x53564d41,
};
const UTS_FIELD_BYTES = 65;
const TICK_NS = 1e7;
const RUSAGE = { CHILDREN: -1, SELF: 0, THREAD: 1 } as const;

function prctl(thread: Thread, option: number, argument: number): number {
  const { kernel, task, memory } = thread;
  const ofUser = USER_OPTIONS[option];
  if (ofUser !== undefined) return ofUser(thread, argument);
  if (option === PR.SET_NAME) thread.name = memory.text(argument).slice(0, THREAD_NAME_MAX);
  else if (option === PR.GET_NAME)
    memory.write(argument, struct(THREAD_NAME_MAX + 1, cString(thread.name)));
  else if (option === PR.SET_PDEATHSIG)
    task.parentDeathSignal = argument >>> 0 > SIGNAL_MAX ? fail("EINVAL") : argument | 0;
  else if (option === PR.SET_CHILD_SUBREAPER) task.isSubreaper = argument !== 0;
  else if (option === PR.GET_DUMPABLE) return 1;
  else if (Object.values(PR_PROBED).includes(option)) return -E.EINVAL;
  else if (!Object.values(PR_IGNORED).includes(option)) kernel.refuse(`prctl ${option}`, "EINVAL");
  return 0;
}

function prlimit(thread: Thread, pid: number, resource: number, at: number, oldAt: number): void {
  const { memory } = thread;
  const task = taskOf(thread, pid);
  const old = limitOf(task, resource);
  if (at !== 0) {
    const limitAt = (address: number): number =>
      memory.word(address) < 0 ? Infinity : memory.word(address);
    const [soft, hard] = [limitAt(at), limitAt(at + 8)];
    if (soft > hard) fail("EINVAL");
    if (hard > old[1]) fail("EPERM");
    task.limits.set(resource, [soft, hard]);
  }
  memory.offer(oldAt, words(...old.map((limit) => (limit === Infinity ? -1 : limit))));
}

function uname({ kernel, memory }: Thread, at: number): void {
  const fields = ["Linux", kernel.hostname, KERNEL_RELEASE, "#1 SMP", CPU.abi.machine, "(none)"];
  memory.write(at, Buffer.concat(fields.map((field) => struct(UTS_FIELD_BYTES, cString(field)))));
}

function sysinfo({ kernel, memory }: Thread, at: number): void {
  const uptimeAndLoads = words(Math.floor(kernel.now / 1e9), 0, 0, 0);
  const sizes = words(MEMORY_KB.total * 1024, MEMORY_KB.free * 1024, 0, 0, 0, 0);
  memory.write(at, Buffer.concat([uptimeAndLoads, sizes, words(kernel.tasks.size, 0, 0, 1)]));
}

/** All CPU time counts as the user's. */
function usedNs({ kernel }: Thread): number {
  return cpuTimeOf(kernel);
}

function times(thread: Thread, at: number): number {
  thread.memory.offer(at, words(Math.floor(usedNs(thread) / TICK_NS), 0, 0, 0));
  return Math.floor(thread.kernel.now / TICK_NS);
}

function getrusage(thread: Thread, who: number, at: number): void {
  const ns = who === RUSAGE.CHILDREN ? 0 : usedNs(thread);
  const fields = ns === 0 ? [] : [timespec(ns, TIMEVAL_NS), timespec(0), words(RESIDENT_KB)];
  thread.memory.write(at, struct(RUSAGE_BYTES, ...fields));
}

/** Writes one number to each of the addresses. */
const putEach =
  (value: number) =>
  ({ memory }: Thread, ...addresses: number[]): void => {
    for (const at of addresses) memory.offer(at, ints(value));
  };

const getrandom = (thread: Thread, at: number, size: number): number =>
  scatter(thread, [[at, size]], thread.kernel.random(sizeOf([[at, size]])));

const RESOURCE = checkedInt((resource) =>
  resource < 0 || resource >= RLIMIT.COUNT ? fail("EINVAL") : resource,
);
/** The random numbers are always ready, so no flag has an effect. */
const RANDOM_FLAGS = flagsOf("GRND_", { NONBLOCK: 1, RANDOM: 2, INSECURE: 4 });

const FEW_LIMITS = "Only the limits of descriptors and processes are enforced, which is milder";
const NO_USAGE = "Only the CPU time of `clock_gettime` is counted, and none of children";

export const MACHINE_CALLS: Calls = {
  ...USER_CALLS,
  uname: full([ADDRESS], uname),
  sysinfo: full([ADDRESS], sysinfo),
  getrandom: full([ADDRESS, LONG, RANDOM_FLAGS], getrandom),
  getcpu: full([ADDRESS, ADDRESS], putEach(0)),
  getrlimit: full([RESOURCE, ADDRESS], (thread, resource, at) =>
    prlimit(thread, 0, resource, 0, at),
  ),
  setrlimit: partial(
    [RESOURCE, ADDRESS],
    (thread, resource, at) => prlimit(thread, 0, resource, at, 0),
    FEW_LIMITS,
  ),
  prlimit64: partial([INT, RESOURCE, ADDRESS, ADDRESS], prlimit, FEW_LIMITS),
  getrusage: partial([oneOf("RUSAGE_", RUSAGE), ADDRESS], getrusage, NO_USAGE),
  times: partial([ADDRESS], times, NO_USAGE),
  prctl: partial(
    [INT, LONG],
    prctl,
    "Names, capabilities, the signal at a parent's death, and subreapers",
  ),
};
