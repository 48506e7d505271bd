import { SECOND } from "../../../../core/kernel/index.js";
import {
  CUT_LIST,
  capitalised,
  counted,
  fieldsOf,
  listNames,
  listOf,
  NO_LOG,
  printable,
  textOf,
  USER_JOURNAL,
} from "../../../../core/view/index.js";
import { facts, type LoggedFact, type Timeline } from "../../timeline/index.js";
import type { Problem, StoryLine } from "../problems/problem.js";
import type { RootCause } from "../rules/root-cause.js";
import { concernOf } from "./alarms.js";
import { byWeight, type Complaint, complaintsNear, complaintsOf, weightOf } from "./complaints.js";
import { COURSES } from "./course.js";
import { isPaste, sourceOf } from "./imported.js";
import { unsettledPods } from "./listed.js";
import { restartsOf } from "./lives.js";
import { changedLines, changeProblem } from "./log-changes.js";
import { openFailures, unfinishedBoots } from "./open-failures.js";
import { allReady, isBackground, isCleared } from "./present.js";
import { countRepeats } from "./repeats.js";
import { isAlike, isOfUnit } from "./unexplained.js";

const LINES_MAX = 3;

/** Each error of a paste may be the cause, so more of them are quoted. */
const PASTED_LINES_MAX = 12;

const unusualComplaints = (timeline: Timeline): Complaint[] =>
  complaintsOf(timeline).filter(({ fact }) => fact.fields.standing !== "routine");

/** An error that began while its host was running. */
const isNewError = ({ course, marks }: Complaint): boolean =>
  marks.new && marks.error && course !== "start";

/** Without a problem, what keeps the all-clear back comes first, and what is new comes before the host's usual noise. */
function byNews(a: Complaint, b: Complaint): number {
  const rank = (one: Complaint): number =>
    concernOf(one) !== "none" ? 2 : Number(isNewError(one));
  return rank(b) - rank(a) || byWeight(a, b);
}

/** What is not known because a paste has more different errors than an answer without a cause quotes. */
export function unquotedErrors(timeline: Timeline): string[] {
  if (!isPaste(timeline)) return [];
  const different = unusualComplaints(timeline).filter(
    (one, i, all) => all.findIndex((other) => isAlike(one, other)) === i,
  );
  const more = different.length - PASTED_LINES_MAX;
  if (more <= 0) return [];
  return [`whether ${counted(more, "more complaint")} matter: \`orrery replay\` shows them all`];
}

const ROWS_MAX = 5;

/** The lines that an operator should see for a problem, or for logs without one. */
export function bestLines(
  timeline: Timeline,
  problem: Problem | null,
  cause?: RootCause,
): StoryLine[] {
  const isChange = problem !== null && problem === changeProblem(timeline);
  const complaints = isChange ? [] : complaintLines(timeline, problem, cause);
  const kind = problem === null ? quietVerdict(timeline).kind : cause?.kind;
  if (kind === "none") return complaints;
  const changed = changedLines(timeline, problem);
  const same = (a: StoryLine) => (b: StoryLine) =>
    a.file === b.file && a.line === b.line && a.silent === b.silent;
  // A paste has all of its complaints quoted, and a change adds only their further lines.
  if (isPaste(timeline) && !isChange && (complaints.length > 0 || problem !== null))
    return complaints.map((one) => ({ ...one, text: changed.find(same(one))?.text ?? one.text }));
  if (changed.length === 0) return complaints;
  // The first complaint may name its cause. That about a node is only an effect, and is among the steps.
  const first = problem?.kind === "node" ? [] : complaints.slice(0, 1);
  return [...first, ...changed, ...complaints]
    .filter((one, i, all) => all.findIndex(same(one)) === i)
    .slice(0, ROWS_MAX)
    .sort((a, b) => a.from - b.from);
}

