/** The rows of the table of system calls. The manual is written from them. */

import { E, type ErrorName, hasCall } from "../abi/index.js";
import type { FixedAnswers } from "../trace/index.js";
import type { Result, Thread } from "./state.js";

/** What one argument of a call is, such as a descriptor or a path. `calls/kinds.ts` has the kinds. */
export interface Kind<Value> {
  /** How much of the register counts. The upper half of an `int` is arbitrary. */
  readonly width: "int" | "long";
  /** Turns the register into what the call works with. It fails the call if the argument is invalid. */
  take(register: number, thread: Thread, call: string): Value;
  /** The argument in a trace, as strace would print it. */
  show(register: number, thread: Thread): string;
}

type Kinds = readonly Kind<unknown>[];
type ValuesOf<Given extends Kinds> = {
  [Index in keyof Given]: Given[Index] extends Kind<infer Value> ? Value : never;
};
type Serve<Given extends Kinds> = (thread: Thread, ...values: ValuesOf<Given>) => Result;

export interface Call {
  /** `absent`: it fails as on a Linux without that feature, which programs expect. A call without a row gives a warning. */
  readonly support: "full" | "partial" | "absent";
  readonly parameters: Kinds;
  /** Gets a value for each parameter. `full` and `partial` have checked that their types fit. */
  serve(thread: Thread, ...values: readonly unknown[]): Result;
  /** How it differs from Linux, and whether that is milder or harsher. */
  readonly note: string;
  /** Its errno or 0, if that is all that it does. The filter then answers without a stop. */
  readonly fixedErrno?: number;
  /** Whether it returns at once, and the scheduler takes no notice of it. */
  readonly isUncounted?: true;
}

/** By name. */
export type Calls = Readonly<Record<string, Call>>;

export const partial = <const Given extends Kinds>(
  parameters: Given,
  serve: Serve<Given>,
  note: string,
): Call => ({ support: "partial", parameters, serve: serve as Call["serve"], note });

export const full = <const Given extends Kinds>(parameters: Given, serve: Serve<Given>): Call => ({
  ...partial(parameters, serve, ""),
  support: "full",
});

/**
 * No thread switches at these calls, and they do not count towards a rest. So a call that the filter once answered can be served
 * without a change of stored runs. None of them may wait.
 */
export const uncounted = (calls: Calls): Calls =>
  Object.fromEntries(
    Object.entries(calls).map(([name, call]) => [name, { ...call, isUncounted: true }]),
  );

/** Calls that succeed and do nothing. */
export const ignored = (names: string, note: string): Calls =>
  Object.fromEntries(
    names.split(" ").map((name) => [name, { ...partial([], () => 0, note), fixedErrno: 0 }]),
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
    parameters: [],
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
    fixedErrno === undefined || !hasCall(name) ? [] : [[name, fixedErrno] as const],
  );

/** Checks the arguments of a call from left to right, and serves it. */
export function dispatch(
  thread: Thread,
  name: string,
  { parameters, serve }: Call,
  registers: readonly number[],
): Result {
  return serve(
    thread,
    ...parameters.map((kind, i) => kind.take(registers[i] as number, thread, name)),
  );
}
