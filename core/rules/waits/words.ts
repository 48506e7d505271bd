import type { Micros } from "../../kernel/index.js";
import { capitalised, ofOne, type Predicate } from "../../text/words/index.js";
import { type Rule, WAITS, type Wait } from "./table.js";

function textOf<Name extends Rule>(
  wait: Wait<Name>,
  form: "why" | "does" | "next",
): Predicate | undefined {
  const text = WAITS[wait.rule][form];
  return typeof text === "function" ? text(wait) : text;
}

/** The clause after "because": `the rollout is paused`. */
export const waitCause = (wait: Wait): string => ofOne(waitClause(wait));

/** `waitCause` about one host or several. */
export function waitClause(wait: Wait): Predicate {
  return textOf(wait, "why") ?? `it ${ofOne(textOf(wait, "does") ?? "waits")}`;
}

/** A sentence about the host, without its name and a full stop: `Waits for the quorum`. */
export function waitSentence(wait: Wait): string {
  return capitalised(ofOne(textOf(wait, "does") ?? `waits, because ${waitCause(wait)}`));
}

/**
 * When the wait may end and what would end it, in whole sentences; "" if neither is known.
 *
 * @param time - formats a time as the reader knows it
 */
export function waitAdvice(wait: Wait, time: (at: Micros) => string): string {
  const when = wait.until == null ? "" : `It may be allowed from ${time(wait.until)} on.`;
  return `${when} ${ofOne(textOf(wait, "next") ?? "")}`.trim();
}

/** What other hosts have used up, if the rule is a limit. */
export const limitOf = ({ rule }: Wait): "period" | "places" | undefined => WAITS[rule].limit;

/** Whether a logged denial is obsolete while a rollout is running, or after the start of a later one. */
export const isLiftedBy = ({ rule }: Wait, event: "running" | "start"): boolean =>
  WAITS[rule].liftedBy === event;
