import {
  type Generator,
  type Micros,
  nextBelow,
  pick,
  SECOND,
} from "../../../core/kernel/index.js";
import type { ExecProcess } from "../../../core/models/systemd/index.js";
import { APP, Stage, TIMEOUT, toss } from "./stage.js";

const ENVIRONMENT = "/etc/app.env";

/** TimeoutStopSec= of the service. It differs from the timeout for starting, so that a mix-up shows. */
const STOP_TIMEOUT: Micros = 7 * SECOND;

/** What a command does. `ignored` fails too, but its line begins with a minus. */
const OUTCOMES = ["ok", "ok", "ok", "ok", "ignored", "ignored", "fails", "hangs"] as const;

interface Command {
  readonly key: string;
  readonly program: string;
  readonly outcome: (typeof OUTCOMES)[number];
}

/** A unit with up to two commands for each key. Within a key they run in order, until one fails. */
class Commands {
  readonly stage: Stage;
  /** The first failure decides. */
  result = "success";
  readonly #g: Generator;
  readonly #unit: string;
  readonly #commands: readonly Command[];

  constructor(g: Generator, unit: string, settings: readonly string[], keys: readonly string[]) {
    this.#g = g;
    this.#unit = unit;
    this.#commands = keys.flatMap((key) =>
      Array.from({ length: nextBelow(g, 3) }, (_, index) => ({
        key,
        program: `${key}-${index + 1}`,
        outcome: pick(g, OUTCOMES),
      })),
    );
    const lines = this.#commands.map(
      ({ key, program, outcome }) => `${key}=${outcome === "ignored" ? "-" : ""}/bin/${program}`,
    );
    const service = ["[Service]", "ExecStart=/bin/app"];
    this.stage = new Stage({ [APP]: service, [unit]: [...settings, ...lines] });
  }

  has(key: string): boolean {
    return this.#commands.some((command) => command.key === key);
  }

  /** Expects the commands of a key, and lets them end. Returns whether all of them succeed. */
  run(key: string, timeout: Micros, inspect?: (process: ExecProcess) => void): boolean {
    const { stage } = this;
    const commands = this.#commands.filter((command) => command.key === key);
    for (const [index, { program, outcome }] of commands.entries()) {
      const process = stage.started(program);
      stage.expectNoStart(`while ${program} runs`);
      inspect?.(process);
      const takes = nextBelow(this.#g, timeout);
      stage.wait(takes);
      // After a daemon-reload, the timeout counts from the first command.
      if (index === 0 && toss(this.#g)) stage.call({ call: "daemon-reload" });
      if (outcome === "hangs") stage.timeOut(this.#unit, timeout - takes);
      else stage.exit(process.pid, outcome === "ok" ? 0 : 1);
      if (outcome === "ok" || outcome === "ignored") continue;
      const failure = key === "ExecCondition" ? "exec-condition" : "exit-code";
      if (this.result === "success") this.result = outcome === "hangs" ? "timeout" : failure;
      stage.obeySignals();
      return false;
    }
    return true;
  }

  expectVariable({ argv, environment }: ExecProcess, name: string, value: string): void {
    if (environment[name] === value) return;
    this.stage.fail(`${argv[0]} has ${name}=${environment[name] ?? ""}, not ${value}`);
  }

  expectEnd(): void {
    for (let i = 0; i < 3; i++) {
      this.stage.obeySignals();
      this.stage.wait(STOP_TIMEOUT);
    }
    this.stage.expectResult(this.#unit, this.result, "after its commands");
    this.stage.expectNoProcess("after the last command");
  }
}

/** ExecStop= runs only after a successful start, ExecStopPost= after every attempt (systemd.service(5)). */
export function runServiceCommands(g: Generator): void {
  const settings = [
    "[Service]",
    "ExecStart=/bin/app",
    `TimeoutStopSec=${STOP_TIMEOUT / SECOND}`,
    "Environment=COLOR=red",
    `EnvironmentFile=${ENVIRONMENT}`,
  ];
  const keys = ["ExecCondition", "ExecStartPre", "ExecStartPost", "ExecStop", "ExecStopPost"];
  const commands = new Commands(g, APP, settings, keys);
  const { stage } = commands;
  stage.ask("start");
  stage.expectResult(APP, "resources", "without its EnvironmentFile=");
  stage.write(ENVIRONMENT, "COLOR=blue\n");
  stage.ask("start");
  if (commands.run("ExecCondition", TIMEOUT) && commands.run("ExecStartPre", TIMEOUT)) {
    const main = stage.started("app");
    commands.expectVariable(main, "COLOR", "blue");
    const knowsMain = (process: ExecProcess): void =>
      commands.expectVariable(process, "MAINPID", String(main.pid));
    if (commands.run("ExecStartPost", TIMEOUT, knowsMain)) {
      stage.expect(APP, "running", "after its commands for starting");
      stage.ask("stop");
      if (commands.has("ExecStop")) stage.expectSignals(main.pid, [], "before ExecStop= has run");
      commands.run("ExecStop", STOP_TIMEOUT, knowsMain);
      stage.obeySignals();
    }
  }
  const { result } = commands;
  commands.run("ExecStopPost", STOP_TIMEOUT, (process) =>
    commands.expectVariable(process, "SERVICE_RESULT", result),
  );
  commands.expectEnd();
}
