import { type Generator, type Micros, nextBelow, SECOND } from "../../../core/kernel/index.js";
import {
  type ExecProcess,
  type SystemdEffect,
  type SystemdFact,
  type SystemdRequest,
  type SystemdStimulus,
  systemd,
} from "../../../core/models/systemd/index.js";
import { Difference } from "../difference.js";

/** The service of most cases. */
export const APP = "app.service";

/** The default of all timeouts for starting and stopping. */
export const TIMEOUT: Micros = 5 * SECOND;

/** systemd's own pids are lower. */
const FIRST_CHILD = 1_000_000;

/** Tosses a coin. */
export const toss = (g: Generator): boolean => nextBelow(g, 2) === 0;

/** A booted systemd for a test that goes step by step. Its programs do nothing unless the test says so. */
export class Stage {
  now: Micros = 0;
  readonly #files: readonly { readonly name: string; readonly text: string }[];
  readonly #state = systemd.create({
    hostname: "stage",
    machineId: "0".repeat(32),
    serviceWatchdogs: true,
    defaultTimeoutStart: TIMEOUT,
    defaultTimeoutStop: TIMEOUT,
  });
  readonly #timers = new Map<string, Micros>();
  readonly #units = new Map<string, { readonly sub: string; readonly result: string }>();
  readonly #jobs = new Map<string, string>();
  /** Programs that systemd has started, and the test has not asked for yet. */
  readonly #started: ExecProcess[] = [];
  /** The running processes, with the signals that the test has not asked for yet. */
  readonly #signals = new Map<number, string[]>();
  #nextChild = FIRST_CHILD;

  /** @param files - the lines of each unit file, by its name */
  constructor(files: Readonly<Record<string, readonly string[]>>) {
    this.#files = Object.entries(files).map(([name, lines]) => ({ name, text: lines.join("\n") }));
    this.boot();
  }

  /** Boots, as after a power loss. */
  boot(): void {
    for (const map of [this.#timers, this.#units, this.#jobs, this.#signals]) map.clear();
    this.#started.length = 0;
    const vendorUnits = this.#files;
    this.tell({ kind: "boot", bootId: "1", defaultTarget: "multi-user.target", vendorUnits });
  }

  /** Returns whether systemd accepts a call. */
  accepts(request: SystemdRequest): boolean {
    const effects = this.tell({ kind: "systemd-call", id: 1, request });
    return effects.some((effect) => effect.kind === "systemd-reply" && effect.reply.ok);
  }

  /** Makes a call that must succeed. */
  call(request: SystemdRequest): void {
    if (!this.accepts(request)) this.fail(`systemd refuses ${JSON.stringify(request)}`);
  }

  /** Runs `systemctl --no-block`. */
  ask(call: "start" | "stop" | "restart" | "reload", unit = APP): void {
    this.call({ call, unit, mode: "replace" });
  }

  /** Writes a file, or removes it if `text` is null. */
  write(path: string, text: string | null): void {
    this.tell({ kind: "file-changed", path, text });
  }

  /** Returns the next process that systemd has started, which must run this program. */
  started(program: string): ExecProcess {
    const next = this.#started.shift();
    if (next?.argv[0]?.endsWith(`/${program}`) === true) return next;
    return this.fail(`systemd starts ${next?.argv[0] ?? "nothing"} instead of ${program}`);
  }

  /** Lets a process start another one, and returns its pid. */
  fork(pid: number): number {
    const child = this.#nextChild++;
    this.#signals.set(child, []);
    this.tell({ kind: "process-forked", pid, child });
    return child;
  }

  /** Ends a process with an exit code, or by a signal. */
  exit(pid: number, how: number | string): void {
    this.#signals.delete(pid);
    const [code, signal] = typeof how === "number" ? [how, null] : [null, how];
    this.tell({ kind: "process-exited", pid, code, signal });
  }

  /** Ends all processes that have got a signal. */
  obeySignals(): void {
    for (const [pid, [signal]] of [...this.#signals]) {
      if (signal !== undefined) this.exit(pid, signal);
    }
  }

  /** Lets time pass. */
  wait(time: Micros): void {
    const end = this.now + time;
    for (;;) {
      const [next] = [...this.#timers].sort(([, left], [, right]) => left - right);
      if (next === undefined || next[1] > end) break;
      const [timer, at] = next;
      this.#timers.delete(timer);
      this.now = at;
      this.tell({ kind: "timer", timer });
    }
    this.now = end;
  }

  /** Lets a timeout pass. The unit must keep its sub state until the last moment. */
  timeOut(unit: string, time = TIMEOUT): void {
    const sub = this.#units.get(unit)?.sub ?? "dead";
    this.wait(time - 1);
    this.expect(unit, sub, "just before its deadline");
    this.wait(1);
  }

  /** Checks the sub state of a unit. */
  expect(unit: string, sub: string, when: string): void {
    const found = this.#units.get(unit)?.sub ?? "dead";
    if (found !== sub) this.fail(`${unit} is in ${found} ${when}, not in ${sub}`);
  }

  /** Checks the result of a unit, and its sub state. By default that is the one in which it ends with this result. */
  expectResult(unit: string, result: string, when: string, sub?: string): void {
    const isClean = result === "success" || result === "exec-condition";
    this.expect(unit, sub ?? (isClean ? "dead" : "failed"), when);
    const found = this.#units.get(unit)?.result ?? "success";
    if (found !== result) this.fail(`${unit} has the result ${found} ${when}, not ${result}`);
  }

  /** Checks how the last job of a unit has ended. */
  expectJob(unit: string, result: string, when: string): void {
    const found = this.#jobs.get(unit) ?? "nothing";
    this.#jobs.delete(unit);
    if (found !== result) this.fail(`a job of ${unit} ends with ${found} ${when}, not ${result}`);
  }

  /** Checks the signals that a process has got since the last such check. */
  expectSignals(pid: number, signals: readonly string[], when: string): void {
    const found = (this.#signals.get(pid)?.splice(0) ?? []).join(", ");
    if (found === signals.join(", ")) return;
    const who = pid < FIRST_CHILD ? "a process" : "a child process";
    this.fail(`${who} gets [${found}] ${when}, not [${signals.join(", ")}]`);
  }

  /** Checks that systemd has started no other program. */
  expectNoStart(when: string): void {
    const [next] = this.#started;
    if (next !== undefined) this.fail(`systemd starts ${next.argv[0]} ${when}`);
  }

  /** Checks that all processes have ended. */
  expectNoProcess(when: string): void {
    this.expectNoStart(when);
    if (this.#signals.size > 0) this.fail(`a process is left ${when}`);
  }

  /** Ends the case. The message names the settings, because they differ from seed to seed. */
  fail(difference: string): never {
    const lines = this.#files.flatMap(({ text }) => text.split("\n"));
    throw new Difference(`${difference} (${lines.filter((line) => line.includes("=")).join(" ")})`);
  }

  tell(stimulus: SystemdStimulus): readonly SystemdEffect[] {
    const facts: SystemdFact[] = [];
    const effects: SystemdEffect[] = [];
    systemd.step(this.#state, stimulus, this.now, { facts, effects });
    for (const fact of facts) {
      if (fact.kind === "systemd.unit") this.#units.set(fact.unit, fact);
      else if (fact.kind === "systemd.job") this.#jobs.set(fact.unit, fact.result);
    }
    for (const effect of effects) this.#perform(effect);
    return effects;
  }

  #perform(effect: SystemdEffect): void {
    if (effect.kind === "exec") {
      this.#started.push(effect);
      this.#signals.set(effect.pid, []);
    } else if (effect.kind === "kill") this.#signals.get(effect.pid)?.push(effect.signal);
    else if (effect.kind === "cancel-timer") this.#timers.delete(effect.timer);
    else if (effect.kind === "arm-timer") this.#timers.set(effect.timer, this.now + effect.delay);
  }
}
