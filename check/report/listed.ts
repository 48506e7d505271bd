/** The list of findings, and the phases that have not run, in words. */
import { stringify } from "yaml";
import { quoteWord } from "../../core/models/shell/index.js";
import { counted, printable } from "../../core/view/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import type { CheckFinding } from "../programs/index.js";
import { plainNameOf } from "../search/index.js";
import type { CheckRow } from "../subjects/index.js";
import { trialStory } from "./trials.js";

/** A finding with the command that runs it again. */
export interface ListedFinding extends CheckFinding {
  /** The command that runs it again. */
  readonly reproduce: string;
}

type Rules = Pick<Scenario, "programRules">;

/** Beside the first failure of a route, so many are told in full. */
const FURTHER_STORIES_MAX = 2;

const LIST = new Intl.ListFormat("en-GB");

/** What a phase would have done to the user's system. Drills keep their name, because the report has a row for each. */
const EVENTS: Readonly<Record<string, string>> = {
  trials: "interrupted or overlapping requests",
  "the further trials": "the remaining interrupted or overlapping requests",
  "the sweep": "a fault at each file call",
  "the moving outage": "repeated failovers",
  "the seeds": "random faults",
  "the later drills and phases": "the later drills and faults",
};

const eventsOf = (phase: string): string =>
  EVENTS[phase] ?? phase.replace(/^the sweep(?= of )/, "a fault at each file call");

/** Phases with the same reason are named together. */
export function notRunLines({ notRun = [] }: Pick<CheckRow, "notRun">): string[] {
  const clauses = [...new Set(notRun.map(({ reason }) => reason))].map((reason) => {
    const phases = notRun.filter((each) => each.reason === reason).map(({ phase }) => phase);
    return `${LIST.format(phases.map(eventsOf))}, because ${reason}`;
  });
  return clauses.length === 0 ? [] : [printable(`Not tested: ${clauses.join("; ")}.`)];
}

/** The first line of a pass. It must not say that nothing was lost if an accepted finding is a lost write. */
export function acceptedSentence(findings: readonly CheckFinding[]): string | undefined {
  const names = findings.filter(({ isAccepted }) => isAccepted).map(({ name }) => name);
  if (names.length === 0) return undefined;
  return printable(
    `Nothing failed except ${counted(names.length, "accepted finding")}: ${names.join("; ")}.`,
  );
}

/** The findings of one phase that are warnings, and are not accepted. */
export const warningsOf = (
  findings: readonly CheckFinding[],
  of: CheckFinding["phase"],
): CheckFinding[] =>
  findings.filter(
    ({ phase, level, isAccepted }) => phase === of && level === "warning" && !isAccepted,
  );

export const drillWarnings = (findings: readonly CheckFinding[]): string[] =>
  warningsOf(findings, "drills").map((each) =>
    printable(`when ${plainNameOf(each)}: ${each.text}`),
  );

/** A numbered trial names its rules, because later rules may number the trials differently. */
export function trialWarningOf(finding: CheckFinding, { programRules }: Rules): string {
  const { text, trial = "", ofRoute } = finding;
  const isImplied = programRules === undefined || !/\d/.test(trial);
  const words = `${ofRoute ? quoteWord(trial) : trial}${isImplied ? "" : ` --rules ${programRules}`}`;
  return printable(`${text}. To see it, add --trial ${words}`);
}

/** The failures and accepted findings that have no story. The table has the text of a drill. */
export function briefLines(findings: readonly ListedFinding[], told: readonly string[]): string[] {
  const untold = findings.filter(
    ({ name, level, isAccepted }) => isAccepted || (level === "failure" && !told.includes(name)),
  );
  const full = untold
    .filter(({ ofRoute, isAccepted }) => ofRoute && !isAccepted)
    .slice(0, FURTHER_STORIES_MAX);
  const stories = full.flatMap(({ ofRoute, reproduce }) =>
    ofRoute ? [...trialStory(ofRoute), "", "reproduce:", `  ${reproduce}`, ""] : [],
  );
  const lines = untold
    .filter((finding) => !full.includes(finding))
    .flatMap(({ name, phase, text, isAccepted, reproduce }) => [
      printable(`${isAccepted ? "accepted" : "failed too"}: ${phase === "drills" ? name : text}`),
      `  ${reproduce}`,
    ]);
  return [...stories, ...lines];
}

/** The key for an options file with which a check passes despite its findings. Empty if it passes anyway. */
export function acceptLines(findings: readonly CheckFinding[]): string[] {
  // Without a fault, each other run would fail too. A kept failure has the name of the phase that finds it again.
  const acceptable = findings.filter(
    ({ failure, phase }) =>
      phase !== "kept" && (phase === "trials" || failure?.shrunk.plan.faults.length),
  );
  if (acceptable.every(({ isAccepted }) => isAccepted)) return [];
  const accept = [...new Set(acceptable.map(({ name }) => name))];
  const lines = stringify({ accept }, { lineWidth: 0 }).trimEnd().split("\n");
  return [
    "To go on despite these findings until they are fixed, add this to your options file:",
    ...lines.map((line) => printable(`  ${line}`)),
  ];
}

export const trialWarnings = (findings: readonly CheckFinding[], rules: Rules): string[] =>
  warningsOf(findings, "trials").map((each) => trialWarningOf(each, rules));
