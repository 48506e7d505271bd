import {
  createGenerator,
  type Generator,
  type Micros,
  nextBelow,
  nextBetween,
  pick,
  SECOND,
} from "../../../kernel/index.js";
import {
  type SystemdEffect,
  type SystemdFact,
  type SystemdStimulus,
  systemd,
} from "../../../systemd/index.js";
import { Difference, differenceIn } from "../difference.js";

const UNIT = "app.service";

/** TimeoutStartSec= and WatchdogSec=. */
const START: Micros = 5 * SECOND;
const WATCHDOG: Micros = 8 * SECOND;

/** The results after which each value of Restart= restarts a service, from the table in systemd.service(5). */
const RESTARTS_AFTER = {
  no: [],
  "on-success": ["success"],
  "on-failure": ["exit-code", "timeout", "watchdog"],
  "on-abnormal": ["timeout", "watchdog"],
  "on-watchdog": ["watchdog"],
  always: ["success", "exit-code", "timeout", "watchdog"],
} as const;

/** SuccessExitStatus=, RestartPreventExitStatus= and RestartForceExitStatus=. */
const CODE = { success: 3, prevent: 4, force: 5 } as const;

/**
 * Lets the program of one service talk to systemd with sd_notify(3), and then hang or exit. The programs of scenarios
 * only report that they are ready. Returns the first difference from systemd.service(5); null if there is none.
 */
export function tryNotifications(seed: number): string | null {
  return differenceIn(() => new Trial(createGenerator(seed, "sd_notify")).run());
}

