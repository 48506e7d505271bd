/**
 * Containers whose image has a file. The model of the engine decides when they start and stop, and each start is a process of a
 * user's program. podman is a second such engine, which has only these containers, and no daemon to wait for.
 */
import {
  type Container,
  type ContainerState,
  type ContainerStimulus,
  type DockerCommand,
  type DockerRun,
  type Launch,
  type ModernLine,
  type ProcessEffect,
  parseModern,
  readLaunch,
  STOP_GRACE,
  shortImageName,
} from "../models/container/index.js";
import { UNKNOWN_CONTENTS } from "../models/ignition/index.js";
import { baseName } from "../text/words/index.js";
import type { Program } from "./container-state.js";
import type { HostStep } from "./context.js";
import { fileOf } from "./etcd-config-file.js";
import { programCommandOf, startProgram, USER_PROGRAM } from "./program-command.js";
import type { Daemon, HostState } from "./state.js";

/** Above the pids of a shell's children. */
const FIRST_PID = 2_000_000;

/** The signals that usually end a process. The exit status of its container is 128 more. */
const FATAL_SIGNALS = "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM".split(
  " ",
);

type Engine = Launch["engine"];
type Client = Pick<Program, "unit" | "environment">;

/** A command for a real container or its image. */
interface RealCall {
  readonly engine: Engine;
  readonly command: DockerCommand;
}

export const engineOf = ({ containers }: HostState, engine: Engine): ContainerState | undefined =>
  engine === "docker" ? containers?.engine : containers?.podman;

/** Reads a command line. Returns null unless it names a real image or container. */
export function realContainerCall(
  host: HostState,
  client: Client,
  [path = "", ...args]: readonly string[],
): RealCall | null {
  const images = host.config.containers?.realImages;
  if (images === undefined) return null;
  const engine = baseName(path);
  if (engine !== "docker" && engine !== "podman") return null;
  const known = [...(engineOf(host, engine)?.containers.values() ?? [])].filter(
    ({ launch }) => launch !== undefined,
  );
  const line = parseModern(args, known.findLast(({ unit }) => unit === client.unit)?.name ?? "");
  if (line === null) return null;
  const { command, flags, rest } = line;
  if (!("image" in command)) {
    const container = known.find(({ name }) => rest.includes(name));
    return container === undefined ? null : { engine, command: withGrace(line, container) };
  }
  const real = images.find(({ name }) => shortImageName(name) === shortImageName(command.image));
  if (real === undefined) return null;
  // podman has its images from the start.
  if (command.command === "pull")
    return engine === "docker" ? { engine, command: { ...command, image: real.name } } : null;
  const read = (file: string): string | undefined =>
    fileOf(host, file) === UNKNOWN_CONTENTS ? undefined : fileOf(host, file);
  const launch = readLaunch(flags, {
    engine,
    module: real.module,
    args: rest.slice(1),
    environment: client.environment,
    read,
  });
  const ports =
    launch.network?.joins === "" ? launch.network.ports.map(({ published }) => published) : [];
  const run: DockerRun = {
    ...command,
    image: real.name,
    ports,
    launch,
    ...(flags.has("replace") && { replaces: true }),
  };
  return { engine, command: run };
}

/** `--stop-timeout` is the default of a stop. Unlike docker, podman also begins `rm -f` with one. */
function withGrace({ command, grace }: ModernLine, { launch }: Container): DockerCommand {
  const stops =
    command.command === "stop" ||
    command.command === "restart" ||
    (command.command === "rm" && launch?.engine === "podman");
  return stops ? { ...command, grace: grace ?? launch?.stopTimeout ?? STOP_GRACE } : command;
}

/** Gives a command to its engine, which reports the end of the client. */
export function callEngine(
  step: HostStep,
  { pid, unit }: Pick<Program, "pid" | "unit">,
  { engine, command }: RealCall,
): void {
  const type = step.host.systemd.units.get(unit)?.config.service?.type;
  const isMain = step.host.systemd.processes.get(pid)?.role === "main";
  // podman hands such a unit over to conmon, which lives as long as the container.
  const attached =
    engine === "podman" && isMain && (type === "notify" || type === "forking")
      ? attachedFormOf(command)
      : null;
  tellEngine(step, engine, { kind: "command", pid, unit, command: attached ?? command });
  if (attached !== null)
    step.inbox.push({ to: "systemd", stimulus: { kind: "process-ready", pid } });
}

function attachedFormOf(command: DockerCommand): DockerCommand | null {
  if (command.command === "start") return { ...command, attach: true };
  return command.command === "run" && !command.createOnly
    ? { ...command, detach: false, signalProxy: true }
    : null;
}

export function tellEngine(
  { inbox }: HostStep,
  engine: Engine | "rkt",
  stimulus: ContainerStimulus,
): void {
  inbox.push({
    to: "container",
    stimulus: engine === "podman" ? { kind: "podman", stimulus } : stimulus,
  });
}

/** Starts, signals or drops the process of a container. */
export function performOnProcess(step: HostStep, effect: ProcessEffect): void {
  const { host, out } = step;
  if (effect.kind === "start-process") {
    startContained(step, effect);
    return;
  }
  const { id, launch } = effect.container;
  for (const daemon of [...host.daemons.values()]) {
    const own = programCommandOf(daemon)?.container;
    if (own?.id !== id || own.launch.engine !== launch.engine) continue;
    const { unit, pid } = daemon;
    if (effect.kind === "end-process") host.daemons.delete(pid);
    else out.facts.push({ kind: "program.signalled", unit, pid, signal: effect.signal });
  }
}

function startContained(step: HostStep, { container }: ProcessEffect): void {
  const { host, out } = step;
  if (host.containers === undefined) throw new Error("a container on a host without engines");
  const { unit, launch } = container;
  const { module, args, environment, untested } = launch;
  const daemon: Daemon = {
    name: USER_PROGRAM,
    pid: FIRST_PID + host.containers.nextChild++,
    unit,
    environment,
  };
  host.daemons.set(daemon.pid, daemon);
  startProgram(step, daemon, { module, args, container });
  const program = untested.join(", ");
  if (program === "" || host.notModelled?.has(`${unit} ${program}`)) return;
  host.notModelled ??= new Set();
  host.notModelled.add(`${unit} ${program}`);
  out.facts.push({ kind: "host.not-modelled", unit, program, instead: "flags" });
}

/** Reports the end of a process to its engine. Returns false if it is not that of a container. */
export function endContained(
  step: HostStep,
  daemon: Daemon,
  code: number | null,
  signal: string | null,
): boolean {
  const container = programCommandOf(daemon)?.container;
  if (container === undefined) return false;
  const status = code ?? 129 + FATAL_SIGNALS.findIndex((name) => `SIG${name}` === signal);
  tellEngine(step, container.launch.engine, {
    kind: "process-ended",
    id: container.id,
    code: status,
  });
  return true;
}

/** The processes of the containers that a unit has created. A fault of the unit strikes them, although systemd knows only clients. */
export const containedIn = ({ daemons }: HostState, unit: string): Daemon[] =>
  [...daemons.values()].filter(
    (daemon) => daemon.unit === unit && programCommandOf(daemon)?.container !== undefined,
  );
