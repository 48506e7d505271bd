import { formatDuration, printable } from "../../../core/view/index.js";
import { type CheckFinding, type Drill, SERVES_AGAIN } from "../../../sim/campaign/index.js";

/** What became of one drill. */
export interface DrillReport {
  readonly name: string;
  /** `unknown`: nothing failed, but not all writes could be read back. */
  readonly outcome: "passed" | "failed" | "unknown" | "not-run";
  /** In a few words. */
  readonly text: string;
  /** From the end of the event to the next confirmed write, in µs. */
  readonly resumedAfter?: number;
  /** Present if a server of the user's has ended by itself, with its error. */
  readonly exit?: string;
  /** Present if it has failed, and `--accept` names it. */
  readonly isAccepted?: true;
  /** The command that runs a failed drill again. */
  readonly reproduce?: string;
}

const MARKS: Readonly<Record<DrillReport["outcome"], string>> = {
  passed: "ok",
  failed: "FAIL",
  unknown: "?",
  "not-run": "",
};

export function drillReport({ name, calmFrom, verdict }: Drill): DrillReport {
  if (verdict === undefined) return { name, outcome: "not-run", text: "" };
  const { first, audit, doubts, at } = verdict;
  const { resumedAt, complaint, exit } = audit?.aftermath ?? {};
  const about = { name, ...(exit && { exit }) };
  if (first?.name === SERVES_AGAIN) {
    const why = complaint ?? (audit?.lastReply && `the reply is ${audit.lastReply}`);
    return {
      ...about,
      outcome: "failed",
      text: `no write in the next ${formatDuration(at - calmFrom)}${why ? `: ${why}` : ""}`,
    };
  }
  if (first !== undefined) {
    const text =
      audit?.outcome === "lost"
        ? "a confirmed write was lost"
        : `${first.detail || first.name}`.replace(/\n.*/s, "");
    return { ...about, outcome: "failed", text };
  }
  if (doubts !== undefined || audit?.outcome !== "kept")
    return {
      ...about,
      outcome: "unknown",
      text: (doubts ? "no verdict" : (audit?.limit ?? audit?.detail)) ?? "no verdict",
    };
  const resumedAfter = Math.max(0, (resumedAt ?? at) - calmFrom);
  // A supervisor may be meant to start it again, so that is no failure.
  const text = `writes again after ${(resumedAfter / 1e6).toFixed(1)} s${exit ? `, but ${exit}` : ""}`;
  return { ...about, outcome: "passed", text, resumedAfter };
}

/** The rows of these drills. A failure has its state, and its command if it has one, from the list of findings. */
export function drillReports(
  drills: readonly Drill[],
  findings: readonly (CheckFinding & { readonly reproduce?: string })[],
): DrillReport[] {
  return drills.map(drillReport).map((row) => {
    const { isAccepted, reproduce } =
      findings.find(({ phase, name }) => phase === "drills" && name === row.name) ?? {};
    return { ...row, ...(isAccepted && { isAccepted }), ...(reproduce && { reproduce }) };
  });
}

export const drillCells = ({ outcome, name, text, isAccepted }: DrillReport): string[] => [
  isAccepted ? "known" : MARKS[outcome].padEnd(4),
  name,
  text,
];

/** For a log that also gets the table at the end. */
export const drillProgress = ({ name, outcome, isAccepted }: DrillReport): string =>
  `drill "${name}": ${MARKS[outcome]}${isAccepted ? ", accepted" : ""}`;

/** A line for each drill that has run. */
export function drillLines(drills: readonly DrillReport[]): string[] {
  const rows = drills.filter(({ outcome }) => outcome !== "not-run").map(drillCells);
  const widthOf = (column: number): number =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0));
  return rows.map(([mark = "", name = "", text]) =>
    printable(`${mark.padEnd(widthOf(0))}  ${name.padEnd(widthOf(1))}  ${text}`),
  );
}
