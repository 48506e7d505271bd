/** The named properties of a check, and the verdict that they give. Each form of the report reads them. */
import { RETIRED_SITUATIONS, SITUATIONS } from "../../core/checks/cluster/index.js";
import {
  type JudgedProperty,
  type Judgement,
  judgeProperties,
  RECOVERY,
  type Verdict,
} from "../../core/kernel/index.js";
import { counted } from "../../core/view/index.js";
import { hasComeThrough } from "../../sim/runs/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import type { CheckFinding } from "../programs/index.js";
import { type ShrunkFailure, situationsIn } from "../search/index.js";
import type { CheckRow } from "../subjects/index.js";
import { CLAIMS, heldProperty } from "./claims.js";
import { type Gaps, openProperty } from "./untested.js";

/** So many seeds must be enough to reach the situations that a scenario names. */
export const USUAL_SEEDS = 100;

/** What the verdict needs to know of one subject. */
export interface JudgedSubject extends CheckRow, Gaps {
  /** That of the first finding that is not accepted; null if the subject has not failed. */
  readonly failure: ShrunkFailure | null;
}

/** What the verdict needs to know of a check, be it one of the command or of the library. */
export interface JudgedCheck {
  readonly rows: readonly JudgedSubject[];
  /** `one`: a scenario. `own`: one with a user's properties or program. `suite`: several. `packaged`: all of Orrery's. */
  readonly kind: "one" | "own" | "suite" | "packaged";
  readonly interrupted: boolean;
}

export const isSuite = ({ kind }: JudgedCheck): boolean => kind === "suite" || kind === "packaged";

const INTERRUPTED = openProperty("runs", "the check was interrupted");

export function judgementOf(report: JudgedCheck): Judgement {
  const found = [...report.rows.flatMap(foundIn), ...openInAll(report)];
  if (report.interrupted) found.push(INTERRUPTED);
  // A search ends at its first failure, and a doubt is about all its runs, so neither shows that anything else holds.
  const isCutShort =
    report.interrupted || report.rows.some(({ failure, doubts }) => (failure ?? doubts) !== null);
  const held = isCutShort ? [] : report.rows.flatMap(heldIn);
  const names = new Set(found.map(({ name }) => name));
  const others = new Map(held.map((each) => [each.name, each]));
  return judgeProperties([...found, ...others.values().filter(({ name }) => !names.has(name))]);
}

/** A pass under the rules of another version is no pass. @param doubtOf - why it would not prove a fix; null if it would */
export function withDoubtOfVersion<Check extends JudgedCheck>(
  check: Check,
  doubtOf: (scenario: Scenario) => string | null,
): Check {
  if (verdictOf(check) !== "passed") return check;
  const rows = check.rows.map((row) => {
    const doubt = doubtOf(row.tally.subject.scenario);
    return doubt === null ? row : { ...row, open: [...row.open, openProperty("rules", doubt)] };
  });
  return { ...check, rows };
}

export const verdictOf = (report: JudgedCheck): Verdict => judgementOf(report).verdict;

/** The verdict in the words of the field `outcome`. `untested`: nothing failed, but the runs did not reach what they were meant to test. */
export function outcomeOf(report: JudgedCheck): "failed" | "untested" | "interrupted" | "passed" {
  const { verdict, properties } = judgementOf(report);
  if (verdict !== "unknown") return verdict;
  const open = properties.filter(({ state, isAccepted }) => state === "open" && !isAccepted);
  return open.length === 1 && open[0] === INTERRUPTED ? "interrupted" : "untested";
}

/** The situations that no run reached: of those that the scenario names, or of all if all scenarios have run. */
export function unreachedIn(report: JudgedCheck): readonly string[] {
  const { kind, rows, interrupted } = report;
  const isWhole = kind === "packaged" && rows.every(({ failure }) => !failure) && !interrupted;
  const named = isSuite(report) ? [] : (rows[0]?.tally.subject.scenario.sometimes ?? []);
  const reached: readonly string[] = situationsIn(rows);
  return (isWhole ? Object.keys(SITUATIONS) : named).filter(
    (name) => !RETIRED_SITUATIONS.has(name) && !reached.includes(name),
  );
}

const brokenBy = ({ name, text, isAccepted }: CheckFinding): JudgedProperty => ({
  name,
  state: "broken",
  detail: text,
  ...(isAccepted && { isAccepted }),
});

const foundIn = ({ findings, open, tally }: JudgedSubject): JudgedProperty[] => [
  ...findings.filter(({ level }) => level === "failure").map(brokenBy),
  ...open,
  ...uncheckedIn(tally.subject.scenario),
];

/** An accepted invariant is not checked at all, because its first violation would end a run. Nor does a run wait for a recovery that is accepted. */
export const uncheckedIn = ({
  skipInvariants = [],
  allowUntested = [],
}: Scenario): JudgedProperty[] =>
  [...skipInvariants, ...allowUntested.filter((name) => name === RECOVERY)].map((name) => ({
    ...openProperty(name, "it is not checked"),
    isAccepted: true,
  }));

/** What only the check as a whole can leave open. */
function openInAll(report: JudgedCheck): JudgedProperty[] {
  const { kind, rows, interrupted } = report;
  const [first] = rows;
  if (interrupted || rows.some(({ failure, doubts }) => (failure ?? doubts) !== null)) return [];
  // Each scenario that the user has named must run. The packaged ones run as far as there is time.
  const idle = kind === "suite" ? rows.filter(({ tally }) => tally.runs === 0) : [];
  if (idle.length > 0)
    return [openProperty("runs", `there was no time for ${counted(idle.length, "scenario")}`)];
  if (isSuite(report) || first === undefined || first.tally.runs < USUAL_SEEDS) return [];
  const { runs, subject } = first.tally;
  return unreachedIn(report).map((name) =>
    openProperty(name, `none of ${runs} runs reached the situation ${name}`, subject.scenario),
  );
}

/** The properties that the runs of a subject have judged, and that no accepted finding breaks. */
function heldIn(row: JudgedSubject): JudgedProperty[] {
  const { tally, findings, drills = [], trials, routes, deploy } = row;
  const { scenario } = tally.subject;
  const { workload, programs, properties, tests = [], recoveries = 0 } = tally.tested;
  const hasKnownHarm = findings.some(({ level }) => level === "failure");
  const isAudited =
    (workload?.audited ?? 0) > 0 || drills.some(({ verdict }) => hasComeThrough(verdict?.audit));
  const claims = new Map<string, string>();
  for (const { kind, name } of properties)
    if (findings.every(({ failure }) => failure?.first.name !== name))
      claims.set(name, kind === "sometimes" ? "it was true in a run" : "no run violated it");
  if (isAudited && !hasKnownHarm) {
    if (!workload?.onlyReads) claims.set("writes", CLAIMS.writes);
    claims.set("service", CLAIMS.service);
  }
  if (!hasKnownHarm && [trials, routes, deploy].some((each) => each?.result))
    claims.set("trials", CLAIMS.trials);
  for (const { name, passed } of tests) if (passed > 0) claims.set(name, "the test passes");
  for (const { name } of tests.length > 0 || hasKnownHarm ? [] : programs)
    if (!scenario.allowUntested?.includes(name)) claims.set(name, "it does not crash or stay down");
  if (scenario.expect.length > 0) claims.set("expectations", "each is met");
  if (tally.runs > 0) claims.set("invariants", CLAIMS.invariants);
  if (recoveries > 0)
    claims.set(RECOVERY, scenario.expect.length > 0 ? CLAIMS.expectedHarm : CLAIMS.recovery);
  return [...claims].map(heldProperty);
}
