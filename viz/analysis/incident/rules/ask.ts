import { listNames } from "../../../../core/view/index.js";
import type { Timeline } from "../../timeline/index.js";
import type { Asked, Question, Why } from "./question.js";
import { QUESTIONS } from "./questions.js";
import type { Reason } from "./reason.js";

/** Longest chain of questions. */
const DEPTH_MAX = 12;

/** Returns the answer of the first rule that has one. Without any, the reason says what is not known. */
export function explain(timeline: Timeline, question: Question): Reason {
  return answer(timeline, question, []) ?? notKnown(question);
}

/** @param open - the questions that led to this one, which must not be asked again */
function answer(timeline: Timeline, question: Question, open: readonly string[]): Reason | null {
  const { why, hosts, name, index } = question;
  const key = [why, hosts, name, index, question.from].join(" ");
  if (open.includes(key) || open.length === DEPTH_MAX) return null;
  const next = (other: Why, changes: Partial<Question> = {}): Question => {
    const from = changes.index === undefined ? question.from : timeline.store.at(changes.index);
    return { ...question, from, ...changes, why: other };
  };
  const asked: Asked = {
    ...question,
    host: hosts[0] ?? "",
    ask: (...words) => answer(timeline, next(...words), [...open, key]),
    explain: (...words) => asked.ask(...words) ?? notKnown(next(...words)),
  };
  for (const rule of QUESTIONS[why].rules) {
    const reason = rule(timeline, asked);
    if (reason !== null) return reason;
  }
  return null;
}

function notKnown({ why, hosts, name }: Question): Reason {
  const missing = QUESTIONS[why].missing?.(listNames(hosts) || "the hosts", name);
  return { who: [], text: "", facts: [], missing: missing === undefined ? [] : [missing] };
}
