/** What the trials of requests have found, in words. */

import { counted, formatDuration, formatTime, printable } from "../../core/view/index.js";
import {
  type AuditResult,
  limitIn,
  type TrialFinding,
  type TrialsResult,
  trialsIn,
} from "../../sim/runs/index.js";
import { parseTrial, START_KILLS_MAX } from "../../sim/scenario/index.js";
import type { Trials } from "../web/phases/index.js";
import { deploySentence } from "./deploy.js";
import { drillLines } from "./drills.js";
import { routeLines, routeRows, routesSentence } from "./routes.js";
import { limited } from "./tested.js";

const indented = (line: string): string => `  ${line}`;

function nameOfTrial(trial: string): string {
  const names = {
    steps: `trial ${trial}`,
    start: "the first start",
    routes: "that trial",
    upgrade: "the upgrade",
  };
  return names[parseTrial(trial).kind];
}

/** What is wrong, the fault, the statements in their order, and the view beside a right one. */
export function trialStory({
  trial,
  what,
  cause,
  rows,
  evidence,
  ignore,
  lasted,
}: TrialFinding): string[] {
  const options = ignore?.map(
    (name) => `--ignore ${/^[\w.-]+$/.test(name) ? name : `'${name.replaceAll("'", "'\\''")}'`}`,
  );
  const paragraphs = [
    [what, cause],
    rows.length <= 1 && parseTrial(trial).kind === "upgrade"
      ? []
      : [
          `In ${nameOfTrial(trial)}:`,
          ...rows.map(({ at, text }) => indented(`${formatTime(at)}  ${text}`)),
        ],
    evidence.length === 0
      ? []
      : [
          lasted === undefined
            ? "Afterwards:"
            : `Afterwards, and still ${formatDuration(lasted)} later:`,
          ...evidence.map(indented),
        ],
    options === undefined ? [] : [`If that difference is meant, add ${options.join(" ")}`],
  ];
  return paragraphs
    .flatMap((lines) => (lines.length === 0 ? [] : ["", ...lines.map(printable)]))
    .slice(1);
}

function pointsText({ statements, fileCalls }: TrialsResult): string {
  const parts = [
    statements > 0 && counted(statements, "statement"),
    fileCalls > 0 && counted(fileCalls, "file call"),
  ];
  return parts.filter(Boolean).join(" and ");
}

/** Says which trials and kills the deadline has left out. Undefined if it has left out none. */
export function leftForTime({
  left,
  trials,
  start,
  routes = [],
}: TrialsResult): string | undefined {
  const late = routes.filter(({ isLeft }) => isLeft).length;
  if (late > 0) return `${late} of ${routes.length} routes were not tried`;
  const parts = left > 0 ? [`${left} of ${left + trials} trials were not run`] : [];
  if (start?.left && start.kills < START_KILLS_MAX)
    parts.push(start.kills === 0 ? "the first start was not killed" : unkilledText(start.left));
  return parts.join(", and ") || undefined;
}

export const unkilledText = (writes: number): string =>
  `${counted(writes, "further write")} of the first start got no kill`;

/** For trials without a failure. */
export function trialsSentence(result: TrialsResult): string {
  if (result.routes !== undefined) return routesSentence(result);
  if (result.deploy !== undefined) return deploySentence(result);
  const { trials, missed, start, warnings } = result;
  const kills = start?.kills
    ? `The service started after ${counted(start.kills, "kill")} during its first start.`
    : "";
  if (trials === 0) return kills || "The first start had no such write.";
  const but =
    warnings.length > 0 ? `, but see the ${warnings.length === 1 ? "warning" : "warnings"}` : "";
  const hasStarted = warnings.every(({ trial }) => parseTrial(trial).kind !== "start");
  const left = leftForTime(result);
  const rest = left === undefined ? "" : `The time ran out, so ${left}. `;
  return `No trial failed: the requests survived ${counted(trials - missed, "fault or race", "faults and races")} at ${pointsText(result)}${but}. ${rest}${hasStarted ? kills : ""}`.trimEnd();
}

/**
 * The details under the totals.
 *
 * @param isOfFoundWrite - nobody has asked for its trials, so its gaps are details, and no warnings
 */
export function trialLines(
  { result, limit }: Pick<Trials, "result" | "limit">,
  isOfFoundWrite = false,
): string[] {
  if (limit !== undefined) return [`the requests got no trials, because ${limit}`];
  if (result === undefined) return [];
  const { missed, unrepeated, varying, failures, gaps, bounds = [] } = result;
  if (failures.length > 0) return [];
  return [
    ...routeLines(result),
    ...bounds,
    ...(isOfFoundWrite ? gaps : []),
    ...(varying.length > 0
      ? [`not compared, because they vary: ${limited(varying).join(", ")}`]
      : []),
    ...(missed > 0 ? [`${counted(missed, "trial")} did not reach the statement`] : []),
    ...(unrepeated > 0
      ? [
          `${counted(unrepeated, "difference")} did not repeat${result.routes ? "" : " with a new key"}`,
        ]
      : []),
  ];
}

/** The result of one run of trials that has not failed. Unlike a check, it tells each warning in full. */
export function trialRunLines(audit: AuditResult): string[] {
  const limit = limitIn(audit);
  const trials = trialsIn(audit);
  if (limit !== undefined || trials === undefined) return [printable(limit ?? "no trial has run")];
  return [
    trialsSentence(trials),
    ...drillLines(trials.deploy ?? routeRows(trials, [])),
    ...trialLines({ result: trials }).map((line) => printable(indented(line))),
    ...trials.gaps.map((gap) => printable(`warning: ${gap}`)),
    ...trials.warnings.flatMap((each) => [
      "",
      ...trialStory({ ...each, what: `warning: ${each.what}` }),
    ]),
  ];
}
