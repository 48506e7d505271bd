import type { RunVerdict } from "../../sim/runs/index.js";
import type { CheckFinding, DrillsRow, NotRun, Remedy, Sweep } from "../programs/index.js";
import type { SearchResult, SearchRow } from "../search/index.js";
import type { WebLimits, WebRow } from "../web/phases/index.js";

/** Options of `runCheck`: those of all phases. */
export type CheckLimits = WebLimits;

/** What a check has found out about one subject. */
export interface CheckRow extends SearchRow, DrillsRow, WebRow {
  /** The failure of a seed or a trial comes first, with its faults shrunk. With doubts, no failure counts. */
  readonly findings: readonly CheckFinding[];
  /** Absent unless a check of programs has come to its end without a failure. */
  readonly notRun?: readonly NotRun[];
  /** The run without faults, which precedes those with the built-in client. */
  readonly firstRun?: RunVerdict | undefined;
  /** Absent if nothing was to be swept. */
  readonly sweep?: Sweep;
  /** The more careful policies that were tried after a rehearsal had failed. Absent if there is none. */
  readonly remedies?: readonly Remedy[];
}

export type CheckResult = SearchResult<CheckRow>;
