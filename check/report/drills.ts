import { formatDuration, printable } from "../../core/view/index.js";
import {
  aftermathIn,
  hasComeThrough,
  limitIn,
  type OutageCause,
  SERVES_AGAIN,
  type Tested,
} from "../../sim/runs/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import type { CheckFinding, Drill } from "../programs/index.js";
import { plainNameOf } from "../search/index.js";
import { failedShare } from "./rollouts.js";

/** What became of one drill. */
export interface DrillReport {
  /** Such as `db is killed`. */
  readonly name: string;
  /** `unknown`: nothing failed, but not all writes could be read back. */
  readonly outcome: "passed" | "failed" | "unknown" | "not-run";
  /** In a few words. */
  readonly text: string;
  /** Present if it has passed, but `text` is a warning. */
  readonly isWarning?: true;
  /** Present if the client's requests do not use the dependency, so that the drill says nothing about them. */
  readonly isUntested?: true;
  /** Present if it has failed before its event. */
  readonly isBeforeEvent?: true;
  /** From the end of the event to the next confirmed write, in µs. */
  readonly resumedAfter?: number;
  /** Present if a server of the user's has ended by itself, with its error. */
  readonly exit?: string;
  /** Present if `--accept` names its finding. */
  readonly isAccepted?: true;
  /** The command that runs a drill with a finding again. */
  readonly reproduce?: string;
}

const MARKS: Readonly<Record<DrillReport["outcome"], string>> = {
  passed: "ok",
  failed: "FAIL",
  unknown: "?",
  "not-run": "",
};

function markOf({ outcome, isWarning, isUntested }: DrillReport): string {
  if (isWarning) return "warn";
  return isUntested ? "-" : MARKS[outcome];
}

/** Such as `POST /items`. */
export function writeOf({ workload }: Scenario): string {
  const [, request] = /^(\w+ +\/\S*|\w+)/.exec(workload?.write ?? "") ?? [];
  return request ?? "the client's write";
}

function failureText(
  { calmFrom }: Drill,
  { first, audit, at }: NonNullable<Drill["verdict"]>,
  { workload }: Scenario,
): string {
  // Only the detail tells a lost write from a delete that was undone.
  const onlyAdds = workload?.delete === undefined && workload?.update === undefined;
  if (first?.name !== SERVES_AGAIN)
    return audit?.outcome === "lost" && onlyAdds
      ? "a confirmed write was lost"
      : `${first?.detail || first?.name}`.replace(/\n.*/s, "");
  const { outage, lastReply } = audit?.outcome === "unavailable" ? audit : {};
  const { complaint } = aftermathIn(audit);
  const symptom = complaint ?? (lastReply && `the reply is ${lastReply}`);
  if (outage === undefined)
    return `no write in the next ${formatDuration(at - calmFrom)}${symptom ? `: ${symptom}` : ""}`;
  // The story of the first drill with this cause has its remedy.
  const additions: Partial<Record<OutageCause["kind"], string | undefined>> = {
    "left-down": outage.remedy,
    "never-reconnects": complaint,
    "gave-up": complaint,
    "still-fails": symptom,
  };
  return [outage.text, additions[outage.kind]].filter(Boolean).join("; ");
}

/** What the run of a drill that kills an operator has shown, if nothing has failed in it. */
function outcomeOfKill(tested: Tested | undefined): Pick<DrillReport, "outcome" | "text"> {
  if (!tested?.faults.some(({ kind, struck }) => kind === "kill-operator" && struck > 0))
    return { outcome: "unknown", text: "not tested, because that write did not come again" };
  const { requests, outage, done } = tested.rollouts ?? {};
  const cost = requests?.failed
    ? `${failedShare(requests)} in the rollout${outage ? `; the longest outage was ${formatDuration(outage.time)}` : ""}`
    : "no request failed";
  return { outcome: "passed", text: done ? cost : `${cost}; the rollout did not update all nodes` };
}

