import type { LoggedFact } from "../../../timeline/index.js";
import type { Question } from "../../rules/question.js";
import type { Reason } from "../../rules/reason.js";
import { type History, peerOf, START_MAX, touch } from "../member-history.js";
import { namedErrorsIn } from "./symptoms.js";

/** Returns a fact that cannot be true together with an answer. */
type Objection = (history: History, reason: Reason, question: Question) => LoggedFact | undefined;

/** An end explains a problem only until the next start. It does not if most of the problem, or all its rest, comes after that. */
const startedAgain: Objection = (history, { cause }, question) => {
  const downs = (cause?.hosts ?? []).flatMap(
    (host) =>
      history.downtimes.findLast((down) => down.host === host && touch(down, question)) ?? [],
  );
  const returns = downs.map(({ host, ends }) => {
    const later = history
      .within(question, 0, "etcd.started", "etcd.role")
      .filter((fact) => fact.host === host && fact.index > (ends.at(-1)?.index ?? 0));
    // A member that opens a large database is not back yet.
    return question.to === null ? later[0] : later.find(({ kind }) => kind === "etcd.role");
  });
  const away = returns.filter((fact) => fact === undefined).length;
  const outage = history.outages.find((each) => question.why === "quorum" && touch(each, question));
  // Those that stay away may be enough to explain it.
  if (away > 0 && 2 * away >= (outage?.fact.fields.members.length ?? 0)) return undefined;
  const [last] = returns.filter((fact) => fact !== undefined).sort((a, b) => b.at - a.at);
  if (last === undefined) return undefined;
  const rest = (question.to ?? history.timeline.duration) - last.at;
  const isMost = question.to === null || rest > last.at - question.from;
  return isMost && rest > Math.max(START_MAX, 4 * history.timeout) ? last : undefined;
};

/** Nobody was cut off or silent if the connection failed with an error that says why. */
const failedWithError: Objection = (history, { who, cause }, question) =>
  namedErrorsIn(history, question).find((fact) =>
    [...who, ...(cause?.hosts ?? [])].some((host) => host === fact.host || host === peerOf(fact)),
  );

/** What each cause claims about members, as the check that can refute it. */
const OBJECTIONS: readonly (readonly [kinds: RegExp, objection: Objection])[] = [
  [/^(?:stopped-from-outside|member-killed|rolling-restart-too-fast)$|-down|reboot/, startedAgain],
  [/^(?:member-stalled|network|one-way-block)$|isolated|partition/, failedWithError],
];

/** Drops an answer that a fact contradicts, so that the next rule is asked. */
export function checked(
  history: History,
  reason: Reason | null,
  question: Question,
): Reason | null {
  if (reason?.cause === undefined) return reason;
  const { kind } = reason.cause;
  const isRefuted = OBJECTIONS.some(
    ([kinds, objection]) => kinds.test(kind) && objection(history, reason, question) !== undefined,
  );
  return isRefuted ? null : reason;
}
