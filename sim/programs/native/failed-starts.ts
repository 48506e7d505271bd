import { type LogRecord, type Micros, SECOND } from "../../../core/kernel/index.js";
import { fieldsOf, textOf } from "../../../core/view/index.js";
import { LastWords } from "../../runs/index.js";
import { hasTrials } from "../../scenario/index.js";
import { type Ending, print, type SimulatedProcess } from "../runtime/index.js";

/** After so many starts that have failed alike, later starts repeat that failure instead of executing the program. */
const EQUAL_FAILURES_MIN = 3;
/** A program may be waiting for a time, so it still gets every so many starts. */
const TRIED_EVERY = 15;
const START_MAX: Micros = 5 * SECOND;

/** How a start has failed. */
export interface Failure {
  readonly ending: Ending;
  readonly took: Micros;
  readonly words: LastWords;
}

/** Ends a process that is not executed. @param failures - how many starts have failed so before it */
export function failAgain(
  process: SimulatedProcess,
  { ending, took, words }: Failure,
  failures: number,
): void {
  process.enter(() => {
    process.note("program.repeated", { failures });
    for (const line of [...words.before, words.last].filter(Boolean))
      print(process, "err", `${line}\n`);
    process.end(ending);
  }, process.run.at + took);
}

/**
 * Spares a run the dozens of starts of a line that cannot start, each of which can cost seconds. That only applies if all its starts
 * have failed alike, with no fault and no peer that could explain it.
 */
export class FailedStarts {
  #words = new LastWords();
  #failure: { readonly key: string; readonly ending: Ending; readonly took: Micros } | null = null;
  #process: SimulatedProcess | null = null;
  #count = 0;
  #isExcused = false;

  /** The line has met a peer, so its next start may go differently. */
  excuse(): void {
    this.#isExcused = true;
  }

  /** Takes a fact of its host. */
  fact({ kind, data }: LogRecord): void {
    const [process, fields] = [this.#process, fieldsOf(data)];
    if (process === null || this.#isExcused) return;
    if (kind === "program.printed") this.#words.add(textOf(fields, "text"));
    if (kind !== "program.ended") return;
    const { run, uptime: took } = process;
    const ending: Ending =
      fields.reason === "exit"
        ? { reason: "exit", code: Number(fields.code) }
        : { reason: "signal", signal: textOf(fields, "signal") };
    const key = JSON.stringify([ending, this.#words.last.replace(/\d+/g, "")]);
    const { plan, scenario } = run.simulation;
    // The kills of trials are in no plan.
    const isStruck = hasTrials(scenario) && fields.signal === "SIGKILL";
    const isCalm =
      !isStruck &&
      (this.#count >= EQUAL_FAILURES_MIN || plan.faults.every(({ at }) => at > run.at));
    if (!isCalm || fields.code === 0 || took > START_MAX || key !== (this.#failure?.key ?? key))
      this.excuse();
    this.#failure = { key, ending, took };
    this.#count++;
  }

  /** Lets a process fail as those before it have, if that is due. Returns whether it is. */
  repeatFor(process: SimulatedProcess): boolean {
    const [failure, words] = [this.#failure, this.#words];
    if (`${(this.#process ?? process).argv}` !== `${process.argv}`) this.excuse();
    this.#process = process;
    this.#words = new LastWords();
    if (
      failure === null ||
      this.#isExcused ||
      this.#count < EQUAL_FAILURES_MIN ||
      this.#count % TRIED_EVERY === 0
    )
      return false;
    failAgain(process, { ...failure, words }, this.#count);
    return true;
  }
}
