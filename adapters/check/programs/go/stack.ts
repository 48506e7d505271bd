import { posix } from "node:path";
import type { GoProgram } from "../../../../sim/go/index.js";

type Paths = Pick<GoProgram, "main" | "modules">;

/**
 * Names the first line of a Go stack that is the user's, as seen from the program's folder; or else the first of a dependency.
 * Returns "" if all are Go's own.
 */
export function placeIn(stack: string, { main, modules }: Paths): string {
  const lines = (stack.match(/(?<=^\t).+\.go:\d+/gm) ?? []).map((line) =>
    line.replace("_.go:", ".go:"),
  );
  const isDependency = (line: string): boolean => line.includes("@");
  const own = lines.find(
    (line) =>
      !isDependency(line) && [".", main, ...modules].some((root) => line.startsWith(`${root}/`)),
  );
  if (own === undefined) return lines.find(isDependency) ?? "";
  return own.startsWith("./") ? own.slice(2) : posix.relative(`/${main}`, `/${own}`);
}

/** The panic or fatal error in the last output of Go's runtime, with its line; null if there is none. */
export function crashIn(output: string, program: Paths): string | null {
  const message = /^(?:panic|fatal error): .*/m.exec(output);
  if (message === null) return null;
  const place = placeIn(output.slice(message.index), program);
  return place === "" ? message[0] : `${message[0]} (${place})`;
}
