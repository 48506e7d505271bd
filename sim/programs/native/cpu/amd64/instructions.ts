import type { Emulated, Stopped } from "../cpu.js";
import { assembled } from "../listings.js";
import { R } from "./registers.js";

type Leaf = readonly [eax: number, ebx: number, ecx: number, edx: number];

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
const HIDDEN: ReadonlyMap<number, Leaf> = new Map([
  [0x1, [0, 0xff << 24, FEATURE.rdrand, 0]],
  [0x7, [0, FEATURE.hle | FEATURE.rtm | FEATURE.rdseed, FEATURE.waitpkg | FEATURE.rdpid, 0]],
  [0xb, [0, 0, 0, ALL]],
  [0x1a, [ALL, 0, 0, 0]],
  [0x1f, [0, 0, 0, ALL]],
  [0x8000001e, [ALL, 0xff, 0xff, 0]],
  [0x80000026, [0, 0, 0, ALL]],
]);

/** `void cpuid(leaf, subleaf, uint32_t out[4])`, for the tracer itself. */
const CPUID = assembled(`
  53                  push rbx
  89f8                mov eax, edi
  89f1                mov ecx, esi
  4989d0              mov r8, rdx
  0fa2                cpuid
  418900              mov [r8], eax
  41895804            mov [r8 + 4], ebx
  41894808            mov [r8 + 8], ecx
  4189500c            mov [r8 + 12], edx
  5b                  pop rbx
  c3                  ret`);

/** `cpuid` is slow in a virtual machine. */
const leaves = new Map<string, Buffer>();

function cpuid(real: Stopped): void {
  const [leaf, subleaf] = [real.registers.readUInt32LE(R.rax), real.registers.readUInt32LE(R.rcx)];
  const values = leaves.getOrInsertComputed(`${leaf} ${subleaf}`, () =>
    real.callInTracer(CPUID, leaf, subleaf),
  );
  for (const [i, register] of [R.rax, R.rbx, R.rcx, R.rdx].entries())
    real.set(register, (values.readInt32LE(4 * i) & ~(HIDDEN.get(leaf)?.[i] ?? 0)) >>> 0);
}

/** The counter runs at 1 GHz. */
function rdtsc(real: Stopped): void {
  real.pages.now += 10;
  real.set(R.rax, real.pages.now % 2 ** 32);
  real.set(R.rdx, Math.floor(real.pages.now / 2 ** 32));
}

function rdtscp(real: Stopped): void {
  rdtsc(real);
  real.set(R.rcx, 0);
}

function instruction(hex: string, kind: Emulated["kind"], emulate: Emulated["emulate"]): Emulated {
  const matches = (code: Buffer): boolean => code.toString("hex").startsWith(hex);
  return { bytes: hex.length / 2, kind, matches, emulate };
}

export const EMULATED: readonly Emulated[] = [
  instruction("0fa2", "cpuid", cpuid),
  instruction("0f31", "clock", rdtsc),
  instruction("0f01f9", "clock", rdtscp),
];
