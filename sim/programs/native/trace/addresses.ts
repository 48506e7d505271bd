/**
 * Gives a program the same addresses in each run, also where Linux may not be asked to switch ASLR off, as under Docker's default
 * seccomp profile. Addresses decide more than the order of a set: the timing of Redis varies with them.
 *
 * Just after an exec, only the stack and two registers point anywhere. So what Linux has mapped can still be moved:
 *
 *     the top of the address space
 *       the stack, with room to grow
 *       a reservation, which covers each place where ASLR lets mappings begin
 *     the ceiling, below which Linux thus puts all later mappings, from the top down
 *       the loader and Linux's vDSO
 *       …
 *       the heap of `brk`, and before it the program
 */

import {
  aligned,
  fail,
  ints,
  MAP,
  PAGE_BYTES,
  PROT,
  setWord,
  wordAt,
  words,
} from "../abi/index.js";
import { AUXV, type AuxiliaryVector } from "./auxiliary-vector.js";
import { checked } from "./loader.js";
import type { Area } from "./memory.js";
import { R, type Tracee } from "./tracee.js";

/** Who keeps the addresses from changing between runs. */
export type Addresses = "fixed by Linux" | "fixed by us" | "random";

const ADDR_NO_RANDOMIZE = 0x40000;
/** See PR_SET_MM(2const). Unlike the other operations, these two need no privilege. */
const PR = { SET_MM: 35, MM_MAP: 14, MM_MAP_SIZE: 15, NO_FILE: -1 } as const;
const MREMAP_TO = 3;
const MAP_GROWSDOWN = 0x100;
const ANONYMOUS = MAP.PRIVATE | MAP.ANONYMOUS;

/**
 * As shares of the address space. At its strongest, ASLR puts a program between 2/3 and 19/24 of it, and begins the mappings
 * above 7/8. So nothing is in the way at these two places.
 */
const SHARE = { program: 85 / 128, ceiling: 13 / 16 } as const;
/** Linux keeps at least so much below the top free of mappings, and starts a stack with so much room. */
const STACK = { gapBytes: 128 << 20, roomBytes: 128 << 10, alignment: 16 } as const;
/** The largest that linkers ask for by default. */
const ALIGNMENT = 2 << 20;

const POINTERS = [AUXV.PHDR, AUXV.BASE, AUXV.ENTRY, AUXV.PLATFORM, AUXV.RANDOM, AUXV.EXECFN];

interface Range {
  readonly from: number;
  readonly to: number;
}

interface Move extends Range {
  readonly by: number;
}

const holds = ({ from, to }: Range, at: number): boolean => from <= at && at < to;
const rangeOf = (areas: readonly Area[]): Range => ({
  from: areas[0]?.from ?? 0,
  to: areas.at(-1)?.to ?? 0,
});

/** The stack is near the top, whose size depends on the CPU and on how Linux was built. */
function layoutOf(real: Tracee): { program: number; reserved: Range; endOfStack: number } {
  const top = 2 ** Math.ceil(Math.log2(real.get(R.sp)));
  return {
    program: top * SHARE.program,
    reserved: { from: top * SHARE.ceiling, to: top - STACK.gapBytes },
    endOfStack: top - PAGE_BYTES,
  };
}

/** Call it once for a new process. The result holds for all programs that it and its children execute. */
export function chooseAddresses(real: Tracee): Addresses {
  if (real.inject("personality", ADDR_NO_RANDOMIZE) >= 0) return "fixed by Linux";
  // A Linux without CONFIG_CHECKPOINT_RESTORE cannot move the heap.
  if (real.inject("prctl", PR.SET_MM, PR.MM_MAP_SIZE, real.pages.put(words(0))) < 0)
    return "random";
  const { from, to } = layoutOf(real).reserved;
  // It fails under `ulimit -v`.
  const at = real.inject("mmap", 0, to - from, 0, ANONYMOUS, -1, 0);
  if (at < 0) return "random";
  real.inject("munmap", at, to - from);
  const mapsFromTheTop = at + (to - from) > from;
  return mapsFromTheTop ? "fixed by us" : "random";
}

/** The areas of the ELF file that is mapped at an address, with those of its zeroed variables. */
function imageAt(areas: readonly Area[], at: number): Area[] {
  const identity = areas.find((area) => holds(area, at))?.identity;
  let isInside = false;
  return areas.filter((area) => {
    if (area.name !== "" && area.name !== "[heap]") isInside = area.identity === identity;
    return isInside;
  });
}

