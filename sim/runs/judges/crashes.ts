import { type LogRecord, type Micros, SECOND } from "../../../core/kernel/index.js";
import { type FactFields, type TypedFact, typedFact } from "../../../core/view/index.js";
import { Excuses } from "../counts/excuses.js";
import type { Broken } from "../properties/broken.js";
import { ASSERTION_ERROR, AssertionErrors } from "./assertion-errors.js";
import { ADDRESS_SANITIZER, reportsCorruption } from "./corruption.js";
import type { RunJudge } from "./run-judge.js";
import { GO_FATAL, NO_RUNTIME_ERROR } from "./runtime-errors.js";

/** How C, C++, Rust, allocators, sanitizers and databases say why they abort. */
const CAUSE =
  /assert|\bpanic|terminate called|fatal|invariant|check failed|sanitizer|stack (?:smashing|overflow)|overflowed its stack|double free|\b(?:free|malloc|realloc)\(\): |unhandled exception/i;
/** Such a line only announces the cause, which the next one has. */
const HEADING = /(?::|===|instance of '.*')$/;
/** A cause is printed at most so long before its crash. A long report may lie between them. */
const CAUSE_AGE_MAX: Micros = 2 * SECOND;
const LINE_MAX = 300;
/** The signals of `abort` and of `__builtin_trap`. */
const DELIBERATE: readonly string[] = ["SIGABRT", "SIGILL"];
const DISTURBING: readonly string[] = [
  "fault.begin",
  "host.down",
  "program.signalled",
  "program.struck",
];
const DISK_FAULTS: readonly unknown[] = ["disk-error", "disk-full"];
/** The exit status of Go's runtime. */
const GO_EXIT = 2;
const SANITIZER_EXIT = 1;
/** Python's exit status after an uncaught exception. */
const PYTHON_EXIT = 1;

/** What V8 throws for a mistake in the code. Libraries throw a `TypeError` too, as `fetch` does for a failed connection. */
const OF_ENGINE =
  /^(?:ReferenceError: |TypeError: (?:Cannot (?:read|set|destructure|convert|use) |Assignment to constant|.* is not (?:a function|a constructor|iterable))|RangeError: Maximum call stack)/;

/** The latest start of a unit, with all its processes. */
interface Life {
  readonly module: string;
  /** Whether a fault has let one of its calls fail. */
  hasGotError: boolean;
  /** Whether no fault has lasted at any time of it. */
  isCalm: boolean;
  /** Whether it has confirmed a write of the built-in client. */
  hasServed: boolean;
  lastLine: string;
  readonly assertions: AssertionErrors;
  cause: { readonly text: string; readonly at: Micros; readonly isCorruption?: true } | null;
}

interface Crash {
  readonly record: LogRecord;
  readonly how: string;
  readonly life: Life;
  /** Present if it is a failed assertion of Node or Python, or an error of the engine. */
  readonly assertion?: string | undefined;
}

/** Fails a run in which a process crashes, or ends by a failed assertion. A restart would hide that from all other judges. */
export class Crashes implements RunJudge {
  /** By host and unit. */
  readonly #lives = new Map<string, Life>();
  /** A disk reports each file only once, so a process that starts on one of these hosts may get errors without a fact. */
  readonly #failingHosts = new Set<string>();
  /** The ids of the faults that let disks fail at present. */
  readonly #diskFaults = new Set<string>();
  readonly #excuses = new Excuses();
  #first: Crash | null = null;

  #activeFaults = 0;
  #hasMetFault = false;

  /**
   * @param allowed - the programs, hosts and executables that may crash
   * @param isProvoked - whether the client guesses requests or strikes them, so that the log does not show all faults
   */
  constructor(
    private readonly allowed: readonly string[],
    private readonly isProvoked = false,
  ) {}

