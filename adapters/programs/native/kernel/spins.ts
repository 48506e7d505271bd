/**
 * A thread that spins without a call can only be noticed by its CPU time, and a switch at such a time would not repeat. So that run
 * only finds an instruction of the loop. Later runs have a breakpoint there, at which the thread rests.
 */
import { basename } from "node:path";
import { kept } from "../../runtime/index.js";
import { R, type Tracee } from "../trace/index.js";
import type { Thread } from "./state.js";

const STEPS = 30_000;
/** An instruction belongs to the loop if it comes so often. */
const VISITS_MIN = 3;
/** A stack pointer further from the usual one is on another stack, such as that of Go's scheduler. */
const STACK_SPAN = 1 << 16;

const prefixOf = ({ task }: Thread): string => `${basename(task.image.path)}@`;

/** Linux clears breakpoints at a clone and an exec. */
export function armSpins(thread: Thread): void {
  const { task, kernel, real } = thread;
  if (thread.armedFor === task.image) return;
  thread.armedFor = task.image;
  const { spins = [] } = kernel.owner.run.simulation.scenario;
  const prefix = prefixOf(thread);
  const addresses = spins
    .filter((place) => place.startsWith(prefix))
    .map((place) => Number(place.slice(prefix.length)));
  if (addresses.length > 0 && !real.breakAt(addresses))
    kernel.giveUp(
      "spins without a system call, and this machine has refused a breakpoint in that loop",
    );
}

/** Steps through the loop of a thread, which cannot run on afterwards. Returns a value for `--spin-at`, or null. */
export function placeOfSpin(thread: Thread): string | null {
  const address = headOfLoop(thread.real);
  return address === null ? null : `${prefixOf(thread)}0x${address.toString(16)}`;
}

/** The lowest address in the outermost frame. That does not depend on where the steps begin, and other code seldom shares it. */
function headOfLoop(real: Tracee): number | null {
  const seen = new Map<string, { readonly ip: number; readonly sp: number; visits: number }>();
  const stackPointers: number[] = [];
  for (let step = 0; step < STEPS; step++) {
    if (!real.step()) return null;
    const [ip, sp] = [real.get(R.rip), real.get(R.rsp)];
    kept(seen, `${ip} ${sp}`, () => ({ ip, sp, visits: 0 })).visits++;
    stackPointers.push(sp);
  }
  const usual = stackPointers.sort((a, b) => a - b)[STEPS / 2] ?? 0;
  const [head] = [...seen.values()]
    .filter(({ sp, visits }) => visits >= VISITS_MIN && Math.abs(sp - usual) < STACK_SPAN)
    .sort((a, b) => b.sp - a.sp || a.ip - b.ip);
  return head?.ip ?? null;
}
