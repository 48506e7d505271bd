/** Lets the body of `during()` call the exports of Node programs. */
import { inspect } from "node:util";
import type { LogRecord } from "../../../../core/kernel/index.js";
import { factFields } from "../../../../core/view/index.js";
import type { CallOutcome } from "../../../runs/index.js";
import type { TestAction } from "../../../scenario/index.js";
import type { Extension, ProgramRun, SimulatedProcess } from "../../runtime/index.js";
import { placeOf } from "../../runtime/index.js";

type Exports = { readonly default?: unknown };

interface Call extends Extract<TestAction, { kind: "call" }> {
  readonly step: number;
  /** The process in which it has begun. */
  begunIn: SimulatedProcess | null;
}

/** The functions that a module exports by name, also if it is CommonJS. */
function functionsOf(exports: Exports): Map<string, (...args: unknown[]) => unknown> {
  const { default: inner } = exports;
  const entries = Object.entries({ ...(typeof inner === "object" && inner), ...exports });
  return new Map(
    entries.filter(
      (entry): entry is [string, () => unknown] =>
        entry[0] !== "default" && typeof entry[1] === "function",
    ),
  );
}

const byRun = new WeakMap<ProgramRun, Calls>();

/** The calls of one run. A call waits until its host has a process whose modules have run. */
export class Calls implements Extension {
  readonly #run: ProgramRun;
  readonly #open = new Set<Call>();
  readonly #loaded = new Map<SimulatedProcess, Exports>();

  constructor(run: ProgramRun) {
    this.#run = run;
    byRun.set(run, this);
  }

  /** Call it in the turn in which the modules of a process have run. @param isLibrary - whether it has no `main` */
  static offer(process: SimulatedProcess, exports: Exports, isLibrary: boolean): void {
    const calls = byRun.get(process.run);
    if (calls === undefined || process.run.simulation.script === null) return;
    // A module of functions only waits for the test.
    if (isLibrary && functionsOf(exports).size > 0) process.keepAlive();
    calls.#loaded.set(process, exports);
    for (const call of calls.#open) calls.#deliver(call, process, exports);
  }

  fact({ kind, data }: LogRecord): void {
    if (kind !== "test.acted") return;
    const { step } = factFields(kind, data);
    const does = this.#run.simulation.script?.steps[step]?.does;
    if (does?.kind !== "call") return;
    const call = { ...does, step, begunIn: null };
    this.#open.add(call);
    for (const [process, exports] of this.#loaded) this.#deliver(call, process, exports);
  }

  ended(process: SimulatedProcess): void {
    this.#loaded.delete(process);
    for (const call of this.#open) if (call.begunIn === process) this.#answer(call, "lost", "");
  }

  #deliver(call: Call, process: SimulatedProcess, exports: Exports): void {
    if (process.node !== call.host) return;
    const release = process.keepAlive();
    process.enter(() => {
      // Another process of the host may have come first.
      if (call.begunIn === null) void this.#perform(call, process, exports).then(release);
      else release();
    });
  }

  async #perform(call: Call, process: SimulatedProcess, exports: Exports): Promise<void> {
    call.begunIn = process;
    this.#run.communicated(process);
    const functions = functionsOf(exports);
    const called = functions.get(call.name);
    if (called === undefined)
      return this.#answer(call, "missing", [...functions.keys()].join(", "));
    try {
      const value = JSON.stringify(await called(...JSON.parse(call.args))) ?? "";
      // The code of a process that was killed at a call runs on until the end of its turn.
      if (process.isAlive) this.#answer(call, "returned", value);
    } catch (error) {
      if (!process.isAlive) return;
      const text = error instanceof Error ? `${error.name}: ${error.message}` : inspect(error);
      const place = placeOf(error, process.path);
      this.#answer(call, "threw", place === "" ? text : `${text} (${place})`);
    }
  }

  #answer(call: Call, outcome: CallOutcome, value: string): void {
    const { step, name, host } = call;
    this.#open.delete(call);
    const run = this.#run;
    run.record(run.simulation.name(host), "test.answered", { step, name, outcome, value });
  }
}
