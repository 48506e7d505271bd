/**
 * The answer of a command that judges. `unknown`: nothing has failed, but something that was asked for was never judged, or input that could
 * change the answer was not understood.
 */
export type Verdict = "passed" | "failed" | "unknown";

/** Harm that was seen counts, whatever else is unknown. A pass needs all parts to have passed. */
export function worstVerdict(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.includes("failed")) return "failed";
  return verdicts.includes("unknown") ? "unknown" : "passed";
}
