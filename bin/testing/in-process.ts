import { format } from "node:util";
import v8 from "node:v8";
import { vi } from "vitest";
import { runProgram } from "../commands/program.js";
import type { Ended } from "./program.js";

class Exited extends Error {}

const EVENTS = ["SIGINT", "SIGTERM", "SIGHUP", "uncaughtException", "unhandledRejection"];

/** A command that runs in the process of the test. */
export interface Running {
  /** Resolves when it has returned from its start or waits for signals. */
  readonly ready: Promise<void>;
  /** Sends a signal if it waits for any, and returns what it has printed in the end. */
  end(signal?: "SIGINT" | "SIGTERM"): Promise<Ended>;
}

/** Runs a command to its end without a process of its own, which is much cheaper. Only one can run at a time. */
export function inProcess(...words: readonly string[]): Promise<Ended> {
  return startInProcess(...words).end();
}

/** Starts a command as {@link inProcess} does. */
export function startInProcess(...words: readonly string[]): Running {
  const emitter: NodeJS.EventEmitter = process;
  const before = new Set(EVENTS.flatMap((event) => emitter.listeners(event)));
  const listeners = (event: string) => emitter.listeners(event).filter((each) => !before.has(each));
  const printed = { out: "", err: "" };
  const print = (to: "out" | "err", text: string): true => {
    printed[to] += text;
    return true;
  };
  let [hasReturned, hasExited] = [false, false];
  const spies = [
    // Commands tune the garbage collector of their process, which would slow down all later tests.
    vi.spyOn(v8, "setFlagsFromString").mockImplementation(() => {}),
    vi.spyOn(process.stdout, "write").mockImplementation((text) => print("out", String(text))),
    vi.spyOn(process.stderr, "write").mockImplementation((text) => print("err", String(text))),
    vi.spyOn(console, "log").mockImplementation((...all) => print("out", `${format(...all)}\n`)),
    vi.spyOn(console, "error").mockImplementation((...all) => print("err", `${format(...all)}\n`)),
    vi.spyOn(process, "exit").mockImplementation((code) => {
      process.exitCode = code ?? process.exitCode;
      hasExited = true;
      // A server exits from a callback, where nothing would catch it.
      if (hasReturned) return undefined as never;
      throw new Exited();
    }),
  ];
  const returned = runProgram(words)
    .catch((error: unknown) => {
      if (!(error instanceof Exited)) throw error;
    })
    .finally(() => {
      hasReturned = true;
    });
  const until = async (holds: () => boolean): Promise<void> => {
    while (!holds()) await new Promise((resolve) => setTimeout(resolve, 1));
  };
  const ready = until(() => hasReturned || listeners("SIGINT").length > 0);
  return {
    ready,
    async end(signal) {
      try {
        await ready;
        const handlers = signal === undefined || hasExited ? [] : listeners(signal);
        const isServing = hasReturned && handlers.length > 0;
        for (const handler of handlers) handler(signal);
        await returned;
        if (isServing) await until(() => hasExited);
        return { code: Number(process.exitCode ?? 0), ...printed };
      } finally {
        process.exitCode = undefined;
        for (const spy of spies) spy.mockRestore();
        for (const event of EVENTS) {
          for (const listener of listeners(event)) emitter.off(event, listener as () => void);
        }
      }
    },
  };
}
