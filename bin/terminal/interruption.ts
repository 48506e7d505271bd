import { constants } from "node:os";
import type { Verdict } from "../../core/kernel/index.js";
import { conclude, EXIT } from "./exit.js";

type StopSignal = "SIGINT" | "SIGTERM" | "SIGHUP";

/** `timeout` and npm pass a signal on, so one can arrive twice within this time. */
const ECHO_MS = 1_000;

/** As a shell reports a process that the signal has ended. */
const codeOf = (name: StopSignal): number => 128 + constants.signals[name];

/** Why standard output has failed, and the exit code of a command that stops for it. */
export const LOSS_CODES = {
  "closed-pipe": codeOf("SIGTERM"),
  "closed-terminal": codeOf("SIGHUP"),
  unwritable: EXIT.badInput,
};

export type OutputLoss = keyof typeof LOSS_CODES;

const listening = new Set<Interruption>();

/**
 * Lets a command stop in order when it gets a signal or loses its output. Only a second SIGINT or SIGTERM ends it at once,
 * because the other causes come in bunches: ^C also ends `tee`, and a closed terminal fails every write.
 */
export class Interruption {
  readonly #abort = new AbortController();
  readonly #outlivesTerminal: boolean;
  readonly #signals: readonly StopSignal[];
  #code: number | null = null;
  #askedAtMs: number | null = null;

  /** With `outlivesTerminal`, SIGHUP and any failure of the output also stop it in order. Work on real hosts needs that. */
  constructor({ outlivesTerminal = false } = {}) {
    this.#outlivesTerminal = outlivesTerminal;
    this.#signals = outlivesTerminal ? ["SIGINT", "SIGTERM", "SIGHUP"] : ["SIGINT", "SIGTERM"];
    for (const name of this.#signals) process.on(name, this.#receive);
    listening.add(this);
  }

  /** Asks the running command to stop. Returns whether it will end by itself. */
  static loseOutput(loss: OutputLoss): boolean {
    const able = [...listening].filter((each) => loss === "closed-pipe" || each.#outlivesTerminal);
    for (const each of able) each.#stop(LOSS_CODES[loss]);
    return able.length > 0;
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  /** Sets the exit code. An unfinished check has not passed, but what it has found counts. */
  finish(verdict: Verdict): void {
    if (this.#code !== null) process.exitCode = this.#code;
    conclude(verdict);
    if (this.#code === null) this.close();
  }

  /** Gives the signals their usual effect again. */
  close(): void {
    for (const name of this.#signals) process.off(name, this.#receive);
    listening.delete(this);
  }

  #stop(code: number): void {
    this.#code ??= code;
    this.#abort.abort();
  }

  readonly #receive = (name: StopSignal): void => {
    if (name !== "SIGHUP") {
      this.#askedAtMs ??= Date.now();
      if (Date.now() - this.#askedAtMs > ECHO_MS) process.exit(this.#code ?? codeOf(name));
    }
    this.#stop(codeOf(name));
  };
}
