import type { Predicate } from "../../../../../core/view/index.js";
import type { LoggedFact, Timeline } from "../../../timeline/index.js";
import { candidatesOf } from "../../rules/causes.js";
import type { Asked, Rule } from "../../rules/question.js";
import type { Reason } from "../../rules/reason.js";
import { rootCause } from "../../rules/root-cause.js";
import { isImported } from "../imported.js";
import { History } from "../member-history.js";
import { checked } from "./claims.js";

/** A rule that reads what members report. A run has better evidence, which is its faults. */
export type MemberRule = (history: History, question: Asked) => Reason | null;

export const rulesOf = (...rules: readonly MemberRule[]): Rule[] =>
  rules.map((rule) => (timeline: Timeline, question) => {
    if (!isImported(timeline)) return null;
    const history = History.of(timeline);
    return checked(history, rule(history, question), question);
  });

/** Says what some members did, which is a root cause of this kind. It is inferred, or one of the candidates of a class. */
export function blame(
  history: History,
  kind: string,
  who: readonly string[],
  text: Predicate,
  ...shown: readonly (LoggedFact | undefined)[]
): Reason {
  const facts = shown.filter((fact) => fact !== undefined);
  const oneOf = candidatesOf(kind);
  const cause = { ...rootCause(kind, history.hostsAmong(who), ...facts), ...(oneOf && { oneOf }) };
  return { who, text, facts, cause };
}

/** Like `blame`, for a cause that the lines state themselves. */
export const seen: typeof blame = (...parts) => {
  const reason = blame(...parts);
  return { ...reason, cause: reason.cause && { ...reason.cause, basis: "seen" } };
};

/** The first fact for each key. */
export function firstOfEach(
  facts: readonly LoggedFact[],
  keyOf: (fact: LoggedFact) => string,
): LoggedFact[] {
  const firsts = new Map<string, LoggedFact>();
  for (const fact of facts) if (!firsts.has(keyOf(fact))) firsts.set(keyOf(fact), fact);
  return [...firsts.values()];
}

/** Where to look for what a host's log would say. */
export const logOf = (history: History, host: string): string =>
  history.logOf(host) === null
    ? `the log of ${host}, which is missing`
    : `the whole journal of ${host}`;
