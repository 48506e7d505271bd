import type { Cpu, Stopped } from "../cpu.js";
import { ABI } from "./abi.js";
import { CODE } from "./code.js";
import { EMULATED } from "./instructions.js";
import { REGISTERS } from "./registers.js";

/** The register sets of include/uapi/linux/elf.h. */
const NT_ARM = {
  TLS: 0x401,
  HW_BREAK: 0x402,
  SYSTEM_CALL: 0x404,
  PAC_ENABLED_KEYS: 0x40a,
} as const;

/** A `user_hwdebug_state` has a head, and then an address and a word of control for each breakpoint. */
const BREAKPOINTS = { headBytes: 8, bytes: 16, max: 4 } as const;
/** Enabled, in user mode, for all four bytes of an instruction. */
const BREAK_CONTROL = 1 | (2 << 1) | (0xf << 5);

const AT_HWCAP = { first: 16, second: 26, third: 29 } as const;
/**
 * See Documentation/arch/arm64/elf_hwcaps.rst. Hidden are the reading of the CPU's id, which Linux answers for the present core,
 * SVE, whose width differs between machines, and the keys of pointer authentication, which are random.
 */
const HWCAP_SHOWN = 0x3fff_ffff & ~((1 << 11) | (1 << 22));
/** DCPODP, FLAGM2, FRINT, I8MM, BF16 and DGH. Among the others is RNG. */
const HWCAP2_SHOWN = (1 << 0) | (1 << 7) | (1 << 8) | (1 << 13) | (1 << 14) | (1 << 15);

function breakAt(thread: Stopped, addresses: readonly number[]): boolean {
  const { headBytes, bytes, max } = BREAKPOINTS;
  const state = Buffer.alloc(headBytes + max * bytes);
  for (const [i, at] of addresses.entries()) {
    state.writeBigUInt64LE(BigInt(at), headBytes + i * bytes);
    state.writeUInt32LE(BREAK_CONTROL, headBytes + i * bytes + 8);
  }
  return thread.setRegisterSet(NT_ARM.HW_BREAK, state);
}

export const ARM64: Cpu = {
  name: "arm64",
  koffi: "@koromix/koffi-linux-arm64",
  isExperimental: true,
  abi: ABI,
  registers: REGISTERS,
  code: CODE,
  registerSets: { call: NT_ARM.SYSTEM_CALL, threadPointer: NT_ARM.TLS },
  // That stop has 1 in x7: see `report_syscall` in arch/arm64/kernel/ptrace.c.
  finishesByStep: true,
  breaksAgain: true,
  execEndsCounterTrap: true,
  // Redis and Valkey look there for a bug of Linux on arm64, which lost dirty pages at a fork.
  needsSmaps: true,
  emulated: EMULATED,
  shownFeatures: new Map([
    [AT_HWCAP.first, HWCAP_SHOWN],
    [AT_HWCAP.second, HWCAP2_SHOWN],
    [AT_HWCAP.third, 0],
  ]),
  afterExec(thread) {
    // Random keys would sign the return addresses on the stack. This fails on a CPU that has none.
    thread.setRegisterSet(NT_ARM.PAC_ENABLED_KEYS, Buffer.alloc(8));
  },
  breakAt,
};
