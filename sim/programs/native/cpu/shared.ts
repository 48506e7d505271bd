/**
 * Each process of a line has these pages at this address: our vDSO, the clock, and room for the arguments of injected calls.
 * The machine code of each CPU contains these numbers.
 */
export const SHARED = {
  at: 0x7000_0000,
  /** Monotonic time in ns. */
  now: 0x1000,
  /** Wall time minus monotonic time. */
  wall: 0x1008,
  /** How many readings are left until one makes a real call. */
  readings: 0x1010,
  /** The time that one reading takes, in ns. */
  readingNs: 0x1018,
  /** That of the thread which runs. */
  threadId: 0x1020,
  room: 0x2000,
  bytes: 0x20_2000,
} as const;
