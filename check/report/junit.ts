import { printable } from "../../core/view/index.js";
import { parseTrial } from "../../sim/scenario/index.js";
import type { CheckReport, SubjectReport } from "./check-report.js";
import type { DrillReport } from "./drills.js";
import { reportLines } from "./report.js";
import { requestLines } from "./rollouts.js";
import { routeRows } from "./routes.js";
import { storyLines } from "./story.js";
import { leftForTime } from "./trials.js";
import { untestedIn } from "./untested.js";
import { outcomeOf } from "./verdict.js";

interface Case {
  readonly name: string;
  /** Absent if it has passed. */
  readonly result?: "failure" | "error" | "skipped";
  readonly message?: string;
  readonly lines?: readonly string[];
  /** What it has measured, whatever its result. */
  readonly output?: readonly string[];
}

interface Suite {
  readonly name: string;
  readonly ms: number;
  readonly cases: readonly Case[];
}

/** The test that every subject has, so that no result of the check depends on a property. */
const WHOLE = "the check";

/** XML has no way to write most control characters. */
const escaped = (text: string): string =>
  printable(text)
    .replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, "\ufffd")
    .replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

function casesOf(row: SubjectReport, report: CheckReport): Case[] {
  const { tally } = row;
  const [finding] = row.stories;
  const untested = untestedIn(row);
  const { tests, properties } = tally.tested;
  const outcome = outcomeOf(report);
  const failure = finding && {
    result: "failure" as const,
    message: finding.sentence,
    lines: [...storyLines(finding), "", "reproduce:", `  ${finding.reproduce}`],
  };
  const isOpen =
    untested.length > 0 ||
    outcome === "interrupted" ||
    (outcome === "untested" && report.rows.every((each) => untestedIn(each).length === 0));
  const error = {
    result: "error" as const,
    message: `Could not tell: ${untested[0] ?? outcome}`,
    lines: untested.length > 0 ? untested : reportLines(report),
  };
  const skipped = (message: string) => ({ result: "skipped" as const, message });
  const parts: Case[] =
    tests?.map(({ name, failed, passed, unsimulated }) => {
      if (failed > 0) return { name, ...(failure ?? error) };
      if (unsimulated !== undefined)
        return {
          name,
          result: isOpen ? "error" : "skipped",
          message: `not simulated: ${unsimulated}`,
        };
      return { name, ...(passed === 0 && skipped("it has skipped itself")) };
    }) ??
    properties.map(({ name }) => ({
      name,
      ...(name === finding?.first.name
        ? failure
        : (failure || isOpen) && skipped("the check has not passed")),
    }));
  if (failure)
    return parts.some(({ result }) => result === "failure")
      ? parts
      : [{ name: finding.first.name || WHOLE, ...failure }, ...parts];
  return [
    { name: WHOLE, ...(isOpen ? error : tally.runs === 0 && skipped("it has not run")) },
    ...parts,
  ];
}

const DRILL_RESULTS = {
  passed: undefined,
  failed: "failure",
  unknown: "skipped",
  "not-run": "skipped",
} as const;

function caseOfDrill(row: DrillReport): Case {
  const { name, outcome, text, reproduce } = row;
  if (row.isAccepted)
    return { name: `drill: ${name}`, result: "skipped", message: `accepted: ${text}` };
  const result = row.isUntested ? "skipped" : DRILL_RESULTS[outcome];
  const lines = reproduce === undefined ? [] : ["reproduce:", `  ${reproduce}`];
  if (row.isWarning) return { name: `drill: ${name}`, output: [`warning: ${text}`, ...lines] };
  return {
    name: `drill: ${name}`,
    ...(result && { result, message: text || "it has not run", lines }),
  };
}

/** A failed trial is the failure of the check, and has its case already. */
function caseOfTrials({ trials, deploy }: SubjectReport): Case[] {
  if (trials === undefined || trials === deploy || trials.verdict.failed) return [];
  const message =
    trials.limit ?? (trials.result ? leftForTime(trials.result) : "they have not run");
  return [{ name: "trials of requests", ...(message && { result: "skipped", message }) }];
}

/** A route with a finding has its case already. */
function casesOfRoutes({ routes, findings }: SubjectReport): Case[] {
  return routeRows(routes?.result, findings).flatMap(({ name, outcome, text }): Case | [] => {
    if (outcome === "failed") return [];
    return {
      name: `route: ${name}`,
      ...(outcome === "unknown" && { result: "skipped", message: text }),
    };
  });
}

/** The findings that have no case yet. */
function casesOfFindings({ findings, stories }: SubjectReport): Case[] {
  return findings
    .filter(
      ({ phase, name, trial }) =>
        phase !== "drills" && parseTrial(trial)?.kind !== "upgrade" && name !== stories[0]?.name,
    )
    .map(({ name, level, text, isAccepted, reproduce }): Case => {
      const lines = ["reproduce:", `  ${reproduce}`];
      if (isAccepted) return { name, result: "skipped", message: `accepted: ${text}`, lines };
      if (level === "warning") return { name, output: [`warning: ${text}`, ...lines] };
      return { name, result: "failure", message: text, lines };
    });
}

/** The first case gets the count of failed requests, because that is a verdict only with a limit. */
function withRequests([first, ...others]: readonly Case[], { tally }: SubjectReport): Case[] {
  if (first === undefined) return [];
  const requests = tally.tested.rollouts?.requests;
  return [requests ? { ...first, output: requestLines(requests) } : first, ...others];
}

/** The report in JUnit's XML: a suite for each subject, and a test for each property or test of Go. */
export function junitXml(report: CheckReport): string {
  return xmlOf(
    report.rows.map((row) => ({
      name: row.name,
      ms: row.tally.spentMs,
      cases: [
        ...withRequests(casesOf(row, report), row),
        ...(row.drilled ?? []).map(caseOfDrill),
        ...caseOfTrials(row),
        ...casesOfRoutes(row),
        ...casesOfFindings(row),
      ],
    })),
  );
}

export function unfinishedXml(): string {
  const message = "Could not tell: the check has not finished";
  return xmlOf([{ name: "orrery", ms: 0, cases: [{ name: WHOLE, result: "error", message }] }]);
}

function xmlOf(all: readonly Suite[]): string {
  const suites = all.flatMap(({ name: title, ms, cases }) => {
    const count = (result: Case["result"]): number =>
      cases.filter((each) => each.result === result).length;
    const suite = escaped(title);
    return [
      `  <testsuite name="${suite}" tests="${cases.length}" failures="${count("failure")}" errors="${count("error")}" skipped="${count("skipped")}" time="${ms / 1000}">`,
      ...cases.map(({ name, result, message = "", lines = [], output }) => {
        const body =
          result === undefined
            ? ""
            : `<${result} message="${escaped(message)}">${lines.map(escaped).join("\n")}</${result}>`;
        const printed = output ? `<system-out>${output.map(escaped).join("\n")}</system-out>` : "";
        return `    <testcase classname="${suite}" name="${escaped(name)}">${body}${printed}</testcase>`;
      }),
      "  </testsuite>",
    ];
  });
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<testsuites name="orrery">',
    ...suites,
    "</testsuites>",
    "",
  ].join("\n");
}
