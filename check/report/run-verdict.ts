/** The named properties of one run, and the verdict that they give. */

import {
  type JudgedProperty,
  type Judgement,
  judgeProperties,
  type LoggedJudgement,
  RECOVERY,
} from "../../core/kernel/index.js";
import { counted, formatDuration } from "../../core/view/index.js";
import {
  type AuditResult,
  type Broken,
  isProperty,
  lacksIn,
  limitIn,
  NOTHING_TESTED,
  type Property,
  type RecoveryResult,
  trialsIn,
  type WatchedRun,
} from "../../sim/runs/index.js";
import { runsGoTests } from "../../sim/scenario/index.js";
import type { Run, RunSummary } from "../../sim/simulation/index.js";
import { isBeyondSimulation } from "../../sim/simulation/index.js";
import type { Timeline } from "../../viz/analysis/timeline/index.js";
import { CLAIMS, heldProperty } from "./claims.js";
import { testGaps } from "./go-tests.js";
import { modelZeros } from "./model-zeros.js";
import { sentenceOf } from "./moments.js";
import { whyUnjudgedInRun } from "./property-zeros.js";
import { openProperty } from "./untested.js";
import { uncheckedIn } from "./verdict.js";

/** A run that has ended. */
export interface EndedRun {
  readonly simulation: Run;
  readonly summary: RunSummary;
  readonly timeline: Timeline;
  /** Null for a run with neither properties nor programs. */
  readonly watched: WatchedRun | null;
  readonly properties: readonly Property[];
  /** Null if it was not judged. */
  readonly recovery: RecoveryResult | null;
  /** What the built-in client has found. */
  readonly audit: AuditResult | undefined;
  /** Present if the servers don't work even without faults. */
  readonly unfit: Broken | undefined;
  /** Why a pass would be no proof of a fix; null unless another version has printed the command. */
  readonly doubtOfVersion: string | null;
  /** The names of `--accept` that the run itself has not heeded. */
  readonly accepted: readonly string[];
}

/** The answer of `orrery run`, as its log keeps it. */
export function judgementOfRun(run: EndedRun): LoggedJudgement {
  const { recovery } = run;
  const first = firstIn(run);
  return {
    ...judgeRun(run),
    ...(first && isProperty(first) && { violated: first }),
    ...(recovery?.kind === "late" && { recoveredWithin: recovery.within }),
  };
}

/** The same for a run of a check that has failed. */
export function judgementOfFailure(first: Broken): LoggedJudgement {
  return {
    ...judgeProperties([brokenProperty(first)]),
    ...(isProperty(first) && { violated: first }),
  };
}

const firstIn = ({ watched, recovery }: EndedRun): Broken | null =>
  watched?.monitor.broken ?? (recovery?.kind === "broken" ? recovery.broken : null);

const brokenProperty = (broken: Broken): JudgedProperty =>
  broken.kind === "expectation"
    ? {
        name: "expectations",
        state: "broken",
        detail: [broken.name, broken.detail].filter(Boolean).join(": "),
      }
    : { name: broken.name, state: "broken", detail: broken.detail || sentenceOf(broken) };

function judgeRun(run: EndedRun): Judgement {
  const { summary, watched, unfit, doubtOfVersion, accepted } = run;
  const only = (detail: string): Judgement => judgeProperties([openProperty("runs", detail)]);
  // What else breaks after Orrery has ended a program, or in servers that don't work without faults, shows nothing.
  const limit = summary.violations.find(({ invariant }) => isBeyondSimulation(invariant));
  if (limit !== undefined) return only(limit.detail);
  if (unfit !== undefined && watched?.monitor.broken) return only(unfit.detail);
  if (summary.verdict === "violated" || firstIn(run) !== null)
    return judgeProperties(brokenIn(run), accepted);
  if (summary.verdict === "stopped" || run.recovery?.kind === "stopped")
    return only("the run was stopped before its end");
  const open = [...openIn(run), ...uncheckedIn(run.simulation.scenario)];
  if (doubtOfVersion !== null) open.push(openProperty("rules", doubtOfVersion));
  const held = heldIn(run).filter(({ name }) => open.every((each) => each.name !== name));
  return judgeProperties([...open, ...held], accepted);
}

function brokenIn(run: EndedRun): JudgedProperty[] {
  const { summary, timeline } = run;
  const { violations, expectations } = timeline.chronicle;
  const first = firstIn(run);
  const found = [
    ...(first && isProperty(first) ? [brokenProperty(first)] : []),
    ...summary.violations.map(({ invariant, detail }, i) => ({
      name: invariant,
      detail: violations[i]?.text.replace(`${invariant}: `, "") ?? detail,
    })),
    ...expectations
      .filter(({ kind }) => kind === "expectation.failed")
      .map(({ text }) => ({ name: "expectations", detail: text })),
  ];
  return found.map((each) => ({ ...each, state: "broken" }));
}

function openIn({ simulation, watched, properties, audit }: EndedRun): JudgedProperty[] {
  const { scenario } = simulation;
  if (watched !== null && runsGoTests(scenario)) {
    const tested = { ...NOTHING_TESTED, runs: 1, ...watched.judges[0]?.tested };
    return [...testGaps(tested, ["unsimulated"], false).open];
  }
  const unjudged = properties.flatMap((property, i) => {
    const counts = watched?.monitor.tested[i];
    const text = counts && whyUnjudgedInRun(property, counts, scenario);
    return text ? { name: property.name, text } : [];
  });
  const unread = audit?.outcome === "unknown" ? (audit.limit ?? audit.detail) : undefined;
  const limit = audit?.outcome === "no-verdict" ? limitIn(audit) : undefined;
  return [
    ...modelZeros(scenario, lacksIn(simulation)).filter(({ isOpen }) => isOpen),
    ...unjudged,
    ...(unread ? [{ name: "writes", text: `a loss could not be ruled out: ${unread}` }] : []),
    ...(limit ? [{ name: "trials", text: limit }] : []),
    ...(trialsIn(audit)?.warnings ?? []).flatMap(({ mayBeMeant, row, what }) =>
      mayBeMeant ? { name: `${row}: warning`, text: `when ${row}, ${what}` } : [],
    ),
  ].map(({ name, text }) => openProperty(name, text, scenario));
}

function heldIn({ simulation, timeline, properties, audit, recovery }: EndedRun): JudgedProperty[] {
  const { scenario } = simulation;
  const { length } = timeline.chronicle.expectations;
  const claims = properties
    .filter(({ kind }) => kind !== "sometimes")
    .map(({ kind, name }): [string, string] => [name, `${kind} "${name}"`]);
  if (audit?.outcome === "kept") claims.push(["writes", `no write was lost, and ${audit.detail}`]);
  else if (audit?.outcome === "right") claims.push(["trials", "no trial fails"]);
  else if (runsGoTests(scenario)) claims.push(["tests", "no test fails"]);
  else if (scenario.programs) claims.push(["programs", "no program crashes or stays down"]);
  else claims.push(["invariants", CLAIMS.invariants]);
  if (length > 0) claims.push(["expectations", `${counted(length, "expectation")} met`]);
  if (recovery !== null) claims.push([RECOVERY, claimOf(recovery)]);
  return claims.map(heldProperty);
}

function claimOf(recovery: RecoveryResult): string {
  if (recovery.kind === "late")
    return `the cluster recovers within ${formatDuration(recovery.within)} after the end`;
  return recovery.kind === "expected" ? CLAIMS.expectedHarm : CLAIMS.recovery;
}
