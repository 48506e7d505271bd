/** The workflow commands of GitHub Actions, and the summary of a job. */

import { existsSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { printable } from "../../core/view/index.js";
import { plainNameOf } from "../search/index.js";
import type { CheckReport, SubjectReport } from "./check-report.js";
import { reportLines } from "./report.js";
import { untestedIn } from "./untested.js";
import { outcomeOf } from "./verdict.js";

/** Breaks up what the runner would obey in a server's output. It ignores indentation. */
export const withoutCommands = (text: string): string =>
  text.replace(/^(\s*):(?=:)/gm, "$1: ").replaceAll("##[", "## [");

const encoded = (text: string, signs: RegExp): string => text.replace(signs, encodeURIComponent);

/** A line for each finding, or for the lack of a verdict. */
export function annotationsOf(report: CheckReport, checkout: string): string[] {
  return report.rows.flatMap((row) => {
    const lines = row.findings.flatMap((finding) => {
      const { name, level, phase, text, isAccepted } = finding;
      const story = row.stories.find((each) => each.name === name)?.sentence;
      const told =
        story ?? printable(phase === "drills" ? `When ${plainNameOf(finding)}: ${text}` : text);
      if (isAccepted) return annotation("notice", `Accepted: ${told}`, row, checkout);
      return annotation(level === "failure" ? "error" : "warning", told, row, checkout);
    });
    const errors = untestedIn(row)
      .slice(0, 1)
      .map((text) => `Could not tell: ${text}`);
    return [...lines, ...errors.map((text) => annotation("error", text, row, checkout))];
  });
}

/** Shows a text at the innermost of its lines that is in the checkout. */
function annotation(
  level: "error" | "warning" | "notice",
  text: string,
  row: SubjectReport,
  checkout: string,
): string {
  const folders = [
    ...(row.tally.subject.scenario.programs ?? []).flatMap(({ module }) => [
      module,
      dirname(module),
    ]),
    ".",
  ];
  const places = [...text.matchAll(/([\w./@-]+\.\w+):(\d+)/g)].flatMap(([, file = "", line]) =>
    folders
      .map((folder) => resolve(folder, file))
      .filter(existsSync)
      .map((path) => relative(checkout, path))
      .filter((path) => !/^\.\.|node_modules/.test(path))
      .map((path) => `,file=${encoded(path, /[%\r\n:,]/g)},line=${line}`),
  );
  return `::${level} title=orrery check${places[0] ?? ""}::${encoded(withoutCommands(text), /[%\r\n]/g)}`;
}

const HEADINGS: Readonly<Record<ReturnType<typeof outcomeOf>, string>> = {
  passed: "passed",
  failed: "failed",
  untested: "could not tell",
  interrupted: "was interrupted",
};

/** GitHub drops a summary of more than 1 MiB, and an entity has up to 6 bytes. */
const LENGTH_MAX = { report: 60_000, cell: 500 } as const;
const FINDINGS_MAX = 100;

/** Within one line of HTML, Markdown has no meaning. In `code` and `pre`, GitHub also links no address or name. */
const asText = (text: string, lengthMax: number): string =>
  text.slice(0, lengthMax).replace(/[&<>"\r\n]/g, (sign) => `&#${sign.charCodeAt(0)};`);

/** The Markdown for `GITHUB_STEP_SUMMARY`: the verdict, the table of findings, and the whole report. */
export function summaryOf(report: CheckReport): string {
  const findings = report.rows.flatMap((row) => row.findings).slice(0, FINDINGS_MAX);
  const rows = findings.map(({ name, level, text, isAccepted }) => {
    const cells = [name, text].map(
      (each) => `<td><code>${asText(printable(each), LENGTH_MAX.cell)}</code></td>`,
    );
    return `<tr><td>${isAccepted ? "accepted" : level}</td>${cells.join("")}</tr>`;
  });
  const whole = `<pre>${asText(reportLines(report).join("\n"), LENGTH_MAX.report)}</pre>`;
  const body =
    rows.length === 0
      ? whole
      : `<table><tr><th></th><th>finding</th><th>what happened</th></tr>${rows.join("")}</table><details><summary>The whole report</summary>${whole}</details>`;
  return `\n### The check of Orrery ${HEADINGS[outcomeOf(report)]}\n\n${body}\n`;
}
