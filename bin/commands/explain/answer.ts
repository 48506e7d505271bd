import { type DataFlags, printData } from "../../terminal/data.js";
import type { Moment } from "./moment.js";

/** How an answer of `orrery explain` is printed. */
export interface AnswerFlags extends DataFlags {
  /** Says that the log ends early; absent if it is whole. */
  readonly cutShort?: string;
  /** Present if real logs are asked about a time. */
  readonly moment?: Moment;
}

/** Prints an answer that is one object. Its first field says if the log is cut short. */
export function printAnswer(answer: object, flags: AnswerFlags): void {
  const { cutShort, moment } = flags;
  printData(
    { ...(cutShort !== undefined && { cutShort }), ...answer, ...(moment && { moment }) },
    flags,
  );
}

/** Prints a list of problems. If the log is cut short, that is the first, so an empty list always means that all is well. */
export function printProblems(problems: readonly object[], end: number, flags: AnswerFlags): void {
  const { cutShort: answer } = flags;
  const explanation = {
    host: "",
    state: "unknown",
    cause: "",
    next: "",
    isStuck: false,
    moments: [],
  };
  const cut = {
    answer,
    ...explanation,
    kind: "cut-short",
    names: [],
    from: end,
    to: null,
    steps: [],
    rootCause: { kind: "unknown", hosts: [], evidence: [] },
  };
  printData(answer === undefined ? problems : [cut, ...problems], flags);
}
