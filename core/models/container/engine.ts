import { createGenerator, type Machine } from "../../kernel/index.js";
import { daemonUp, endIfIdle, signalDaemon, startDaemon } from "./daemon.js";
import {
  addClient,
  attachedTo,
  dockerClient,
  dockerRefused,
  dockerSignal,
  imageArrived,
  notifyClients,
} from "./docker.js";
import { parseDocker } from "./docker-command.js";
import type { ContainerEffect, ContainerFact, ContainerStimulus } from "./events.js";
import { containerEnded, portInUse, signalContainer, startContainer } from "./lifecycle.js";
import { fetchFailed, type PullEnd, receiveLayer, receiveManifest, retryLayer } from "./pull.js";
import { endApp, podImageArrived, podTimer, rktProcess, signalPod } from "./rkt.js";
import type {
  Container,
  ContainerConfig,
  ContainerState,
  ContainerStep,
  ImageStore,
} from "./state.js";

/**
 * The container engines of one host. The docker daemon owns its containers, so a unit's process is
 * only a client of it. rkt has no daemon: its process is the pod.
 */
export const containerEngine: Machine<
  ContainerConfig,
  ContainerState,
  ContainerStimulus,
  ContainerFact,
  ContainerEffect
> = {
  name: "container",
  create: (config) => ({
    config,
    daemon: "down",
    bip: "",
    docker: storeOf(config),
    containers: new Map(),
    clients: new Map(),
    rkt: storeOf(config),
    pods: new Map(),
    deadPods: 0,
    fetches: new Map(),
    nextFetch: 1,
    nextContainer: 1,
    generator: createGenerator(config.seed, "container"),
  }),
  step(state, stimulus, now, out) {
    const step: ContainerStep = { state, now, out };
    receive(step, stimulus);
    endIfIdle(step);
  },
};

/** Whether a docker command line is modelled. If it is not, the world must simulate the process. */
export function isModelled(args: readonly string[]): boolean {
  const { kind } = parseDocker(args);
  return kind === "command" || kind === "usage";
}

/** Whether these arguments start the docker daemon. */
export function isDaemon(args: readonly string[]): boolean {
  return parseDocker(args).kind === "daemon";
}

/** Whether a container or pod answers on this port of the host. */
export function answersOn(state: ContainerState, port: number): boolean {
  for (const { ready, isHung, ports } of state.containers.values()) {
    if (ready && !isHung && ports.includes(port)) return true;
  }
  for (const { ready, isHung, listens } of state.pods.values()) {
    if (ready && !isHung && listens.includes(port)) return true;
  }
  return false;
}

/** Returns the names of running containers and pods. A pod has the name of its image. */
export function runningContainers(state: ContainerState): string[] {
  const containers = [...state.containers.values()].filter(({ status }) => status === "running");
  const pods = [...state.pods.values()].filter(({ process }) => process !== null);
  return [...containers.map(({ name }) => name), ...pods.map(({ image }) => image)];
}

/**
 * Resets the state after a power loss. Data on disk stays. Containers have ended and half-fetched
 * layers are gone.
 */
export function afterPowerLoss(state: ContainerState): void {
  state.daemon = "down";
  state.clients.clear();
  state.fetches.clear();
  state.docker.pulls.clear();
  state.rkt.pulls.clear();
  state.deadPods += [...state.pods.values()].filter(({ process }) => process !== null).length;
  state.pods.clear();
  for (const container of state.containers.values()) {
    if (container.status !== "running" && container.status !== "restarting") continue;
    container.status = "exited";
    container.ready = false;
    container.terminating = false;
    container.restart = false;
    container.exitCode = 137;
    // Today's engines complete `--rm` after the boot.
    if (container.launch && container.remove) state.containers.delete(container.name);
  }
}

function storeOf({ images }: ContainerConfig): ImageStore {
  return {
    images: new Map(Object.entries(images)),
    layers: new Set(Object.values(images).flatMap(({ layers }) => layers.map(({ id }) => id))),
    pulls: new Map(),
  };
}

function receive(step: ContainerStep, stimulus: ContainerStimulus): void {
  switch (stimulus.kind) {
    case "daemon-start":
      startDaemon(step, stimulus.bip);
      return;
    case "daemon-signal":
      signalDaemon(step, stimulus.signal);
      return;
    case "docker":
      dockerClient(step, stimulus);
      return;
    case "command":
      addClient(step, stimulus);
      return;
    case "process-ended": {
      const container = [...step.state.containers.values()].find(({ id }) => id === stimulus.id);
      if (container?.status === "running") ended(step, container, stimulus.code);
      return;
    }
    case "rkt":
      rktProcess(step, stimulus);
      return;
    case "signal":
      if (step.state.pods.has(stimulus.pid)) signalPod(step, stimulus.pid, stimulus.signal);
      else dockerSignal(step, stimulus.pid, stimulus.signal);
      return;
    case "app-exit":
      appExits(step, stimulus.pid, stimulus.code);
      return;
    case "no-socket":
      dockerRefused(step, stimulus.pid);
      return;
    case "manifest":
      pullEnded(step, receiveManifest(step, stimulus.id, stimulus.image));
      return;
    case "fetched":
      pullEnded(step, receiveLayer(step, stimulus.id));
      return;
    case "fetch-broken":
      pullEnded(step, fetchFailed(step, stimulus.id));
      return;
    case "timer":
      onTimer(step, stimulus.timer);
  }
}

/**
 * Ends the app of a process. A client that only waits for the daemon or an image has no app; it is
 * killed.
 */
function appExits(step: ContainerStep, pid: number, code: number): void {
  const container = attachedTo(step, pid);
  if (container !== null) ended(step, container, code);
  else if (!endApp(step, pid, code)) dockerSignal(step, pid, "SIGKILL");
}

function pullEnded(step: ContainerStep, end: PullEnd | null): void {
  if (end === null) return;
  for (const pid of end.waiting) {
    if (end.engine === "docker") imageArrived(step, pid, end.ok);
    else podImageArrived(step, pid, end.ok);
  }
}

function onTimer(step: ContainerStep, timer: string): void {
  const [what = "", id = ""] = timer.split(" ");
  if (what === "daemon") daemonUp(step);
  else if (what === "layer") retryLayer(step, timer);
  else if (what.startsWith("pod-")) podTimer(step, what, Number(id));
  else containerTimer(step, what, Number(id));
}

function containerTimer(step: ContainerStep, what: string, id: number): void {
  const container = [...step.state.containers.values()].find((each) => each.id === id);
  if (container === undefined) return;
  switch (what) {
    case "ready":
      container.ready = true;
      return;
    case "exit":
      ended(step, container, container.process.exits?.code ?? 0);
      return;
    case "term":
      ended(step, container, container.process.stopCode);
      return;
    case "grace":
      if (signalContainer(step, container, "SIGKILL")) notifyClients(step, container);
      return;
    case "restart":
      if (container.status !== "restarting") return;
      container.status = "exited";
      if (portInUse(step.state, container) === null) startContainer(step, container);
      else notifyClients(step, container);
  }
}

function ended(step: ContainerStep, container: Container, code: number): void {
  containerEnded(step, container, code);
  notifyClients(step, container);
}
