/** What a check has found out, before it is put into words, JSON or JUnit. */
import type { CheckResult } from "../subjects/index.js";
import type { DrillReport } from "./drills.js";
import type { ExplainedFinding, RealTimeTotals, WrittenFailure } from "./json.js";
import type { ListedFinding } from "./listed.js";
import type { JudgedCheck, JudgedSubject } from "./verdict.js";

/** What is reported of one subject. */
export interface SubjectReport extends JudgedSubject {
  /** What the text calls it. */
  readonly name: string;
  readonly findings: readonly ListedFinding[];
  /** The findings that are told in full. */
  readonly stories: readonly ExplainedFinding[];
  /** Absent without drills. */
  readonly drilled?: readonly DrillReport[];
  /** The command that runs `failure` again; null without one. */
  readonly reproduce: string | null;
  /** Null without `--out`, and if it keeps only a log. */
  readonly written: WrittenFailure | null;
  /** The log that `--out` has written; null if it has written none. */
  readonly log: string | null;
  /** Lines about these files. */
  readonly files: readonly string[];
}

/** The result of `orrery check`, in any mode. */
export interface CheckReport extends CheckResult, JudgedCheck {
  readonly rows: readonly SubjectReport[];
  /** Whether the text leaves out the statistics. */
  readonly isBrief?: boolean | undefined;
  /** Whether the text says how to accept its findings. */
  readonly offersAccept?: boolean | undefined;
  /** Seeds of each subject that were asked for; null if only the time was limited. */
  readonly seeds: number | null;
  readonly realTime: RealTimeTotals | null;
  /** Present if the check was given a folder, and has requests. */
  readonly project?:
    | { readonly optionsFile: string | undefined; readonly hadUsualTime: boolean }
    | undefined;
  /** For a folder without a verdict: the command with the one option that is missing. */
  readonly nextCommand?: { readonly heading: string; readonly line: string } | undefined;
}
