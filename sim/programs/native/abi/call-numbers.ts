import { CPU } from "../cpu/index.js";

/** By number. */
export const CALL_NAMES: ReadonlyMap<number, string> = CPU.abi.calls;

const NUMBERS = new Map([...CALL_NAMES].map(([number, name]) => [name, number]));

/** Newer CPUs lack the calls that others have replaced, such as `open` and `fork`. */
export const hasCall = (name: string): boolean => NUMBERS.has(name);

export function callNumber(name: string): number {
  const number = NUMBERS.get(name);
  if (number === undefined) throw new Error(`Linux has no system call ${name}`);
  return number;
}
