import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import type { Tested, TestedTest } from "../counts/tested.js";
import type { Broken } from "../properties/broken.js";
import type { RunJudge } from "./run-judge.js";

/** The data of the fact `program.tested`. `finished` follows the last test. */
export interface TestEvent {
  readonly test: string;
  readonly outcome:
    | "began"
    | "passed"
    | "skipped"
    | "failed"
    | "unsimulated"
    | "leaked"
    | "finished";
  /** Go's output for a failure, why the test is not simulated, or what it has left behind. */
  readonly detail: string;
}

/** Judges a run of a Go package's own tests. */
export class GoTests implements RunJudge {
  isDone = false;
  /** The latest event of each test; with `-test.count`, its first failure. */
  readonly #results = new Map<string, TestEvent>();
  readonly #leaks: string[] = [];

  record({ kind, data }: LogRecord): void {
    if (kind !== "program.tested") return;
    const event = data as TestEvent;
    if (event.outcome === "finished") this.isDone = true;
    else if (event.outcome === "leaked") this.#leaks.push(`${event.test} ${event.detail}`);
    else if (this.#results.get(event.test)?.outcome !== "failed") {
      this.#results.delete(event.test);
      this.#results.set(event.test, event);
    }
  }

  get tested(): Partial<Tested> {
    const tests = [...this.#results.values()].map(
      ({ test, outcome, detail }): TestedTest => ({
        name: test,
        passed: Number(outcome === "passed"),
        failed: Number(outcome === "failed"),
        ...(outcome === "unsimulated" && { unsimulated: detail }),
        ...(outcome === "began" && { unsimulated: "it did not end" }),
      }),
    );
    return { tests, ...(this.#leaks.length > 0 && { leaks: this.#leaks }) };
  }

  brokenAt(at: Micros, ends: boolean): Broken | null {
    const failed =
      this.isDone || ends
        ? [...this.#results.values()].find(({ outcome }) => outcome === "failed")
        : undefined;
    return failed === undefined
      ? null
      : { kind: "always", name: `${failed.test} passes`, detail: failed.detail, at };
  }
}
