import { listNames, shortened } from "../../../core/view/index.js";
import type { Story, StoryLine, StoryStep, ToldCause } from "./problems/problem.js";
import { repeatsText } from "./real/repeats.js";
import { testLine } from "./tested/index.js";

/** What follows the steps of a story, a line each: its cause with what that rests on, the next step, and what is not known. */
export function remarksOf({ rootCause, next, notKnown }: Story): string[] {
  return [
    ...(rootCause.basis === undefined ? [] : [`cause: ${causeText(rootCause)}`]),
    ...(rootCause.test === undefined ? [] : [testLine(rootCause.test)]),
    ...(next === "" ? [] : [`next: ${next}`]),
    ...notKnown.map((gap) => `not known: ${gap}`),
  ];
}

/** `disk-full on cp-1 (seen)` */
function causeText({ kind, hosts, basis, oneOf = [] }: ToldCause): string {
  const where = hosts.length === 0 ? "" : ` on ${listNames(hosts)}`;
  return `${kind}${where} (${basis === "one-of" ? `one of: ${oneOf.join(", ")}` : basis})`;
}

/** The words of a step. One that no line or record states says so. */
export const claimText = ({ text, basis }: StoryStep): string =>
  basis === "seen" ? text : `${text} (inferred)`;

/** Longest quote of a line that reports trouble. It may be all that there is to go by. */
const QUOTE_MAX = 400;

/** A complaint after its place and its count. */
export function lineText(quote: StoryLine, time: (at: number) => string): string {
  const { file, line, text, count, to, silent } = quote;
  const often = count === 1 ? "" : ` (${repeatsText(quote)}, until ${time(to)})`;
  const silence = silent === undefined ? "" : ` (${silent} then fell silent, until ${time(to)})`;
  return `${file}:${line}${silence || often}  ${shortened(text.replace(/\s+/g, " "), QUOTE_MAX)}`;
}
