import { posix } from "node:path";

import type { GoProgram } from "../../go/index.js";
import type { Site } from "../runtime/index.js";

export type Paths = Pick<GoProgram, "main" | "modules">;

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

/** The panic or fatal error in the last output of Go's runtime, with its line; null if there is none. */
export function crashIn(output: string, program: Paths): string | null {
  const message = /^(?:panic|fatal error): .*/m.exec(output);
  if (message === null) return null;
  const { place } = siteIn(output.slice(message.index), program);
  return place === "" ? message[0] : `${message[0]} (${place})`;
}
