/** Runs the program once for each message of its parent, without ending in between. See `reused.ts`. */
import { pathToFileURL } from "node:url";
import type { Answer, Request } from "./reused.js";

const [node = "", , program = ""] = process.argv;
const exit = process.exit.bind(process);
const usualConsole = console;

/** Unwinds a command that calls `process.exit`. */
const EXITED = Symbol("exited");

let warmWorker: typeof import("./warm-worker.js") | undefined;
let started = 0;
let printed = { out: "", err: "" };
let exitCode: number | null = null;

for (const [stream, name] of [
  [process.stdout, "out"],
  [process.stderr, "err"],
] as const) {
  stream.write = (chunk: string | Uint8Array, ...rest: readonly unknown[]): boolean => {
    if (exitCode === null) printed[name] += Buffer.from(chunk).toString();
    const written = rest.at(-1);
    if (typeof written === "function") process.nextTick(written);
    return true;
  };
}

process.exit = (code): never => {
  exitCode ??= Number(code ?? process.exitCode ?? 0);
  // Fires only if the command has left something running, which a real exit would have ended.
  const run = started;
  setTimeout(() => run === started && answer(false), 100).unref();
  throw EXITED;
};

function answer(isReusable: boolean): void {
  started++;
  const code = exitCode ?? Number(process.exitCode ?? 0);
  const message: Answer = { ended: { code, ...printed }, isReusable };
  process.channel?.ref();
  process.send?.(message, () => isReusable || exit(0));
}

function crashed(error: unknown): void {
  if (error === EXITED) return;
  console.error(error);
  exitCode ??= 1;
  answer(false);
}

process.on("uncaughtException", crashed);
process.on("disconnect", () => exit(0));
process.on("message", async ({ args, cwd, env, isWarm }: Request) => {
  if (isWarm) warmWorker ??= await import("./warm-worker.js");
  warmWorker?.keepWarm(isWarm);
  printed = { out: "", err: "" };
  exitCode = null;
  process.exitCode = undefined;
  process.argv = [node, program, ...args];
  process.env = env;
  globalThis.console = usualConsole;
  process.chdir(cwd);
  for (const stream of [process.stdout, process.stderr]) stream.removeAllListeners("error");
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.removeAllListeners(signal);
  // The command has ended when nothing is left to do.
  process.channel?.unref();
  process.once("beforeExit", () => answer(true));
  // With another query, Node evaluates this file again, but not those that it imports.
  import(`${pathToFileURL(program)}?${started}`).catch(crashed);
});