/** Equal complaints of several hosts count as one. */
function complaintLines(
  timeline: Timeline,
  problem: Problem | null,
  cause?: RootCause,
): StoryLine[] {
  const cited = new Set(cause?.facts.map((fact) => JSON.stringify(sourceOf(fact))));
  const hosts = [...(cause?.hosts ?? []), ...(problem?.asks?.flatMap(({ hosts }) => hosts) ?? [])];
  const isItsOwn = (one: Complaint): boolean =>
    one.fact.index === problem?.index || isOfUnit(one, problem?.names ?? []);
  const weight = (one: Complaint): number =>
    weightOf(one) +
    (hosts.includes(one.host) ? 2 : 0) +
    (isItsOwn(one) ? 8 : 0) +
    (one.fact.index === problem?.index || cited.has(JSON.stringify(sourceOf(one.fact))) ? 20 : 0);
  const near =
    problem === null
      ? unusualComplaints(timeline).sort(byNews)
      : complaintsNear(timeline, problem)
          .filter(
            (one) =>
              one.isOfCluster ||
              isItsOwn(one) ||
              (one.program === "kernel" && Boolean(one.error?.cause)) ||
              (one.isFatal && one.from <= problem.from),
          )
          .map((one) => ({ one, weight: weight(one) }))
          .sort((a, b) => b.weight - a.weight)
          .map(({ one }) => one);
  const kind = problem === null ? quietVerdict(timeline).kind : cause?.kind;
  const failures = kind === "unknown" ? failuresFor(timeline, problem) : [];
  if (problem === null && near.length + failures.length === 0 && kind !== "none")
    return lastLines(timeline);
  const quotesAll = kind === "unknown" && isPaste(timeline);
  const others = quotesAll ? unusualComplaints(timeline).sort(byWeight) : [];
  const groups: [Complaint, ...Complaint[]][] = [];
  for (const one of new Set([...near, ...others])) {
    // Beside a known cause, a passing or routine warning is noise.
    const { level, standing } = one.fact.fields;
    const isOver = one.to < (problem?.from ?? 0) - 10 * SECOND;
    const isPassing =
      (standing === "routine" || (level === "warning" && !one.marks.repeated)) &&
      (one.error === null || (isOver && one.error.cause === ""));
    if (isPassing && cause !== undefined && cause.kind !== "unknown") continue;
    const group = groups.find(([first]) => isAlike(first, one));
    if (group !== undefined) group.push(one);
    else if (groups.length < (quotesAll ? PASTED_LINES_MAX : LINES_MAX)) groups.push([one]);
  }
  const quotes = groups.flatMap((group) => {
    const [first] = group;
    const source = sourceOf(first.fact);
    const repeats = countRepeats(first, group);
    const from = group.reduce((at, one) => Math.min(at, one.from), timeline.duration);
    const to = group.reduce((at, one) => Math.max(at, one.from + one.fact.fields.lasted), 0);
    const course = COURSES.find((each) => group.some((one) => one.course === each)) ?? "over";
    return source ? [{ ...source, host: first.host, ...repeats, from, to, course }] : [];
  });
  const isNew = ({ file, line }: StoryLine): boolean =>
    !quotes.some((quote) => quote.file === file && quote.line === line);
  return [...failures.flatMap(lineOf).filter(isNew), ...quotes];
}

/** The understood lines that an answer without a cause rests on, and that neither a complaint nor its story would show. */
function failuresFor(timeline: Timeline, problem: Problem | null): LoggedFact[] {
  const open = problem === null || isPaste(timeline) ? openFailures(timeline) : [];
  const own =
    problem && facts(timeline, ["host.emergency"], problem.index, { until: problem.index });
  return [...(own ?? []), ...open.slice(0, LINES_MAX).map(({ fact }) => fact)];
}

function lineOf(fact: LoggedFact): StoryLine[] {
  const source = sourceOf(fact);
  return source ? [{ ...source, host: fact.host, count: 1, from: fact.at, to: fact.at }] : [];
}

/** Where nothing reads like trouble, the end of a log is the best guess at what somebody asks about. */
function lastLines(timeline: Timeline): StoryLine[] {
  return [...facts(timeline, ["log.ended"])].slice(-LINES_MAX).flatMap(lineOf);
}

/** What can be said of real logs in which no problem was found. */
interface NoProblemFound {
  readonly kind: "none" | "unknown";
  readonly sentence: string;
  readonly notKnown: readonly string[];
}

/** A binary file counts only if it is named like a log. */
const mayBeLog = (file: string, reason: string): boolean =>
  reason === NO_LOG.binary ? /\.log\b/.test(file) : !Object.values<string>(NO_LOG).includes(reason);

/** What is not known because logs were skipped, or not read to their end. */
export function unreadLogs({ header }: Timeline): string[] {
  const filesWith = (fits: (file: string, reason: string) => boolean): string[] =>
    listOf(header.origin, "skipped")
      .map(fieldsOf)
      .filter((file) => fits(textOf(file, "file"), textOf(file, "reason")))
      .map((file) => printable(textOf(file, "file")));
  const cut = filesWith((_, reason) => reason === CUT_LIST);
  const ofUser = filesWith((_, reason) => reason === USER_JOURNAL);
  const unread = filesWith(mayBeLog).filter((file) => ![...cut, ...ofUser].includes(file));
  const later = filesWith((_, reason) => reason === NO_LOG.later);
  return [
    ...(unread.length === 0 ? [] : [`what is in ${listNames(unread)}: it was not read`]),
    ...(cut.length === 0
      ? []
      : [`what is in ${listNames(cut)}: a part was not read, because it is cut off or damaged`]),
    ...(ofUser.length === 0
      ? []
      : [`what the system wrote: in ${listNames(ofUser)}, ${USER_JOURNAL}`]),
    ...(later.length === 0 ? [] : [`what preceded ${listNames(later)}: no line is of that time`]),
  ];
}

const UNDECIDED = [
  {
    concern: "early",
    sentence: "these logs end too soon after a start to tell its noise from a fault",
    missing: "whether these complaints stop: collect the logs again in ten minutes",
  },
  {
    concern: "doubt",
    sentence: "these lines report trouble, but show neither an outage nor its end",
    missing: "whether it did harm: add the whole journals of all hosts, from before and after",
  },
  {
    concern: "alarm",
    sentence: "the errors in these logs have stopped, and no line shows whether they did harm",
    missing:
      "whether all is well now: add the whole journals or, for Kubernetes, `kubectl get nodes,pods -A -o json`",
  },
] as const;

