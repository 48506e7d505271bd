import { unless } from "../../files/index.js";
import { SI, SIG } from "../abi/index.js";
import { CPU } from "../cpu/index.js";
import { codeOfSignal, R, type Tracee } from "./tracee.js";

/** All instructions that are emulated fit into this. */
const CODE_BYTES = 4;

/** Carries out the instruction at a fault, if it is one that we let Linux trap. Returns null if the fault is the program's own. */
export function emulateInstruction(real: Tracee, info: Buffer): "cpuid" | "clock" | null {
  if (info.readInt32LE() !== SIG.SIGSEGV || codeOfSignal(info) !== SI.KERNEL) return null;
  const code = unless(() => real.memory.read(real.get(R.pc), CODE_BYTES));
  const found = code && CPU.emulated.find(({ matches }) => matches(code));
  if (code === undefined || found === undefined) return null;
  found.emulate(real, code);
  real.set(R.pc, real.get(R.pc) + found.bytes);
  return found.kind;
}
