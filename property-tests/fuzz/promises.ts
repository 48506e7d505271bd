import type { Diagnostic } from "../../core/kernel/index.js";
import { DIAGNOSTIC_CODES } from "../../core/kernel/index.js";

/** A target broke one of its guarantees. */
export class BrokenPromise extends Error {}

/** Asserts a guarantee. @throws BrokenPromise if it is broken */
export function promise(holds: boolean, what: string): asserts holds {
  if (!holds) throw new BrokenPromise(what);
}

/** Asserts that diagnostics have known codes, positions within the text, and messages. */
export function checkDiagnostics(
  diagnostics: readonly Diagnostic[],
  text: string,
  failed: boolean,
): void {
  const lines = text.split(/\r\n|\r|\n|\u0085|\u2028|\u2029/).length;
  promise(
    !failed || diagnostics.some(({ severity }) => severity === "error"),
    "a refusal has an error",
  );
  for (const { code, position, found, expected } of diagnostics) {
    promise(Object.hasOwn(DIAGNOSTIC_CODES, code), `${code} is in the catalogue`);
    promise(position.line >= 1 && position.line <= lines + 1, `line ${position.line} of ${lines}`);
    promise(position.column >= 1, `column ${position.column}`);
    promise(found !== "" && expected !== "", `${code} says what was found and expected`);
  }
}

/**
 * The first words of a message, without quoted input, as a trait of the answer. The number of different results is bounded by
 * the messages of the parser.
 */
export function gist(message: string): string {
  const words = message
    .slice(0, 120)
    .replace(/["'`:].*$/s, "")
    .match(/[A-Za-z_]{2,}/g);
  return words?.slice(0, 7).join(" ") ?? "";
}

/** A number as a trait, rounded down to a power of two. */
export const size = (of: string, count: number): string => `${of} ${32 - Math.clz32(count)}`;
