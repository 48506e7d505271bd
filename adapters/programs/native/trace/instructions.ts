/** The instructions whose results differ from run to run, and which Linux can trap. */

import { unless } from "../../files/index.js";
import { SI, SIG } from "../abi/index.js";
import { functionAt, scratch } from "./libc.js";
import { CPUID } from "./machine-code.js";
import { MemoryFile } from "./memory-file.js";
import { codeOfSignal, R, type Tracee } from "./tracee.js";

type Registers = readonly [eax: number, ebx: number, ecx: number, edx: number];

const FEATURE = {
  rdrand: 1 << 30,
  hle: 1 << 4,
  rtm: 1 << 11,
  rdseed: 1 << 18,
  waitpkg: 1 << 5,
  rdpid: 1 << 22,
} as const;
const ALL = -1;

/** The bits that each leaf of `cpuid` loses: instructions that no trap can make repeat, and the number of the present core. */
const HIDDEN: ReadonlyMap<number, Registers> = new Map([
  [0x1, [0, 0xff << 24, FEATURE.rdrand, 0]],
  [0x7, [0, FEATURE.hle | FEATURE.rtm | FEATURE.rdseed, FEATURE.waitpkg | FEATURE.rdpid, 0]],
  [0xb, [0, 0, 0, ALL]],
  [0x1a, [ALL, 0, 0, 0]],
  [0x1f, [0, 0, 0, ALL]],
  [0x8000001e, [ALL, 0xff, 0xff, 0]],
  [0x80000026, [0, 0, 0, ALL]],
]);

let realCpuid: ReturnType<typeof functionAt> | undefined;
/** `cpuid` is slow in a virtual machine. */
const leaves = new Map<string, Buffer>();

function cpuid(real: Tracee): void {
  const [leaf, subleaf] = [real.registers.readUInt32LE(R.rax), real.registers.readUInt32LE(R.rcx)];
  let values = leaves.get(`${leaf} ${subleaf}`);
  if (values === undefined) {
    realCpuid ??= functionAt(new MemoryFile(CPUID).mapAsCode());
    realCpuid(leaf, subleaf, scratch.at);
    values = Buffer.from(scratch.bytes.subarray(0, 16));
    leaves.set(`${leaf} ${subleaf}`, values);
  }
  for (const [i, register] of [R.rax, R.rbx, R.rcx, R.rdx].entries())
    real.set(register, (values.readInt32LE(4 * i) & ~(HIDDEN.get(leaf)?.[i] ?? 0)) >>> 0);
}

/** The counter runs at 1 GHz. */
function rdtsc(real: Tracee): void {
  real.pages.now += 10;
  real.set(R.rax, real.pages.now % 2 ** 32);
  real.set(R.rdx, Math.floor(real.pages.now / 2 ** 32));
}

function rdtscp(real: Tracee): void {
  rdtsc(real);
  real.set(R.rcx, 0);
}

const EMULATED = [
  { code: "0fa2", kind: "cpuid", emulate: cpuid },
  { code: "0f31", kind: "clock", emulate: rdtsc },
  { code: "0f01f9", kind: "clock", emulate: rdtscp },
] as const;

/** Carries out the instruction at a fault, if it is one of these. Returns null if the fault is the program's own. */
export function emulateInstruction(real: Tracee, info: Buffer): "cpuid" | "clock" | null {
  if (info.readInt32LE() !== SIG.SIGSEGV || codeOfSignal(info) !== SI.KERNEL) return null;
  const bytes = unless(() => real.memory.read(real.get(R.rip), 3).toString("hex"));
  const found = EMULATED.find(({ code }) => bytes?.startsWith(code));
  if (found === undefined) return null;
  found.emulate(real);
  real.set(R.rip, real.get(R.rip) + found.code.length / 2);
  return found.kind;
}
