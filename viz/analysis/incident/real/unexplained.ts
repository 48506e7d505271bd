import { MINUTE, SECOND } from "../../../../core/kernel/index.js";
import {
  compareNames,
  formatCount,
  formatDuration,
  groupBy,
  type KnownError,
  listNames,
  printable,
  UNNAMED_HOST,
} from "../../../../core/view/index.js";
import type { LoggedFact, Timeline } from "../../timeline/index.js";
import type { Problem } from "../problems/problem.js";
import type { Rule } from "../rules/question.js";
import { type RootCause, rootCause } from "../rules/root-cause.js";
import { concernOf } from "./alarms.js";
import {
  byWeight,
  type Complaint,
  causeIn,
  complaintsNear,
  complaintsOf,
  isOfPod,
  magnitudeOf,
  UPDATING,
  WITH_ETCD,
  wordsOf,
} from "./complaints.js";
import { COURSES } from "./course.js";
import { said } from "./host-facts.js";
import { quoteOf, sourceOf } from "./imported.js";
import { isBackground, isEarlier } from "./present.js";
import { countRepeats, repeatsText } from "./repeats.js";

/** Whether one of some units is that of its program. The tag may have a letter more, as `dockerd` does. */
export const isOfUnit = ({ fact, program }: Complaint, units: readonly string[]): boolean =>
  units.some(
    (unit) =>
      unit === fact.fields.unit ||
      (program.length > 2 && unit.includes(".") && unit.includes(program.replace(/d$/, ""))),
  );

/** The kinds of problems that are measured from the lines of etcd. */
const OF_ETCD = /^(?:quorum|leader|member|writes|elections)$/;

/** Effects go on for some time after a problem. */
const AFTER_MAX = 15 * SECOND;

/** Whether a problem accounts for a complaint. It never does for a cause, which its story may lack. */
function accountsFor(timeline: Timeline, problem: Problem, complaint: Complaint): boolean {
  const { fact, host, program, from, to, error } = complaint;
  const end = (problem.to ?? timeline.duration) + AFTER_MAX;
  // An agent fails in many words, also between its attempts.
  if (problem.kind === "update" && problem.names.includes(host) && UPDATING.test(program))
    return causeIn(complaint) === "" || fact.fields.standing === "facts";
  if (from > end || to < problem.from - AFTER_MAX) return false;
  const isKnown = fact.fields.standing === "facts";
  if (causeIn(complaint) !== "" && !isKnown) return false;
  if (problem.kind === "node") return to <= end && !complaint.isFatal;
  if (OF_ETCD.test(problem.kind))
    return to <= end && (WITH_ETCD.test(program) || error?.subject === "link");
  const isThere = problem.asks?.some(({ hosts }) => hosts.includes(host)) ?? false;
  return isKnown || (isThere && isOfUnit(complaint, problem.names));
}

/** More would hide the other problems. */
const PROBLEMS_MAX = 5;

/** The alarming complaints that none of some problems accounts for. Those of one program are one problem for each cause. */
export function complaintProblems(timeline: Timeline, problems: readonly Problem[]): Problem[] {
  // The first of a group stands for it, so an earlier complaint must not hide one that still counts.
  const byUrgency = (a: Complaint, b: Complaint): number =>
    Number(isEarlier(timeline, a)) - Number(isEarlier(timeline, b)) || urgencyOf(a) - urgencyOf(b);
  const open = complaintsOf(timeline)
    .filter((one) => concernOf(one) === "alarm" && !isBackground(timeline, one))
    .filter((one) => !problems.some((problem) => accountsFor(timeline, problem, one)))
    .sort((a, b) => byUrgency(a, b) || byWeight(a, b));
  const groups = groupBy(
    open,
    (one) => `${said(one.fact, "workload") || one.program || one.host} ${causeIn(one)}`,
  );
  return [...groups.values()]
    .map(([first, ...others]) => {
      const all = [first, ...others.slice(0, 1_000).filter((one) => isAlike(one, first))];
      const hostTime = all.reduce((sum, { from, to }) => sum + to - from, 0);
      // What ends a program or names a cause tells more than any length.
      const extent =
        first.isFatal || first.marks.cause ? Number.MAX_VALUE : magnitudeOf(hostTime / MINUTE);
      return { first, all, extent: first.writer === "other" ? -1 : extent };
    })
    .sort((a, b) => byUrgency(a.first, b.first) || b.extent - a.extent)
    .slice(0, PROBLEMS_MAX)
    .map(({ first, all }) => problemOf(first, all));
}

/** The lowest comes first. One line near the end does not show that anything lasts, and a program may be silent because it ended. */
function urgencyOf({ course, marks, isFatal }: Complaint): number {
  if (isFatal && marks.recent) return 0;
  return COURSES.indexOf(marks.repeated || marks.cause ? course : "over");
}

