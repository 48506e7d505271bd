/** The real system calls of the tracer. They go through koffi, whose prebuilt addon needs no compiler and no install script. */
import { createRequire } from "node:module";
import { getSystemErrorName } from "node:util";
import {
  callNumber,
  cString,
  MAP,
  NO_BYTES,
  PROT,
  SIG,
  setWord,
  wordAt,
  words,
} from "../abi/index.js";
import { CPU } from "../cpu/index.js";

type Foreign = (...given: unknown[]) => number;

interface Koffi {
  load(name: string | null): { func(declaration: string): Foreign };
  proto(result: string, parameters: readonly string[]): object;
  decode(at: bigint, type: object): Foreign;
  view(at: bigint, size: number): ArrayBuffer;
  errno(): number;
}

export const SCRATCH_BYTES = 1 << 20;

const POSIX_SPAWN = { SETSIGDEF: 0x04, SETSIGMASK: 0x08, SETSID: 0x80 } as const;
/** Where the first 64 signals of `__sd` are in a `posix_spawnattr_t` of glibc and musl. */
const DEFAULT_SIGNALS = { from: 8, to: 16 } as const;
const SA_NOCLDSTOP = 1;

let koffi: Koffi;
let syscall: Foreign;
let posixSpawn: Foreign;
let pageBytes = 0;

/** The size of a page on this machine. */
export const realPageBytes = (): number => pageBytes;

/** Memory of the tracer at a known address, for the arguments of its own calls. */
export const scratch: { at: number; bytes: Buffer } = { at: 0, bytes: NO_BYTES };

/** Call it before all else in this folder. */
export function loadLibc(): void {
  if (scratch.at !== 0) return;
  koffi = createRequire(import.meta.url)(CPU.koffi);
  const libc = koffi.load(null);
  syscall = libc.func("long syscall(long, long, long, long, long, long, long)");
  posixSpawn = libc.func("int posix_spawn(void *, const char *, void *, void *, void *, void *)");
  pageBytes = libc.func("int getpagesize()")();
  scratch.at = must(
    "mmap",
    0,
    SCRATCH_BYTES,
    PROT.READ | PROT.WRITE,
    MAP.PRIVATE | MAP.ANONYMOUS,
    -1,
  );
  scratch.bytes = viewOf(scratch.at, SCRATCH_BYTES);
}

export const viewOf = (at: number, size: number): Buffer =>
  Buffer.from(koffi.view(BigInt(at), size));

/** Makes machine code callable with three words. */
export const functionAt = (at: number): Foreign =>
  koffi.decode(BigInt(at), koffi.proto("void", ["long", "long", "long"]));

/** A negative result is an errno. */
export function realCall(
  number: number,
  a = 0,
  b = 0,
  c = 0,
  d: number | bigint = 0,
  e = 0,
  f = 0,
): number {
  const result = syscall(number, a, b, c, d, e, f);
  return result === -1 ? -koffi.errno() : result;
}

/** @throws Error for an errno */
export function succeeded(name: string, result: number): number {
  if (result < 0) throw new Error(`${name} failed with ${getSystemErrorName(result)}`);
  return result;
}

export const must = (name: string, ...given: number[]): number =>
  succeeded(name, realCall(callNumber(name), ...given));

/** While Node has a child of its own, its handler of SIGCHLD would run at each stop, and double the cost. It only needs to learn of ends. */
function muteStops(): void {
  const maskBytes = 8;
  must("rt_sigaction", SIG.SIGCHLD, 0, scratch.at, maskBytes);
  const [handler, flags] = [wordAt(scratch.bytes, 0), wordAt(scratch.bytes, 8)];
  // Writing the default back could remove a handler that another thread has just set.
  if (handler === 0 || flags & SA_NOCLDSTOP) return;
  setWord(scratch.bytes, 8, flags + SA_NOCLDSTOP);
  must("rt_sigaction", SIG.SIGCHLD, scratch.at, 0, maskBytes);
}

/** Starts a program apart from our terminal, with no blocked or ignored signal. libuv would reap one that `child_process` starts. */
export function spawn(path: string): number {
  muteStops();
  const attributes = Buffer.alloc(512).fill(0xff, DEFAULT_SIGNALS.from, DEFAULT_SIGNALS.to);
  attributes.writeUInt16LE(POSIX_SPAWN.SETSIGDEF | POSIX_SPAWN.SETSIGMASK | POSIX_SPAWN.SETSID);
  const pid = Buffer.alloc(4);
  cString("orrery").copy(scratch.bytes);
  succeeded(
    "the start of a memfd",
    -posixSpawn(pid, path, null, attributes, words(scratch.at, 0), words(0)),
  );
  return pid.readInt32LE();
}
