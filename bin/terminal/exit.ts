import type { Verdict } from "../../core/kernel/index.js";

/** The exit codes that are no verdict. */
export const EXIT = { done: 0, badInput: 2 } as const;

/** Only this file turns a verdict into an exit code. */
const CODES: Readonly<Record<Verdict, number>> = { passed: 0, failed: 1, unknown: 3 };

/**
 * Adds the verdict of one part of a command. A failure always counts, and nothing else takes back an earlier code, such as that of a signal.
 */
export function conclude(verdict: Verdict): void {
  if (verdict === "failed" || !process.exitCode) endWith(verdict);
}

/** How the work of a command ends: with a verdict, or with a code that is none, such as that of a remote program. */
export type Ending = Verdict | number;

/** Replaces any earlier code. */
export function endWith(ending: Ending): void {
  process.exitCode = typeof ending === "number" ? ending : CODES[ending];
}

/** Whether another process of Orrery has ended with this verdict. */
export const meansVerdict = (code: number | null, verdict: Verdict): boolean =>
  code === CODES[verdict];
