/** Says where goroutines wait, from the text of `runtime.Stack` or of the overlay's `OrreryStacks`. */
import { counted } from "../../../core/view/index.js";
import { tellingFrames } from "../runtime/index.js";
import { type Paths, siteIn } from "./stack.js";

export interface Wait {
  /** Such as `in chan send at a.go:3, started at a.go:2`. */
  readonly text: string;
  /** The number of the test that has started it; 0 for none. */
  readonly test: number;
  /** Nothing can wake it. */
  readonly isStuck: boolean;
  readonly isForLock: boolean;
}

const WAITS_MAX = 5;

/** A goroutine that waits for a lock is more likely stuck than one that waits for work. */
const SUSPICIOUS = [/Mutex|semacquire/, /chan send|nil chan|WaitGroup/, /Cond|chan receive/, /^/];

/** The goroutines that have a line outside of Go's own packages. */
export function waitsIn(dump: string, program: Paths): Wait[] {
  const placeOf = (part = ""): string => tellingFrames(siteIn(part, program)).join(" < ");
  const notes = new Map(
    [...dump.matchAll(/^notes (\d+) (\d+) (\d) ?(\d*)((?:\n\t.*)*)/gm)].map(([, id, ...rest]) => [
      id,
      rest,
    ]),
  );
  return dump.split("\n\n").flatMap((goroutine) => {
    const [, id, state = ""] = /^goroutine (\d+) \[([^,\]]+)/.exec(goroutine) ?? [];
    const [stack, creation] = goroutine.split("\ncreated by ");
    const place = placeOf(stack);
    if (id === undefined || place === "") return [];
    const [test = 0, isQuiet, holder, taking] = notes.get(id) ?? [];
    const [start, taken] = [notes.has(id) ? placeOf(creation) : "", placeOf(taking)];
    const who =
      holder === id ? "it" : notes.has(holder) ? "another goroutine" : "a goroutine that has ended";
    const isForLock = state.includes("Mutex");
    return {
      text: `in ${state.replace(" (leaked)", "")} at ${place}${start && `, started at ${start}`}${taken && `; ${who} took that lock at ${taken}`}`,
      test: Number(test),
      // The collector takes a global lock or channel for reachable. A receiver there is usually an idle worker.
      isStuck:
        state.includes("(leaked)") ||
        (isQuiet === "1" && holder !== "1" && (isForLock || state === "chan send")),
      isForLock,
    };
  });
}

/** A line for each group that waits at the same place. */
export function waitLines(waits: readonly Wait[]): string[] {
  const counts = new Map<string, number>();
  for (const { text } of waits) counts.set(text, (counts.get(text) ?? 0) + 1);
  const rank = (text: string): number => SUSPICIOUS.findIndex((pattern) => pattern.test(text));
  const lines = [...counts]
    .sort(([one], [other]) => rank(one) - rank(other))
    .map(([text, count]) => `${counted(count, "goroutine")} ${text}`);
  return lines.length > WAITS_MAX
    ? [
        ...lines.slice(0, WAITS_MAX),
        `and others at ${counted(lines.length - WAITS_MAX, "more place")}`,
      ]
    : lines;
}
