import { basename } from "node:path";
import { nextBelow } from "../../../../core/kernel/index.js";
import { CALL_NAMES, callNumber, E } from "../abi/index.js";
import { emulateInstruction, R, releaseTracer, TICK_MS } from "../trace/index.js";
import { passesBreakpoint } from "./breakpoints.js";
import { type Calls, dispatch } from "./call.js";
import type { CallTrace } from "./call-trace.js";
import { checkMemory, LIMITS } from "./limits.js";
import { deliverFault, deliverSignals } from "./signals.js";
import { armSpins, isPausing, passesSpin, placesOfSpin } from "./spins.js";
import { hasStalls, Stalls } from "./stalls.js";
import { type Kernel, NO_RETURN, type Thread } from "./state.js";
import { beginWait, guarded, settle } from "./waits.js";

/** Computing takes no time. So a thread that does so much without a wait is taken to poll, and rests while time passes. */
const POLLING = { calls: 500, readings: 2_000, yields: 10, callsOfLine: 20_000 } as const;
/** Rests double up to `usualNs`. After `many` in a row the thread is in a busy loop, which must not cost minutes. */
const REST = { firstNs: 50_000, usualNs: 5e6, many: 100, busyNs: 200e6 } as const;
/** The rests in a loop with a breakpoint grow slowly, because an interpreter runs all short loops through the same instruction. */
const SPIN = { passesPerRest: 100, restNsPerPass: 1_000 } as const;
/** A loop with `pause` that lasts for so many ticks waits for another thread. Loops that give up by themselves take microseconds. */
const PAUSING_TICKS = 4;
/** Before and after a call, another thread gets to run once in so many times. */
const SWITCH_ODDS = 16;
/** Processes that are too brief for a tick can still fill the memory together. */
const CALLS_PER_MEMORY_CHECK = 4096;

/** A thread that moves data is in no busy loop. Long rests would make a recovery seem to hang. */
const WORKING: ReadonlySet<number> = new Set(
  "read readv pread64 preadv write writev pwrite64 pwritev getdents64".split(" ").map(callNumber),
);

/** Whoever yields waits for another thread, or for time to pass. */
export function noteYield(thread: Thread): void {
  thread.calls += POLLING.calls / POLLING.yields;
}

/** Runs the threads of a line. Only one runs at a time, from call to call, and the seed says which. */
export class Scheduler {
  /** The thread that runs, or whose call is served. */
  current: Thread | null = null;
  readonly #runnable: Thread[] = [];
  /** Null if the line has none. */
  readonly #stalls: Stalls | null;
  #calls = 0;
  #callsBeforeTurn = 0;
  #turnAt = -1;
  #lastBadFd = -1;
  #last: { readonly thread?: Thread; readonly number?: number } = {};

  constructor(
    private readonly kernel: Kernel,
    private readonly calls: Calls,
    private readonly trace: CallTrace,
  ) {
    const { run, unit } = kernel.owner;
    // A line without a unit is Orrery's own, such as the shell of a visitor.
    this.#stalls =
      unit !== "" && hasStalls(run.simulation.scenario, run.seed) ? new Stalls() : null;
  }

  add(thread: Thread): void {
    if (thread.isQueued) return;
    thread.isQueued = true;
    this.#runnable.push(thread);
  }

