import { tryOthers } from "../../../adapters/explain/what-if/index.js";
import { HOUR, type Judgement } from "../../../core/kernel/index.js";
import { formatDuration, formatTime, listNames, printable } from "../../../core/view/index.js";
import { type Explanation, explainHost, sentenceOf } from "../../../viz/analysis/explain/index.js";
import {
  beganThen,
  type CauseTests,
  earlierIn,
  isImported,
  judgementIn,
  lastOnset,
  leadOf,
  type Problem,
  problemsIn,
  readingOf,
  type Story,
  stoppedUnits,
  storyOf,
} from "../../../viz/analysis/incident/index.js";
import type { Timeline } from "../../../viz/analysis/timeline/index.js";
import { type AnswerFlags, printProblems } from "./answer.js";
import { printCopies, printDaemons, printEarlier, printReading, printStory } from "./print.js";
import { printRebuilt, type RebuildFlags, rebuildOutage } from "./rebuilt.js";
import type { Tester } from "./test-causes.js";
import { printOutcomes, withProgress } from "./what-if.js";

/** Flags of `orrery explain` without a host or unit. */
export interface WhatIfFlags extends AnswerFlags, RebuildFlags {
  readonly whatIf?: true;
}

/** Problems that are listed below the story of the worst one. */
const OTHERS_MAX = 8;

/** Prints why the worst problem of a log happened, and lists the others. */
export function explainCluster(
  timeline: Timeline,
  path: string,
  at: number | null,
  flags: WhatIfFlags,
  test: Tester,
): void {
  const { moment } = flags;
  const known = problemsIn(timeline);
  const end = moment === undefined ? 0 : (at ?? 0) - moment.afterEnd;
  const past = known.filter(
    (one) => one.to !== null && end - one.to > HOUR && end - lastOnset(timeline, one) > HOUR,
  );
  const problems = known.filter((one) => !past.includes(one));
  const tests = test(problems);
  const isRebuilt =
    isImported(timeline) && (flags.whatIf === true || flags.saveScenario !== undefined);
  const rebuilt = isRebuilt ? rebuildOutage(timeline, [...problems, ...past], flags) : null;
  if (flags.json === true) {
    const [first] = problems;
    const isAsked = flags.whatIf === true && first !== undefined;
    const whatIf =
      rebuilt !== null
        ? { whatIf: rebuilt }
        : isAsked
          ? {
              whatIf: withProgress(flags.for, (options) =>
                tryOthers(timeline, path, first, options),
              ),
            }
          : {};
    const found = problems.flatMap((problem) => jsonOfProblem(timeline, problem, tests));
    const reading = readingOf(timeline);
    const judgement = judgementIn(timeline);
    const all =
      found.length === 0 && isUncertain(timeline) ? [jsonOfNothing(timeline, past)] : found;
    const earlier = [...past, ...earlierIn(timeline)]
      .flatMap((problem) => jsonOfProblem(timeline, problem, tests))
      .map((one): ProblemJson => ({ ...one, isEarlier: true }));
    printProblems(
      [...all, ...earlier].map(
        (one, i): ProblemJson =>
          i === 0
            ? {
                ...one,
                ...(judgement && { judgement }),
                ...whatIf,
                ...(reading && { reading }),
                ...(moment && { moment }),
              }
            : one,
      ),
      timeline.duration,
      flags,
    );
    return;
  }
  const [worst] = problems;
  const earlier = past.slice(0, OTHERS_MAX).map((one) => storyOf(timeline, one).sentence);
  const stopped = stoppedUnits(timeline);
  const remark = `Operators have stopped ${listNames(stopped)}.`;
  if (worst === undefined && isUncertain(timeline)) {
    printStory(timeline, withLead(timeline, storyOfNothing(timeline, past)), moment);
    if (rebuilt !== null) printRebuilt(rebuilt, flags);
    printEarlier(timeline, earlier);
    printReading(timeline);
    return;
  }
  if (worst === undefined) {
    const asked = at === null ? "" : ` until ${formatTime(at)}`;
    const until = flags.cutShort === undefined ? asked : " until then";
    const sentence = `Nothing went wrong${until}, and no host waits for anything`;
    for (const line of leadOf(timeline, { problem: null, sentence })) console.log(`${line}.`);
    if (stopped.length > 0) console.log(remark);
    printDaemons(timeline);
    return;
  }
  const story = storyOf(timeline, worst, tests);
  const opening = moment === undefined ? "" : openingOf(timeline, problems, end);
  printStory(
    timeline,
    withLead(timeline, { ...story, sentence: `${opening}${story.sentence}` }),
    moment,
  );
  if (worst.kind === "property" || worst.kind === "invariant") printCopies(timeline, worst.index);
  if (rebuilt !== null) printRebuilt(rebuilt, flags);
  else if (flags.whatIf === true)
    printOutcomes(withProgress(flags.for, (options) => tryOthers(timeline, path, worst, options)));
  const { others, rest } = furtherStories(timeline, story, problems.slice(1), tests);
  if (others.length + stopped.length > 0) console.log("\nalso");
  for (const { sentence, rootCause } of others) {
    const isOpen = rootCause.test?.isTested === false && rootCause.basis !== undefined;
    console.log(`  ${printable(sentence)}${isOpen ? " (not tested)" : ""}.`);
  }
  if (rest > 0) console.log(`  and ${rest} more (--json has all)`);
  if (stopped.length > 0) console.log(`  ${remark}`);
  const { plugins, store } = timeline;
  const ownKinds = ["host.daemon-said", "host.daemon-stepped", ...plugins.kinds];
  const isTold = story.steps.some(
    ({ index }) => index >= 0 && ownKinds.includes(store.kind(index)),
  );
  if (!isTold) printDaemons(timeline);
  printEarlier(timeline, earlier);
  printReading(timeline);
}

