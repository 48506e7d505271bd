import type { LogRecord } from "../../core/kernel/index.js";
import { fieldsOf, printable, textOf } from "../../core/view/index.js";
import { aftermathIn, auditOfFact, LastWords, ProgramCounter } from "../../sim/runs/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import { harmIn } from "../programs/index.js";
import { engineLines } from "./engines.js";
import { lacksOf, machineWarnings, refusalsOf } from "./untested.js";

/** What `run` says of its programs after the report, so that nobody has to search the log for why a server does not work. */
export class RunNotes {
  readonly #counter = new ProgramCounter(0);
  readonly #words = new Map<string, LastWords>();
  /** Of the hosts whose latest ended process has failed by itself. */
  readonly #failures = new Map<string, LastWords>();

  #harm: string | undefined;

  constructor(private readonly scenario: Scenario) {}

  record(record: LogRecord): void {
    this.#counter.record(record);
    const { kind, host, data } = record;
    if (kind === "program.started") this.#words.set(host, new LastWords());
    const words = this.#words.get(host);
    if (kind === "program.printed") words?.add(textOf(fieldsOf(data), "text"));
    if (kind === "program.audited") this.#harm = harmIn(aftermathIn(auditOfFact(data)));
    if (kind !== "program.ended") return;
    const { code = 0, signal = "SIGTERM" } = fieldsOf(data);
    if (words?.last && (code !== 0 || signal !== "SIGTERM")) this.#failures.set(host, words);
    else this.#failures.delete(host);
  }

  lines(hasFailed: boolean): string[] {
    const { counts } = this.#counter;
    const isTold = hasFailed && this.scenario.procfile !== undefined;
    const endings = (isTold ? [...this.#failures] : []).flatMap(([host, { before, last }]) => [
      `${host} last failed after it printed:`,
      ...[...before, last].map((line) => `  ${line}`),
    ]);
    const warnings = counts.flatMap((program) => [
      ...refusalsOf(program),
      ...(program.stoppedAddons ? [] : (program.fileAddons ?? [])).map(
        (addon) =>
          `the addon ${addon} could use your real files and servers; --native simulates them`,
      ),
    ]);
    if (this.#harm !== undefined && !hasFailed) warnings.unshift(this.#harm);
    return [
      ...engineLines(this.scenario),
      ...endings,
      ...(endings.length > 0 ? counts.flatMap(lacksOf) : []),
      ...[...warnings, ...machineWarnings(counts)].map((text) => `warning: ${text}`),
    ].map(printable);
  }
}
