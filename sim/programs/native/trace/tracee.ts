import {
  AT,
  callNumber,
  cString,
  E,
  ints,
  O,
  SI,
  SIG,
  setWord,
  wordAt,
  words,
} from "../abi/index.js";
import { CPU, type Stopped } from "../cpu/index.js";
import { pin, tracersCpu } from "./affinity.js";
import { STUB } from "./images.js";
import { functionAt, must, realCall, scratch, succeeded } from "./libc.js";
import { Memory } from "./memory.js";
import { MemoryFile } from "./memory-file.js";
import type { SharedPages } from "./shared-pages.js";

/** The offsets of the registers. */
export const R: typeof CPU.registers = CPU.registers;
export const SIGINFO_BYTES = 128;
const WORD_BYTES = 8;
const STACK_ALIGNMENT = 16;

const PTRACE = {
  POKETEXT: 4,
  POKEUSER: 6,
  CONT: 7,
  SINGLESTEP: 9,
  SYSCALL: 24,
  SETOPTIONS: 0x4200,
  GETSIGINFO: 0x4202,
  SETSIGINFO: 0x4203,
  GETREGSET: 0x4204,
  SETREGSET: 0x4205,
} as const;
/** The set of the general registers. */
const NT_PRSTATUS = 1;
/** Where the scratch memory has the `iovec` of a set, which itself is at the start. */
const IOVEC_AT = 1024;
const NO_CALL = ints(-1);
const EVENT = { FORK: 1, VFORK: 2, CLONE: 3, EXEC: 4, SECCOMP: 7 } as const;
const PTRACE_O_EXITKILL = 0x100000;
const OPTIONS = Object.values(EVENT).reduce<number>(
  (all, event) => all | (1 << event),
  PTRACE_O_EXITKILL,
);
const TRAP_HWBKPT = 4;
const WALL = 0x40000000;
const STOPPED = 0x7f;
const [SYS_PTRACE, SYS_WAIT4] = [callNumber("ptrace"), callNumber("wait4")];

const FAULTS: readonly number[] = [SIG.SIGSEGV, SIG.SIGBUS, SIG.SIGILL, SIG.SIGFPE, SIG.SIGTRAP];

/** Machine code that the tracer has mapped for itself. */
const ownFunctions = new Map<Buffer, ReturnType<typeof functionAt>>();

/**
 * Why a thread has stopped. A `fault` comes from one of its instructions. A `tick` is any other real signal, mostly that of its timer
 * of CPU time, and the program never sees it. `gone`: something on the real machine has killed it.
 */
export type Stop = "call" | "fault" | "tick" | "exec" | "clone" | "gone";

/** The arguments of mmap(2). */
type Mapping = Readonly<Record<"at" | "size" | "protection" | "flags" | "offset", number>>;

/**
 * One real thread under ptrace. It is stopped, except within the methods of this class. It blocks no real signal.
 * Only the thread of Node that has started a process can trace it.
 */
export class Tracee implements Stopped {
  /** As the program will find them. */
  readonly registers = Buffer.alloc(R.bytes);
  readonly memory: Memory;
  isGone = false;
  /** Where injected calls begin. */
  stub = STUB;
  #cpu = -1;
  /** Whether Linux has stopped it before a call. That may be an injected one, of which `registers` shows nothing. */
  #isAtCall = false;
  #breakpoints: readonly number[] = [];
  readonly #loaded = scratch.bytes.subarray(0, R.realBytes);

