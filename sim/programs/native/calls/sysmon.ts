/**
 * Go's runtime has a thread `sysmon`, which is woken whenever an idle program becomes busy, and then looks every 20 µs. That made a
 * third of etcd's calls. But computing takes no time here, so `sysmon` only finds work if time passes while a thread holds a
 * processor of Go (a P). Until then it may oversleep. See `sysmon` and `retake` in runtime/proc.go.
 */

import { callNumber } from "../abi/index.js";
import type { Sleep, Sysmon, Thread, Wait } from "../kernel/index.js";
import { goFunctionsOf } from "../stacks/index.js";
import { R } from "../trace/index.js";

/** The first sleep of each `sysmon`. Only a sleep of this length is worth a look at the stack. */
const FIRST_SLEEP_NS = 20_000;
/** Its chores are this late at most, such as the collection that it forces after two minutes. */
const DOZE_NS = 1e9;
/**
 * Other goroutines can only overtake a stalled call if `sysmon` hands them its processor, which costs about eight calls. A quarter of
 * the stalls are so long, and they have three quarters of the stalled time.
 */
const LONG_STALL_NS = 3.2e6;
/** The runtime's own calls are this near to the top of a stack. */
const FRAMES = 4;

const [FUTEX, EPOLL_PWAIT] = [callNumber("futex"), callNumber("epoll_pwait")];
/** A leaf has no frame, which may hide `netpoll`. Its caller has a capital letter since Go 1.19. */
const NETPOLLER = /^runtime\.(?:netpoll|find[rR]unnable)$/;

/** Prolongs a sleep of `ns` if it is that of `sysmon`, and no thread needs `sysmon`. */
export function withDoze(thread: Thread, ns: number, sleep: Sleep): Wait {
  const { task } = thread;
  if (
    task.sysmon === null &&
    ns === FIRST_SLEEP_NS &&
    goFunctionsOf(thread, FRAMES).includes("runtime.sysmon")
  )
    task.sysmon = new DozingSysmon(thread);
  return task.sysmon?.thread === thread ? task.sysmon.doze(sleep) : sleep;
}

class DozingSysmon implements Sysmon {
  /** Ends the present doze. */
  #rouse: (() => void) | null = null;
  /** The threads that hold no processor in their present call. */
  readonly #idle = new WeakSet<Thread>();
  /** The threads whose last stall was a long one, in a call of the program. */
  readonly #longStalled = new WeakSet<Thread>();
  /** By the address of a `futex` call, whether it is the runtime's. */
  readonly #futexes = new Map<number, boolean>();
  /** By descriptor, whether it is the netpoller's, which is never closed. */
  readonly #epolls = new Map<number, boolean>();

  constructor(readonly thread: Thread) {
    for (const other of thread.task.threads) this.noteCall(other);
  }

  doze(sleep: Sleep): Wait {
    const { thread } = this;
    const { kernel, task } = thread;
    if (task.threads.some((other) => this.#isNeededBy(other))) return sleep;
    let isRoused = false;
    const doze: Wait = {
      ...sleep,
      deadline: kernel.now + DOZE_NS,
      attempt: () => (isRoused ? 0 : null),
    };
    const awake = (): void => {
      isRoused = true;
      thread.wake();
    };
    this.#rouse = () =>
      kernel.at(Math.max(sleep.deadline, kernel.now), () => thread.wait === doze, awake);
    return doze;
  }

  noteStop(thread: Thread): void {
    if (thread === this.thread && this.#isParked()) {
      // It has taken the processors of all calls that still block, so a long read of a pipe need not keep it awake.
      for (const other of thread.task.threads) if (other.wait !== null) this.#idle.add(other);
    }
    if (this.#rouse === null || !this.#isNeededBy(thread)) return;
    this.#rouse();
    this.#rouse = null;
  }

  noteStall(thread: Thread, ns: number): void {
    if (ns >= LONG_STALL_NS && !this.isIdle(thread)) this.#longStalled.add(thread);
    else this.#longStalled.delete(thread);
  }

  noteCall(thread: Thread): void {
    if (this.#isOfRuntime(thread)) this.#idle.add(thread);
    else this.#idle.delete(thread);
  }

  isIdle(thread: Thread): boolean {
    return this.#idle.has(thread);
  }

  /** Whether `sysmon` has found all processors idle, and waits for that to change. Its waits for a lock have no deadline. */
  #isParked(): boolean {
    const { wait, real } = this.thread;
    return Number.isFinite(wait?.deadline) && real.get(R.call) === FUTEX;
  }

  #isNeededBy(thread: Thread): boolean {
    if (thread === this.thread || thread.isOver) return false;
    if (thread.wait !== null) return !this.isIdle(thread);
    // It has computed or polled for long, so its goroutine may have to be preempted.
    if (thread.rests > 0 || thread.spin !== null) return true;
    return thread.isStalled && this.#longStalled.has(thread);
  }

  /** The same calls hold a processor if C or the program's own code makes them. */
  #isOfRuntime(thread: Thread): boolean {
    const { real } = thread;
    switch (real.get(R.call)) {
      case FUTEX:
        return this.#futexes.getOrInsertComputed(real.get(R.pc), () =>
          goFunctionsOf(thread, 1).includes("runtime.futex"),
        );
      case EPOLL_PWAIT:
        return this.#epolls.getOrInsertComputed(real.argument(0, "int"), () =>
          goFunctionsOf(thread, FRAMES).some((name) => NETPOLLER.test(name)),
        );
      default:
        return false;
    }
  }
}