  record(record: LogRecord): void {
    const { host, at } = record;
    if (record.kind === "fault.begin" || record.kind === "fault.end")
      this.#noteFault(typedFact(record));
    if (DISTURBING.includes(record.kind)) this.#disturb();
    if (!record.kind.startsWith("program.")) return;
    this.#excuses.record(record);
    const fact = typedFact(record);
    const { kind, fields } = fact;
    const key = `${host} ${"unit" in fields ? fields.unit : ""}`;
    if (kind === "program.started") {
      const [module, hasGotError] = [fields.module, this.#failingHosts.has(host)];
      const assertions = new AssertionErrors();
      const calm = { isCalm: this.#activeFaults === 0 && !this.isProvoked, hasServed: false };
      this.#lives.set(key, { module, hasGotError, ...calm, lastLine: "", assertions, cause: null });
    }
    if (kind === "program.confirmed")
      for (const [name, each] of this.#lives)
        each.hasServed ||= name.startsWith(`${fields.server} `);
    const life = this.#lives.get(key);
    if (life === undefined) return;
    if (kind === "program.file-failed") this.#failingHosts.add(host);
    if (kind === "program.file-failed" || (kind === "program.struck" && failsCall(fields)))
      life.hasGotError = true;
    if (kind === "program.printed") this.#read(life, fields.text, at);
    if (kind === "program.crashed") this.#judgeSignal(record, fields, life);
    const assertion = uncaughtAssertionIn(fact, at, life);
    // As with `abort`, a program may assert that a call has succeeded, and rely on its restart.
    if (assertion !== null && !life.hasGotError)
      this.#blame(record, life, "failed an assertion", assertion);
    if (kind !== "program.ended") return;
    const { code, error } = fields;
    // A start may fail on what an earlier fault has left, and is judged by whether a later one succeeds.
    if (OF_ENGINE.test(error) && life.isCalm && (life.hasServed || !this.#hasMetFault))
      this.#blame(record, life, "had an uncaught error, although no fault had struck it", error);
    // A native Go program handles its own faults, and exits.
    if (code === GO_EXIT && GO_FATAL.test(causeAt(life, at)))
      this.#blame(record, life, `exited with ${GO_EXIT}`);
    if (code === SANITIZER_EXIT && ADDRESS_SANITIZER.test(corruptionAt(life, at)))
      this.#blame(record, life, `exited with ${SANITIZER_EXIT}`);
  }

  #disturb(): void {
    this.#hasMetFault = true;
    for (const life of this.#lives.values()) life.isCalm = false;
  }

  #noteFault({ kind, fields }: TypedFact): void {
    this.#activeFaults += kind === "fault.begin" ? 1 : -1;
    if (kind === "fault.end") this.#diskFaults.delete(fields.id);
    if (kind === "fault.begin" && DISK_FAULTS.includes(fields.fault.kind))
      this.#diskFaults.add(String(fields.fault.id));
    if (this.#diskFaults.size === 0) this.#failingHosts.clear();
  }

  #read(life: Life, printed: string, at: Micros): void {
    const line = printed.trim().slice(0, LINE_MAX);
    if (line === "") return;
    // The first report of a corruption says more than any line before or after it.
    if (corruptionAt(life, at) === "") this.#noteCause(life, line, at);
    // What follows a crash is from a shell or a supervisor.
    if (this.#first === null) life.lastLine = line;
  }

  #noteCause(life: Life, line: string, at: Micros): void {
    const cause = causeAt(life, at);
    if (reportsCorruption(line)) life.cause = { text: line, at, isCorruption: true };
    else if (cause === life.lastLine && HEADING.test(cause))
      life.cause = { text: `${cause} ${line}`, at };
    else if (GO_FATAL.test(line) || (cause === "" && CAUSE.test(line)))
      life.cause = { text: line, at };
  }

  #judgeSignal(record: LogRecord, fields: FactFields<"program.crashed">, life: Life): void {
    const { signal, executable, place } = fields;
    // PostgreSQL and others abort after a failed sync, because they cannot know what the disk has. A silent SIGSEGV is never meant.
    const isDeliberate = DELIBERATE.includes(signal) || causeAt(life, record.at) !== "";
    const isExcused = life.hasGotError && isDeliberate && corruptionAt(life, record.at) === "";
    if (isExcused || this.allowed.includes(executable)) return;
    const where = executable === "" || executable === life.module ? "" : ` in ${executable}`;
    this.#blame(record, life, `crashed with ${signal}${where}${place && ` at ${place}`}`);
  }

  #blame(record: LogRecord, life: Life, how: string, assertion?: string): void {
    if (this.allowed.includes(life.module) || this.allowed.includes(record.host)) return;
    if (!this.#excuses.has(record.host)) this.#first ??= { record, how, life, assertion };
  }

  brokenAt(at: Micros): Broken | null {
    if (this.#first === null) return null;
    const { record, how, life, assertion } = this.#first;
    const cause = assertion?.replace(/\s+/g, " ").slice(0, LINE_MAX) ?? causeAt(life, record.at);
    const words = cause ? `: ${cause}` : life.lastLine && `; its last line was "${life.lastLine}"`;
    return {
      kind: "always",
      name: NO_RUNTIME_ERROR,
      detail: `${record.host} ${how}${words}`,
      at,
      claims: [record.seq],
    };
  }
}

/** The `AssertionError` that this record shows to be uncaught; null if there is none. */
function uncaughtAssertionIn(
  { kind, fields }: TypedFact,
  at: Micros,
  { assertions }: Life,
): string | null {
  if (kind === "program.printed") return assertions.read(fields.text, at);
  if (kind !== "program.ended") return null;
  // Only the engine of JavaScript knows the error itself.
  const { error } = fields;
  if (error !== "") return ASSERTION_ERROR.test(error) ? error : null;
  return fields.code === PYTHON_EXIT ? assertions.since(at - CAUSE_AGE_MAX) : null;
}

const failsCall = ({ by, hasFailed }: FactFields<"program.struck">): boolean =>
  by === "fail-at-call" || hasFailed;

const causeAt = ({ cause }: Life, at: Micros): string =>
  cause !== null && at - cause.at <= CAUSE_AGE_MAX ? cause.text : "";

const corruptionAt = (life: Life, at: Micros): string =>
  life.cause?.isCorruption ? causeAt(life, at) : "";
