import { type Diagnostic, formatDiagnostic } from "../../../core/kernel/index.js";
import { errorIn, nearest } from "../../../sim/scenario/index.js";

/** A file or an option of the user is invalid. Code that can't return a `Parsed`, such as a generator, throws this. */
export class InputError extends Error {
  constructor(readonly diagnostic: Diagnostic) {
    super(formatDiagnostic(diagnostic));
  }
}

/** Describes a wrong value of an option, and suggests the nearest of `names`. */
export function badValue(
  flag: string,
  found: string,
  expected: string,
  names: readonly string[],
): Diagnostic {
  const meant = nearest(found, names);
  const known = names.length === 0 ? "See --help." : `Known: ${names.join(", ")}.`;
  const advice = meant === null ? known : `Did you mean ${meant}?`;
  return errorIn(flag, `"${found}"`, expected, advice);
}
