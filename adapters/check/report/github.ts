/** The workflow commands of GitHub Actions. */
import { existsSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import type { CheckReport } from "./report.js";

/** Breaks up what the runner would obey in a server's output. It ignores indentation. */
export const withoutCommands = (text: string): string =>
  text.replace(/^(\s*):(?=:)/gm, "$1: ").replaceAll("##[", "## [");

const encoded = (text: string, signs: RegExp): string => text.replace(signs, encodeURIComponent);

/** One line that shows the first failure, or the lack of a verdict, at the innermost line that is in the checkout. Null for a pass. */
export function annotationOf({ rows }: CheckReport, checkout: string): string | null {
  const row =
    rows.find(({ findings }) => findings.length > 0) ??
    rows.find(({ untested }) => untested.length > 0);
  if (row === undefined) return null;
  const text = row.findings[0]?.sentence ?? `No verdict: ${row.untested[0]}`;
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
  return `::error title=orrery check${places[0] ?? ""}::${encoded(withoutCommands(text), /[%\r\n]/g)}`;
}