/** The row of a drill, but for its warning, which the list of findings has. */
export function drillReport(drill: Drill, scenario: Scenario): DrillReport {
  const { name, event, calmFrom, verdict, excuse } = drill;
  if (verdict === undefined) return { name, outcome: "not-run", text: "" };
  const { first, audit, doubts, at } = verdict;
  const { resumedAt, exit, requests, unmet = [], workers = [] } = aftermathIn(audit);
  const about = { name, ...(exit && { exit }) };
  if (excuse !== undefined) return { ...about, outcome: "passed", text: excuse };
  if (first !== undefined) {
    const text = failureText(drill, verdict, scenario);
    // A property such as `linearizable` can fail without any fault, and the event must not get the blame.
    if (!drill.plan.faults.every((fault) => at < fault.at))
      return { ...about, outcome: "failed", text };
    return { ...about, outcome: "failed", text: `before the event: ${text}`, isBeforeEvent: true };
  }
  if (doubts !== undefined || audit === undefined || !("detail" in audit))
    return { ...about, outcome: "unknown", text: "no verdict" };
  if (!hasComeThrough(audit))
    return { ...about, outcome: "unknown", text: limitIn(audit) ?? audit.detail };
  if (event.kind === "operator-kill") return { ...about, ...outcomeOfKill(verdict.tested) };
  const resumedAfter = Math.max(0, (resumedAt ?? at) - calmFrom);
  if (requests !== undefined) {
    const { failed, outage } = requests;
    const text =
      failed === 0
        ? "no request failed"
        : `${failedShare(requests)}, within ${formatDuration(outage)}`;
    return { ...about, outcome: "passed", text, resumedAfter };
  }
  const struck = event.strikes.map(({ role }) => role.host);
  const isUntested = struck.every((host) => unmet.includes(host));
  const text = isUntested
    ? `not tested, because ${writeOf(scenario)} does not use ${struck.join(" or ")}`
    : `writes again after ${(resumedAfter / 1e6).toFixed(1)} s`;
  const jobs =
    workers.length === 0 ? "" : `; ${workers.join(" and ")} went on, but no job was tested`;
  return {
    ...about,
    outcome: "passed",
    text: text + jobs,
    resumedAfter,
    ...(isUntested && { isUntested }),
  };
}

/** The rows of these drills. A row with a finding has its state and its command from the list of findings. */
export function drillReports(
  drills: readonly Drill[],
  scenario: Scenario,
  findings: readonly (CheckFinding & { readonly reproduce?: string })[],
): DrillReport[] {
  return drills.map((drill) => {
    const { isUntested, ...row } = drillReport(drill, scenario);
    const finding = findings.find(
      (each) => each.phase === "drills" && plainNameOf(each) === row.name,
    );
    if (finding === undefined) return { ...row, ...(isUntested && { isUntested }) };
    const { level, text, isAccepted, reproduce } = finding;
    return {
      ...row,
      ...(level === "warning" && { text, isWarning: true as const }),
      ...(isAccepted && { isAccepted }),
      ...(reproduce && { reproduce }),
    };
  });
}

/** One row stands for all drills of a dependency to which no server has connected. */
export const unusedReports = (unused: readonly string[] = []): DrillReport[] =>
  unused.map((host) => ({
    name: `${host} is killed`,
    outcome: "not-run",
    text: `not tested, because no server has connected to ${host}`,
    isUntested: true,
  }));

export const drillCells = (row: DrillReport): string[] => [
  row.isAccepted ? "known" : markOf(row).padEnd(4),
  row.name,
  row.text,
];

/** For a log that also gets the table at the end. */
export const drillProgress = (row: DrillReport): string =>
  `drill "${row.name}": ${row.isUntested ? "not tested" : markOf(row)}${row.isAccepted ? ", accepted" : ""}`;

/** A line for each row that says something. */
export function drillLines(drills: readonly DrillReport[]): string[] {
  const rows = drills.filter(({ text }) => text !== "").map(drillCells);
  const widthOf = (column: number): number =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0));
  return rows.map(([mark = "", name = "", text]) =>
    printable(`${mark.padEnd(widthOf(0))}  ${name.padEnd(widthOf(1))}  ${text}`),
  );
}
