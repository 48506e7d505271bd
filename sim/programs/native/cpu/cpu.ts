/** What the engine must know of a kind of CPU. The rest of it has no number, offset or instruction of one. */

/** Offsets in the registers of a thread, by what each register is used for. */
export interface Registers {
  /** Of the whole buffer, and of its first part, which is Linux's `user_regs_struct`. */
  readonly bytes: number;
  readonly realBytes: number;
  readonly pc: number;
  readonly sp: number;
  readonly framePointer: number;
  /** Has the return address of the innermost function. Null if a call pushes that. */
  readonly link: number | null;
  /** Null if it is in a set of its own. */
  readonly threadPointer: number | null;
  /** Where a program puts the number and the arguments of a system call, and where it finds the result. */
  readonly number: number;
  readonly arguments: readonly number[];
  readonly result: number;
  /** The call at which the thread has stopped, or -1. */
  readonly call: number;
  /** Where an injected call goes on. */
  readonly sequel: number;
  /** The address, the size and the protection of a mapping, while `mapAndClose` opens its file. */
  readonly mapping: readonly [number, number, number];
  /** The result of an injected call, when the thread has reached `stop`. */
  readonly stoppedResult: number;
}

/** Code at an offset from the stub of injected calls. The jumps between routines depend on these offsets. */
export interface Routine {
  readonly offset: number;
  readonly code: Buffer;
  /** Its name in the vDSO. */
  readonly symbol?: string;
}

/** The code that a traced process gets from us. It is assembled by hand, so that no user needs a compiler. */
export interface Code {
  /** Of the instruction that makes a system call. */
  readonly callBytes: number;
  /** All instructions begin at a multiple of this. */
  readonly alignment: number;
  /** Asks to be traced, and ends with a system call and a trap, which inject the calls before there is a filter. */
  readonly boot: Buffer;
  /** The first makes an injected call, and jumps to its sequel. The filter allows that call by its address. */
  readonly routines: readonly Routine[];
  /**
   * `stop` makes a call that is never served. It is a `read`, because the seccomp profile of a container answers unknown numbers with
   * an error, and an error outranks the stop of our filter (seccomp(2)). `mapAndClose` follows an injected `openat`.
   */
  readonly sequels: { readonly stop: number; readonly mapAndClose: number };
  /** Stands at the entry point of a new program while it gets the shared pages. The end of the exec has put 0 into the result. */
  readonly mapAndStop: Buffer;
  /** Go crashes if the vDSO has no version. */
  readonly vdsoVersion: { readonly name: string; readonly hash: number };
  /** The instructions that only loops which wait use. */
  readonly pauses: readonly Buffer[];
  /** The offsets of the bytes that say what an instruction of this length does. The others are mostly its operands. */
  readonly operationBytes: (length: number) => number[];
  /** Takes the place of a pause. The offsets say where the thread stops, and where it must go on. */
  readonly trap: { readonly code: Buffer; readonly stopsAt: number; readonly resumesAt: number };
  /** How syscall(2) of glibc begins, and code of the same length that answers `gettid` itself. */
  readonly threadId: { readonly original: Buffer; readonly replacement: Buffer } | null;
  /** A function that returns 32 bits from `getrandom`. Null if libstdc++ asks the kernel anyway. */
  readonly randomInt: Buffer | null;
}

/** The constants and structures of Linux that differ between CPUs. */
export interface Abi {
  /** By number. */
  readonly calls: ReadonlyMap<number, string>;
  readonly openFlags: Readonly<Record<"DIRECT" | "LARGEFILE" | "DIRECTORY" | "NOFOLLOW", number>>;
  /** Offsets in `struct stat`. `ids` are the mode's user and group. The fields that are not named have the same place everywhere. */
  readonly stat: Readonly<Record<"bytes" | "nlink" | "mode" | "ids" | "rdev", number>>;
  /** Of `data` in a `struct epoll_event`, which ends with it. */
  readonly epollDataAt: number;
  /** Whether clone(2) takes the thread pointer before the address of the child's id. */
  readonly hasTlsFirst: boolean;
  /** How far above the stack pointer the frame of a signal has the mask: when the handler begins, and at `rt_sigreturn`. */
  readonly savedMask: { readonly atEntry: number; readonly atReturn: number };
  /** `AUDIT_ARCH_…` for seccomp, `EM_…` for ELF, and what uname(2) says. */
  readonly auditArch: number;
  readonly elfMachine: number;
  readonly machine: string;
  readonly cpuinfo: string;
  /** DWARF's numbers of two registers. */
  readonly dwarf: { readonly sp: number; readonly framePointer: number };
}

/** What the functions of a CPU can do with a stopped thread. */
export interface Stopped {
  readonly registers: Buffer;
  /** The monotonic time of its line, in ns. */
  readonly pages: { now: number };
  get(register: number): number;
  set(register: number, value: number): void;
  inject(name: string, ...given: readonly number[]): number;
  /** PTRACE_POKEUSER and PTRACE_SETREGSET. False if Linux refuses. */
  pokeUser(offset: number, value: number): boolean;
  setRegisterSet(note: number, bytes: Buffer): boolean;
  /** Calls `void code(long a, long b, char out[16])` in the tracer, and returns `out`. */
  callInTracer(code: Buffer, a: number, b: number): Buffer;
}

/** An instruction whose result differs from run to run, and which Linux can trap. */
export interface Emulated {
  readonly bytes: number;
  readonly kind: "cpuid" | "clock";
  /** @param code - the four bytes at the fault */
  matches(code: Buffer): boolean;
  emulate(thread: Stopped, code: Buffer): void;
}

export interface Cpu {
  /** As Docker and Go call it. */
  readonly name: string;
  /** The package with koffi's addon. */
  readonly koffi: string;
  /** Whether the engine has only run under an emulator of it. */
  readonly isExperimental: boolean;
  readonly abi: Abi;
  readonly registers: Registers;
  readonly code: Code;
  /** The `NT_…` of registers that are sets of their own for PTRACE_GETREGSET; null if they are among the others. */
  readonly registerSets: { readonly call: number; readonly threadPointer: number } | null;
  /** Whether the stop at the end of a system call shows a wrong register, so that a single step must finish a call. */
  readonly finishesByStep: boolean;
  /** Whether a thread that goes on from a breakpoint of the CPU stops there again at once. */
  readonly breaksAgain: boolean;
  /** Whether an exec undoes PR_SET_TSC. */
  readonly execEndsCounterTrap: boolean;
  /** Whether common programs do not start without /proc/PID/smaps. Elsewhere they only read it for statistics. */
  readonly needsSmaps: boolean;
  readonly emulated: readonly Emulated[];
  /** By their type, the entries of the auxiliary vector that name features, with the bits that a program may see. */
  readonly shownFeatures: ReadonlyMap<number, number>;
  /** Turns off what would differ from run to run, as far as an exec has turned it on again. */
  afterExec(thread: Stopped): void;
  /** Sets up to four breakpoints, which change no code and need no mapping yet. False if Linux refuses. */
  breakAt(thread: Stopped, addresses: readonly number[]): boolean;
}
