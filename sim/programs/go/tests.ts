import { type LogRecord, type Micros, SECOND } from "../../../core/kernel/index.js";
import { fieldsOf, formatDuration, textOf } from "../../../core/view/index.js";
import type { TestEvent } from "../../runs/index.js";
import { WATCHED_GO_TESTS } from "../../scenario/index.js";
import { REFUSED } from "../../simulation/index.js";
import type { ProgramRun, SimulatedProcess } from "../runtime/index.js";

import { type Wait, waitLines } from "./waits.js";

/** A test hangs if it exceeds both: the default of `go test -timeout`, and a cost that long sleeps do not have. */
const HANG = { time: 600 * SECOND, turns: 200_000 } as const;
const STALLS_MAX = 3;
const LOOK: Micros = 60 * SECOND;
/** Lines of a test that are kept, from its start and from its end. */
const OUTPUT = { head: 15, tail: 35 } as const;

/** `-test.v=test2json` begins its own lines with this character, also after output without a line end. */
const FRAME = "\u0016";

/** Stands for all that runs before, between and after the tests. */
const MAIN = "TestMain";

interface Test {
  readonly output: string[];
  stalls: string[];
  state: "running" | "paused" | "failed";
  refusal: string | null;
}

/**
 * Follows the output of a test binary, and records the result of each test. If one ends the process, systemd starts it again, and
 * it skips those that have a result.
 */
export class TestSuite {
  isOver = false;
  /** The tests of this process, by their numbers in the overlay. */
  names: string[] = [];
  /** The exit code of a process whose leftover goroutines now run on. */
  #settledCode: number | null = null;
  readonly #open = new Map<string, Test>();
  readonly #done: string[] = [];
  readonly #unsimulated = new Set<string>();
  #current = MAIN;
  /** Whether the binary has printed its last `FAIL`, and whether a test accounts for that. */
  #hasEnded = false;
  #hasTrouble = false;
  #process: SimulatedProcess | null = null;
  /** When the last test began or ended. */
  #progress = { at: 0, turns: 0 };

  constructor(private readonly run: ProgramRun) {}

  get isWatched(): boolean {
    return this.run.simulation.scenario.programs?.[0]?.module.endsWith(WATCHED_GO_TESTS) === true;
  }

