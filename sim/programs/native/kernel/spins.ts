/**
 * A thread that spins without a call can only be noticed by its CPU time, and a switch at such a time would not repeat. So that run
 * only finds an instruction of the loop. Later runs have a breakpoint there, at which the thread rests.
 */

import { basename } from "node:path";
import { SPINS_MAX } from "../../../scenario/index.js";
import { unless } from "../../files/index.js";
import { SIG } from "../abi/index.js";
import { CPU } from "../cpu/index.js";
import { isBreakpoint, R, type Tracee } from "../trace/index.js";
import { copiesOfLoop } from "./loop-copies.js";
import type { Thread } from "./state.js";

const STEPS = 30_000;
/** An instruction belongs to the loop if it comes so often. */
const VISITS_MIN = 3;
/** A stack pointer further from the usual one is on another stack, such as that of Go's scheduler. */
const STACK_SPAN = 1 << 16;

/** The copies of one loop must leave room for other loops. */
const PLACES_MAX = SPINS_MAX / 2;

/** A CPU has so many. */
const BREAKPOINTS_MAX = 4;

const { pauses: PAUSES, trap: TRAP } = CPU.code;

const prefixOf = ({ task }: Thread): string => `${basename(task.image.path)}@`;

function addressesFor(thread: Thread): number[] {
  const { spins = [] } = thread.kernel.owner.run.simulation.scenario;
  const prefix = prefixOf(thread);
  return spins
    .filter((place) => place.startsWith(prefix))
    .map((place) => Number(place.slice(prefix.length)));
}

const hasCode = (real: Tracee, at: number, code: Buffer): boolean =>
  unless(() => real.memory.read(at, code.length))?.equals(code) === true;

const hasPause = (real: Tracee, at: number): boolean =>
  PAUSES.some((pause) => hasCode(real, at, pause));

/** Linux clears the breakpoints of the CPU at a clone and an exec. A `pause` needs none, because a trap can take its place. */
export function armSpins(thread: Thread): void {
  const { task, kernel, real } = thread;
  if (thread.armedFor === task.image) return;
  thread.armedFor = task.image;
  const addresses = addressesFor(thread);
  for (const at of addresses.filter((each) => hasPause(real, each))) real.writeCode(at, TRAP.code);
  const others = addresses.filter((at) => !hasCode(real, at, TRAP.code)).slice(0, BREAKPOINTS_MAX);
  if (others.length > 0 && !real.breakAt(others))
    kernel.giveUp(
      "spins without a system call, and this machine has refused a breakpoint in that loop; use one that allows breakpoints under ptrace",
    );
}

/** Whether a fault of a thread is only one more pass of a known loop. The thread can then go on. */
export function passesSpin(thread: Thread, info: Buffer): boolean {
  const { real } = thread;
  if (isBreakpoint(info)) {
    real.passBreakpoint();
    return true;
  }
  const trapAt = real.get(R.pc) - TRAP.stopsAt;
  if (info.readInt32LE() !== SIG.SIGTRAP || !addressesFor(thread).includes(trapAt)) return false;
  real.set(R.pc, trapAt + TRAP.resumesAt);
  return true;
}

/** Whether a tick has caught a thread at `pause`, which only loops that wait use. It is so slow that most of their ticks do. */
export function isPausing({ real }: Thread): boolean {
  const { length } = TRAP.code;
  const around = unless(() => real.memory.read(real.get(R.pc) - length, 2 * length));
  return PAUSES.some((pause) => around?.includes(pause));
}

/** Steps through the loop of a thread, which cannot run on afterwards. Returns values for `--spin-at`: its own, and those of its copies. */
export function placesOfSpin(thread: Thread): string[] {
  const { real, kernel } = thread;
  const loop = instructionsOfLoop(real);
  // Neither depends on where the steps begin, and other code seldom shares them.
  const pause = loop.find((at) => hasPause(real, at));
  const address = pause ?? loop[0];
  // ASLR moves all code but that of an executable with a low, fixed address, so the next run would not find the loop there.
  if (address === undefined || (kernel.addresses === "random" && address >= 2 ** 32)) return [];
  const copies = pause === undefined ? [] : pausesOfCopies(real, loop, pause);
  const addresses = new Set([address, ...copies]);
  return [...addresses].slice(0, PLACES_MAX).map((at) => `${prefixOf(thread)}0x${at.toString(16)}`);
}

function pausesOfCopies({ memory }: Tracee, loop: readonly number[], pause: number): number[] {
  const area = memory.areas().find(({ from, to }) => from <= pause && pause < to);
  // Code that is generated at run time is not there when the traps are set.
  if (!area?.name.startsWith("/")) return [];
  const { from, to } = area;
  const code = unless(() => memory.read(from, to - from));
  if (code === undefined) return [];
  const starts = loop.map((at) => at - from);
  return copiesOfLoop(code, starts, pause - from).map((offset) => from + offset);
}

/** The addresses of the loop in its outermost frame, from the lowest. Empty if the thread has left it. */
function instructionsOfLoop(real: Tracee): number[] {
  const seen = new Map<string, { readonly ip: number; readonly sp: number; visits: number }>();
  const stackPointers: number[] = [];
  for (let step = 0; step < STEPS; step++) {
    if (!real.step()) return [];
    const [ip, sp] = [real.get(R.pc), real.get(R.sp)];
    seen.getOrInsertComputed(`${ip} ${sp}`, () => ({ ip, sp, visits: 0 })).visits++;
    stackPointers.push(sp);
  }
  const usual = stackPointers.sort((a, b) => a - b)[STEPS / 2] ?? 0;
  const loop = [...seen.values()]
    .filter(({ sp, visits }) => visits >= VISITS_MIN && Math.abs(sp - usual) < STACK_SPAN)
    .sort((a, b) => b.sp - a.sp || a.ip - b.ip);
  return loop.filter(({ sp }) => sp === loop[0]?.sp).map(({ ip }) => ip);
}
