import { unreachable } from "../../kernel/index.js";
import {
  type ContainerEffect,
  type ContainerStimulus,
  containerEngine,
  isDaemon,
} from "../../models/container/index.js";
import type { EngineStimulus } from "../container-state.js";
import { armTimer, type DaemonKind, daemonNamed, type HostStep } from "../context.js";
import { endProgram } from "../programs.js";
import { performOnProcess } from "../real-containers.js";

/** Begins the names of podman's timers. */
const OF_PODMAN = "podman ";

/** docker's daemon. Its address also serves the clients of docker, rkt and podman, which run without it. */
export const dockerDaemon: DaemonKind<EngineStimulus> = {
  name: "dockerd",
  address: "container",
  matches: (program, { containers }, { argv }) =>
    containers !== undefined &&
    (program === "dockerd" || (program === "docker" && isDaemon(argv.slice(1)))),
  start(step, { environment }) {
    const bip = (environment.DOCKER_OPT_BIP ?? "").replace(/^--bip=/, "");
    stepContainers(step, { kind: "daemon-start", bip });
  },
  deliver(step, stimulus) {
    if (stimulus.kind === "podman") stepPodman(step, stimulus.stimulus);
    else if (stimulus.kind === "timer" && stimulus.timer.startsWith(OF_PODMAN))
      stepPodman(step, { ...stimulus, timer: stimulus.timer.slice(OF_PODMAN.length) });
    else stepContainers(step, stimulus);
  },
  signal(step, signal) {
    stepContainers(step, { kind: "daemon-signal", signal });
    return true;
  },
  stop(step, { pid }) {
    // Removed first, so that its end is reported only once.
    step.host.daemons.delete(pid);
    stepContainers(step, { kind: "daemon-signal", signal: "SIGKILL" });
  },
};

function stepContainers(step: HostStep, stimulus: ContainerStimulus): void {
  const { containers } = step.host;
  if (containers === undefined) return;
  const effects: ContainerEffect[] = [];
  containerEngine.step(containers.engine, stimulus, step.now, { facts: step.out.facts, effects });
  for (const effect of effects) performContainers(step, effect);
}

function stepPodman(step: HostStep, stimulus: ContainerStimulus): void {
  const podman = step.host.containers?.podman;
  if (podman === undefined) return;
  const effects: ContainerEffect[] = [];
  containerEngine.step(podman, stimulus, step.now, { facts: step.out.facts, effects });
  for (const effect of effects)
    performContainers(
      step,
      "timer" in effect ? { ...effect, timer: OF_PODMAN + effect.timer } : effect,
    );
}

function performContainers(step: HostStep, effect: ContainerEffect): void {
  switch (effect.kind) {
    case "client-exit":
      endProgram(step, effect.pid, effect.code, effect.signal);
      return;
    case "start-process":
    case "signal-process":
    case "end-process":
      performOnProcess(step, effect);
      return;
    case "connect":
      connect(step, effect.pid);
      return;
    case "daemon-ready": {
      const pid = daemonNamed(step, "dockerd")?.pid;
      if (pid === undefined) return;
      step.inbox.push({ to: "systemd", stimulus: { kind: "process-ready", pid } });
      const stimulus = { kind: "socket-drained", service: "docker.service" } as const;
      step.inbox.push({ to: "systemd", stimulus });
      return;
    }
    case "daemon-exit": {
      const pid = daemonNamed(step, "dockerd")?.pid;
      if (pid === undefined) return;
      step.inbox.push({ to: "reaper", pid, code: effect.code, signal: effect.signal });
      return;
    }
    case "fetch-manifest":
    case "fetch-layer":
    case "cancel-fetch":
      step.out.effects.push(effect);
      return;
    case "arm-timer":
    case "cancel-timer":
      armTimer(step, "container", effect);
      return;
    default:
      unreachable(effect);
  }
}

/**
 * Handles a docker client that finds no daemon. docker.socket starts one; without the socket, the
 * connection is refused.
 */
function connect(step: HostStep, pid: number): void {
  const { containers, systemd } = step.host;
  if (containers?.engine.daemon === "starting") return;
  const socket = systemd.units.get("docker.socket")?.socket ?? null;
  if (socket !== null && (socket.state === "listening" || socket.state === "running")) {
    const stimulus = { kind: "socket-traffic", unit: "docker.socket" } as const;
    step.inbox.push({ to: "systemd", stimulus });
  } else step.inbox.push({ to: "container", stimulus: { kind: "no-socket", pid } });
}
