import { ERRNO, SIGNALS } from "../linux/index.js";
import type { SimulatedProcess } from "../runtime/index.js";

/** What Go's runtime does with a signal that the program has not asked for, by the manual of os/signal. It ignores all others. */
const ENDS = /^SIG(HUP|INT|TERM|KILL)$/;
const CRASHES = /^SIG(QUIT|ILL|TRAP|ABRT|BUS|FPE|SEGV|STKFLT|SYS)$/;

/** Passes the signals of a process to Go, and returns the calls of `os/signal` and `syscall.Kill`. */
export function signalsOf(process: SimulatedProcess): object {
  const handlers = new Map<number, ((signal: number) => void) | null>();
  for (const [number, signal] of SIGNALS.entries()) {
    process.events.on(signal, () => {
      const handler = signal === "SIGKILL" ? null : handlers.get(number);
      if (handler) handler(number);
      else if (ENDS.test(signal)) process.end({ reason: "signal", signal });
      else if (CRASHES.test(signal)) process.exit({ reason: "error", code: 2, error: signal });
    });
  }
  return {
    handleSignal(number: number, handler: ((signal: number) => void) | null): void {
      // From now on Go has a goroutine that waits for signals, and so reports no deadlock.
      if (handlers.size === 0) process.keepAlive();
      handlers.set(number, handler);
    },
    /** Returns an errno. */
    kill(pid: number, number: number): number {
      const signal = SIGNALS[number];
      if (signal === undefined) return ERRNO.EINVAL;
      if (number === 0) {
        const { node, run } = process;
        return pid <= 1 || run.simulation.hosts[node]?.daemons.has(pid) ? 0 : ERRNO.ESRCH;
      }
      if (pid !== process.pid) process.refuse("a signal to another process");
      else if (signal === "SIGSTOP") process.refuse(signal);
      else if (signal === "SIGKILL") process.signal(signal);
      else process.enter(() => process.signal(signal));
      return 0;
    },
  };
}
