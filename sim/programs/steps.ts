/**
 * Runs the commands before a line's server, each in its own engine. As with a shell, the host sees one process for the whole
 * line: it starts once, and ends with the server or with the first step that fails.
 */

import { basename, resolve } from "node:path";
import { programCommandOf, programNames } from "../../core/host/index.js";
import { type Micros, SECOND } from "../../core/kernel/index.js";
import {
  type LineStep,
  nativeEngineOf,
  type PluginSpec,
  SERVER_UNIT,
  secretsOf,
  startTimeOf,
  versionOn,
  withRealPwd,
} from "../scenario/index.js";
import { Disks, enterCheckout, hasReturned } from "./files/index.js";
import { ProgramNetwork } from "./net/index.js";
import {
  type Ending,
  outside,
  type Part,
  type Process,
  Run,
  SimulatedProcess,
} from "./runtime/index.js";

type Command = NonNullable<LineStep["command"]>;

/** By disk, the steps of a release that are done. So a host that has lost its disk takes them again. */
const released = new WeakMap<object, Set<LineStep>>();

/** By warm run, the hosts that have not started yet. Their first disks come from a run in which those steps were done. */
const prepared = new WeakMap<object, Set<string>>();

/** A database that has just opened its port needs a moment before it takes clients. */
const POLL: Micros = SECOND / 2;
/** Beyond the time for the first start. The application then starts anyway, and says what it lacks. */
const PATIENCE: Micros = 10 * SECOND;

export function beginReleased(run: Run): void {
  prepared.set(run, new Set(run.simulation.scenario.procfile?.hosts));
}

/** Lets the next start on the host of this process run the release again. */
export const forgetRelease = (process: Process): void => void released.delete(Disks.of(process));

class StepProcess extends SimulatedProcess {
  onEnd: (ending: Ending) => void = () => {};

  protected override reportEnd(ending: Ending): void {
    this.isAlive = false;
    // An ending with a status would end the line.
    this.run.ended(this, { reason: ending.reason === "host-down" ? "host-down" : "killed" });
    this.run.schedule(this.run.at, () => this.onEnd(ending));
  }
}

/** A server that has moved to the native engine takes its scripts along, because they share its addons. */
function programOf({ module }: Command, { run, daemon }: SimulatedProcess): PluginSpec | undefined {
  const { programs = [] } = run.simulation.scenario;
  const names = programNames(programs.map((each) => each.module));
  const { engine } = programs[names.indexOf(programCommandOf(daemon)?.module ?? "")] ?? {};
  const own = programs.find((each) => each.module === module);
  const follows = engine === "native-node" && nativeEngineOf(module) === engine;
  return own && follows ? { ...own, engine: own.engine ?? engine } : own;
}

function startStep(line: SimulatedProcess, command: Command, parts: readonly Part[]): StepProcess {
  const { run, node, daemon } = line;
  if (!(run instanceof Run)) throw new Error("a step needs a whole run");
  const { scenario } = run.simulation;
  const program = programOf(command, line);
  const { path } = run.guest(node, command.module, () => {});
  const engine = parts.find((part) => part.engine?.runs(path, program))?.engine;
  if (engine === undefined) throw new Error(`no engine runs ${path}`);
  const process = new StepProcess(run, node, daemon, path, command, engine);
  const secrets = secretsOf(scenario);
  for (const name of Object.keys(process.env))
    if (name !== "PATH" && name !== "HOSTNAME") delete process.env[name];
  for (const [name, value] of Object.entries(command.environment))
    process.env[name] = secrets.reveal(withRealPwd(value, command.directory));
  process.directory = resolve(command.directory);
  // With a generator of its own it would draw the same ids as the server, whose pid it has.
  process.random = line.random;
  run.processes.add(process);
  line.note("program.step", { module: basename(command.module), args: command.args });
  run.schedule(run.at, () => engine.start(process, program));
  return process;
}

function runSteps(
  line: SimulatedProcess,
  [step, ...rest]: readonly LineStep[],
  parts: readonly Part[],
  startServer: () => void,
): void {
  if (!line.isAlive) return;
  if (step === undefined) {
    line.note("program.step", { ...programCommandOf(line.daemon), isLast: true });
    startServer();
    return;
  }
  const disk = Disks.of(line);
  const done = released.getOrInsert(disk, new Set());
  const next = (): void => {
    if (line.isAlive && step.once && !done.has(step)) {
      // Nothing would repeat the step, so a power loss must not undo it.
      outside(() => disk.writeBack());
      done.add(step);
    }
    runSteps(line, rest, parts, startServer);
  };
  if (done.has(step)) next();
  else if (step.command === undefined)
    line.run.schedule(line.run.at + Math.round((step.sleep_seconds ?? 0) * SECOND), next);
  else
    startStep(line, step.command, parts).onEnd = (ending) => {
      const loadTime = ProgramNetwork.of(line).loadTimeOn(line.node);
      // Many tools refuse a database that has migrations which they do not know, although the old server works on it.
      const isSkipped = "code" in ending && ending.code !== 0 && step.once && hasReturned(line);
      if (isSkipped) line.note("program.step", { module: "its release", hasFailed: true });
      if (!("code" in ending && (ending.code === 0 || step.may_fail || isSkipped)))
        line.end(ending);
      else if (loadTime === 0) next();
      else line.run.schedule(line.run.at + loadTime, next);
    };
}

/** A platform's add-ons exist before the application first starts. Later starts do not wait, as after a real power loss. */
function afterSupplied(line: SimulatedProcess, begin: () => void): void {
  const { run, host } = line;
  const { scenario } = run.simulation;
  const { supplied = [host] } = scenario.procfile ?? {};
  const start = startTimeOf(scenario);
  if (!line.isAlive) return;
  const areUp =
    supplied.includes(host) ||
    supplied.every((each) =>
      ProgramNetwork.of(line).openedPorts.some((open) => open.host === each),
    );
  if (supplied.includes(host) || run.at >= start + (areUp ? 0 : PATIENCE)) begin();
  else
    run.schedule(run.at + POLL, () =>
      areUp ? line.isAlive && begin() : afterSupplied(line, begin),
    );
}

/** Lets the engines of these parts start a server only after the steps of its line. */
export function withSteps(parts: readonly Part[]): Part[] {
  return parts.map((part) => {
    const { engine } = part;
    if (engine === undefined) return part;
    const start = (line: SimulatedProcess, program: PluginSpec | undefined): void => {
      const { steps } =
        versionOn(line.run.simulation, line.node)?.starts?.find(
          ({ host, server }) => host === line.host && server === program?.module,
        ) ?? {};
      if (prepared.get(line.run)?.delete(line.host))
        released.set(Disks.of(line), new Set(steps?.filter(({ once }) => once)));
      if (line.unit === SERVER_UNIT && enterCheckout(line)) forgetRelease(line);
      afterSupplied(line, () => {
        if (steps === undefined) engine.start(line, program);
        else runSteps(line, steps, parts, () => engine.start(line, program));
      });
    };
    return { ...part, engine: { ...engine, start } };
  });
}
