import {
  type Generator,
  type Micros,
  nextBelow,
  nextBetween,
  pick,
  SECOND,
} from "../../../../core/kernel/index.js";
import { APP, Stage, TIMEOUT } from "./stage.js";

/** WatchdogSec=. */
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

/** The program of a service talks to systemd with sd_notify(3), and then hangs or exits. */
export function notify(g: Generator): void {
  new Program(g).run();
}

class Program {
  readonly #g: Generator;
  readonly #restart: keyof typeof RESTARTS_AFTER;
  readonly #stage: Stage;
  readonly #pid: number;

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
    this.#stage = new Stage({
      [APP]: [
        "[Service]",
        "Type=notify",
        "ExecStart=/bin/app",
        `WatchdogSec=${WATCHDOG / SECOND}`,
        `Restart=${this.#restart}`,
        `SuccessExitStatus=${CODE.success}`,
        `RestartPreventExitStatus=${CODE.prevent}`,
        `RestartForceExitStatus=${CODE.force}`,
      ],
    });
    this.#stage.ask("start");
    this.#pid = this.#stage.started("app").pid;
  }

  run(): void {
    if (this.#start()) this.#end(this.#serve());
  }

  /** Returns whether the service gets ready in time. */
  #start(): boolean {
    let deadline = TIMEOUT;
    for (let i = nextBelow(this.#g, 3); i > 0; i--) {
      this.#waitBefore(deadline, "start");
      const extension = nextBetween(this.#g, SECOND, 2 * TIMEOUT);
      this.#notify(`EXTEND_TIMEOUT_USEC=${extension}`, "start");
      deadline = Math.max(deadline, this.#stage.now + extension);
    }
    if (nextBelow(this.#g, 5) === 0) {
      this.#hang(deadline, "stop-sigterm");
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
    let deadline = this.#stage.now + interval;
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
      deadline = this.#stage.now + interval;
    }
    return deadline;
  }

  #end(deadline: Micros): void {
    const how = pick(this.#g, ["hang", "hang", "trigger", "stopping", "exit", "exit"] as const);
    if (how === "exit") this.#exit(pick(this.#g, [0, 1, ...Object.values(CODE)]));
    else if (how === "stopping") {
      this.#notify("STOPPING=1", "stop-sigterm");
      this.#hang(this.#stage.now + TIMEOUT, "stop-sigkill");
      this.#killed("SIGKILL", "timeout");
    } else {
      if (how === "hang") this.#hang(deadline, "stop-watchdog");
      else this.#notify("WATCHDOG=trigger", "stop-watchdog");
      this.#killed("SIGABRT", "watchdog");
    }
  }

  #exit(code: number): void {
    this.#stage.exit(this.#pid, code);
    const result = code === 0 || code === CODE.success ? "success" : "exit-code";
    const restarts = code === CODE.force || (code !== CODE.prevent && this.#restartsAfter(result));
    this.#expectEnd(result, restarts, `after exit code ${code}`);
  }

  #killed(signal: string, result: string): void {
    this.#stage.expectSignals(this.#pid, [signal], `after a ${result}`);
    this.#stage.exit(this.#pid, signal);
    this.#expectEnd(result, this.#restartsAfter(result), `after a ${result}`);
  }

  #restartsAfter(result: string): boolean {
    return RESTARTS_AFTER[this.#restart].some((each) => each === result);
  }

  #expectEnd(result: string, restarts: boolean, when: string): void {
    this.#stage.expectResult(APP, result, when, restarts ? "auto-restart" : undefined);
  }

  /** The program stays silent, so the state must change exactly at the deadline. */
  #hang(deadline: Micros, after: string): void {
    this.#stage.timeOut(APP, deadline - this.#stage.now);
    this.#stage.expect(APP, after, "at its deadline");
  }

  #waitBefore(deadline: Micros, sub: string): void {
    this.#stage.wait(nextBelow(this.#g, deadline - this.#stage.now));
    this.#stage.expect(APP, sub, "before its deadline");
  }

  #notify(tag: string, sub: string): void {
    this.#stage.tell({ kind: "process-notified", pid: this.#pid, tags: [tag] });
    this.#stage.expect(APP, sub, `after ${tag}`);
  }
}
