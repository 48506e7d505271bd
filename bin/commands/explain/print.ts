import type { Micros } from "../../../core/kernel/index.js";
import { printable, shortened } from "../../../core/view/index.js";
import { type Explanation, sentenceOf } from "../../../viz/analysis/explain/index.js";
import {
  claimText,
  daemonSteps,
  earlierSentences,
  hasAssumedTimes,
  isImported,
  linesBesideSteps,
  lineText,
  QUOTE_MAX,
  readingOf,
  recentChanges,
  remarksOf,
  type Story,
  type StoryStep,
  sourceOf,
} from "../../../viz/analysis/incident/index.js";
import { clockOf, factAt, type Timeline } from "../../../viz/analysis/timeline/index.js";
import { daemonStateLines } from "../../../viz/analysis/violation/index.js";
import { type Moment, printTime } from "./moment.js";

/** A moment follows the first sentence, because a long story would push it off the screen. */
export function printStory(timeline: Timeline, story: Story, moment?: Moment): void {
  const { problem, sentence, steps } = story;
  // The quoted lines are the whole story of a complaint.
  const isTold = steps.every(
    ({ index }) => index >= 0 && /^log\.(?:complaint|changed)$/.test(timeline.store.kind(index)),
  );
  const lines = isTold ? (story.lines ?? []) : linesBesideSteps(story);
  console.log(`${printable(sentence)}.`);
  if (moment !== undefined) printMoment(timeline, moment, story);
  if (lines.length > 0) console.log("");
  printLines(timeline, lines);
  if (!isTold) {
    console.log("");
    printSteps(
      timeline,
      [...steps, ...endOf(timeline, problem)].sort((a, b) => a.at - b.at),
    );
  }
  for (const remark of remarksOf(story)) console.log(`  ${printable(remark)}`);
}

/** Prints the time, and the changes before it that the story does not quote. */
function printMoment(timeline: Timeline, moment: Moment, { lines = [] }: Story): void {
  printTime(moment);
  if (!moment.isCut)
    console.log(
      "  counts may include later lines; give the log files to read them up to that time",
    );
  const others = recentChanges(timeline).filter(
    (change) => !lines.some(({ file, line }) => file === change.file && line === change.line),
  );
  if (others.length > 0) console.log("changed in the five minutes before (quotes, not causes)");
  printLines(timeline, others);
}

function printLines(timeline: Timeline, lines: NonNullable<Story["lines"]>): void {
  for (const line of lines) {
    const text = lineText(line, (at) => timeIn(timeline, line.file, at));
    console.log(printable(`${timeIn(timeline, line.file, line.from).padStart(14)} " ${text}`));
  }
}

/** An assumed time would pass for the line's own. */
const timeIn = (timeline: Timeline, file: string, at: Micros): string =>
  hasAssumedTimes(timeline, file) ? "--:--:--" : clockOf(timeline.header).format(at);

/** The end of an outage as a last step; nothing if it lasts, or if the problem is no outage. */
function endOf(timeline: Timeline, problem: Story["problem"]): StoryStep[] {
  if (
    problem?.to == null ||
    problem.to === problem.from ||
    /^(?:error|release|lease)$/.test(problem.kind)
  )
    return [];
  const index = timeline.seekTime(problem.to);
  const text = problem.spans.length > 1 ? "the last time was over" : "it was over";
  const { to: at, basis = "seen" } = problem;
  return [{ index, seq: timeline.store.seq(index), at, host: "", text, role: "step", basis }];
}

/** Prints sentences on `past` problems, and the complaints of real logs that have stopped. */
export function printEarlier(timeline: Timeline, past: readonly string[]): void {
  const sentences = [...past, ...earlierSentences(timeline)];
  if (sentences.length > 0) console.log("\nearlier");
  for (const sentence of sentences) console.log(`  ${printable(sentence)}.`);
}

/** Prints what was assumed about real logs. */
export function printReading(timeline: Timeline): void {
  const reading = readingOf(timeline);
  if (reading === null || reading.assumed.length === 0) return;
  console.log("");
  for (const assumed of reading.assumed) console.log(`assumed: ${printable(assumed)}`);
}

export function printSteps(timeline: Timeline, steps: readonly StoryStep[]): void {
  const width = Math.max(...steps.map(({ seq }) => String(seq).length + 1));
  for (const step of steps) {
    const { seq, at, role, source } = step;
    const mark = { origin: ">", step: " ", loss: "!" }[role];
    const number = isImported(timeline) ? "" : ` ${`#${seq}`.padStart(width)}`;
    const claim = printable(claimText(step));
    const line =
      source ??
      (isImported(timeline) && step.index >= 0 ? sourceOf(factAt(timeline, step.index)) : null);
    console.log(`${timeIn(timeline, line?.file ?? "", at).padStart(14)}${number} ${mark} ${claim}`);
    if (source === undefined) continue;
    const quote = shortened(source.text, QUOTE_MAX);
    console.log(printable(`${" ".repeat(19)}${source.file}:${source.line}  ${quote}`));
  }
}

/** Prints in short what the daemons of plugins did, on one host or on all. */
export function printDaemons(timeline: Timeline, host: string | null = null): void {
  const { steps, folded } = daemonSteps(timeline, host);
  if (steps.length === 0) return;
  const part = folded === 0 ? "" : `: the first and last of ${steps.length + folded} facts`;
  console.log(`\ndaemons${part}`);
  printSteps(timeline, steps);
}

/** Prints the state of each copy of users' daemons after a record. */
export function printCopies(timeline: Timeline, index: number): void {
  const lines = daemonStateLines(timeline, index);
  if (lines.length > 0) console.log("\ncopies at that time");
  for (const line of lines) console.log(`  ${line}`);
}

export function printHost(timeline: Timeline, why: Explanation): void {
  const { next, moments } = why;
  console.log(`${printable(sentenceOf(why))}.`);
  if (next !== "") console.log(printable(next));
  if (moments.length > 0) console.log("");
  const clock = clockOf(timeline.header);
  for (const { seq, at, host, kind } of moments) {
    const text = timeline.describe(timeline.store.indexOfSeq(seq));
    const where = (printable(host) || "-").padEnd(12);
    const what = `${printable(kind).padEnd(18)} ${text}`;
    console.log(`${clock.format(at).padStart(14)} ${`#${seq}`.padStart(8)} ${where} ${what}`);
  }
  if (!moments.some(({ kind }) => timeline.plugins.kinds.includes(kind))) {
    printDaemons(timeline, why.host);
  }
}