  /** Takes a new process, and returns its arguments. */
  start(process: SimulatedProcess, given: readonly string[]): string[] {
    this.#process = process;
    this.names = [MAIN];
    this.#settledCode = null;
    this.#hasEnded = false;
    this.#begin(MAIN);
    this.#watch(process);
    const own = given.flatMap(
      (word, i) =>
        /^--?test\.skip=(.+)/.exec(word)?.[1] ?? (given[i - 1] === "-test.skip" ? word : []),
    );
    const skipped = [...own, ...this.#done.map((name) => `^${name}$`)];
    return [...given, "-test.v=test2json", "-test.paniconexit0", `-test.skip=${skipped.join("|")}`];
  }

  fact({ kind, data }: LogRecord): void {
    if (this.isOver) return;
    const fields = fieldsOf(data);
    if (kind === "program.ended") {
      const code = this.#settledCode ?? fields.code;
      // With Go itself, the process would have been gone by then.
      if (code !== fields.code)
        this.#record({
          test: MAIN,
          outcome: "leaked",
          detail: `leaves a goroutine that later ends the process: ${fields.error ?? `status ${fields.code}`}`,
        });
      this.#end(code === 0);
    }
    if (kind !== "program.printed") return;
    const [text = "", frame] = textOf(fields, "text").split(FRAME);
    if (text !== "") this.#print(text);
    if (frame !== undefined) this.#frame(frame);
  }

  #begin(name: string): void {
    this.#open.set(name, { output: [], stalls: [], state: "running", refusal: null });
    this.#current = name;
    this.#progress = { at: this.run.at, turns: this.#process?.turns ?? 0 };
  }

  #print(text: string): void {
    if (text.startsWith(REFUSED)) {
      // The output does not tell which of several parallel tests has made the call.
      for (const [, test] of this.#suspects)
        test.refusal ??= `it uses ${text.slice(REFUSED.length)}`;
      return;
    }
    // Go has no PATH for this target.
    if (text.includes("executable file not found in $PATH")) this.#print(`${REFUSED}os/exec`);
    const output = (this.#open.get(this.#current) ?? this.#open.get(MAIN))?.output ?? [];
    // The stacks of all goroutines must not push out the reason for them.
    if (
      output.length > OUTPUT.tail &&
      /^(?:panic|fatal error): /.test(output.at(-OUTPUT.tail) ?? "")
    )
      return;
    output.push(text.replaceAll("\t", "    ").replace(/\p{Cc}|_(?=(?:_test)?\.go:)/gu, ""));
    if (output.length > OUTPUT.head + OUTPUT.tail + 1) output.splice(OUTPUT.head, 2, "…");
  }

  #frame(line: string): void {
    this.#hasEnded ||= line === "FAIL";
    const [, verb, name, subtest] = /^\s*(?:===|---) (\w+):? +([^\s/]+)(\/)?/.exec(line) ?? [];
    if (name === undefined) return;
    // A failed test stays open until another one speaks, because its panic follows its result.
    for (const [other, { state }] of this.#open)
      if (state === "failed" && other !== name) this.#close(other, "failed");
    this.#current = name;
    if (verb === "FAIL") this.#print(line);
    if (subtest !== undefined) return;
    if (verb === "RUN" && this.#open.has(name)) this.#close(name, "failed");
    if (verb === "RUN") this.#begin(name);
    const test = this.#open.get(name);
    if (test === undefined || verb === "NAME") return;
    if (verb === "PASS" || verb === "SKIP")
      this.#close(name, verb === "PASS" ? "passed" : "skipped");
    else test.state = verb === "FAIL" ? "failed" : verb === "PAUSE" ? "paused" : "running";
    if (verb === "RUN" || verb === "CONT")
      this.#record({ test: name, outcome: "began", detail: "" });
  }

  get #suspects(): [string, Test][] {
    const active = [...this.#open].filter(([, { state }]) => state !== "paused");
    return active.length === 1 ? active : active.filter(([name]) => name !== MAIN);
  }

  #close(test: string, outcome: "passed" | "skipped" | "failed"): void {
    const { output = [], stalls = [], refusal = null } = this.#open.get(test) ?? {};
    this.#open.delete(test);
    this.#done.push(test);
    this.#progress = { at: this.run.at, turns: this.#process?.turns ?? 0 };
    if (refusal !== null) this.#record({ test, outcome: "unsimulated", detail: refusal });
    else
      this.#record({
        test,
        outcome,
        detail: outcome === "failed" ? [...output, ...stalls].join("\n") : "",
      });
  }

  #end(isSuccess: boolean): void {
    const suspects = this.#suspects;
    const name = suspects.find(([each]) => each === this.#current)?.[0] ?? suspects[0]?.[0] ?? MAIN;
    // A panic after the result of a parallel test has gone to the main output.
    if (name !== this.#current && name !== MAIN)
      this.#open.get(name)?.output.push(...(this.#open.get(MAIN)?.output ?? []));
    if (name !== MAIN || !(isSuccess || (this.#hasEnded && this.#hasTrouble)))
      this.#close(name, "failed");
    this.#open.clear();
    this.isOver = isSuccess || this.#hasEnded || name === MAIN || this.#timeLeft <= LOOK;
    if (this.isOver) this.#record({ test: "", outcome: "finished", detail: "" });
  }

  get #timeLeft(): Micros {
    return this.run.simulation.scenario.duration - this.run.at;
  }

  #watch(process: SimulatedProcess): void {
    const { run } = this;
    const waited = run.at - this.#progress.at;
    const isBusy = waited >= HANG.time && process.turns - this.#progress.turns >= HANG.turns;
    // Half of the time stays for the other tests.
    if (!isBusy && waited < this.#timeLeft && this.#timeLeft > LOOK) {
      const pause = Math.min(Math.max(LOOK, Math.floor(waited / 4)), this.#timeLeft - LOOK);
      process.enter(() => this.#watch(process), run.at + pause);
      return;
    }
    this.hang(process, `It has not ended after ${formatDuration(waited)} of simulated time.`);
  }

  hang(process: SimulatedProcess, headline: string): void {
    this.#current = this.#suspects[0]?.[0] ?? MAIN;
    for (const line of [headline, ...(process.stacks?.waits?.() ?? [])]) this.#print(line);
    process.end({ reason: "exit", code: 2 });
  }

  /** It may be a long computation, so it is no failure. */
  overworked(process: SimulatedProcess): void {
    process.enter(() => {
      const refusal = [
        "it spins, or computes too long for one thread",
        ...(process.stacks?.waits?.() ?? []),
      ].join("; ");
      for (const [, test] of this.#suspects) test.refusal ??= refusal;
      process.end({ reason: "exit", code: 2 });
    }, this.run.at);
  }

  stalled(time: Micros, place: string): void {
    if (!this.isWatched || place === "") return;
    const line = `Before that, a goroutine was kept from running for ${formatDuration(time)} at ${place}.`;
    for (const [, test] of this.#suspects)
      test.stalls = [...test.stalls.filter((each) => each !== line), line].slice(-STALLS_MAX);
  }

  settles(code: number): void {
    this.#settledCode = code;
  }

  /** Healthy tests leave workers behind on purpose, but not in a wait for a lock. */
  leftovers(waits: readonly Wait[]): void {
    const { allowUntested = [] } = this.run.simulation.scenario;
    for (const [number, test] of this.names.entries()) {
      const stuck = waits.filter((wait) => wait.isStuck && wait.test === number);
      if (stuck.length === 0 || this.#unsimulated.has(test)) continue;
      const lines = waitLines(stuck);
      const isWrong =
        this.#process?.env.ORRERY_LEAKS === "fail" || stuck.some(({ isForLock }) => isForLock);
      if (isWrong && !allowUntested.includes(test))
        this.#record({
          test,
          outcome: "failed",
          detail: ["It has returned, but these goroutines wait for ever:", ...lines].join("\n"),
        });
      else
        this.#record({
          test,
          outcome: "leaked",
          detail: `leaves goroutines that wait for ever (seed ${this.run.seed}): ${lines.join("; ")}`,
        });
    }
  }

  #record(event: TestEvent): void {
    if (event.outcome === "unsimulated") this.#unsimulated.add(event.test);
    this.#hasTrouble ||= event.outcome === "failed" || event.outcome === "unsimulated";
    this.run.record(this.#process?.host ?? "", "program.tested", { ...event });
  }
}
