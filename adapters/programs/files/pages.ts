export const PAGE_BYTES = 4_096;

/** Where the page ends that has this offset. */
export const endOfPage = (at: number): number => (Math.floor(at / PAGE_BYTES) + 1) * PAGE_BYTES;

/** Where the last of these pages ends. @param pages - by offset */
export function endOf(pages: ReadonlyMap<number, Buffer>): number {
  let end = 0;
  for (const [at, { length }] of pages) end = Math.max(end, at + length);
  return end;
}
