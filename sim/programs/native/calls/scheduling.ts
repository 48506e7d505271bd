/** Priorities, policies and affinity: see sched(7). A thread reads back what it has set, but the seed alone says which thread runs. */

import { fail, ints, words } from "../abi/index.js";
import {
  type Calls,
  full,
  ignored,
  partial,
  type Thread,
  threadsOf,
  uncounted,
} from "../kernel/index.js";
import { scatter } from "./buffers.js";
import { ADDRESS, checkedInt, INT, oneOf, UNSIGNED } from "./kinds.js";
import { timespec } from "./timespec.js";

const PRIO = { PROCESS: 0, PGRP: 1, USER: 2 } as const;
const NICE = { min: -20, max: 19 } as const;
/** The system call returns this minus the nice value, so that no result is negative. */
const NICE_ZERO = 20;

const SCHED = { OTHER: 0, FIFO: 1, RR: 2, BATCH: 3, IDLE: 5 } as const;
const SCHED_RESET_ON_FORK = 0x4000_0000;
const REAL_TIME_PRIORITIES = { min: 1, max: 99 } as const;
const RR_TIMESLICE_NS = 100e6;
/** Of a set of CPUs. Linux ignores the bits beyond those that it was built for. */
const CPU_SET_BYTES = { min: 8, max: 1024 } as const;

/** A thread, by its id. 0 is the caller. */
const THREAD = checkedInt((id, thread) => {
  if (id < 0) fail("EINVAL");
  return id === 0 ? thread : threadWith(thread, id);
});

const threadWith = ({ kernel }: Thread, id: number): Thread =>
  threadsOf(kernel).find((each) => each.id === id) ?? fail("ESRCH");

/** Those that `which` and `who` of getpriority(2) name. A nice value belongs to a thread, although POSIX wants it of a process. */
function namedBy(thread: Thread, which: number, who: number): Thread[] {
  if (which === PRIO.PROCESS) return [who === 0 ? thread : threadWith(thread, who)];
  const idOf = ({ task }: Thread): number =>
    which === PRIO.PGRP ? task.group : task.credentials.uid.real;
  const found = threadsOf(thread.kernel).filter((each) => idOf(each) === (who || idOf(thread)));
  return found.length > 0 ? found : fail("ESRCH");
}

const getpriority = (thread: Thread, which: number, who: number): number =>
  NICE_ZERO - Math.min(...namedBy(thread, which, who).map(({ scheduling }) => scheduling.nice));

function setpriority(thread: Thread, which: number, who: number, wanted: number): void {
  const nice = Math.max(NICE.min, Math.min(wanted, NICE.max));
  for (const each of namedBy(thread, which, who)) each.scheduling = { ...each.scheduling, nice };
}

function prioritiesOf(policy: number): { readonly min: number; readonly max: number } {
  if (policy === SCHED.FIFO || policy === SCHED.RR) return REAL_TIME_PRIORITIES;
  return Object.values<number>(SCHED).includes(policy) ? { min: 0, max: 0 } : fail("EINVAL");
}

function setScheduler({ memory }: Thread, subject: Thread, policy: number, at: number): void {
  const { min, max } = prioritiesOf(policy & ~SCHED_RESET_ON_FORK);
  const priority = at === 0 ? fail("EINVAL") : memory.int(at);
  if (priority < min || priority > max) fail("EINVAL");
  subject.scheduling = { ...subject.scheduling, policy, priority };
}

function getAffinity(thread: Thread, id: number, size: number, at: number): number {
  if (id !== 0) threadWith(thread, id);
  if (size < CPU_SET_BYTES.min || size % CPU_SET_BYTES.min !== 0) fail("EINVAL");
  return scatter(thread, [[at, size]], words(1));
}

function setAffinity(thread: Thread, id: number, size: number, at: number): void {
  if (id !== 0) threadWith(thread, id);
  const cpus = thread.memory.read(at, Math.min(size, CPU_SET_BYTES.max));
  if (cpus.every((byte) => byte === 0)) fail("EINVAL");
}

const WHICH = oneOf("PRIO_", PRIO);
const STORED = "The value is only stored. Any user may raise it, which is milder";

export const SCHEDULING_CALLS: Calls = {
  getpriority: full([WHICH, INT], getpriority),
  sched_getparam: full([THREAD, ADDRESS], ({ memory }, { scheduling }, at) =>
    memory.write(at || fail("EINVAL"), ints(scheduling.priority)),
  ),
  sched_rr_get_interval: full([THREAD, ADDRESS], ({ memory }, { scheduling }, at) =>
    memory.write(at, timespec(scheduling.policy === SCHED.RR ? RR_TIMESLICE_NS : 0)),
  ),
  sched_getaffinity: full([INT, UNSIGNED, ADDRESS], getAffinity),
  ...uncounted({
    sched_getscheduler: full([THREAD], (_, { scheduling }) => scheduling.policy),
    sched_get_priority_min: full([INT], (_, policy) => prioritiesOf(policy).min),
    sched_get_priority_max: full([INT], (_, policy) => prioritiesOf(policy).max),
    setpriority: partial([WHICH, INT, INT], setpriority, STORED),
    sched_setscheduler: partial([THREAD, INT, ADDRESS], setScheduler, STORED),
    sched_setparam: partial(
      [THREAD, ADDRESS],
      (thread, subject, at) => setScheduler(thread, subject, subject.scheduling.policy, at),
      STORED,
    ),
    sched_setaffinity: partial(
      [INT, UNSIGNED, ADDRESS],
      setAffinity,
      "No effect. It accepts CPUs that do not exist, so that a config for a larger machine works",
    ),
  }),
  ...ignored("ioprio_set", "No effect"),
  ...ignored("ioprio_get", "Always 0"),
};
