import { posix } from "node:path";
import { counted } from "../../../core/view/index.js";
import type { GoProgram } from "../../../sim/go/index.js";
import { type Site, tellingFrames } from "../runtime/index.js";

type Paths = Pick<GoProgram, "main" | "modules">;

/**
 * The lines of a Go stack that are not Go's own. Those of the user are seen from the program's folder. The place is the first of
 * these, or else the first of a dependency.
 */
export function siteIn(stack: string, { main, modules }: Paths): Site {
  const isDependency = (line: string): boolean => line.includes("@");
  const lines = (stack.match(/(?<=^\t).+\.go:\d+/gm) ?? [])
    .map((line) => line.replace(/_(?=(?:_test)?\.go:)/, ""))
    .filter(
      (line) =>
        isDependency(line) || [".", main, ...modules].some((root) => line.startsWith(`${root}/`)),
    );
  const nameOf = (line: string): string => {
    if (isDependency(line))
      return line
        .replace(/(?:\/v\d+)?@[^/]+/, "")
        .split("/")
        .slice(-2)
        .join("/");
    return line.startsWith("./") ? line.slice(2) : posix.relative(`/${main}`, `/${line}`);
  };
  const own = lines.find((line) => !isDependency(line));
  // x/sys only passes calls on, as package syscall does.
  const callers = lines.filter((line) => !line.startsWith("golang.org/x/sys@"));
  return {
    place: own === undefined ? (callers[0] ?? "") : nameOf(own),
    frames: callers.map(nameOf),
  };
}

const WAITS_MAX = 5;

/** A goroutine that waits for a lock is more likely stuck than one that waits for work. */
const SUSPICIOUS = [/Mutex|semacquire/, /chan send|nil chan|WaitGroup/, /Cond|chan receive/, /^/];

/** Groups the goroutines of `runtime.Stack` that wait at the same lines. */
export function waitsIn(dump: string, program: Paths): string[] {
  const counts = new Map<string, number>();
  for (const goroutine of dump.split("\n\n")) {
    const reason = /^goroutine \d+ \[([^,\]]+)/.exec(goroutine)?.[1];
    const frames = tellingFrames(siteIn(goroutine.replace(/^created by .*/ms, ""), program));
    const text = `in ${reason} at ${frames.join(" < ")}`;
    if (frames.length > 0) counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  const rank = (text: string): number => SUSPICIOUS.findIndex((pattern) => pattern.test(text));
  return [...counts]
    .sort(([one], [other]) => rank(one) - rank(other))
    .slice(0, WAITS_MAX)
    .map(([text, count]) => `${counted(count, "goroutine")} ${text}`);
}

/** The panic or fatal error in the last output of Go's runtime, with its line; null if there is none. */
export function crashIn(output: string, program: Paths): string | null {
  const message = /^(?:panic|fatal error): .*/m.exec(output);
  if (message === null) return null;
  const { place } = siteIn(output.slice(message.index), program);
  return place === "" ? message[0] : `${message[0]} (${place})`;
}
