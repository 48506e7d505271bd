import type { Cpu, Stopped } from "../cpu.js";
import { ABI } from "./abi.js";
import { CODE } from "./code.js";
import { EMULATED } from "./instructions.js";
import { REGISTERS } from "./registers.js";

const ARCH_SET_CPUID = 0x1012;
/** Offsets of the debug registers in `struct user`. */
const DEBUG = { addresses: 848, control: 904 } as const;

function breakAt(thread: Stopped, addresses: readonly number[]): boolean {
  const enabled = addresses.reduce((bits, _, i) => bits | (1 << (2 * i)), 0);
  return (
    addresses.every((at, i) => thread.pokeUser(DEBUG.addresses + 8 * i, at)) &&
    thread.pokeUser(DEBUG.control, enabled)
  );
}

export const AMD64: Cpu = {
  name: "amd64",
  koffi: "@koromix/koffi-linux-x64",
  isExperimental: false,
  abi: ABI,
  registers: REGISTERS,
  code: CODE,
  registerSets: null,
  finishesByStep: false,
  breaksAgain: false,
  execEndsCounterTrap: false,
  needsSmaps: false,
  emulated: EMULATED,
  // Programs ask `cpuid`.
  shownFeatures: new Map(),
  afterExec(thread) {
    // Not all CPUs can trap `cpuid`, so this may fail.
    thread.inject("arch_prctl", ARCH_SET_CPUID, 0);
  },
  breakAt,
};
