export const PAGE_BYTES = 4_096;

/** Offsets in a file. `to` is the first one outside. */
export type Range = readonly [from: number, to: number];

export const WHOLE_FILE: Range = [0, Infinity];

/** Where the page begins that has this offset. */
export const startOfPage = (at: number): number => at - (at % PAGE_BYTES);

/** Where the page ends that has this offset. */
export const endOfPage = (at: number): number => (Math.floor(at / PAGE_BYTES) + 1) * PAGE_BYTES;

/** Throws if the disk has got a request, or reached a state, that no program can cause. */
export function assertDisk(holds: boolean, expected: string): asserts holds {
  if (!holds) throw new Error(`The simulated disk expected ${expected}`);
}
