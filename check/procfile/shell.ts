import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { foldersAbove } from "./folders.js";
import { LineError } from "./words.js";

/** Words and brackets that dash lacks or reads differently. Heroku gives its lines to bash. */
const OF_BASH = /(?:^|[;&|])\s*source\s|\[\[|&>|<\(|<<<|pipefail|\/dev\/tcp\//;

/** The call of a real shell for a command. @throws LineError if that could not run it */
export function shellFor(
  text: string,
  args: readonly string[],
  directory: string,
): { readonly file: string; readonly args: readonly string[] } {
  if (/(?:^|[\s;&|(])go\s+(?:run|build)\s/.test(text.replace(/"[^"]*"|'[^']*'/g, "")))
    throw new LineError(
      "Go's compiler in a command that needs a shell",
      "a built program, because each start would compile it again",
      "Build it first and write its path, or use no other syntax than && and ;.",
    );
  const file = OF_BASH.test(text) ? "/bin/bash" : "/bin/sh";
  // With -n, a shell executes nothing.
  const { status, stderr } = spawnSync(file, ["-nc", text], { encoding: "utf8" });
  if (status !== 0)
    throw new LineError(
      stderr ? `a syntax error (${stderr.split("\n", 1)})` : `no ${file}`,
      "a command that a shell can run",
      "Correct it.",
    );
  const tools = foldersAbove(directory)
    .map((folder) => join(folder, "node_modules/.bin"))
    .filter((folder) => existsSync(folder))
    .map((folder) => `$PWD/${relative(directory, folder)}:`);
  const script = (tools.length > 0 ? `PATH="${tools.join("")}$PATH"; ` : "") + text.trim();
  return { file, args: args.length > 0 ? ["-c", `${script} "$@"`, "sh", ...args] : ["-c", script] };
}
