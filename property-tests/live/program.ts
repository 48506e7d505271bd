import { type ChildProcess, spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { inject } from "vitest";
import { openLog } from "../../adapters/files/orlog/index.js";
import type { Rederived } from "../../adapters/live/index.js";
import { rederive } from "../../adapters/live/testing/rederive.js";
import type { LogRecord } from "../../core/kernel/index.js";
import { until } from "./until.js";

export { until };

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** A running `orrery` command. */
export class Orrery {
  readonly #child: ChildProcess;
  readonly #exit: Promise<number | null>;
  #output = "";
  #errorOutput = "";

  constructor(...words: readonly string[]) {
    this.#child = spawn(process.execPath, [inject("program"), ...words], {
      cwd: ROOT,
      stdio: ["ignore", "pipe", "pipe"],
    });
    this.#child.stdout?.on("data", (chunk: Buffer) => {
      this.#output += chunk.toString();
    });
    this.#child.stderr?.on("data", (chunk: Buffer) => {
      this.#errorOutput += chunk.toString();
    });
    this.#exit = new Promise((resolve) => this.#child.once("exit", resolve));
  }

  /** Standard output so far. */
  get output(): string {
    return this.#output;
  }

  /** Standard error so far. */
  get errorOutput(): string {
    return this.#errorOutput;
  }

  /** Waits until standard error holds the text. */
  async waitForMessage(text: string, seconds = 60): Promise<void> {
    await until(seconds, `"${text}"`, () => this.#errorOutput.includes(text)).catch(
      ({ message }) => {
        throw new Error(`${message} in the error output:\n${this.#errorOutput}`);
      },
    );
  }

  /** The exit code, null when a signal ended it. */
  exit(): Promise<number | null> {
    return this.#exit;
  }

  /** Sends a signal and waits until the command exits. */
  async end(signal: "SIGINT" | "SIGTERM" | "SIGKILL"): Promise<number | null> {
    this.#child.kill(signal);
    return this.#exit;
  }
}

/** Every record of a log, and how the log ends. */
export function readLog(path: string): { records: LogRecord[]; end: string | undefined } {
  const opened = openLog(path);
  if (!opened.ok) throw new Error(JSON.stringify(opened.diagnostics));
  const records = [...opened.value.records()];
  opened.value.close();
  return { records, end: opened.value.status?.kind };
}

/** Re-derives a recording from its stimuli. */
export function rederiveFile(path: string): Rederived {
  const opened = openLog(path);
  if (!opened.ok) throw new Error(JSON.stringify(opened.diagnostics));
  const result = rederive(opened.value.records());
  opened.value.close();
  return result;
}
