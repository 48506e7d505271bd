import {
  faultSentence,
  fieldsOf,
  listNames,
  nodeNames,
  numberOf,
  printable,
  textOf,
} from "../../core/view/index.js";
import {
  compareNames,
  facts,
  type LoggedFact,
  type Span,
  type Timeline,
} from "../timeline/index.js";
import { leaderOutages } from "./outages.js";
import type { Problem } from "./problem.js";
import { whyNoLeader, whyNoQuorumWithin } from "./quorum.js";
import { clause, joinReasons, type Reason } from "./reason.js";
import { spanned } from "./spanned.js";

const SECOND = 1_000_000;

/** Failures with shorter pauses between them are one outage. */
const PAUSE_MAX = 10 * SECOND;

/** Codes of errors that a client causes itself. */
const MISTAKES: ReadonlySet<string> = new Set([
  ...["InvalidArgument", "NotFound", "AlreadyExists", "FailedPrecondition", "OutOfRange"],
  ...["PermissionDenied", "Unauthenticated", "Unimplemented"],
]);

/** A time in which requests of a served cluster's clients failed. */
interface Outage {
  readonly members: Set<string>;
  /** How often each error occurred. */
  readonly errors: Map<string, number>;
  readonly from: number;
  to: number;
  /** Index of the fact about its first failure. */
  readonly index: number;
}

/** Returns when the programs that used a served cluster got errors, late replies or none. */
export function clientProblems(timeline: Timeline): Problem[] {
  const problems = new Map<string, { members: string[]; index: number; spans: Span[] }>();
  for (const { members, errors, from, to, index } of outages(timeline)) {
    const names = [...members].sort(compareNames);
    const [[error] = [""]] = [...errors].sort((a, b) => b[1] - a[1]);
    const text = `clients of ${listNames(names)} ${LOSSES[error] ?? `got "${printable(error)}"`}`;
    const problem = problems.get(text) ?? { members: names, index, spans: [] };
    problems.set(text, problem);
    problem.spans.push({ from, to: to >= timeline.duration ? null : to });
  }
  return [...problems].flatMap(([text, { members, index, spans }]) => {
    const total = spans.reduce((sum, { from, to }) => sum + (to ?? timeline.duration) - from, 0);
    if (total < SECOND) return [];
    return spanned(timeline, "clients", members, text, spans).map((one) => ({ ...one, index }));
  });
}

/** What clients lose, for the errors that are not etcd's. */
const LOSSES: Readonly<Record<string, string>> = {
  "no reply": "got no reply",
  "late reply": "waited for replies",
  "connection closed": "lost their connections",
};

function outages(timeline: Timeline): Outage[] {
  const failures = [...facts(timeline, ["request.failed", "request.repeated"])]
    .filter(({ data }) => !MISTAKES.has(textOf(data, "code")))
    .map(({ kind, host, data, at, index }) => {
      const span =
        kind === "request.failed"
          ? { from: at - numberOf(data, "took"), to: at }
          : { from: numberOf(data, "since"), to: numberOf(data, "until") };
      return {
        ...span,
        host,
        error: textOf(data, "error"),
        times: numberOf(data, "times", 1),
        index,
      };
    })
    .sort((a, b) => a.from - b.from || a.index - b.index);
  const found: Outage[] = [];
  for (const { from, to, host, error, times, index } of failures) {
    let last = found.at(-1);
    if (last === undefined || from > last.to + PAUSE_MAX) {
      last = { members: new Set(), errors: new Map(), from, to, index };
      found.push(last);
    }
    last.to = Math.max(last.to, to);
    last.members.add(host);
    last.errors.set(error, Math.max(last.errors.get(error) ?? 0, times));
  }
  return found;
}

/** Says why the clients of some members got no reply. What nobody knows a cause for has only the first failures. */
export function whyClientsFailed(timeline: Timeline, { names, spans, to }: Problem): Reason[] {
  const [{ from } = { from: 0 }] = spans;
  const shown = new Map<string, LoggedFact>();
  for (const fact of facts(timeline, ["request.failed"])) {
    const isIt = fact.at >= from && names.includes(fact.host);
    if (isIt && !shown.has(fact.host) && shown.size < SHOWN_MAX) shown.set(fact.host, fact);
  }
  const why = whyNoEtcd(timeline, names, { from, to });
  return [...(why === null ? [] : [why]), clause("", ...shown.values())];
}

const SHOWN_MAX = 3;

/** Says why some members did not serve their clients within a time; null if nothing in the log explains it. */
export function whyNoEtcd(
  timeline: Timeline,
  names: readonly string[],
  { from, to }: Span,
): Reason | null {
  const quorum = whyNoQuorumWithin(timeline, { from, to });
  if (quorum !== null) return quorum;
  const isWithin = (span: Span) =>
    span.from <= (to ?? timeline.duration) && (span.to ?? timeline.duration) >= from;
  const disturbed = whyDisturbed(timeline, names, isWithin);
  if (disturbed !== null) return disturbed;
  const lost = leaderOutages(timeline)?.find(isWithin);
  if (lost === undefined) return null;
  const index = timeline.seekTime(lost.from);
  const why = joinReasons([whyNoLeader(timeline, index)]);
  return { ...why, text: `etcd had no leader: ${why.text}` };
}

/** Faults that can keep a member from replying although it runs. */
const DISTURBING: ReadonlySet<string> = new Set(["pause", "partition", "link", "slow-disk"]);

/** The faults that affected some members within a time; null if there were none. */
function whyDisturbed(
  timeline: Timeline,
  names: readonly string[],
  isWithin: (span: Span) => boolean,
): Reason | null {
  const found = timeline.chronicle.faults.filter((fault) => {
    const isAbout = fault.hosts.some((host) => names.includes(host));
    return DISTURBING.has(fault.kind) && isAbout && isWithin(fault);
  });
  const ids = new Set(found.map(({ id }) => id));
  const reasons = [...facts(timeline, ["fault.begin"])]
    .filter(({ data }) => ids.has(textOf(data, "id")))
    .map((fact): Reason => {
      const fault = fieldsOf(fact.data.fault);
      const who = textOf(fault, "kind") === "pause" ? nodeNames(timeline.names, fault, "host") : [];
      const text = who.length > 0 ? "stopped executing" : faultSentence(fault, timeline.names);
      return { who, text, facts: [fact] };
    });
  return reasons.length === 0 ? null : joinReasons(reasons);
}