class Trial {
  readonly #g: Generator;
  readonly #restart: keyof typeof RESTARTS_AFTER;
  readonly #state = systemd.create({
    hostname: "trial",
    machineId: "0".repeat(32),
    serviceWatchdogs: true,
  });
  readonly #timers = new Map<string, Micros>();
  #now: Micros = 0;
  #pid = 0;
  #sub = "dead";
  #result = "success";
  /** The last signal that the program got. */
  #signal: string | null = null;

  constructor(g: Generator) {
    this.#g = g;
    this.#restart = pick(g, [
      "no",
      "on-success",
      "on-failure",
      "on-abnormal",
      "on-watchdog",
      "always",
    ]);
  }

  run(): void {
    const text = [
      "[Service]",
      "Type=notify",
      "ExecStart=/bin/app",
      `TimeoutStartSec=${START / SECOND}`,
      `WatchdogSec=${WATCHDOG / SECOND}`,
      `Restart=${this.#restart}`,
      `SuccessExitStatus=${CODE.success}`,
      `RestartPreventExitStatus=${CODE.prevent}`,
      `RestartForceExitStatus=${CODE.force}`,
    ].join("\n");
    const vendorUnits = [{ name: UNIT, text }];
    this.#tell({ kind: "boot", bootId: "1", defaultTarget: "multi-user.target", vendorUnits });
    const request = { call: "start", unit: UNIT, mode: "replace" } as const;
    this.#tell({ kind: "systemd-call", id: 1, request });
    if (this.#start()) this.#end(this.#serve());
  }

  /** Returns whether the service gets ready in time. */
  #start(): boolean {
    let deadline = START;
    for (let i = nextBelow(this.#g, 3); i > 0; i--) {
      this.#waitBefore(deadline, "start");
      const extension = nextBetween(this.#g, SECOND, 2 * START);
      this.#notify(`EXTEND_TIMEOUT_USEC=${extension}`, "start");
      deadline = Math.max(deadline, this.#now + extension);
    }
    if (nextBelow(this.#g, 5) === 0) {
      this.#hang(deadline, "start", "stop-sigterm");
      this.#killed("SIGTERM", "timeout");
      return false;
    }
    this.#waitBefore(deadline, "start");
    this.#notify("READY=1", "running");
    return true;
  }

  /** Returns the deadline of the watchdog. */
  #serve(): Micros {
    let interval = WATCHDOG;
    let deadline = this.#now + interval;
    for (let i = nextBelow(this.#g, 4); i > 0; i--) {
      this.#waitBefore(deadline, "running");
      const message = pick(this.#g, ["ping", "ping", "interval", "reload"] as const);
      if (message === "reload") {
        this.#notify("RELOADING=1", "reload");
        this.#notify("READY=1", "running");
        continue;
      }
      if (message === "interval") interval = nextBetween(this.#g, SECOND, 2 * WATCHDOG);
      this.#notify(message === "ping" ? "WATCHDOG=1" : `WATCHDOG_USEC=${interval}`, "running");
      deadline = this.#now + interval;
    }
    return deadline;
  }

  #end(deadline: Micros): void {
    const how = pick(this.#g, ["hang", "hang", "trigger", "exit", "exit"] as const);
    if (how === "exit") {
      this.#exit(pick(this.#g, [0, 1, ...Object.values(CODE)]));
      return;
    }
    if (how === "hang") this.#hang(deadline, "running", "stop-watchdog");
    else this.#notify("WATCHDOG=trigger", "stop-watchdog");
    this.#killed("SIGABRT", "watchdog");
  }

  #exit(code: number): void {
    this.#tell({ kind: "process-exited", pid: this.#pid, code, signal: null });
    const result = code === 0 || code === CODE.success ? "success" : "exit-code";
    const restarts = code === CODE.force || (code !== CODE.prevent && this.#restartsAfter(result));
    this.#expectEnd(result, restarts, `after exit code ${code}`);
  }

  #killed(signal: string, result: string): void {
    if (this.#signal !== signal) {
      throw new Difference(`after a ${result}, a program gets ${this.#signal}, not ${signal}`);
    }
    this.#tell({ kind: "process-exited", pid: this.#pid, code: null, signal });
    this.#expectEnd(result, this.#restartsAfter(result), `after a ${result}`);
  }

  #restartsAfter(result: string): boolean {
    return RESTARTS_AFTER[this.#restart].some((each) => each === result);
  }

  #expectEnd(result: string, restarts: boolean, when: string): void {
    const down = result === "success" ? "dead" : "failed";
    this.#expect(restarts ? "auto-restart" : down, `with Restart=${this.#restart} ${when}`);
    if (this.#result === result) return;
    throw new Difference(`a service has the result ${this.#result} ${when}`);
  }

  /** The program stays silent, so the state must change exactly at the deadline. */
  #hang(deadline: Micros, before: string, after: string): void {
    this.#waitUntil(deadline - 1);
    this.#expect(before, "just before its deadline");
    this.#waitUntil(deadline);
    this.#expect(after, "at its deadline");
  }

  #waitBefore(deadline: Micros, sub: string): void {
    this.#waitUntil(this.#now + nextBelow(this.#g, deadline - this.#now));
    this.#expect(sub, "before its deadline");
  }

  #waitUntil(end: Micros): void {
    for (;;) {
      const [next] = [...this.#timers].sort(([, left], [, right]) => left - right);
      if (next === undefined || next[1] > end) break;
      const [timer, at] = next;
      this.#timers.delete(timer);
      this.#now = at;
      this.#tell({ kind: "timer", timer });
    }
    this.#now = end;
  }

  #notify(tag: string, sub: string): void {
    this.#tell({ kind: "process-notified", pid: this.#pid, tags: [tag] });
    this.#expect(sub, `after ${tag}`);
  }

  #expect(sub: string, when: string): void {
    if (this.#sub === sub) return;
    throw new Difference(`a service of Type=notify is in ${this.#sub} ${when}, not in ${sub}`);
  }

  #tell(stimulus: SystemdStimulus): void {
    const facts: SystemdFact[] = [];
    const effects: SystemdEffect[] = [];
    systemd.step(this.#state, stimulus, this.#now, { facts, effects });
    for (const fact of facts) {
      if (fact.kind !== "systemd.unit" || fact.unit !== UNIT) continue;
      this.#sub = fact.sub;
      this.#result = fact.result;
    }
    for (const effect of effects) {
      if (effect.kind === "exec") this.#pid = effect.pid;
      else if (effect.kind === "kill") this.#signal = effect.signal;
      else if (effect.kind === "cancel-timer") this.#timers.delete(effect.timer);
      else if (effect.kind === "arm-timer")
        this.#timers.set(effect.timer, this.#now + effect.delay);
    }
  }
}
