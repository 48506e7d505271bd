import { SECOND } from "../../../../core/kernel/index.js";
import { compareNames, listNames, printable } from "../../../../core/view/index.js";
import { facts, type LoggedFact, type Span, type Timeline } from "../../timeline/index.js";
import type { Problem } from "./problem.js";
import { spanned } from "./spanned.js";

/** Failures with shorter pauses between them are one outage. */
const PAUSE_MAX = 10 * SECOND;

/** Codes of errors that a client causes itself. */
const MISTAKES: ReadonlySet<string> = new Set([
  "InvalidArgument",
  "NotFound",
  "AlreadyExists",
  "FailedPrecondition",
  "OutOfRange",
  "PermissionDenied",
  "Unauthenticated",
  "Unimplemented",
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
    const problem = problems.getOrInsert(text, { members: names, index, spans: [] });
    problem.spans.push({ from, to: to >= timeline.duration ? null : to });
  }
  return [...problems].flatMap(([text, { members, index, spans }]) => {
    const total = spans.reduce((sum, { from, to }) => sum + (to ?? timeline.duration) - from, 0);
    if (total < SECOND) return [];
    return spanned(timeline, "clients", members, text, spans, { why: "writes" }).map((one) => ({
      ...one,
      index,
    }));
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
    .filter(({ fields }) => !MISTAKES.has(fields.code))
    .map(({ kind, host, fields, at, index }) => {
      const span =
        kind === "request.failed"
          ? { from: at - fields.took, to: at }
          : { from: fields.since, to: fields.until };
      return {
        ...span,
        host,
        error: fields.error,
        times: fields.times ?? 1,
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

/** The first failed request to each of some members. */
export function firstFailures(timeline: Timeline, { names, from }: Problem): LoggedFact[] {
  const shown = new Map<string, LoggedFact>();
  for (const fact of facts(timeline, ["request.failed"])) {
    const isIt = fact.at >= from && names.includes(fact.host);
    if (isIt && !shown.has(fact.host) && shown.size < SHOWN_MAX) shown.set(fact.host, fact);
  }
  return [...shown.values()];
}

const SHOWN_MAX = 3;
