import { constants } from "node:os";
import { EXIT } from "./exit.js";

const SIGNALS = ["SIGINT", "SIGTERM"] as const;

/** `timeout` and npm pass a signal on, so one can arrive twice within this time. */
const ECHO_MS = 1_000;

/** Lets a command that gets SIGINT or SIGTERM report what it has so far. A second signal ends it at once. */
export class Interruption {
  readonly #abort = new AbortController();
  #first: { readonly code: number; readonly atMs: number } | null = null;

  constructor() {
    for (const name of SIGNALS) process.on(name, this.#receive);
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  /** Sets the exit code. An unfinished check has not passed, but what it has found counts. */
  finish(isViolated: boolean): void {
    process.exitCode = isViolated ? EXIT.violated : (this.#first?.code ?? EXIT.held);
    if (this.#first === null) for (const name of SIGNALS) process.off(name, this.#receive);
  }

  readonly #receive = (name: (typeof SIGNALS)[number]): void => {
    // As a shell reports a process that the signal has ended.
    this.#first ??= { code: 128 + constants.signals[name], atMs: Date.now() };
    if (Date.now() - this.#first.atMs > ECHO_MS) process.exit(this.#first.code);
    this.#abort.abort();
  };
}
