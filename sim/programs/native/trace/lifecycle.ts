/** How real processes and threads begin. */

import { AT, CLONE, cString, MAP, O, PAGE_BYTES, PROT, RLIMIT, SIG, words } from "../abi/index.js";
import { CPU, SHARED } from "../cpu/index.js";
import { type Addresses, chooseAddresses, fixAddresses } from "./addresses.js";
import { AUXV, findAuxiliaryVector } from "./auxiliary-vector.js";
import { type FixedAnswers, seccompFilter } from "./filter.js";
import { BOOT_STUB, bootImage, STUB } from "./images.js";
import { spawn, succeeded } from "./libc.js";
import { type ElfHeaders, mapPrivate, mapProgram } from "./loader.js";
import { MemoryFile } from "./memory-file.js";
import type { SharedPages } from "./shared-pages.js";
import { R, Tracee } from "./tracee.js";

/** A process gets a tick after so much of its CPU time. */
export const TICK_MS = 100;
export const STACK_BYTES = 8 << 20;
/** Of private, writable mappings. It stops what could fill the real machine between two ticks. */
const DATA_BYTES_MAX = 16 * 2 ** 30;

/** The only real descriptor of a process, so that a mistake of ours finds no real file or socket. */
const SHARED_FD = 0;
const MAP_SHARED_PAGES = [
  SHARED.at,
  SHARED.bytes,
  PROT.READ | PROT.WRITE | PROT.EXEC,
  MAP.SHARED | MAP.FIXED_NOREPLACE,
  SHARED_FD,
  0,
];

const PR = { SET_TSC: 26, TSC_SIGSEGV: 2, SET_NO_NEW_PRIVS: 38 } as const;
const SECCOMP_SET_MODE_FILTER = 1;
const ITIMER_PROF = 2;

/** A process that has the filter and waits for `execReal`. */
export function bootReal(
  pages: SharedPages,
  answers: FixedAnswers = [],
): { real: Tracee; addresses: Addresses; hasRealCounter: boolean } {
  const program = new MemoryFile(bootImage());
  const pid = spawn(program.path);
  const real = new Tracee(pid, pid, pages);
  program.close();
  real.stub = BOOT_STUB;
  const step = (name: string, ...given: number[]): number =>
    succeeded(name, real.inject(name, ...given));
  step("close_range", 0, 0x7fffffff);
  const pathAt = real.get(R.sp) - PAGE_BYTES;
  real.memory.write(pathAt, cString(pages.file.path));
  step("openat", AT.FDCWD, pathAt, O.RDWR);
  step("mmap", ...MAP_SHARED_PAGES);
  const addresses = chooseAddresses(real);
  // The limit of the stack decides where mappings begin. A lower limit of the user's stays.
  const limits = [
    [RLIMIT.STACK, STACK_BYTES],
    [RLIMIT.CORE, 0],
    [RLIMIT.DATA, DATA_BYTES_MAX],
  ] as const;
  for (const [resource, limit] of limits)
    real.inject("setrlimit", resource, pages.put(words(limit, limit)));
  step("prctl", PR.SET_NO_NEW_PRIVS, 1);
  const hasRealCounter = !trapCounter(real);
  const filter = seccompFilter(answers);
  step(
    "seccomp",
    SECCOMP_SET_MODE_FILTER,
    0,
    pages.put(words(filter.length / 8, pages.put(filter, 16))),
  );
  real.stub = STUB;
  startTicks(real);
  return { real, addresses, hasRealCounter };
}

/** Lets each reading of the CPU's counter fault. False on arm64 before Linux 6.12. */
const trapCounter = (real: Tracee): boolean =>
  real.inject("prctl", PR.SET_TSC, PR.TSC_SIGSEGV) === 0;

/** Nothing else could end the tracer's wait for a thread that only computes. The timer survives an exec, but no fork. */
function startTicks(real: Tracee): void {
  real.inject(
    "setitimer",
    ITIMER_PROF,
    real.pages.put(words(0, TICK_MS * 1000, 0, TICK_MS * 1000)),
  );
}

/** The child has the registers of its parent, and is stopped. A number is a negative errno. */
export function cloneReal(
  parent: Tracee,
  flags: number,
  stack: number,
  tls: number,
): Tracee | number {
  const isThread = (flags & CLONE.THREAD) !== 0;
  // All real processes are children of the tracer, so no program gets a real SIGCHLD or has a real zombie.
  const kinship = isThread
    ? CLONE.THREAD | CLONE.SIGHAND | CLONE.FILES | CLONE.FS
    : CLONE.PARENT | SIG.SIGCHLD;
  const realFlags = kinship | (flags & (CLONE.VM | CLONE.SETTLS));
  const stop = parent.beginCall("clone", [
    realFlags,
    stack,
    0,
    ...(CPU.abi.hasTlsFirst ? [tls, 0] : [0, tls]),
  ]);
  if (stop !== "clone") return parent.resultAt(stop);
  const tid = parent.resultAt(parent.proceed());
  const child = new Tracee(tid, isThread ? parent.pid : tid, parent.pages);
  parent.registers.copy(child.registers);
  if (flags & CLONE.SETTLS && R.threadPointer !== null) child.set(R.threadPointer, tls);
  if (stack !== 0) child.set(R.sp, stack);
  child.answer(0);
  if (!isThread) startTicks(child);
  return child;
}

