import { UNCALLED_EXPORT } from "../../../simulation/index.js";
import type { Part, SimulatedProcess } from "../../runtime/index.js";
import { say, turn, withSdkVariables } from "../../runtime/index.js";
import { Calls } from "./calls.js";
import { evaluate, Modules } from "./modules.js";

type Entry = (context: object) => unknown;

/** Servers export their app or class for their tests, and Node calls neither. */
function isPlainFunction(exported: unknown): exported is Entry {
  if (typeof exported !== "function" || "listen" in exported) return false;
  return !/^class\b/.test(Function.prototype.toString.call(exported));
}

/**
 * The default export of a module, also if it was compiled to CommonJS; or else the export `main`. A function with several
 * parameters is probably a request handler. That is a guess, so the process prints it.
 */
function mainOf(process: SimulatedProcess, exports: object): Entry | undefined {
  const { default: first, main } = exports as Record<string, unknown>;
  const inner = Object(first) as Record<string, unknown>;
  const functions = [first, inner.default, main, inner.main].filter(isPlainFunction);
  const entry = functions.find(
    (each) => each.length <= 1 || each.name === "main" || each === main || each === inner.main,
  );
  if (entry !== functions[0]) {
    process.note("program.printed", { stream: "err", text: UNCALLED_EXPORT });
  }
  return entry;
}

/** Loads the program of a process, and schedules its first turn: its modules run, and then `main` if it has one. */
async function start(process: SimulatedProcess): Promise<void> {
  process.env = withSdkVariables(process, process.env);
  const module = await new Modules(process.path, process).link();
  process.enter(() => {
    evaluate(module)
      .then(() => {
        const main = process.isOfProcfile ? undefined : mainOf(process, module.namespace);
        Calls.offer(process, module.namespace, main === undefined && !process.isOfProcfile);
        if (main === undefined) return;
        return main({
          name: process.host,
          hosts: [...process.endpoints],
          // A package that all processes share may call back in the turn of another one.
          say: (what: unknown, value?: unknown) => {
            if (turn.process !== null) say(process, what, value);
          },
        });
      })
      .catch((error) => process.fail(error, "uncaughtException"));
  });
}

export const node: Part = {
  engine: {
    runs: () => true,
    start: (process: SimulatedProcess) => process.run.hold(start(process)),
    isJavaScript: true,
    patience: 1,
  },
  begin: (run) => new Calls(run),
};
