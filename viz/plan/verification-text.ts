import type { NodeDrain } from "../../core/models/kubernetes/index.js";
import { counted, namesText, printable } from "../../core/view/index.js";

/** What the API server has said to the dry runs of `--verify`. */
export interface Verification {
  /** The numbers of pods for which it has decided these. */
  readonly evictions: number;
  /** The pods whose replacement it has decided. */
  readonly replacements: number;
  /** The dry runs that it has refused, or that were not checked. */
  readonly findings: readonly {
    /** Which dry run it was. */
    readonly of: "eviction" | "replacement";
    /** `refused-now` may pass later. */
    readonly result: keyof typeof LABELS;
    /** The reason. */
    readonly message: string;
    /** The pods that got this answer. */
    readonly pods: readonly string[];
  }[];
}

/** A drain after `--verify`. */
export interface VerifiedDrain extends NodeDrain {
  readonly refusedEvictions?: readonly { readonly pod: string; readonly message: string }[];
}

const LABELS = { refused: "refused", "refused-now": "refused now", "not-checked": "not checked" };

/** The rows about all dry runs, with at most `shown` lines for each label. */
export function verificationRows(
  { evictions, findings, replacements }: Verification,
  shown: number,
): (readonly [label: string, text: string])[] {
  const rows = Object.entries(LABELS).flatMap(([key, label]) => {
    const lines = findings
      .filter(({ result }) => result === key)
      .map(({ message, of, pods }) => `the ${of} of ${namesText(pods)}: ${printable(message)}`);
    const hidden = lines.splice(shown).length;
    if (hidden > 0) lines.push(`and ${hidden} more: use --html or --json`);
    return lines.map((line) => [label, line] as const);
  });
  const answered = `${counted(evictions, "eviction")} and ${counted(replacements, "replacement")}`;
  return [["dry runs", `the server has judged ${answered}`], ...rows];
}
