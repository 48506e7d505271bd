import type { Outcome } from "./suite.js";

/** What a run of suites must have. */
export interface Demands {
  /** Whether the user named the suites, so that each needs a case. */
  readonly areNamed: boolean;
  /** Whether a missing part of the data is a failure. */
  readonly needsAllData: boolean;
}

/** The last line and the exit code of a run: 1 if a suite failed, and 2 if a named one had no case. */
export function verdictOf(
  outcomes: readonly Outcome[],
  { areNamed, needsAllData }: Demands,
): { readonly line: string; readonly code: number } {
  const ran = outcomes.filter(({ total }) => total > 0);
  const partly = ran.filter(({ skipped }) => skipped.length > 0).length;
  const empty = outcomes.length - ran.length;
  const failed = outcomes.filter(
    ({ passed, known, total, skipped }) =>
      passed + known !== total || (needsAllData && skipped.length > 0),
  ).length;
  const inPart = partly === 0 ? "" : ` (${partly} on a part of the data)`;
  return {
    line: `suites: ${ran.length} ran${inPart}, ${empty} skipped for lack of data, ${failed} failed`,
    code: failed > 0 ? 1 : areNamed && empty > 0 ? 2 : 0,
  };
}
