import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";

/** The version of the installed etcdctl, Debian's or another. Null if it is not installed. */
export function etcdctlVersion(): string | null {
  try {
    const text = execFileSync("etcdctl", ["version"], {
      env: { ...process.env, ETCDCTL_API: "3" },
      encoding: "utf8",
      timeout: 10_000,
    });
    return /etcdctl version: (\S+)/.exec(text)?.[1] ?? null;
  } catch {
    return null;
  }
}

/** A cluster that etcdctl is run against: members in the order of their names. */
export interface Target {
  readonly endpoints: readonly Endpoint[];
}

interface Endpoint {
  readonly name: string;
  /** `host:port` for clients, and for peers. */
  readonly address: string;
  readonly peer: string;
}

/** One call of etcdctl in a script. */
export interface Step {
  /**
   * Its arguments. `$1` to `$9` are values saved by `keep`; `@n-2` and `%n-2` are the client and peer
   * address of a member.
   */
  readonly run: string;
  readonly api?: 2 | 3;
  /** Members to connect to. Default: the first. */
  readonly at?: readonly string[];
  readonly stdin?: string;
  /** Runs in the background during the next steps, until it has printed this many lines. Then it is interrupted. */
  readonly lines?: number;
  /** Saves the first group of the first match for later steps. */
  readonly keep?: RegExp;
}

/** The output and exit code of a step. */
export interface Outcome {
  readonly run: string;
  readonly code: number | null;
  readonly output: string;
}

/** Time limit for one call of etcdctl, in ms. */
const TIMEOUT_MS = 600_000;

/** Runs the steps of a script one after the other, and background steps in parallel. */
export async function runScript(target: Target, steps: readonly Step[]): Promise<Outcome[]> {
  const kept: string[] = [];
  const beside: { readonly at: number; readonly running: Running; readonly lines: number }[] = [];
  const outcomes: Outcome[] = [];
  for (const step of steps) {
    const words = splitWords(step.run).map((word) => filled(word, kept, target));
    const running = new Running(target, step, words);
    outcomes.push({ run: step.run, code: null, output: "" });
    if (step.lines === undefined) {
      const done = await running.end();
      outcomes[outcomes.length - 1] = { run: step.run, ...done };
      if (step.keep !== undefined) kept.push(step.keep.exec(done.output)?.[1] ?? "");
    } else {
      beside.push({ at: outcomes.length - 1, running, lines: step.lines });
      await running.settles();
      if (step.keep !== undefined) kept.push(step.keep.exec(running.output)?.[1] ?? "");
    }
  }
  for (const { at, running, lines } of beside) {
    await running.waitForLines(lines);
    const { output } = await running.interrupt();
    // Its message about the interruption and its exit code differ between runs.
    const printed = output.split("\n").slice(0, lines).join("\n");
    outcomes[at] = { run: outcomes[at]?.run ?? "", code: null, output: printed };
  }
  return outcomes;
}

/** One process of etcdctl. */
class Running {
  readonly #child: ChildProcess;
  readonly #exit: Promise<number | null>;
  output = "";

  constructor(target: Target, step: Step, words: readonly string[]) {
    const at = step.at ?? [target.endpoints[0]?.name ?? ""];
    const endpoints = at.map((name) => addressOf(target, name));
    const flags =
      step.api === 2
        ? ["--endpoints", endpoints.map((address) => `http://${address}`).join(",")]
        : ["--endpoints", endpoints.join(",")];
    // One pipe keeps the order of its output and its errors. Two would be read in either order on a busy machine.
    this.#child = spawn("sh", ["-c", 'exec etcdctl "$@" 2>&1', "sh", ...flags, ...words], {
      env: { ...process.env, ETCDCTL_API: String(step.api ?? 3) },
      stdio: ["pipe", "pipe", "inherit"],
    });
    this.#child.stdout?.on("data", (chunk: Buffer) => {
      this.output += chunk.toString("latin1");
    });
    // It may exit without reading its input.
    this.#child.stdin?.on("error", () => {});
    if (step.lines === undefined || step.stdin !== undefined) {
      this.#child.stdin?.end(step.stdin ?? "");
    }
    this.#exit = new Promise((resolve) => this.#child.once("close", resolve));
  }

  async end(): Promise<{ readonly code: number | null; readonly output: string }> {
    const timer = setTimeout(() => this.#child.kill("SIGKILL"), TIMEOUT_MS);
    const code = await this.#exit;
    clearTimeout(timer);
    return { code, output: this.output };
  }

  /** Waits until it has printed this many lines. */
  async waitForLines(lines: number): Promise<void> {
    for (let waited = 0; waited < TIMEOUT_MS; waited += 20) {
      if (this.output.split("\n").length > lines || this.#child.exitCode !== null) return;
      await sleep(20);
    }
  }

  /** Waits until the request has reached the server, because a watch that begins late would miss the next changes. */
  async settles(): Promise<void> {
    await sleep(1_500);
  }

  interrupt(): Promise<{ readonly code: number | null; readonly output: string }> {
    this.#child.kill("SIGINT");
    return this.end();
  }
}

function addressOf(target: Target, name: string): string {
  return target.endpoints.find((one) => one.name === name)?.address ?? name;
}

function peerOf(target: Target, name: string): string {
  return target.endpoints.find((one) => one.name === name)?.peer ?? name;
}

function filled(word: string, kept: readonly string[], target: Target): string {
  return word
    .replace(/\$(\d)/g, (_, n: string) => kept[Number(n) - 1] ?? "")
    .replace(/@([a-z]+-\d)/g, (_, name: string) => addressOf(target, name))
    .replace(/%([a-z]+-\d)/g, (_, name: string) => peerOf(target, name));
}

/** Splits at spaces, except within single quotes. */
function splitWords(text: string): string[] {
  return [...text.matchAll(/'([^']*)'|(\S+)/g)].map((match) => match[1] ?? match[2] ?? "");
}
