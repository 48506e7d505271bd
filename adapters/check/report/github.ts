/** The workflow commands of GitHub Actions. */

import { existsSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { printable } from "../../../core/view/index.js";
import { type CheckReport, type SubjectReport, strictWarnings } from "./report.js";

/** Breaks up what the runner would obey in a server's output. It ignores indentation. */
export const withoutCommands = (text: string): string =>
  text.replace(/^(\s*):(?=:)/gm, "$1: ").replaceAll("##[", "## [");

const encoded = (text: string, signs: RegExp): string => text.replace(signs, encodeURIComponent);

/** A line for each finding, or for the lack of a verdict. */
export function annotationsOf(report: CheckReport, checkout: string): string[] {
  const hasFailedForWarnings = strictWarnings(report).length > 0;
  return report.rows.flatMap((row) => {
    const lines = row.findings.flatMap(({ name, level, phase, text, isAccepted }) => {
      const story = row.stories.find((each) => each.name === name)?.sentence;
      const told = story ?? printable(phase === "drills" ? `When ${name}: ${text}` : text);
      if (isAccepted) return annotation("notice", `Accepted: ${told}`, row, checkout);
      if (hasFailedForWarnings) return [];
      return annotation(level === "failure" ? "error" : "warning", told, row, checkout);
    });
    const errors = hasFailedForWarnings
      ? row.warnings
      : row.untested.slice(0, 1).map((text) => `No verdict: ${text}`);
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