/** Prints the verdict of the log if it has a line of its own, and returns the story with the sentence that follows. */
function withLead(timeline: Timeline, story: Story): Story {
  const lead = leadOf(timeline, story);
  for (const line of lead.slice(0, -1)) console.log(`${line}.`);
  return { ...story, sentence: lead.at(-1) ?? story.sentence };
}

/** Says that the first problem is older than the time asked about. Unknown lines may show a newer one, so this is no all-clear. */
function openingOf(timeline: Timeline, problems: readonly Problem[], end: number): string {
  const [first] = problems;
  if (first === undefined || beganThen(timeline, first)) return "";
  const age = `From ${formatDuration(end - lastOnset(timeline, first))} earlier: `;
  const hasNew = [...problems, ...earlierIn(timeline)].some((one) => beganThen(timeline, one));
  return hasNew ? age : `No known problem began in the last five minutes. ${age}`;
}

/** Problems that say no more than their cause does. */
const ECHOES: ReadonlySet<string> = new Set([
  "host",
  "hosts",
  "member",
  "leader",
  "elections",
  "error",
  "setup",
]);

/** One line of a real log can give several facts. */
const evidenceOf = ({ rootCause }: Story): string[] =>
  rootCause.evidence.map(({ seq, file, line }) =>
    file === undefined ? `${seq}` : `${file}:${line}`,
  );

/** The stories that add something to the first one, and the number of problems for which there is no room. */
function furtherStories(
  timeline: Timeline,
  first: Story,
  problems: readonly Problem[],
  tests: CauseTests,
): { readonly others: readonly Story[]; readonly rest: number } {
  const others: Story[] = [];
  const told = new Set(evidenceOf(first));
  for (const [i, problem] of problems.entries()) {
    if (others.length === OTHERS_MAX) return { others, rest: problems.length - i };
    const story = storyOf(timeline, problem, tests);
    const evidence = evidenceOf(story);
    // After "the outage ended", a member that is still down is news.
    const outlasts = first.ending !== undefined && problem.to === null;
    const isEcho = ECHOES.has(problem.kind) && !outlasts;
    if (isEcho && evidence.length > 0 && evidence.every((one) => told.has(one))) continue;
    others.push(story);
    for (const one of evidence) told.add(one);
  }
  return { others, rest: 0 };
}

