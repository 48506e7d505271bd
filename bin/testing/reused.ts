/**
 * Runs commands one after the other in one process for each test file, because starting the program and compiling the
 * simulator take longer than most commands of tests.
 *
 * Use `program.ts` for a test that is about the process: its signals and pipes, or a module of a user that it loads twice.
 */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { afterAll, inject } from "vitest";
import { type Ended, ROOT } from "./program.js";

/** A command for `reused-main.ts`. */
export interface Request {
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** Whether a check with one worker keeps the programs' thread for the next command. */
  readonly isWarm: boolean;
}

/** Its result. A process that is not reusable ends itself. */
export interface Answer {
  readonly ended: Ended;
  readonly isReusable: boolean;
}

let child: ChildProcess | null = null;
let last: Promise<unknown> = Promise.resolve();

afterAll(async () => {
  if (child?.kill("SIGKILL")) await once(child, "exit");
});

/** Runs a command to its end. */
export function orrery(...args: readonly string[]): Promise<Ended> {
  return orreryIn(ROOT, ...args);
}

/** Runs a command to its end, in another folder. */
export function orreryIn(cwd: string, ...args: readonly string[]): Promise<Ended> {
  return enqueue({ args, cwd, isWarm: false });
}

/**
 * Also keeps the thread of the programs warm from check to check. That thread has no watchdog, and keeps its first environment. So
 * tests of hangs, signals and secrets need a new process, and so does one reproduction in each file, to show that no state is carried over.
 */
export function warmOrreryIn(cwd: string, ...args: readonly string[]): Promise<Ended> {
  return enqueue({ args, cwd, isWarm: true });
}

export const warmOrrery = (...args: readonly string[]): Promise<Ended> =>
  warmOrreryIn(ROOT, ...args);

function enqueue(request: Omit<Request, "env">): Promise<Ended> {
  const ended = last.then(() => ask({ ...request, env: { ...process.env, NO_COLOR: "1" } }));
  last = ended.catch(() => {});
  return ended;
}

function ask(request: Request): Promise<Ended> {
  child ??= fork(join(inject("built"), "dist/bin/reused-main.js"), [inject("program")], {
    env: request.env,
    execArgv: [],
    stdio: ["ignore", "ignore", "inherit", "ipc"],
  });
  const asked = child;
  return new Promise((resolve, reject) => {
    const died = () => {
      child = null;
      reject(new Error(`the process has died in: orrery ${request.args.join(" ")}`));
    };
    asked.once("disconnect", died);
    asked.once("message", ({ ended, isReusable }: Answer) => {
      asked.off("disconnect", died);
      if (!isReusable) child = null;
      resolve(ended);
    });
    asked.send(request);
  });
}
