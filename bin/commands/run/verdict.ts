/** The named properties of one run, and the verdict that they give. */

import {
  modelZeros,
  openProperty,
  sentenceOf,
  testGaps,
  uncheckedIn,
  whyUnjudgedInRun,
} from "../../../check/report/index.js";
import {
  type JudgedProperty,
  type Judgement,
  judgeProperties,
} from "../../../core/kernel/index.js";
import { counted } from "../../../core/view/index.js";
import {
  type AuditResult,
  type Broken,
  lacksIn,
  limitIn,
  NOTHING_TESTED,
  type Property,
  trialsIn,
  type WatchedRun,
} from "../../../sim/runs/index.js";
import { runsGoTests } from "../../../sim/scenario/index.js";
import type { Run, RunSummary } from "../../../sim/simulation/index.js";
import { isBeyondSimulation } from "../../../sim/simulation/index.js";
import type { Report } from "../../../viz/report/index.js";

/** A run that has ended. */
export interface EndedRun {
  readonly simulation: Run;
  readonly summary: RunSummary;
  readonly report: Pick<Report, "violations" | "expectations">;
  /** Null for a run with neither properties nor programs. */
  readonly watched: WatchedRun | null;
  readonly properties: readonly Property[];
  /** What the built-in client has found. */
  readonly audit: AuditResult | undefined;
  /** Present if the servers don't work even without faults. */
  readonly unfit: Broken | undefined;
  /** Why a pass would be no proof of a fix; null unless another version has printed the command. */
  readonly doubtOfVersion: string | null;
  /** The names of `--accept` that the run itself has not heeded. */
  readonly accepted: readonly string[];
}

export function judgementOfRun(run: EndedRun): Judgement {
  const { summary, watched, unfit, doubtOfVersion, accepted } = run;
  const only = (detail: string): Judgement => judgeProperties([openProperty("runs", detail)]);
  // What else breaks after Orrery has ended a program, or in servers that don't work without faults, shows nothing.
  const limit = summary.violations.find(({ invariant }) => isBeyondSimulation(invariant));
  if (limit !== undefined) return only(limit.detail);
  if (unfit !== undefined && watched?.monitor.broken) return only(unfit.detail);
  if (summary.verdict === "violated" || watched?.monitor.broken)
    return judgeProperties(brokenIn(run), accepted);
  if (summary.verdict === "stopped") return only("the run was stopped before its end");
  const open = [...openIn(run), ...uncheckedIn(run.simulation.scenario)];
  if (doubtOfVersion !== null) open.push(openProperty("rules", doubtOfVersion));
  const held = heldIn(run).filter(({ name }) => open.every((each) => each.name !== name));
  return judgeProperties([...open, ...held], accepted);
}

function brokenIn({ summary, report, watched }: EndedRun): JudgedProperty[] {
  const first = watched?.monitor.broken;
  const found = [
    ...(first ? [{ name: first.name, detail: first.detail || sentenceOf(first) }] : []),
    ...summary.violations.map(({ invariant, detail }, i) => ({
      name: invariant,
      detail: report.violations[i]?.text.replace(`${invariant}: `, "") ?? detail,
    })),
    ...report.expectations.flatMap(({ met, text }) =>
      met ? [] : { name: "expectations", detail: text },
    ),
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

function heldIn({ simulation, report, properties, audit }: EndedRun): JudgedProperty[] {
  const { scenario } = simulation;
  const { length } = report.expectations;
  const claims = properties
    .filter(({ kind }) => kind !== "sometimes")
    .map(({ kind, name }): [string, string] => [name, `${kind} "${name}"`]);
  if (audit?.outcome === "kept") claims.push(["writes", `no write was lost, and ${audit.detail}`]);
  else if (audit?.outcome === "right") claims.push(["trials", "no trial fails"]);
  else if (runsGoTests(scenario)) claims.push(["tests", "no test fails"]);
  else if (scenario.programs) claims.push(["programs", "no program crashes or stays down"]);
  else claims.push(["invariants", "no checked invariant is violated"]);
  if (length > 0) claims.push(["expectations", `${counted(length, "expectation")} met`]);
  return claims.map(([name, detail]): JudgedProperty => ({ name, state: "held", detail }));
}
