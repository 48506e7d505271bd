import { play, type Script, scriptText } from "./raft-play.js";

/** A script for which the library and the machine give different output. */
export interface Difference {
  readonly script: Script;
  /** Outputs of the library, one per directive up to a panic. */
  readonly expected: readonly string[];
  readonly actual: readonly string[];
  /** Index of the first directive that differs, from 0. */
  readonly at: number;
}

/** Index of the first difference between two lists of outputs, byte for byte; null if they are equal. */
export function firstDifference(
  expected: readonly string[],
  actual: readonly string[],
): number | null {
  const length = Math.max(expected.length, actual.length);
  for (let at = 0; at < length; at++) if (expected[at] !== actual[at]) return at;
  return null;
}

/** Gets the library's outputs for one script. */
export type Ask = (script: Script) => Promise<readonly string[]>;

/**
 * Removes directives while the rest still differs: first half of them at once, then fewer, down to two
 * (a tick and the directive that sets its timeout) and one.
 */
export async function shrink(
  difference: Difference,
  ask: Ask,
  traced = false,
): Promise<Difference> {
  let best = cut(difference);
  for (let size = Math.ceil(best.script.length / 2); size >= 1;) {
    let smaller: Difference | null = null;
    for (let from = best.script.length - size; from >= 0 && smaller === null; from--) {
      smaller = await judge(
        [...best.script.slice(0, from), ...best.script.slice(from + size)],
        ask,
        traced,
      );
    }
    if (smaller === null) size = Math.floor(size / 2);
    else best = cut(smaller);
  }
  return best;
}

/** Removes the directives after the difference, which cannot affect it. */
function cut({ script, expected, actual, at }: Difference): Difference {
  const end = at + 1;
  return {
    script: script.slice(0, end),
    expected: expected.slice(0, end),
    actual: actual.slice(0, end),
    at,
  };
}

/** The difference in a script. Null if the outputs are equal, or if the expected output is undefined. */
async function judge(script: Script, ask: Ask, traced: boolean): Promise<Difference | null> {
  const { outputs: actual, sound } = play(script, traced);
  if (!sound) return null;
  const expected = await ask(script);
  const at = firstDifference(expected, actual);
  if (at === null || expected[at] === "refused") return null;
  return { script, expected, actual, at };
}

/** Formats the script up to the difference with the library's outputs, followed by our output. */
export function describeDifference({ script, expected, actual, at }: Difference): string {
  const answer = (outputs: readonly string[]) =>
    outputs[at] ?? "(no output, because the script ended earlier)";
  return [
    scriptText(script.slice(0, at), expected),
    script[at] ?? "",
    "--- expected",
    answer(expected),
    "--- actual",
    answer(actual),
    "---",
  ].join("\n");
}
