import { baseName } from "../../text/words/index.js";
import type { DaemonKind } from "../context.js";
import { startProgram, USER_PROGRAM } from "../program-command.js";
import { DAEMONS } from "./table.js";

/** Executables that run the JavaScript file that follows. */
const LAUNCHERS: ReadonlySet<string> = new Set(["node", "nodejs", "env", "tsx"]);

/**
 * Returns the names of programs, given the paths of all their files. A name is the base name, with as many folders as it
 * takes to tell `v1/app.js` from `v2/app.js`.
 */
export function programNames(paths: readonly string[]): string[] {
  const tail = (path: string, count: number): string => path.split("/").slice(-count).join("/");
  return paths.map((path) => {
    const others = paths.filter((other) => other !== path);
    let count = 1;
    while (others.some((other) => tail(other, count) === tail(path, count))) count++;
    return tail(path, count);
  });
}

/** Returns the row of the table of daemons for users' programs, given the paths of their files. */
export function programKindOf(paths: readonly string[]): DaemonKind<unknown> {
  const names = programNames(paths);
  const longestFirst = names.toSorted((a, b) => b.length - a.length);
  const nameOf = (word: string): string | undefined =>
    longestFirst.find((name) => `/${word}`.endsWith(`/${name}`)) ??
    names.find((name) => baseName(name) === baseName(word));
  const indexIn = (argv: readonly string[]): number => {
    const index = argv.findIndex((word) => nameOf(word) !== undefined);
    return index === 0 || LAUNCHERS.has(baseName(argv[0] ?? "")) ? index : -1;
  };
  return {
    name: USER_PROGRAM,
    matches: (program, host, command) =>
      indexIn(command.argv) >= 0 &&
      // A Go package may be named like a daemon of the image, such as etcd.
      !(
        /^\/(usr|bin)\//.test(command.argv[0] ?? "") &&
        names.some((name) => baseName(name) === program) &&
        DAEMONS.kinds.some((kind) => kind.matches(program, host, command))
      ),
    start(step, daemon, argv) {
      const index = indexIn(argv);
      startProgram(step, daemon, {
        module: nameOf(argv[index] ?? "") ?? "",
        args: argv.slice(index + 1),
      });
    },
    // Only the program's code knows whether it handles a signal. If it doesn't, the world ends the process.
    signal({ out }, signal, { unit, pid }) {
      if (signal === "SIGKILL") return false;
      out.facts.push({ kind: "program.signalled", unit, pid, signal });
      return true;
    },
    stop() {},
  };
}
