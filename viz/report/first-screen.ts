import { counted, listNames, plural, printable } from "../../core/view/index.js";
import type { Story } from "../analysis/incident/index.js";
import type { Report } from "./data.js";
import { paragraph, type TextOptions, tonerOf } from "./layout.js";
import { healthVerdict, scenarioVerdict, summary } from "./text.js";

/** The size of a terminal, less the lines of the command, the verdict and the next prompt. */
const WIDTH = 80;
const HEIGHT = 21;

/** What the first screen of a run shows besides its report. */
export interface FirstScreen extends TextOptions {
  /** The story of the worst problem. */
  readonly story: Story;
  /** Number of further problems. */
  readonly others: number;
  /** Commands to go on with, each after its purpose. */
  readonly commands: readonly (readonly [purpose: string, command: string])[];
}

/** Formats a report for one screen: the verdicts, one sentence on what happened, what needs attention, and the next commands. */
export function formatFirstScreen(report: Report, screen: FirstScreen): string {
  const tone = tonerOf(screen);
  const { story, others, commands } = screen;
  const wrap = (text: string, indent: number) => paragraph(printable(text), indent, WIDTH);
  const more =
    others === 0 ? "" : ` There ${plural(others, "is", "are")} ${counted(others, "more problem")}.`;
  const head = [
    ...summary(report, tone, WIDTH),
    "",
    healthVerdict(report, tone),
    ...scenarioVerdict(report, tone, WIDTH),
    "",
  ];
  const width = Math.max(...commands.map(([purpose]) => purpose.length));
  const foot = [
    "",
    ...commands.map(([purpose, line]) => `${tone(purpose.padEnd(width), "dim")}  ${line}`),
  ];
  const footRows = commands.reduce(
    (sum, [, line]) => sum + Math.ceil((width + 2 + line.length) / WIDTH),
    1,
  );
  const failed = [...report.violations, ...report.expectations.filter(({ met }) => !met)];
  const body = [
    ...wrap(`${story.sentence}.${more}`, 0),
    ...failed.flatMap(({ text }) => wrap(`  ✗ ${text}`, 4).map((line) => tone(line, "bad"))),
    ...report.problems.flatMap(({ hosts, text }) => {
      const where = hosts.length === 0 ? "" : `${listNames(hosts)}: `;
      return wrap(`  ! ${where}${text}`, 4).map((line) => tone(line, "warn"));
    }),
  ];
  const room = Math.max(2, HEIGHT - head.length - footRows);
  const shown = body.length > room ? [...body.slice(0, room - 1), "  …"] : body;
  return `${[...head, ...shown, ...foot].join("\n")}\n`;
}
