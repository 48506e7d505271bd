import { callNumber, E, hasCall, ints, MAP } from "../abi/index.js";
import { CPU } from "../cpu/index.js";
import { STUB } from "./images.js";

/** These only change the memory or the registers of the caller, so Linux serves them without a stop. So does an anonymous `mmap`. */
export const PASSED_CALLS: readonly string[] = [
  "brk",
  "mprotect",
  "munmap",
  "mremap",
  "madvise",
  "sigaltstack",
  "arch_prctl",
];

/** See seccomp(2). */
const BPF = { LOAD: 0x20, JEQ: 0x15, JSET: 0x45, RET: 0x06 } as const;
const FIELD = { nr: 0, arch: 4, ipLow: 8, ipHigh: 12, fourthArgument: 40 } as const;
const SECCOMP_RET_ERRNO = 0x50000;
const VERDICTS = {
  allow: 0x7fff0000,
  trace: 0x7ff00000,
  deny: SECCOMP_RET_ERRNO | E.ENOSYS,
} as const;

/** A verdict, or how many steps to skip. */
type Target = keyof typeof VERDICTS | number;
type Step = readonly [code: number, value: number, yes?: Target, no?: Target];

/** Calls that the filter answers itself, each with its errno or 0. */
export type FixedAnswers = readonly (readonly [call: string, errno: number])[];

/** The program of the seccomp filter. All other calls stop, and without a tracer they fail. */
export function seccompFilter(answers: FixedAnswers): Buffer {
  const tests: Step[] = [
    [BPF.LOAD, FIELD.arch],
    [BPF.JEQ, CPU.abi.auditArch, 0, "deny"],
    [BPF.LOAD, FIELD.ipLow],
    [BPF.JEQ, STUB + CPU.code.callBytes, 0, 2],
    [BPF.LOAD, FIELD.ipHigh],
    [BPF.JEQ, 0, "allow"],
    [BPF.LOAD, FIELD.nr],
    ...PASSED_CALLS.filter(hasCall).map((name): Step => [BPF.JEQ, callNumber(name), "allow"]),
    ...answers.flatMap(([name, errno]): Step[] => [
      [BPF.JEQ, callNumber(name), 0, 1],
      [BPF.RET, SECCOMP_RET_ERRNO | errno],
    ]),
    [BPF.JEQ, callNumber("mmap"), 0, "trace"],
    [BPF.LOAD, FIELD.fourthArgument],
    [BPF.JSET, MAP.ANONYMOUS, "allow", "trace"],
  ];
  const steps = [...tests, ...Object.values(VERDICTS).map((verdict): Step => [BPF.RET, verdict])];
  const distance = (to: Target, from: number): number =>
    typeof to === "number" ? to : tests.length + Object.keys(VERDICTS).indexOf(to) - from - 1;
  return ints(
    ...steps.flatMap(([code, value, yes = 0, no = 0], i) => [
      code | (distance(yes, i) << 16) | (distance(no, i) << 24),
      value,
    ]),
  );
}