export interface Launch {
  readonly file: string;
  /** What the program takes for its path, if the real one differs by run or machine. */
  readonly alias: string | null;
  /** If `file` is a loader: its program. */
  readonly interpreted?: {
    readonly file: string;
    readonly headers: ElfHeaders;
    readonly loaderEntry: number;
  };
  /** These two have a character for each byte. */
  readonly argv: readonly string[];
  readonly environment: readonly string[];
  /** The 16 bytes from which libc and runtimes make their canaries and seeds. */
  readonly random: Buffer;
  /** The real and the effective user, and then the groups. */
  readonly ids: readonly number[];
  /** As `bootReal` has returned it. */
  readonly addresses: Addresses;
}

/** Replaces the program of a process with one thread. Returns its auxiliary vector, or a negative errno. */
export function execReal(real: Tracee, launch: Launch): Buffer | number {
  const { file, alias } = launch;
  // Linux puts the path on the stack, so its length moves every address there.
  const result =
    alias === null
      ? replaceProgram(real, AT.FDCWD, file, launch)
      : real.withFile(file, O.RDONLY, (fd) => replaceProgram(real, fd, "", launch));
  if (result < 0) return result;
  if (launch.addresses === "fixed by us")
    fixAddresses(real, findAuxiliaryVector(real, launch.environment.length));
  if (CPU.execEndsCounterTrap) trapCounter(real);
  CPU.afterExec(real);
  return rewriteAuxiliaryVector(real, launch);
}

function replaceProgram(
  real: Tracee,
  fd: number,
  path: string,
  { argv, environment }: Launch,
): number {
  let offset = 8 * (argv.length + environment.length + 2);
  const put = (bytes: Buffer): number => {
    offset += bytes.length;
    return real.pages.put(bytes, offset - bytes.length);
  };
  const listOf = (texts: readonly string[]): Buffer[] => [
    ...texts.map((text) => words(put(Buffer.from(`${text}\0`, "latin1")))),
    words(0),
  ];
  const lists = real.pages.put(Buffer.concat([...listOf(argv), ...listOf(environment)]));
  const stop = real.beginCall("execveat", [
    fd,
    put(cString(path)),
    lists,
    lists + 8 * (argv.length + 1),
    AT.EMPTY_PATH,
  ]);
  if (stop !== "exec") return real.resultAt(stop);
  real.loadRegisters();
  // The stub is gone with the shared pages, so the call that maps them borrows the entry point.
  const entry = real.get(R.pc);
  const original = real.memory.read(entry, CPU.code.mapAndStop.length);
  real.writeCode(entry, CPU.code.mapAndStop);
  real.beginCall("mmap", MAP_SHARED_PAGES, entry);
  real.proceed();
  real.writeCode(entry, original);
  real.answer(0);
  return 0;
}

function rewriteAuxiliaryVector(
  real: Tracee,
  { environment, random, ids, alias, interpreted }: Launch,
): Buffer {
  const { memory } = real;
  const { from, to, places } = findAuxiliaryVector(real, environment.length);
  const get = (type: number): number => memory.word(places.get(type) ?? 0);
  const set = (type: number, value: number): void =>
    memory.offer(places.get(type) ?? 0, words(value));
  set(AUXV.SYSINFO_EHDR, SHARED.at);
  memory.write(get(AUXV.RANDOM), random);
  for (const [type, shown] of CPU.shownFeatures) {
    const at = places.get(type);
    if (at !== undefined) set(type, memory.int(at) & shown);
  }
  for (const [i, id] of ids.entries()) set(AUXV.UID + i, id);
  if (alias !== null) {
    set(AUXV.EXECFN, mapPrivate(real, 0, cString(alias).length, PROT.READ | PROT.WRITE));
    memory.write(get(AUXV.EXECFN), cString(alias));
  }
  if (interpreted !== undefined) {
    const { file, headers, loaderEntry } = interpreted;
    const bias = mapProgram(real, file, headers);
    set(AUXV.BASE, get(AUXV.ENTRY) - loaderEntry);
    set(AUXV.ENTRY, bias + headers.entry);
    set(AUXV.PHDR, bias + headers.tableAt);
    set(AUXV.PHNUM, headers.count);
  }
  return memory.read(from, to - from);
}