/** Whether two complaints say the same, on any hosts and at any times. */
export const isAlike = (a: Complaint, b: Complaint): boolean =>
  a.program === b.program && a.error === b.error && wordsOf(a.fact) === wordsOf(b.fact);

function problemOf(first: Complaint, all: readonly Complaint[]): Problem {
  const { fact, program, isFatal } = first;
  const hosts = [...new Set(all.flatMap(({ host }) => host || []))].sort(compareNames);
  const count = all.reduce((sum, one) => sum + one.fact.fields.count, 0);
  const from = Math.min(...all.map((one) => one.from));
  const to = Math.max(...all.map((one) => one.to));
  // In a log that is cut at a time, a burst keeps its whole count, and so needs its whole length.
  const last = Math.max(...all.map((one) => one.from + one.fact.fields.lasted));
  const lasted = last - from < SECOND ? "" : ` in ${formatDuration(last - from)}`;
  const least = all.some((one) => one.fact.data.isPartial === true) ? "at least " : "";
  const repeats = countRepeats(first, all);
  const times =
    repeats.count < count
      ? `among ${least}${formatCount(count)} complaints of several kinds`
      : repeatsText(repeats);
  const often = count === 1 ? "" : ` (${times}${lasted})`;
  const named = hosts.filter((host) => host !== program && host !== UNNAMED_HOST);
  const words = quoteOf(printable(fact.fields.message));
  const where = named.length > 0 ? ` on ${listNames(named)}` : "";
  const writer =
    program === ""
      ? listNames(named) || printable(sourceOf(fact)?.file ?? "")
      : printable(program.replace(/^kubernetes-event$/, "Kubernetes")) + where;
  const text = `${writer} reported ${isFatal ? "the fatal error " : ""}"${words.replace(/^fatal error: /, "")}"${often}`;
  const { index } = fact;
  const asks = [{ why: "error" as const, hosts, name: "", index, from: first.from, to }];
  const kind = first.writer === "other" ? "setup" : "error";
  return { kind, names: hosts, from, to, index, spans: [{ from, to }], text, asks };
}

/** Errors that fit several causes, if their message has these words. */
const AMBIGUOUS: Readonly<Record<string, readonly [words: RegExp, ...oneOf: string[]]>> = {
  "no-route": [/^/, "the other host is down", "a firewall", "a missing route"],
  expired: [/or is not yet valid(?!: current time)/, "an expired certificate", "a wrong clock"],
  "not-yet-valid": [/^/, "a clock that is behind", "an issuer whose clock was ahead"],
  "inotify-limit": [/too many open files/i, "the limit of inotify instances", "that of open files"],
};

/** The root cause that an error names. One between two sides does not say which is at fault. */
export function causeOfError(
  error: KnownError,
  hosts: readonly string[],
  fact: LoggedFact,
): RootCause {
  const isOwn = error.cause === "dns-failure" || !/link|certificate/.test(error.subject);
  const cause = rootCause(error.cause, isOwn && !isOfPod(fact) ? hosts : [], fact);
  const [words, ...oneOf] = AMBIGUOUS[error.name] ?? [];
  return words?.test(said(fact, "message") || said(fact, "reason"))
    ? { ...cause, oneOf }
    : { ...cause, basis: fact.data.isInferred === true ? "inferred" : "seen" };
}

/** Says what the complaint at a record names as its cause. */
export const byComplaint: Rule = (timeline, { index, hosts, from }) => {
  const own = complaintsOf(timeline).find(({ fact }) => fact.index === index);
  if (own === undefined) return null;
  if (own.error !== null && causeIn(own) !== "") {
    const cause = causeOfError(own.error, hosts, own.fact);
    return { who: [], text: own.error.meaning, facts: [], cause };
  }
  if (own.writer === "events") {
    const object = printable(own.fact.fields.message.split(": ", 1).join());
    return {
      who: [],
      text: "",
      facts: [],
      missing: [`what led to it: describe the ${object}, and read its logs`],
    };
  }
  // A program often ends with a timeout, and has said just before what it could not do.
  const earlier = complaintsNear(timeline, { from, to: from }).find(
    (one) =>
      one.host === own.host &&
      one.program === own.program &&
      (causeIn(one) !== "" || (one.error?.subject === "link" && one.error.cause !== "")),
  );
  if (!own.isFatal || earlier?.error == null || own.error?.subject !== "link") {
    const other = /\bdial (?:tcp|unix) ([^\s"\\]+): /.exec(own.fact.fields.message)?.[1];
    const missing = [
      `why ${printable(other ?? "")} did not answer: see the log of what listens there`,
    ];
    return other === undefined ? null : { who: [], text: "", facts: [], missing };
  }
  const { basis: _, ...cause } = causeOfError(earlier.error, [own.host], earlier.fact);
  return { who: [], text: earlier.error.meaning, facts: [], cause };
};
