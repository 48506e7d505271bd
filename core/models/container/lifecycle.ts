import { MILLISECOND, type Micros, nextBetween, SECOND } from "../../kernel/index.js";
import { commandProcess } from "./command.js";
import type { DockerRun } from "./docker-command.js";
import type { Image, Range } from "./image.js";
import { arm, type Container, type ContainerState, type ContainerStep, disarm } from "./state.js";

/**
 * Docker's delay before the first restart of a container. It doubles each time (daemon/monitor.go).
 */
const BACKOFF: Micros = 100 * MILLISECOND;

/** After a container has run this long, the delay starts again at its first value. */
const RAN_WELL: Micros = 10 * SECOND;

/** Exit status that docker reports for a process that SIGKILL ended. */
const KILLED = 137;

export function draw(state: ContainerState, [low, high]: Range): Micros {
  return low >= high ? low : nextBetween(state.generator, low, high);
}

/** Creates a container of an image, without starting it. */
export function createContainer(
  { state }: ContainerStep,
  unit: string,
  run: DockerRun,
  image: Image,
): Container {
  const id = state.nextContainer++;
  const container: Container = {
    id,
    name: run.name ?? `unnamed_${id}`,
    unit,
    image: run.image,
    process: run.argv === undefined ? image.process : commandProcess(run.argv, image.process),
    ports: run.hostNetwork ? image.listens : run.ports,
    ...(run.launch && { launch: run.launch }),
    policy: run.restart,
    remove: run.remove,
    status: "created",
    ready: false,
    stopped: false,
    terminating: false,
    restart: false,
    exitCode: 0,
    startedAt: 0,
    restarts: 0,
    backoff: BACKOFF,
  };
  state.containers.set(container.name, container);
  return container;
}

/** Returns a host port that another running container uses, or null if this one may start. */
export function portInUse(state: ContainerState, container: Container): number | null {
  for (const other of state.containers.values()) {
    if (other === container || other.id === container.id || other.status !== "running") continue;
    const port = container.ports.find((each) => other.ports.includes(each));
    if (port !== undefined) return port;
  }
  return container.ports.find((port) => state.foreignPorts?.includes(port)) ?? null;
}

/** Starts a container that is not running. Its ports must be free. */
export function startContainer(step: ContainerStep, container: Container): void {
  const { state, now, out } = step;
  if (container.isHung) delete container.isHung;
  container.status = "running";
  container.ready = false;
  container.stopped = false;
  container.terminating = false;
  container.startedAt = now;
  const { id, name, unit, image, process, launch } = container;
  out.facts.push({
    kind: "container.started",
    unit,
    name,
    image,
    engine: launch?.engine ?? "docker",
  });
  arm(step, `ready ${id}`, draw(state, process.readyAfter));
  if (launch) out.effects.push({ kind: "start-process", container: { id, name, unit, launch } });
  else if (process.exits !== null) arm(step, `exit ${id}`, draw(state, process.exits.after));
}

/** Sends a signal to a container's process. Returns whether the process has ended. */
export function signalContainer(
  step: ContainerStep,
  container: Container,
  signal: string,
): boolean {
  if (container.status !== "running") return false;
  if (signal === "SIGKILL") {
    containerEnded(step, container, KILLED);
    return true;
  }
  const { id, name, unit, launch } = container;
  if (launch) {
    step.out.effects.push({
      kind: "signal-process",
      container: { id, name, unit, launch },
      signal,
    });
    return false;
  }
  const { stopTakes } = container.process;
  const ends = signal === "SIGTERM" || signal === "SIGINT" || signal === "SIGQUIT";
  if (!ends || stopTakes === null || container.terminating) return false;
  container.terminating = true;
  arm(step, `term ${container.id}`, draw(step.state, stopTakes));
  return false;
}

/** Sends SIGTERM, and SIGKILL after the grace period. */
export function stopContainer(step: ContainerStep, container: Container, grace: Micros): void {
  container.stopped = true;
  signalContainer(step, container, "SIGTERM");
  arm(step, `grace ${container.id}`, grace);
}

/** Handles the end of a container's process. The caller notifies the waiting clients. */
export function containerEnded(step: ContainerStep, container: Container, code: number): void {
  const { state, now, out } = step;
  const { id, name, unit, launch } = container;
  if (launch) out.effects.push({ kind: "end-process", container: { id, name, unit, launch } });
  for (const timer of ["ready", "exit", "term", "grace"]) disarm(step, `${timer} ${id}`);
  container.status = "exited";
  container.ready = false;
  container.terminating = false;
  container.exitCode = code;
  out.facts.push({
    kind: "container.exited",
    unit,
    name,
    code,
    engine: launch?.engine ?? "docker",
  });
  if (container.restart || !mayRestart(state, container)) return;
  container.backoff = now - container.startedAt >= RAN_WELL ? BACKOFF : container.backoff * 2;
  container.restarts++;
  container.status = "restarting";
  arm(step, `restart ${id}`, container.backoff);
}

function mayRestart(
  state: ContainerState,
  { policy, stopped, exitCode, restarts }: Container,
): boolean {
  if (stopped || state.daemon !== "up") return false;
  switch (policy.name) {
    case "no":
      return false;
    case "always":
    case "unless-stopped":
      return true;
    case "on-failure":
      return exitCode !== 0 && (policy.most === 0 || restarts < policy.most);
  }
}

/** Whether a daemon that has just started runs this container again. */
export function startsWithDaemon({ policy, status, stopped, exitCode }: Container): boolean {
  if (status === "created" || status === "running") return false;
  switch (policy.name) {
    case "no":
      return false;
    case "always":
      return true;
    case "unless-stopped":
      return !stopped;
    case "on-failure":
      return exitCode !== 0 && !stopped;
  }
}

/** Removes a container that is not running. */
export function removeContainer(step: ContainerStep, container: Container): void {
  disarm(step, `restart ${container.id}`);
  step.state.containers.delete(container.name);
}
