import type { Micros } from "../../core/kernel/index.js";
import { formatTime, plural, printable } from "../../core/view/index.js";
import { isProperty } from "../../sim/runs/index.js";
import { whereItFails } from "./file-systems.js";
import type { Finding } from "./finding.js";
import { sentenceOf } from "./moments.js";
import { settingsText } from "./settings.js";
import type { Summary } from "./summary.js";
import { limited } from "./tested.js";
import { trialStory } from "./trials.js";

/** A run in real time may have many faults, of which the last ones matter most. */
const FAULTS_MAX = 12;
const ACTED_MAX = 20;
const WAITING_HOSTS_MAX = 3;

/** The story of a failure: what broke and why, the faults behind it, what happened before, and the state of the cluster. */
export function storyLines(finding: Finding): string[] {
  const { summary, first, settings, state, refused, allAtOnce, waits = [] } = finding;
  if (first.trial !== undefined) return trialStory(first.trial);
  if (finding.output !== undefined)
    return [
      `"${first.name}" was false in seed ${finding.seed}:`,
      ...finding.output.map(indented),
    ].map(printable);
  const paragraphs = [
    refused === undefined
      ? []
      : [
          `These calls are not simulated and got an error, which may have caused the failure: ${limited(refused).join("; ")}`,
        ],
    ...(summary === undefined ? longForm(finding) : shortForm(finding, summary)),
    allAtOnce === undefined ? [] : [allAtOnce],
    ...waits
      .slice(0, WAITING_HOSTS_MAX)
      .map(({ host, lines }) =>
        lines.length === 0 ? [] : [`Where ${host} waits:`, ...lines.map(indented)],
      ),
    summary?.versions ?? [
      "The cluster at that time:",
      ...[settingsText(settings), ...state].map(indented),
    ],
  ];
  return paragraphs
    .flatMap((lines) => (lines.length === 0 ? [] : ["", ...lines.map(printable)]))
    .slice(1);
}

function longForm(finding: Finding): string[][] {
  const { sentence, first, moments } = finding;
  return [
    sentence === sentenceOf(first) ? [] : [sentence],
    violationLines(finding),
    faultLines(finding),
    actedLines(finding),
    moments.length === 0 ? [] : ["What happened before:", ...moments.map(timed)],
  ];
}

function shortForm(
  { first, seed, begun, minimal, fileSystems }: Finding,
  { what, why, steps }: Summary,
): string[][] {
  const count = begun?.length ?? 0;
  const verdict = [
    `"${first.name}" was ${first.kind === "never" ? "true" : "false"} in seed ${seed}`,
    count === 0
      ? "without any fault"
      : `with ${count} ${plural(count, "fault", "faults")}${minimal || count === 1 ? "" : " (it may need fewer)"}`,
    ...(fileSystems === undefined ? [] : [whereItFails(fileSystems)]),
  ];
  const isNew = why !== "" && steps.every(({ text }) => text !== why);
  return [isNew ? [what, why] : [what], [`${verdict.join(", ")}:`, ...steps.map(timed)]];
}

/** What was violated and when, and what that means. */
export function violationLines({ first, seed, violated, fileSystems }: Finding): string[] {
  // The explanation has the detail of all others, with names for ids.
  const hasDetail = first.kind === "crash" || (isProperty(first) && first.claims === undefined);
  const detail = hasDetail && first.detail !== "" ? first.detail.split("\n") : [];
  const meanings = violated.flatMap(({ name, meaning }) => {
    if (isProperty(first) || name === first.name) return meaning === "" ? [] : meaning;
    return `also ${name}${meaning === "" ? "" : `: ${meaning}`}`;
  });
  const where = fileSystems === undefined ? [] : [`This run fails ${whereItFails(fileSystems)}.`];
  return [
    `${sentenceOf(first)} (seed ${seed})`,
    ...[...detail, ...meanings, ...where].map(indented),
  ];
}

function faultLines({ begun, faults, faultsDrawn, minimal, replaced, swept }: Finding): string[] {
  if (begun === null) return faults.length === 0 ? [] : ["Faults:", ...faults.map(indented)];
  if (begun.length === 0) return [faultsDrawn === 0 ? "No fault had begun." : "It needs no fault."];
  if (swept) return ["Faults (one, at a file call):", ...begun.map(timed)];
  const needed = replaced
    ? `the failing run had ${faultsDrawn}, but this simpler one is enough`
    : `${begun.length} of the seed's ${faultsDrawn} ${plural(begun.length, "is", "are")} needed`;
  if (minimal) return [`Faults (${needed}):`, ...begun.map(timed)];
  const last = begun.length > FAULTS_MAX ? `the last ${FAULTS_MAX} of ${begun.length}; ` : "";
  return [`Faults (${last}it may need fewer):`, ...begun.slice(-FAULTS_MAX).map(timed)];
}

function actedLines({ acted = [] }: Finding): string[] {
  const last = acted.length > ACTED_MAX ? ` (the last ${ACTED_MAX} of ${acted.length} lines)` : "";
  return acted.length === 0
    ? []
    : [`What the test did${last}:`, ...acted.slice(-ACTED_MAX).map(timed)];
}

const indented = (line: string): string => `  ${line}`;

function timed({ at, text }: { readonly at: Micros; readonly text: string }): string {
  return indented(`${formatTime(at)}  ${text}`);
}
