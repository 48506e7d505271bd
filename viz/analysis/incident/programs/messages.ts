/** Chooses the few messages of a trace that show how programs came to violate a property. A run has thousands. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { printable, type TraceNote, textOf } from "../../../../core/view/index.js";
import type { LoggedFact, Timeline } from "../../timeline/index.js";
import type { StoryStep } from "../problems/problem.js";
import { causesOf, noteText } from "./trace.js";

const MESSAGES_MAX = 14;
const TEXT_MAX = 100;
/** A value that is in more messages is no id. */
const MENTIONS_MAX = 8;
/** A later message is probably no reaction. */
const REACTION_MAX: Micros = 20 * SECOND;

/** Facts at which a fault has met the work of a program. */
const STRIKES = ["program.interrupted", "program.struck", "program.ended", "program.signalled"];

const formOf = ({ text }: TraceNote): string => text.replace(/[\w-]*\d[\w-]*/g, "").slice(0, 24);

/** What a host sent last before a strike, the reply to that, and the first message of the same form afterwards, which is a retry. */
function around(messages: readonly TraceNote[], { host, at }: LoggedFact): TraceNote[] {
  const last = messages.findLast((each) => each.host === host && each.at <= at);
  const later = messages.filter((each) => each.at > at && each.at - at < REACTION_MAX);
  const retry = last && later.find((each) => formOf(each) === formOf(last));
  return [last, retry ?? later.find((each) => each.host === host)].flatMap((request) =>
    request === undefined
      ? []
      : [
          request,
          ...messages
            .filter((each) => each.cause === request.id && each.peer === request.host)
            .slice(0, 1),
        ],
  );
}

/** The messages with the value of a claim as a word of its own. */
function mentions(messages: readonly TraceNote[], claim: LoggedFact): TraceNote[] {
  const value = textOf(claim.data, "value").replaceAll('"', "");
  // A small number is in many messages by chance.
  if (value.length < 3) return [];
  const word = new RegExp(`(?<!\\w)${RegExp.escape(value)}(?!\\w)`);
  const found = messages.filter(({ text }) => word.test(text));
  return found.length > MENTIONS_MAX ? [] : found;
}

/** The last message that reached the host of a claim, and the one that it answers. */
function behind(messages: readonly TraceNote[], { host, at }: LoggedFact): TraceNote[] {
  const last = messages.findLast(
    (each) => each.peer === host && (each.arrivedAt ?? Infinity) <= at,
  );
  return last === undefined ? [] : [...causesOf(messages, last, 1), last];
}

/** The last message of each form, latest first, so that a heartbeat leaves room for the others. */
function latest(messages: readonly TraceNote[]): TraceNote[] {
  const byForm = Map.groupBy(messages.toReversed(), (each) => `${each.host} ${formOf(each)}`);
  return [...byForm.values()].flatMap((same) => same.slice(0, 1));
}

/**
 * Adds messages to the steps of a story.
 *
 * @param steps - the last one ends the story, whatever its time
 * @param facts - the facts of the programs since the first fault that matters
 */
export function withMessages(
  { trace }: Pick<Timeline, "trace">,
  steps: readonly StoryStep[],
  claims: readonly LoggedFact[],
  facts: readonly LoggedFact[],
): readonly StoryStep[] {
  const end = steps.at(-1);
  const messages = trace.filter(({ kind, at }) => kind === "message" && at <= (end?.at ?? 0));
  if (end === undefined || messages.length === 0) return steps;
  const strikes = facts.filter(({ kind }) => STRIKES.includes(kind)).slice(-2);
  const telling = [
    ...claims.slice(-2).flatMap((claim) => behind(messages, claim)),
    ...strikes.flatMap((strike) => around(messages, strike)),
    ...claims.flatMap((claim) => mentions(messages, claim)),
  ];
  const filling = latest(messages).slice(0, Math.max(0, MESSAGES_MAX / 2 - telling.length));
  const added = [...new Set([...telling, ...filling])]
    .slice(0, MESSAGES_MAX)
    .sort((a, b) => a.id - b.id)
    .map((note): StoryStep => {
      const lost = note.arrivedAt === undefined ? " (it had not arrived)" : "";
      // A frame without a line is a function of a server that the user has not written.
      const frames = note.frames?.filter((frame) => /:\d+$/.test(frame)).slice(0, 1) ?? [];
      const text = printable(`${noteText({ ...note, frames }, TEXT_MAX)}${lost}`);
      return { ...end, at: note.at, host: note.host, text, role: "step" };
    });
  return [...[...steps.slice(0, -1), ...added].sort((a, b) => a.at - b.at), end];
}
