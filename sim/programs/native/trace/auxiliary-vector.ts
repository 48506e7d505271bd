/** What Linux tells a new program on its stack, behind the arguments and the environment. See getauxval(3). */

import { R, type Tracee } from "./tracee.js";

export const AUXV = {
  PHDR: 3,
  PHNUM: 5,
  BASE: 7,
  ENTRY: 9,
  UID: 11,
  PLATFORM: 15,
  RANDOM: 25,
  EXECFN: 31,
  SYSINFO_EHDR: 33,
} as const;

export interface AuxiliaryVector {
  readonly from: number;
  readonly to: number;
  /** The address of each value, by its type. */
  readonly places: ReadonlyMap<number, number>;
}

/** @param variables - how many the environment has */
export function findAuxiliaryVector(real: Tracee, variables: number): AuxiliaryVector {
  const { memory } = real;
  const stack = real.get(R.sp);
  const from = stack + 8 * (memory.word(stack) + variables + 3);
  const places = new Map<number, number>();
  let at = from;
  for (let type = memory.word(at); type !== 0; type = memory.word(at)) {
    places.set(type, at + 8);
    at += 16;
  }
  return { from, to: at + 16, places };
}
