/** Ends the program for invalid input. */
import { InputError } from "../../adapters/files/input/index.js";
import type { Diagnostic, Parsed } from "../../core/kernel/index.js";
import { errorIn, retiredWarning } from "../../sim/scenario/index.js";
import { diagnosticText } from "./diagnostic.js";
import { EXIT } from "./exit.js";

/** Prints the diagnostics and ends the program with the exit code for invalid input. */
export function refuse(diagnostics: readonly Diagnostic[]): never {
  for (const diagnostic of diagnostics) console.error(diagnosticText(diagnostic));
  process.exit(EXIT.badInput);
}

/** {@link refuse} with one error about a whole file, or about an option. */
export function refuseIn(...error: Parameters<typeof errorIn>): never {
  refuse([errorIn(...error)]);
}

/** Returns the value and prints its warnings. Without a value, calls {@link refuse}. */
export function accept<T>(parsed: Parsed<T>): T {
  if (!parsed.ok) refuse(parsed.diagnostics);
  for (const warning of parsed.warnings) console.error(diagnosticText(warning));
  return parsed.value;
}

/** Runs a function that reads input, and calls {@link refuse} for its `InputError`. */
export function orRefuse<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return refuse([error.diagnostic]);
  }
}

/** Prints that a file or an option names something that is no longer checked. */
export function warnOfRetired(place: string, name: string): void {
  console.error(diagnosticText(retiredWarning(place, name)));
}
