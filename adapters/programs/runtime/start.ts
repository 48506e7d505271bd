import { Modules } from "./modules.js";
import { say } from "./output.js";
import type { SimulatedProcess } from "./process.js";
import { turn } from "./turn.js";

/** Servers export their app, handler or class for their tests, and Node calls none of these. */
function isMain(exported: unknown): boolean {
  if (typeof exported !== "function" || "listen" in exported) return false;
  if (/^class\b/.test(Function.prototype.toString.call(exported))) return false;
  return exported.length <= 1 || exported.name === "main";
}

/** The default export of a module, also if it was compiled to CommonJS; or else the export `main`. */
function mainOf(exports: object): unknown {
  const { default: first, main } = exports as Record<string, unknown>;
  const inner = Object(first) as Record<string, unknown>;
  return [first, inner.default, main, inner.main].find(isMain);
}

/** Loads the program of a process, and schedules its first turn: its modules run, and then `main` if it has one. */
export async function start(process: SimulatedProcess): Promise<void> {
  const module = await new Modules(process.path, process).link();
  process.enter(() => {
    module
      .evaluate()
      .then(() => {
        const main = mainOf(module.namespace);
        if (typeof main !== "function") return;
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
