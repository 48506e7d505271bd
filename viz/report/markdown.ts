import { DAY } from "../../core/kernel/index.js";
import { markdownTable } from "../../core/text/words/index.js";
import { capitalised, formatDuration, printable } from "../../core/view/index.js";
import {
  type CauseTests,
  claimText,
  earlierSentences,
  leadOf,
  lineText,
  problemsIn,
  remarksOf,
  storyOf,
} from "../analysis/incident/index.js";
import { toldFaults } from "../analysis/lanes/index.js";
import type { Timeline } from "../analysis/timeline/index.js";
import { changeOf } from "./change.js";
import { clockText, datedText, dayText, startOf } from "./clock.js";
import type { ReportContext } from "./data.js";
import { noteSubject } from "./notes.js";
import { reportOf } from "./report.js";
import { serviceLists } from "./service.js";
import { titleOf } from "./text.js";

/** Problems and faults before the others are only counted. */
const ROWS_MAX = 12;

/** Formats the incident of a log for an issue tracker: why it happened, moment by moment, and how to see it again. */
export function formatMarkdown(
  timeline: Timeline,
  context: ReportContext = {},
  tests?: CauseTests,
): string {
  const report = reportOf(timeline, context);
  const problems = problemsIn(timeline);
  const story = storyOf(timeline, problems[0] ?? null, tests);
  const { lines = [], steps } = story;
  const { placed = [], others: loose = [] } = Object.groupBy(report.notes ?? [], ({ record }) =>
    record?.file === undefined ? "others" : "placed",
  );
  const hasLines = placed.length > 0 || steps.some(({ source }) => source !== undefined);
  const start = startOf(timeline.header);
  const time = start === null ? "time" : "UTC";
  const { service } = report;
  const clock = (at: number) =>
    (service || (start !== null && report.duration > DAY / 4) ? datedText : clockText)(start, at);
  const notKnown = [...new Set([...story.notKnown, ...(service?.notKnown ?? [])])];
  const seed = report.seed === null ? "" : `, seed ${escaped(report.seed)}`;
  const length = `${formatDuration(report.duration)} ${start === null ? "simulated" : "recorded"}`;
  const day = start === null ? "" : ` from ${dayText(start, 0)}, ${clockText(start, 0, 0)} UTC`;
  const others = problems
    .slice(1)
    .map((problem) => `- ${escaped(storyOf(timeline, problem, tests).sentence)}.`);
  const earlier = earlierSentences(timeline).map((one) => `- ${escaped(one)}.`);
  const notes = loose.map(
    (note) => `- ${escaped(noteSubject(note, clock))}: ${escaped(note.text)}`,
  );
  const moments = [
    ...steps.map((step) => {
      const what = escaped(claimText(step));
      return { at: step.at, what: step.role === "loss" ? `**${what}**` : what, ...step.source };
    }),
    ...placed.flatMap(({ record, text }) =>
      record ? { ...record, what: `${escaped(record.text)} *Note: ${escaped(text)}*` } : [],
    ),
  ]
    .sort((a, b) => (placed.length === 0 ? 0 : a.at - b.at))
    .map(({ at, what, file, line }) => [
      clock(at),
      what,
      ...(hasLines ? [file === undefined ? "" : escaped(`${file}:${line}`)] : []),
    ]);
  const change = changeOf(timeline);
  const faults = toldFaults(timeline).map(({ from, to, text }) => [
    clock(from),
    to === null ? "end" : clock(to),
    text,
  ]);
  return [
    ...(report.cutShort === undefined ? [] : [`> ${escaped(report.cutShort)}`, ""]),
    ...leadOf(timeline, story).flatMap((sentence) => [`**${escaped(sentence)}.**`, ""]),
    ...lines.flatMap((line) => [`> ${clock(line.from)} ${escaped(lineText(line, clock))}`, ""]),
    ...(moments.length === 0
      ? []
      : table([time, "what happened", ...(hasLines ? ["line"] : [])], moments, moments.length)),
    ...remarksOf({ ...story, notKnown }).flatMap((one) => [`${escaped(capitalised(one))}.`, ""]),
    ...(change === null ? [] : [`${escaped(change.title)}:`, ""]),
    ...(change?.tables ?? []).flatMap(({ heads, rows }) =>
      table(
        heads,
        rows.map((row) => row.map(escaped)),
        rows.length,
      ),
    ),
    ...(notes.length === 0 ? [] : ["Notes:", "", ...notes, ""]),
    ...(others.length === 0 ? [] : ["Other problems:", "", ...limited(others), ""]),
    ...(earlier.length === 0 ? [] : ["Earlier:", "", ...earlier, ""]),
    ...(service ? serviceLists(service, clock, ROWS_MAX) : []).flatMap(({ title, rows }) =>
      table(
        [title, ""],
        rows.map((row) => row.map(escaped)),
        rows.length,
      ),
    ),
    ...(faults.length === 0
      ? []
      : table(
          ["from", "to", "fault"],
          faults.map((row) => row.map(escaped)),
          ROWS_MAX,
        )),
    `${escaped(titleOf(report))}${seed}: ${length}${day}.${report.sum === null ? "" : ` Log hash \`${code(report.sum)}\`.`}`,
    ...(report.replay === null ? [] : ["", "```sh", code(report.replay), "```"]),
    "",
  ].join("\n");
}

function table(heads: readonly string[], rows: readonly string[][], max: number): string[] {
  const more = rows.length - max;
  return [
    markdownTable(heads, rows.slice(0, max)),
    ...(more > 0 ? ["", `and ${more} more`] : []),
    "",
  ];
}

function limited(lines: readonly string[]): string[] {
  const more = lines.length - ROWS_MAX;
  return more > 0 ? [...lines.slice(0, ROWS_MAX), `- and ${more} more`] : [...lines];
}

/** Keeps names and messages text: no markup, no links, no mentions. */
function escaped(text: string): string {
  return printable(text)
    .split(LINK)
    .map((part, i) =>
      i % 2 === 0 ? withoutMarkup(part) : `\`${code(part).replaceAll("|", "%7C")}\``,
    )
    .join("");
}

/**
 * A word that GitHub and GitLab turn into a link, however it is escaped: one with a URL, `www.` or an address for mail.
 * The instance of a unit, such as `web@1.service`, looks like such an address.
 */
const LINK = /((?<!\S)(?=\S*?(?::\/\/|www\.|mailto:|xmpp:|[\w+.-]@[\w-]+\.\w))\S*[^\s.,:;])/i;

function withoutMarkup(text: string): string {
  return text
    .replace(/[\\`*_{}[\]<>|~&#]/g, (sign) => `\\${sign}`)
    .replace(/(^|[^\w.])@(?=\w)/g, "$1@\u2060")
    .replace(/#(?=\d)/g, "#\u2060");
}

/** Text inside of a code span or block, which knows no escapes. */
function code(text: string): string {
  return printable(text).replaceAll("`", "'");
}
