import type { Diagnostic, Parsed } from "../../core/kernel/index.js";

/** An error about a whole file, or about the option that `file` names. */
export function errorIn(
  file: string,
  found: string,
  expected: string,
  advice: string,
  code: Diagnostic["code"] = "E_FLAG",
): Diagnostic {
  const position = { file, line: 1, column: 1 };
  return { code, severity: "error", position, found, expected, advice };
}

/** The result of a reader that has this one error. */
export const failedIn = (...error: Parameters<typeof errorIn>): Parsed<never> => ({
  ok: false,
  diagnostics: [errorIn(...error)],
});

/** The warning about a name of an earlier release that still parses, but has no effect. */
export function retiredWarning(file: string, name: string): Diagnostic {
  const found = `${name}, which is no longer checked`;
  const advice = "It served the tests of Orrery's own models. Remove it.";
  return {
    ...errorIn(file, found, "a name of this release", advice, "E_RETIRED"),
    severity: "warning",
  };
}