  /** Waits for the first stop of a new thread. @param pid - the real id of its process */
  constructor(
    readonly tid: number,
    readonly pid: number,
    readonly pages: SharedPages,
  ) {
    this.memory = new Memory(tid);
    if (this.#wait() === "gone") throw new Error("ptrace is not allowed");
    this.#ptrace(PTRACE.SETOPTIONS, 0, OPTIONS);
    this.loadRegisters();
  }

  get(register: number): number {
    return wordAt(this.registers, register);
  }

  set(register: number, value: number): void {
    setWord(this.registers, register, value);
  }

  /** An argument of the stopped call. Read it before `answer`, whose result may take its register. */
  argument(index: number, width: "int" | "long"): number {
    const register = R.arguments[index] as number;
    return width === "int" ? this.registers.readInt32LE(register) : this.get(register);
  }

  /** The address of the thread's own variables. */
  get threadPointer(): number {
    if (R.threadPointer !== null) return this.get(R.threadPointer);
    const note = CPU.registerSets?.threadPointer ?? 0;
    succeeded("ptrace", this.#transferSet(PTRACE.GETREGSET, note, WORD_BYTES));
    return wordAt(scratch.bytes, 0);
  }

  /** The stopped call is not made, and returns this. */
  answer(result: number): void {
    this.set(R.call, -1);
    this.set(R.result, result);
  }

  /** The stopped call is not made, and the thread returns to just before it. */
  rewind(): void {
    this.set(R.number, this.get(R.call));
    this.set(R.call, -1);
    this.set(R.pc, this.get(R.pc) - CPU.code.callBytes);
  }

  /** Runs the program up to its next stop. */
  run(): Stop {
    const cpu = tracersCpu();
    if (cpu !== this.#cpu) pin(this.tid, cpu);
    this.#cpu = cpu;
    this.#storeRegisters(this.registers);
    this.#ptrace(PTRACE.CONT, 0, 0);
    const stop = this.#wait();
    if (stop !== "gone") this.loadRegisters();
    return stop;
  }

  /** Lets the next `step` begin with `registers`. */
  storeRegisters(): void {
    this.#storeRegisters(this.registers);
  }

  /**
   * Calls a function that makes no system call, in a thread that stands on a trap at the entry of another one. It returns to that
   * trap, and the thread's registers stay. At an entry, nothing below the stack pointer is in use.
   */
  callFunction(at: number, argument: number, width: "int" | "long"): number {
    const registers = Buffer.from(this.registers);
    const sp = this.get(R.sp) - STACK_ALIGNMENT;
    if (R.link === null) this.memory.write(sp, words(this.get(R.pc)));
    else setWord(registers, R.link, this.get(R.pc));
    setWord(registers, R.sp, sp);
    setWord(registers, R.pc, at);
    setWord(registers, R.arguments[0] as number, argument);
    this.#storeRegisters(registers);
    const stop = this.proceed();
    if (stop !== "fault") throw new Error(`an injected function ended as "${stop}"`);
    this.#fetchRegisters();
    return width === "int" ? scratch.bytes.readInt32LE(R.result) : wordAt(scratch.bytes, R.result);
  }

  /** Runs one instruction. False if that was a call, or has failed. */
  step(): boolean {
    this.#ptrace(PTRACE.SINGLESTEP, 0, 0);
    const stop = this.#wait();
    if (stop === "tick") return this.step();
    if (stop !== "fault" || this.signalInfo.readInt32LE() !== SIG.SIGTRAP) return false;
    this.loadRegisters();
    return true;
  }

  /** Sets up to four breakpoints of the CPU. False if Linux refuses. */
  breakAt(addresses: readonly number[]): boolean {
    this.#breakpoints = addresses;
    return CPU.breakAt(this, addresses);
  }

  /** Makes sure that the thread gets past the breakpoint at which it has stopped. */
  passBreakpoint(): void {
    if (!CPU.breaksAgain) return;
    CPU.breakAt(this, []);
    this.step();
    CPU.breakAt(this, this.#breakpoints);
  }

  pokeUser(offset: number, value: number): boolean {
    return realCall(SYS_PTRACE, PTRACE.POKEUSER, this.tid, offset, value) === 0;
  }

  setRegisterSet(note: number, bytes: Buffer): boolean {
    scratch.bytes.set(bytes);
    return this.#transferSet(PTRACE.SETREGSET, note, bytes.length) === 0;
  }

  callInTracer(code: Buffer, a: number, b: number): Buffer {
    ownFunctions.getOrInsertComputed(code, () => functionAt(new MemoryFile(code).mapAsCode()))(
      a,
      b,
      scratch.at,
    );
    return Buffer.from(scratch.bytes.subarray(0, 2 * WORD_BYTES));
  }

  /** Lets Linux serve the stopped call, and stops after it. */
  finishCall(): void {
    this.#ptrace(CPU.finishesByStep ? PTRACE.SINGLESTEP : PTRACE.SYSCALL, 0, 0);
    this.#wait();
    this.loadRegisters();
  }

  /** Makes a real call in the thread, whose registers stay. A negative result is an errno. */
  inject(name: string, ...given: readonly number[]): number {
    return this.resultAt(this.beginCall(name, given));
  }

  /** The first half of `inject`, for calls that stop in between. */
  beginCall(name: string, given: readonly number[], at: number = this.stub): Stop {
    this.#storeRegisters(this.#registersFor(name, given, at));
    return this.proceed();
  }

  #registersFor(name: string, given: readonly number[], at: number): Buffer {
    const registers = Buffer.from(this.registers);
    setWord(registers, R.call, -1);
    setWord(registers, R.number, callNumber(name));
    setWord(registers, R.pc, at);
    setWord(registers, R.sequel, STUB + CPU.code.sequels.stop);
    for (const [i, register] of R.arguments.entries()) setWord(registers, register, given[i] ?? 0);
    return registers;
  }

  /** Opens, maps and closes a real file with one stop. A dynamic loader does little else. */
  mapFile(path: string, access: number, { at, size, protection, flags, offset }: Mapping): number {
    // `openat` ignores its mode, and has no sixth argument. So those two registers can already hold what `mmap` wants there.
    const given = [AT.FDCWD, this.pages.put(cString(path)), access, flags, 0, offset];
    const registers = this.#registersFor("openat", given, STUB);
    setWord(registers, R.sequel, STUB + CPU.code.sequels.mapAndClose);
    for (const [i, value] of [at, size, protection].entries())
      setWord(registers, R.mapping[i] as number, value);
    this.#storeRegisters(registers);
    return this.resultAt(this.proceed());
  }

  /** Goes on with an injected call. */
  proceed(): Stop {
    for (;;) {
      this.#ptrace(PTRACE.CONT, 0, 0);
      const stop = this.#wait();
      if (stop !== "tick") return stop;
    }
  }

  /** The second half of `inject`. */
  resultAt(stop: Stop): number {
    const hasFilter = this.stub === STUB;
    if (stop !== (hasFilter ? "call" : "fault"))
      throw new Error(`an injected call ended as "${stop}"`);
    this.#fetchRegisters();
    return wordAt(scratch.bytes, hasFilter ? R.stoppedResult : R.result);
  }

  /** Opens a real file in the thread while `use` runs. */
  withFile(path: string, flags: number, use: (fd: number) => number): number {
    const fd = this.inject("openat", AT.FDCWD, this.pages.put(cString(path)), flags | O.CLOEXEC);
    if (fd < 0) return fd;
    try {
      return use(fd);
    } finally {
      this.inject("close", fd);
    }
  }

  /** The `siginfo_t` of the present stop. */
  get signalInfo(): Buffer {
    this.#ptrace(PTRACE.GETSIGINFO, 0, scratch.at);
    return Buffer.from(scratch.bytes.subarray(0, SIGINFO_BYTES));
  }

  /** Lets Linux build the frame of the real handler of a signal, and stops at its first instruction. False if the stack has no room. */
  enterHandler(signal: number, info: Buffer): boolean {
    // A tracer can turn any signal into another: see "Signal injection and suppression" in ptrace(2).
    must("tgkill", this.pid, this.tid, SIG.SIGPROF);
    if (this.run() !== "tick") throw new Error(`signal ${signal} did not arrive`);
    info.copy(scratch.bytes);
    this.#ptrace(PTRACE.SETSIGINFO, 0, scratch.at);
    this.#ptrace(PTRACE.SINGLESTEP, 0, signal);
    if (this.#wait() === "gone" || this.signalInfo.readInt32LE() !== SIG.SIGTRAP) return false;
    this.loadRegisters();
    return true;
  }

  /** Writes also where the program cannot, and lets Linux flush the cache of instructions. */
  writeCode(at: number, code: Buffer): void {
    for (let done = 0; done < code.length; done += WORD_BYTES) {
      const word = this.memory.read(at + done, WORD_BYTES);
      code.copy(word, 0, done);
      this.#ptrace(PTRACE.POKETEXT, at + done, word.readBigInt64LE());
    }
  }

  loadRegisters(): void {
    this.#fetchRegisters();
    this.registers.set(this.#loaded);
    // Asking for the set of the call would cost a further system call at each stop.
    if (CPU.registerSets !== null)
      this.set(R.call, this.#isAtCall ? this.registers.readInt32LE(R.number) : -1);
  }

  /** Ends one thread. Linux would not report the end of a leader before that of its threads, so a leader stays stopped. */
  exit(): void {
    if (this.tid !== this.pid) this.beginCall("exit", []);
  }

  /** Ends and reaps a process, given all its threads. Linux reports the leader last. */
  static kill(threads: readonly Tracee[]): void {
    const living = threads.filter(({ isGone }) => !isGone);
    if (living[0] !== undefined) realCall(callNumber("kill"), living[0].pid, SIG.SIGKILL);
    living.sort((a, b) => Number(a.tid === a.pid) - Number(b.tid === b.pid));
    for (const each of living) while (each.#wait() !== "gone");
  }

  #fetchRegisters(): void {
    succeeded("ptrace", this.#transferSet(PTRACE.GETREGSET, NT_PRSTATUS, R.realBytes));
  }

  /** No call that has stopped is made afterwards. */
  #storeRegisters(registers: Buffer): void {
    scratch.bytes.set(registers);
    succeeded("ptrace", this.#transferSet(PTRACE.SETREGSET, NT_PRSTATUS, R.realBytes));
    if (CPU.registerSets === null || !this.#isAtCall) return;
    if (!this.setRegisterSet(CPU.registerSets.call, NO_CALL))
      throw new Error("ptrace cannot skip a system call");
  }

  /** Moves a set of registers from or to the start of the scratch memory. A negative result is an errno. */
  #transferSet(request: number, note: number, bytes: number): number {
    setWord(scratch.bytes, IOVEC_AT, scratch.at);
    setWord(scratch.bytes, IOVEC_AT + WORD_BYTES, bytes);
    return realCall(SYS_PTRACE, request, this.tid, note, scratch.at + IOVEC_AT);
  }

  #ptrace(request: number, at: number, data: number | bigint): void {
    succeeded("ptrace", realCall(SYS_PTRACE, request, this.tid, at, data));
  }

  /** It waits for one id, because other children belong to other threads of Node. */
  #wait(): Stop {
    let result: number;
    do result = realCall(SYS_WAIT4, this.tid, scratch.at, WALL);
    while (result === -E.EINTR);
    const status = result < 0 ? 0 : scratch.bytes.readInt32LE(0);
    const event = status >> 16;
    this.#isAtCall = event === EVENT.SECCOMP;
    if (this.#isAtCall) return "call";
    this.isGone = (status & 0xff) !== STOPPED;
    if (this.isGone) return "gone";
    if (event !== 0) return event === EVENT.EXEC ? "exec" : "clone";
    return FAULTS.includes(status >> 8) && codeOfSignal(this.signalInfo) > SI.USER
      ? "fault"
      : "tick";
  }
}

/** The `si_code` of a `siginfo_t`. */
export const codeOfSignal = (info: Buffer): number => info.readInt32LE(8);

export const isBreakpoint = (info: Buffer): boolean =>
  info.readInt32LE() === SIG.SIGTRAP && codeOfSignal(info) === TRAP_HWBKPT;