/** Whether the absence of problems does not mean that nothing went wrong. */
function isUncertain(timeline: Timeline): boolean {
  return isImported(timeline) || storyOf(timeline, null).rootCause.kind === "unknown";
}

/** The end of a `past` problem may be only its last line, so there is no all-clear after one. */
function storyOfNothing(timeline: Timeline, past: readonly Problem[]): Story {
  const story = storyOf(timeline, null);
  if (past.length === 0) return story;
  const sentence = "The known problems were last seen over an hour before that time";
  return { ...story, sentence, lines: [], rootCause: { kind: "unknown", hosts: [], evidence: [] } };
}

/** The one element of such a log. */
/** An entry of the list that `--json` prints. */
interface ProblemJson
  extends Omit<Explanation, "words">,
    Pick<Problem, "names" | "from" | "to">,
    Pick<Story, "steps" | "rootCause" | "notKnown"> {
  /** Of real logs: the most telling complaints of that time, then the last lines of a failed process. */
  readonly lines?: Story["lines"] | undefined;
  /** The answer in one sentence. */
  readonly answer: string;
  /** The kind of the problem. If none was found but the logs leave doubt, the kind of `rootCause`. */
  readonly kind: Problem["kind"] | Story["rootCause"]["kind"];
  /** Present if the problem is an earlier one than those that were asked about. */
  readonly isEarlier?: boolean;
  /** Of the first problem: the answer of the command or test that wrote the log. */
  readonly judgement?: Judgement;
  /** Of the first problem, with `--what-if`: what the changes that were tried have done. */
  readonly whatIf?: object | null;
  /** Of the first problem of real logs: how well the logs were read. */
  readonly reading?: NonNullable<ReturnType<typeof readingOf>>;
  /** Of the first problem, if real logs are asked about a time. */
  readonly moment?: NonNullable<AnswerFlags["moment"]>;
}

function jsonOfNothing(timeline: Timeline, past: readonly Problem[]): ProblemJson {
  const { sentence, rootCause, lines, next, notKnown } = storyOfNothing(timeline, past);
  const explanation = {
    host: "",
    state: sentence,
    cause: "",
    next,
    isStuck: false,
    moments: [],
  };
  const problem = { kind: rootCause.kind, names: [], from: 0, to: timeline.duration, steps: [] };
  return { answer: sentence, ...explanation, ...problem, rootCause, lines, notKnown };
}

/** Hosts that wait have an entry each, with the fields of an explanation; other problems have the same fields. */
function jsonOfProblem(timeline: Timeline, problem: Problem, tests: CauseTests): ProblemJson[] {
  const { kind, names, from, to, text } = problem;
  const story = storyOf(timeline, problem, tests);
  const { sentence, because: cause = "", steps, rootCause, lines, next, notKnown } = story;
  if (kind === "update" && !isImported(timeline)) {
    return names.flatMap((name) => {
      const why = explainHost(timeline, name, timeline.duration);
      return why === null
        ? []
        : [{ ...jsonOfHost(why), kind, names, from, to, steps, rootCause, notKnown }];
    });
  }
  const host = kind === "host" ? (names[0] ?? "") : "";
  const explanation = { host, state: text, cause, next, isStuck: false, moments: [] };
  return [
    { answer: sentence, ...explanation, kind, names, from, to, steps, rootCause, lines, notKnown },
  ];
}

export const jsonOfHost = ({ words: _, ...why }: Explanation) => ({
  /** The answer in one sentence. */
  answer: sentenceOf(why),
  ...why,
});
