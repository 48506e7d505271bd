/** The rows of the table of system calls. The manual is written from them. */

import { E, type ErrorName } from "../abi/index.js";
import type { FixedAnswers } from "../trace/index.js";
import type { Result, Thread } from "./state.js";

type Serve = (thread: Thread, ...given: number[]) => Result;

export interface Call {
  /** `absent`: it fails as on a Linux without that feature, which programs expect. A call without a row gives a warning. */
  readonly support: "full" | "partial" | "absent";
  /** A letter for each argument: `i` is an int, and `l` a long or an address. The other bits of the registers are arbitrary. */
  readonly parameters: string;
  readonly serve: Serve;
  /** How it differs from Linux, and whether that is milder or harsher. */
  readonly note: string;
  /** Its errno or 0, if that is all that it does. The filter then answers without a stop. */
  readonly fixedErrno?: number;
}

/** By name. */
export type Calls = Readonly<Record<string, Call>>;

export const full = (parameters: string, serve: Serve): Call => ({
  support: "full",
  parameters,
  serve,
  note: "",
});

export const partial = (parameters: string, serve: Serve, note: string): Call => ({
  support: "partial",
  parameters,
  serve,
  note,
});

/** Calls that succeed and do nothing. */
export const ignored = (names: string, note: string): Calls =>
  Object.fromEntries(
    names.split(" ").map((name) => [name, { ...partial("", () => 0, note), fixedErrno: 0 }]),
  );

/** @param use - `routine` if every libc tries it, so that it can explain no failure */
export function absent(
  names: string,
  code: ErrorName,
  note: string,
  use: "routine" | "listed" = "listed",
): Calls {
  const rowOf = (name: string): Call => ({
    support: "absent",
    parameters: "",
    note: `${code}. ${note}`,
    ...(use === "routine" && { fixedErrno: E[code] }),
    serve({ kernel }) {
      if (use === "listed") kernel.lacks(name);
      return -E[code];
    },
  });
  return Object.fromEntries(names.split(" ").map((name) => [name, rowOf(name)]));
}

export const fixedAnswersOf = (calls: Calls): FixedAnswers =>
  Object.entries(calls).flatMap(([name, { fixedErrno }]) =>
    fixedErrno === undefined ? [] : [[name, fixedErrno] as const],
  );

/** Refuses the flags that a call does not know. */
export function checkFlags({ kernel }: Thread, call: string, flags: number, known: number): void {
  if (flags & ~known)
    kernel.refuse(`${call} with the flags 0x${((flags & ~known) >>> 0).toString(16)}`, "EINVAL");
}