/** "No incident" needs logs that would have shown one: those of a program whose failures Orrery knows, or lists of nodes and pods. */
export function quietVerdict(timeline: Timeline): NoProblemFound {
  const logs = [...facts(timeline, ["log.began"])];
  if (logs.some(({ data }) => !("programs" in data))) {
    const sentence = "No problem was found, but this import has only the lines that a table knew";
    const notKnown = ["what the other lines report: import the logs again with this version"];
    return { kind: "unknown", sentence, notKnown };
  }
  const ready = allReady(timeline);
  const unread = unreadLogs(timeline);
  const notKnown = [...unread, ...(ready?.notKnown ?? [])];
  // A list that shows a node as ready afterwards is later news than its line.
  const [failure, ...further] = openFailures(timeline).filter(
    ({ fact }) => !(ready?.hasPods && ready.nodes.has(fact.host) && fact.at <= ready.at),
  );
  if (failure !== undefined) {
    const more = further.length === 0 ? "" : ` (and ${counted(further.length, "more failure")})`;
    const opening = ready?.sentence ?? "No outage was found";
    const sentence = `${opening}, but ${failure.text}${more}, and no later line shows a recovery`;
    const missing = `why, and whether it lasts: add the whole journal of ${failure.fact.host}`;
    return { kind: "unknown", sentence, notKnown: [...notKnown, missing] };
  }
  const complaints = unusualComplaints(timeline);
  const uncleared = complaints.filter((one) => !isCleared(timeline, one));
  const background = uncleared.filter(
    (one) => concernOf(one) === "alarm" && isBackground(timeline, one),
  );
  if (background.length > 0) {
    const writers = listNames([
      ...new Set(background.map(({ program, host }) => printable(program || host))),
    ]);
    const sentence = `No new trouble lasts in these logs, but Orrery does not know how ${writers} reports a failure`;
    return {
      kind: "unknown",
      sentence,
      notKnown: [...notKnown, `whether the usual complaints of ${writers} matter`],
    };
  }
  const concerns = new Set(uncleared.map(concernOf));
  const open = UNDECIDED.find(({ concern }) => concerns.has(concern));
  if (open !== undefined) {
    const sentence = ready ? `${ready.sentence}, but ${open.sentence}` : capitalised(open.sentence);
    return { kind: "unknown", sentence, notKnown: [...notKnown, open.missing] };
  }
  if (unread.length > 0) {
    const sentence = `${ready?.sentence ?? "No problem was found"}, but not all logs could be read`;
    return { kind: "unknown", sentence, notKnown };
  }
  const booting = ready ? [] : unfinishedBoots(timeline).map(printable);
  if (booting.length > 0) {
    const sentence = `No failure was found, but these logs end before the boot of ${listNames(booting)} has finished`;
    const missing =
      "whether the boot hangs: add its lines up to `multi-user.target`, or see `systemctl list-jobs`";
    return { kind: "unknown", sentence, notKnown: [...notKnown, missing] };
  }
  const unsettled = unsettledPods(timeline);
  if (unsettled.length > 0) {
    const sentence = "No lasting problem was found, but not all pods were ready";
    return { kind: "unknown", sentence, notKnown: unsettled };
  }
  const others = new Set(
    complaints
      .filter(
        ({ course, marks }) => course === "recurring" || (marks.repeated && course !== "start"),
      )
      .flatMap(({ program }) => program || []),
  );
  if (others.size > 0)
    notKnown.push(
      `whether the repeated complaints of ${listNames([...others].sort().map(printable))} matter`,
    );
  const programs = [...new Set(logs.flatMap(({ fields }) => fields.programs))]
    .filter((name) => !name.startsWith("systemd-"))
    .sort();
  // The rules for a known program have judged its errors.
  const writers = [
    ...new Set(complaints.filter(isNewError).flatMap(({ program }) => program || [])),
  ]
    .filter((name) => !programs.includes(name) && !others.has(name))
    .sort();
  const reporters = listNames(writers.map(printable));
  if (writers.length > 0) notKnown.push(`whether the new errors of ${reporters} did harm`);
  if (programs.length > 0) {
    const but =
      writers.length === 0 ? "" : `, but have errors of ${reporters} that Orrery cannot judge`;
    const quiet = `these logs show no incident in ${listNames(programs.map(printable))}${but}`;
    const sentence = ready ? `${ready.sentence}, and ${quiet}` : capitalised(quiet);
    return { kind: "none", sentence, notKnown };
  }
  notKnown.push("whether units failed or hosts went down: add the whole journals");
  if (ready)
    return { kind: ready.hasPods ? "none" : "unknown", sentence: ready.sentence, notKnown };
  const restarted = [...new Set(restartsOf(timeline).map(({ host }) => printable(host)))];
  const sentence =
    restarted.length > 0
      ? `No outage was found: ${listNames(restarted)} restarted${restarted.length > 1 ? ", one at a time" : " in order"}`
      : "No problem was found, but Orrery does not know how these programs report one";
  return { kind: "unknown", sentence, notKnown };
}
