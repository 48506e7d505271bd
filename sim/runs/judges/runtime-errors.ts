import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { typedFact } from "../../../core/view/index.js";
import { Excuses } from "../counts/excuses.js";
import type { Broken } from "../properties/broken.js";
import type { RunJudge } from "./run-judge.js";

/** How the panics of Go's runtime and of its packages sync and reflect begin. Only some say "runtime error". */
const RAISED = [
  "runtime(?: error)?: ",
  "assignment to entry in nil map",
  "interface conversion: ",
  "(?:close of|send on) (?:closed|nil) channel",
  "makechan: ",
  "hash of unhashable type",
  "value method .* called using nil ",
  "panic called with nil argument",
  "sync: .*WaitGroup",
  "(?:sync/atomic|reflect[\\w.]*): ",
].join("|");

export const NO_RUNTIME_ERROR = "no program has a runtime error";

export const GO_FATAL: RegExp = new RegExp(`^(?:fatal error: |panic: (?:${RAISED}))`);

/** net/http recovers from the panic of a handler, and prints this line and a stack. */
const RECOVERED = new RegExp(`http2?: panic serving \\S+ ((?:${RAISED}).*)`);

/** Fails a run at a deadlock, or at a panic that Go raises. Unlike a program's own `panic(err)`, neither asks for a restart. */
export class RuntimeErrors implements RunJudge {
  /** The program of each host and unit. */
  readonly #programs = new Map<string, string>();
  readonly #excuses = new Excuses();
  #first: { readonly record: LogRecord; readonly text: string } | null = null;
  /** What that host has printed since. */
  #stack = "";

  /** @param allowed - the programs that may have such errors */
  constructor(private readonly allowed: readonly string[]) {}

  record(record: LogRecord): void {
    const { kind, host } = record;
    this.#excuses.record(record);
    if (kind !== "program.started" && kind !== "program.ended" && kind !== "program.printed")
      return;
    const fact = typedFact(record);
    const text = fact.kind === "program.printed" ? fact.fields.text : "";
    const error = fact.kind === "program.ended" ? fact.fields.error : "";
    const key = `${host} ${"unit" in fact.fields ? fact.fields.unit : ""}`;
    if (fact.kind === "program.started") this.#programs.set(key, fact.fields.module);
    if (this.#first?.record.host === host) this.#stack += `${text}\n`;
    if (this.#first !== null || this.allowed.includes(this.#programs.get(key) ?? "")) return;
    if (this.#excuses.has(host)) return;
    if (GO_FATAL.test(error)) this.#first = { record, text: `ended with ${error}` };
    const recovered = RECOVERED.exec(text)?.[1];
    if (recovered !== undefined)
      this.#first = { record, text: `had a panic in an HTTP handler: ${recovered}` };
  }

  brokenAt(at: Micros): Broken | null {
    if (this.#first === null) return null;
    const { record, text } = this.#first;
    const place = /^\truntime\/panic\.go.*?^\t(?!runtime\/|internal\/)(\S+\.go:\d+)/ms.exec(
      this.#stack,
    )?.[1];
    return {
      kind: "always",
      name: NO_RUNTIME_ERROR,
      detail: `${record.host} ${text}${place === undefined ? "" : ` (${place})`}`,
      at,
      claims: [record.seq],
    };
  }
}
