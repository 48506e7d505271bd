import { fileURLToPath } from "node:url";
import { readText } from "../../sim/scenario/index.js";

/** Returns the frames of the stack, from the call of a running method on. */
export function framesAbove(method: (...args: never[]) => unknown): string {
  const place = { stack: "" };
  Error.captureStackTrace(place, method);
  return place.stack.replace(/^.*\n/, "");
}

/** Characters before a call that are enough to see how its statement begins. */
const CONTEXT_MAX = 500;

/**
 * Whether the call in the first frame begins a statement, as in `web.always(…);`, so that nobody gets its result. Only the
 * source can tell that from a result which is kept for later; `assert.ok` reads it too. False if it cannot be read.
 */
export function discardsResult(frames: string): boolean {
  const [, file, line, column] = /^\s*at (?:[^(\n]* \()?(.+):(\d+):(\d+)/.exec(frames) ?? [];
  if (file === undefined) return false;
  const source = readText(file.startsWith("file:") ? fileURLToPath(file) : file);
  if (!source.ok) return false;
  const lines = source.value.split("\n", Number(line));
  const start = lines.pop()?.slice(0, Number(column) - 1);
  const before = [...lines, start].join("\n").replace(/(^|\s)\/\/.*|^\s*\/?\*.*/gm, "");
  return /([;{})]|\belse\s)\s*[\w$][\w$.]*\s*\.$/.test(before.slice(-CONTEXT_MAX));
}
