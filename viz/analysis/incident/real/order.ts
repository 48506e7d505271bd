import { HOUR, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { formatDuration } from "../../../../core/view/index.js";
import type { Timeline } from "../../timeline/index.js";
import type { Problem } from "../problems/problem.js";
import { askedTime, beganThen, lastOnset } from "./asked-time.js";
import { changeOf } from "./changes.js";
import { type Complaint, complaintsOf, VITAL } from "./complaints.js";
import { logOf, RECENT_MAX } from "./host-facts.js";
import { listedProblems } from "./listed.js";
import { changeProblem } from "./log-changes.js";
import { PROBE_MAX } from "./member-history.js";
import { isEarlier, isVague } from "./present.js";

/** The order of an answer. Harm decides only within each of these. */
const RANKS = { current: 0, recurring: 1, minorOrOver: 2, background: 3, old: 4 } as const;

const OLD_MIN = 24 * HOUR;

/** The complaint that a problem quotes. A measured one may begin at such a record by chance, but asks other questions. */
export const complaintBehind = (timeline: Timeline, problem: Problem): Complaint | undefined =>
  problem.asks?.[0]?.why === "error"
    ? complaintsOf(timeline).find(({ fact }) => fact.index === problem.index)
    : undefined;

/** Whether a problem is only a complaint that says nothing about the present. */
export function isEarlierProblem(timeline: Timeline, problem: Problem): boolean {
  const complaint = complaintBehind(timeline, problem);
  return complaint !== undefined && isEarlier(timeline, complaint);
}

/** How long the logs of its hosts go on after a problem. */
function timeSince(timeline: Timeline, problem: Problem): Micros {
  const { to, asks = [] } = problem;
  if (to === null) return 0;
  const last = askedTime(timeline) === null ? to : Math.max(to, lastOnset(timeline, problem));
  const ends = asks.flatMap(({ hosts }) => hosts.map((host) => logOf(timeline, host).to));
  return (ends.length > 0 ? Math.max(...ends) : timeline.duration) - last;
}

/** When the latest fault began that surely lasts; 0 if there is none. */
function latestOnset(timeline: Timeline, problems: readonly Problem[]): Micros {
  const lasting = problems.filter((problem) => {
    const one = complaintBehind(timeline, problem);
    if (one === undefined) return problem.to === null && problem.kind !== "setup";
    return one.course === "lasting" && one.marks.repeated && one.marks.cause;
  });
  const onsets = lasting.map(({ spans }) => spans.at(-1)?.from ?? 0);
  return Math.max(0, ...onsets.filter((at) => timeline.duration - at > PROBE_MAX));
}

/** People read logs because of what is wrong now, or has only just passed. */
export function inOrderOfCourses(timeline: Timeline, byHarm: readonly Problem[]): Problem[] {
  const onset = latestOnset(timeline, byHarm);
  const outage = byHarm.find(
    (one) =>
      one.kind !== "setup" && !complaintBehind(timeline, one) && timeSince(timeline, one) < OLD_MIN,
  );
  // A pod may be unready for weeks, so nearly every complaint is newer.
  const newFrom = listedProblems(timeline).length > 0 ? Number.POSITIVE_INFINITY : outage?.from;
  const isNew = new Map(byHarm.map((one) => [one, changeOf(timeline, one)?.isNew]));
  const hasNews = byHarm.some((one) => isNew.get(one) && timeSince(timeline, one) < OLD_MIN);
  const rankOf = (problem: Problem): number => {
    const complaint = complaintBehind(timeline, problem);
    const { course, marks, isFatal } = complaint ?? {};
    const isUsual = newFrom !== undefined && (marks?.warning || problem.from < newFrom);
    if (complaint && isVague(complaint) && isUsual) return RANKS.background;
    const isVital = marks?.cause || (!complaint && problem.names.some((name) => VITAL.test(name)));
    if (hasNews && isNew.get(problem) === false && !isVital) return RANKS.background;
    const since = course === "lasting" ? 0 : timeSince(timeline, problem);
    const isMinor = marks
      ? !(isFatal || marks.repeated || marks.cause)
      : problem.kind === "setup" && !isNew.get(problem);
    if (since <= RECENT_MAX && (problem.to ?? onset) >= onset && !isMinor) return RANKS.current;
    if (course === "recurring") return RANKS.recurring;
    return since < OLD_MIN ? RANKS.minorOrOver : RANKS.old;
  };
  // The loss of the whole cluster matters more than what an update did to one unit.
  const outages = byHarm.filter(({ kind }) => hasNews && kind === "quorum");
  const news = byHarm
    .filter((one) => isNew.get(one) ?? (hasNews && one.kind === "release"))
    .sort((a, b) => Number(a.to !== null) - Number(b.to !== null));
  const sorted = [...new Set([...outages, ...news, ...byHarm])];
  const ranks = sorted.map(rankOf);
  const ranked = Object.values(RANKS).flatMap((rank) => sorted.filter((_, i) => ranks[i] === rank));
  return [...new Set([...ranked.filter((one) => leadsAskedTime(timeline, one)), ...ranked])];
}

/** A change that no rule tells of comes before vague complaints, and before what was over by then. */
export function withChange(timeline: Timeline, ordered: readonly Problem[]): readonly Problem[] {
  const change = changeProblem(timeline);
  if (change === null) return ordered;
  const isWeaker = (problem: Problem): boolean => {
    const complaint = complaintBehind(timeline, problem);
    const isOver = change.from - (problem.to ?? Infinity) > RECENT_MAX;
    return isOver || (complaint !== undefined && isVague(complaint) && !isAbout(complaint, change));
  };
  return ordered.every(isWeaker) ? [change, ...ordered] : ordered;
}

/** The rules of complaints say more of the same line. */
const isAbout = ({ from, host }: Complaint, change: Problem): boolean =>
  from === change.from && change.names.includes(host);

/** Busy logs have a new vague complaint at any time, which must not displace an outage. */
function leadsAskedTime(timeline: Timeline, problem: Problem): boolean {
  if (!beganThen(timeline, problem)) return false;
  const complaint = complaintBehind(timeline, problem);
  return complaint === undefined || !isVague(complaint);
}

/** Kinds whose end is a recovery. That of the others is only their last line. */
const OUTAGES = /^(?:quorum|leader|member|node)$/;

/** Says that a problem has passed; "" if the logs do not show that. */
export function endingOf(timeline: Timeline, problem: Problem): string {
  const course = complaintBehind(timeline, problem)?.course;
  const since = timeSince(timeline, problem);
  const isOutage = OUTAGES.test(problem.kind);
  if (course === "lasting" || since <= (isOutage || course ? SECOND : RECENT_MAX)) return "";
  const seen = course === "recurring" ? "recurs, and was last seen" : "was last seen";
  return `; ${isOutage ? "the outage ended" : `this ${seen}`} ${formatDuration(since)} before the end of the logs`;
}