function moveAreas(real: Tracee, areas: readonly Area[], target: number): Move {
  const range = rangeOf(areas);
  const by = target - range.from;
  for (const { from, to } of by === 0 ? [] : areas)
    checked(real.inject("mremap", from, to - from, to - from, MREMAP_TO, from + by));
  return { ...range, by };
}

/** Call it just after an exec, in a process whose addresses are "fixed by us". */
export function fixAddresses(real: Tracee, vector: AuxiliaryVector): void {
  const { memory } = real;
  const { program: programAt, reserved, endOfStack } = layoutOf(real);
  const given = (type: number): number => memory.word(vector.places.get(type) ?? 0);
  const areas = memory.areas();

  const program = imageAt(areas, given(AUXV.ENTRY));
  // A program at a lower address was linked for that place, and stays.
  const ofProgram = moveAreas(real, program, Math.min(rangeOf(program).from, programAt));
  // On arm64, the handler of a signal returns through Linux's vDSO.
  const vdso = areas.filter(({ name }) => /^\[v(dso|var)/.test(name));
  const loader = given(AUXV.BASE) === 0 ? [] : imageAt(areas, given(AUXV.BASE));
  let lowest = reserved.from;
  const ofOthers = [loader, vdso].map((each) => {
    const { from, to } = rangeOf(each);
    lowest -= aligned(to - from, ALIGNMENT);
    return moveAreas(real, each, lowest);
  });

  // The stack has its texts at the end. Before them come a gap of random size, and the lists that point at them.
  const sp = real.get(R.sp);
  const stack = areas.find((area) => holds(area, sp)) ?? fail("ENOMEM");
  const texts = { from: memory.word(sp + 8), to: stack.to, by: endOfStack - stack.to };
  const platform = given(AUXV.PLATFORM);
  const endOfLists = aligned(platform + memory.bytesOfText(platform).length + 1, STACK.alignment);
  const gapAt = aligned(texts.from + texts.by, STACK.alignment) - STACK.alignment;
  const lists = { from: sp, to: endOfLists, by: gapAt - endOfLists };

  const moves = [ofProgram, ...ofOthers, texts, lists];
  const moved = (at: number): number => at + (moves.find((move) => holds(move, at))?.by ?? 0);
  const bytes = memory.read(sp, stack.to - sp);
  const pointers = POINTERS.map((type) => vector.places.get(type) ?? 0);
  for (let at = sp + 8; at < vector.from; at += 8) pointers.push(at);
  for (const at of pointers) setWord(bytes, at - sp, moved(wordAt(bytes, at - sp)));

  const map = ({ from, to }: Range, protection: number, flags = 0): number =>
    checked(real.inject("mmap", from, to - from, protection, ANONYMOUS | MAP.FIXED | flags, -1, 0));
  real.inject("munmap", stack.from, stack.to - stack.from);
  map(reserved, 0);
  map(
    { from: aligned(moved(sp), PAGE_BYTES) - STACK.roomBytes, to: endOfStack },
    PROT.READ | PROT.WRITE | (stack.permissions.includes("x") ? PROT.EXEC : 0),
    MAP_GROWSDOWN,
  );
  for (const { from, to, by } of [lists, texts])
    memory.write(from + by, bytes.subarray(from - sp, to - sp));
  real.set(R.sp, moved(sp));
  real.set(R.pc, moved(real.get(R.pc)));

  const [code, heap] = [ofProgram.from + ofProgram.by, ofProgram.to + ofProgram.by];
  // The last word of a stack is empty.
  tellLinux(real, { from: code, to: heap }, { from: moved(texts.from), to: endOfStack - 8 });
}

/** Lets the heap begin behind the program, and `ps` and /proc/PID/maps find the new stack. */
function tellLinux(real: Tracee, program: Range, texts: Range): void {
  const map = Buffer.concat([
    words(program.from, program.to),
    // The data, and the heap: both are empty.
    words(program.to, program.to, program.to, program.to),
    // The stack, the arguments, and the environment, which counts as arguments here.
    words(real.get(R.sp), texts.from, texts.to, texts.to, texts.to),
    // The auxiliary vector and the file stay.
    words(0),
    ints(0, PR.NO_FILE),
  ]);
  checked(real.inject("prctl", PR.SET_MM, PR.MM_MAP, real.pages.put(map), map.length));
}
