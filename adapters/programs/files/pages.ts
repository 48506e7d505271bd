export const PAGE_BYTES = 4_096;

/** Where the page ends that has this offset. */
export const endOfPage = (at: number): number => (Math.floor(at / PAGE_BYTES) + 1) * PAGE_BYTES;
