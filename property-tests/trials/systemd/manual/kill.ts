import { type Generator, type Micros, pick, SECOND } from "../../../../core/kernel/index.js";
import { APP, Stage, TIMEOUT, toss } from "./stage.js";

/** TimeoutAbortSec=. */
const ABORT_TIMEOUT: Micros = 3 * SECOND;

/** Settings of systemd.kill(5), and TimeoutStopFailureMode=abort. */
interface Settings {
  readonly mode: "control-group" | "mixed" | "process" | "none";
  readonly signal: string;
  readonly finalSignal: string;
  readonly sendsHangup: boolean;
  readonly sendsFinal: boolean;
  readonly aborts: boolean;
}

/** A service that is being stopped. */
interface Stop {
  readonly stage: Stage;
  readonly settings: Settings;
  readonly main: number;
  readonly child: number;
}

/** A service with a child process is stopped. KillMode= says which process gets which signal (systemd.kill(5)). */
export function stopWithChild(g: Generator): void {
  const settings: Settings = {
    mode: pick(g, ["control-group", "control-group", "mixed", "mixed", "process", "none"]),
    signal: pick(g, ["SIGTERM", "SIGINT"]),
    finalSignal: pick(g, ["SIGKILL", "SIGQUIT"]),
    sendsHangup: toss(g),
    sendsFinal: toss(g) || toss(g),
    aborts: toss(g),
  };
  const stage = new Stage({ [APP]: fileWith(settings) });
  stage.ask("start");
  const main = stage.started("app").pid;
  const stop: Stop = { stage, settings, main, child: stage.fork(main) };
  const how = pick(g, ["exits", "exits", "hangs", "hangs", "restart"] as const);
  if (how === "restart" && settings.mode !== "none") {
    stage.ask("restart");
    expectSignals(stop, ["SIGUSR1"], "at a restart");
    return;
  }
  stage.ask("stop");
  const signals = [settings.signal, ...(settings.sendsHangup ? ["SIGHUP"] : [])];
  expectSignals(stop, settings.mode === "none" ? [] : signals, "at a stop");
  if (settings.mode === "none") stage.expectResult(APP, "success", "after a stop");
  else if (how === "exits") exitMain(stop, signals);
  else hang(stop);
}

function fileWith(settings: Settings): string[] {
  return [
    "[Service]",
    "ExecStart=/bin/app",
    `KillMode=${settings.mode}`,
    `KillSignal=${settings.signal}`,
    "RestartKillSignal=SIGUSR1",
    `FinalKillSignal=${settings.finalSignal}`,
    `SendSIGHUP=${settings.sendsHangup}`,
    `SendSIGKILL=${settings.sendsFinal}`,
    `TimeoutStopFailureMode=${settings.aborts ? "abort" : "terminate"}`,
    `TimeoutAbortSec=${ABORT_TIMEOUT / SECOND}`,
  ];
}

/** Signals other than the final one reach the child only with KillMode=control-group. */
function expectSignals(stop: Stop, signals: readonly string[], when: string): void {
  const { stage, settings, main, child } = stop;
  stage.expectSignals(main, signals, when);
  stage.expectSignals(child, settings.mode === "control-group" ? signals : [], when);
}

function exitMain({ stage, settings, main, child }: Stop, signals: readonly string[]): void {
  const when = "after the main process has ended";
  stage.exit(main, 0);
  const final = settings.mode === "mixed" && settings.sendsFinal ? [settings.finalSignal] : [];
  const expected = settings.mode === "control-group" ? signals : final;
  stage.expectSignals(child, expected, when);
  if (expected.length > 0) {
    stage.expect(APP, final.length > 0 ? "final-sigkill" : "final-sigterm", when);
    stage.exit(child, 0);
  }
  stage.expectResult(APP, "success", "after a stop");
}

function hang(stop: Stop): void {
  const { stage, settings, main, child } = stop;
  const when = "after the timeout for stopping";
  stage.timeOut(APP);
  if (settings.aborts) {
    expectSignals(stop, ["SIGABRT"], when);
    stage.timeOut(APP, ABORT_TIMEOUT);
  }
  if (settings.sendsFinal) {
    stage.expectSignals(main, [settings.finalSignal], when);
    stage.expectSignals(child, settings.mode === "process" ? [] : [settings.finalSignal], when);
  }
  // systemd gives up on processes that survive everything.
  stage.wait(4 * TIMEOUT);
  stage.expectResult(APP, "timeout", when);
  if (settings.sendsFinal || settings.mode === "process") return;
  stage.ask("start");
  stage.expectNoStart("beside the processes that it must not kill");
}