  /** Runs until all threads wait or rest. */
  runAll(): void {
    const { owner, host } = this.kernel;
    // Lines that wake each other have many short turns at one time. Those count as one, or time would never pass.
    if (host.lines.size === 1 || this.#turnAt !== owner.run.at) this.#callsBeforeTurn = this.#calls;
    this.#turnAt = owner.run.at;
    while (this.#runnable.length > 0 && owner.isAlive) {
      const index = this.#runnable.length > 1 ? nextBelow(owner.random, this.#runnable.length) : 0;
      for (const thread of this.#runnable.splice(index, 1)) {
        thread.isQueued = false;
        this.current = thread;
        if (this.#run(thread) === "preempted") this.add(thread);
        else thread.task.sysmon?.noteStop(thread);
      }
    }
    this.current = null;
  }

  #run(thread: Thread): "preempted" | "stopped" {
    // The thread's own call may have woken it once more, which must not end its stall.
    if (thread.isStalled) return "stopped";
    while (this.#lives(thread)) {
      if (thread.hasCall) this.#beginCall(thread);
      if (thread.wait !== null && this.#lives(thread))
        this.#return(thread, settle(thread, thread.wait));
      if (thread.wait !== null || !this.#lives(thread) || this.#rests(thread)) break;
      if (this.#switches()) return "preempted";
      if (this.#beginsStall(thread)) break;
      deliverSignals(thread);
      if (this.#runToCall(thread) === "resting" || this.#beginsStall(thread)) break;
      if (this.#switches()) return "preempted";
    }
    return "stopped";
  }

  #lives({ isOver }: Thread): boolean {
    return !isOver && this.kernel.owner.isAlive;
  }

  #switches(): boolean {
    return this.#runnable.length > 0 && nextBelow(this.kernel.owner.random, SWITCH_ODDS) === 0;
  }

  #beginsStall(thread: Thread): boolean {
    if (this.#stalls === null || !this.#lives(thread)) return false;
    // It would miss the stalls of the others.
    if (thread === thread.task.sysmon?.thread) return false;
    const { kernel } = this;
    const { owner } = kernel;
    const length = this.#stalls.draw(owner.random, owner.uptime);
    if (length === 0) return false;
    owner.run.tap?.stalled(owner, titleOf(thread), length);
    thread.isStalled = true;
    thread.task.sysmon?.noteStall(thread, length * 1_000);
    kernel.imposedNs += length * 1_000;
    owner.enter(() => {
      thread.isStalled = false;
      thread.wake();
    }, owner.run.at + length);
    return true;
  }

  #rests(thread: Thread): boolean {
    // Threads that wake each other never poll alone.
    const isLineBusy = this.#calls - this.#callsBeforeTurn >= POLLING.callsOfLine;
    if (thread.calls < POLLING.calls && !isLineBusy) return false;
    const isBusy = isLineBusy || thread.rests >= REST.many;
    const restNs = isBusy ? REST.busyNs : Math.min(REST.firstNs * 2 ** thread.rests, REST.usualNs);
    thread.calls = 0;
    thread.rests++;
    rest(thread, restNs);
    return true;
  }

  #runToCall(thread: Thread): "resting" | "runnable" {
    const { kernel, real } = thread;
    if (this.#lives(thread)) armSpins(thread);
    kernel.pages.readingsLeft = POLLING.readings;
    kernel.pages.threadId = thread.id;
    for (
      let ticks = 0, pausing = 0, peak = 0;
      this.#lives(thread) && thread.calls < POLLING.calls;
    ) {
      const stop = real.run();
      if (stop === "call") {
        if (this.#answersUncounted(thread)) continue;
        thread.hasCall = true;
        thread.task.sysmon?.noteCall(thread);
        if (kernel.pages.readingsLeft < 0) thread.calls = POLLING.calls;
        break;
      }
      if (stop === "fault") {
        const info = real.signalInfo;
        if (passesBreakpoint(thread, info)) {
          if (thread.isStalled) return "resting";
        } else if (!passesSpin(thread, info)) this.#fault(thread, info);
        else if (restsInSpin(thread)) return "resting";
      } else if (stop !== "tick")
        kernel.giveUp("was killed on the real machine, which may lack memory; lower --workers");
      else if (ticks * TICK_MS >= LIMITS.computingMs) endSpin(thread, LIMITS.computingMs);
      else if (pausing >= PAUSING_TICKS) endSpin(thread, pausing * TICK_MS);
      else {
        releaseTracer();
        const bytes = checkMemory(kernel);
        if (bytes >= peak + LIMITS.growthBytes) peak = bytes;
        else ticks++;
        if (isPausing(thread)) pausing++;
      }
    }
    return "runnable";
  }

  #answersUncounted(thread: Thread): boolean {
    const { real } = thread;
    const name = CALL_NAMES.get(real.get(R.call)) ?? "";
    const call = this.calls[name];
    if (call?.isUncounted !== true) return false;
    const given = call.parameters.map(({ width }, i) => real.argument(i, width));
    const result = guarded(() => dispatch(thread, name, call, given)) ?? 0;
    if (typeof result !== "number") throw new Error(`${name} is uncounted, but did not return`);
    real.answer(result);
    return true;
  }

  #fault(thread: Thread, info: Buffer): void {
    const emulated = emulateInstruction(thread.real, info);
    if (emulated === null) deliverFault(thread, info);
    // Only some machines trap `cpuid`, so it must not count.
    if (emulated !== "cpuid") thread.calls++;
  }

  #beginCall(thread: Thread): void {
    const { kernel, real } = thread;
    thread.hasCall = false;
    thread.calls++;
    const number = real.get(R.call);
    const name = CALL_NAMES.get(number) ?? `number ${number}`;
    const call = this.calls[name];
    const parameters = call?.parameters ?? [];
    const given = parameters.map(({ width }, i) => real.argument(i, width));
    this.trace.begins(thread, name, parameters, given);
    thread.repeats =
      thread === this.#last.thread && number === this.#last.number ? thread.repeats + 1 : 0;
    this.#last = { thread, number };
    const result = guarded(() =>
      call === undefined
        ? kernel.refuse(`the system call ${name}`)
        : dispatch(thread, name, call, given),
    );
    this.trace.began(thread, name, given);
    if (typeof result === "object") beginWait(thread, result);
    else if (result !== NO_RETURN) this.#return(thread, result ?? 0);
    if (++this.#calls % CALLS_PER_MEMORY_CHECK === 0) checkMemory(kernel);
    if (this.#calls === LIMITS.calls)
      kernel.giveUp(
        `reached the limit of ${LIMITS.calls / 1e6} million system calls; look for polling, or prepare its data before the check`,
      );
  }

  /** Whether the thread tries one descriptor after another, as programs do to close all. That loop has an end. */
  #scans({ real }: Thread, result: number | "restart"): boolean {
    if (result !== -E.EBADF) return false;
    const [fd, before] = [real.argument(0, "int"), this.#lastBadFd];
    this.#lastBadFd = fd;
    return fd !== before;
  }

  #return(thread: Thread, result: number | "restart" | null): void {
    if (result === null) return;
    this.trace.returned(thread, result);
    if (
      (Number(result) > 0 && WORKING.has(thread.real.get(R.call))) ||
      this.#scans(thread, result)
    ) {
      thread.rests = Math.min(thread.rests, REST.many / 2);
      thread.spin = null;
    }
    if (result === "restart") thread.real.rewind();
    else thread.real.answer(result);
  }
}

/** Such as `process 1004 (postgres)`. A thread has the name of its executable until it sets its own. */
function titleOf({ id, task, name }: Thread): string {
  return `${id === task.pid ? "process" : "thread"} ${id} (${name || basename(task.image.path)})`;
}

function rest(thread: Thread, ns: number): void {
  thread.kernel.imposedNs += ns;
  thread.kernel.at(thread.kernel.now + ns, () => !thread.isOver, thread.wake);
}

function restsInSpin(thread: Thread): boolean {
  thread.spin ??= { passes: 0, restedNs: 0 };
  const { spin, kernel } = thread;
  spin.passes++;
  if (spin.passes % SPIN.passesPerRest !== 0) return false;
  const restNs = spin.passes * SPIN.restNsPerPass;
  spin.restedNs += restNs;
  if (spin.restedNs > LIMITS.spinningNs)
    giveUpInLoop(kernel, `${LIMITS.spinningNs / 1e9} simulated seconds`);
  else rest(thread, restNs);
  return true;
}

function endSpin(thread: Thread, limitMs: number): void {
  for (const place of placesOfSpin(thread)) thread.kernel.owner.note("program.spun", { place });
  giveUpInLoop(thread.kernel, `${limitMs / 1000} s of CPU time`);
}

function giveUpInLoop(kernel: Kernel, limit: string): void {
  const { place } = kernel.owner.siteOfCall();
  kernel.giveUp(
    `reached the limit of ${limit} without a system call${place && `, at ${place}`}. That is an endless loop or a long computation`,
  );
}
