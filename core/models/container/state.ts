import type { Generator, Micros, Out, TimerEffect } from "../../kernel/index.js";
import type { DockerCommand, RestartPolicy } from "./docker-command.js";
import type { ContainerEffect, ContainerFact } from "./events.js";
import type { ContainerProcess, Image, Range } from "./image.js";
import type { Launch } from "./launch.js";

/** Configuration of a host's engines. It does not change during a run. */
export interface ContainerConfig {
  /** Docker's version, such as `1.12`. */
  readonly version: readonly [number, number];
  /** `--live-restore` (1.12): containers outlive their daemon. */
  readonly liveRestore: boolean;
  /** Time from the daemon's start until it is ready. */
  readonly startTakes: Range;
  /** Images on disk from the start. */
  readonly images: Readonly<Record<string, Image>>;
  readonly seed: number;
}

/** Images on disk and pulls in progress. Docker and rkt have one store each. */
export interface ImageStore {
  images: Map<string, Image>;
  layers: Set<string>;
  /** By image. */
  pulls: Map<string, Pull>;
}

/** A pull in progress. */
export interface Pull {
  readonly image: string;
  /** Pids of the processes that wait for it. */
  waiting: number[];
  /** Id of the pending request for its manifest; 0 if none. */
  asking: number;
  manifest: Image | null;
  /** Missing layers, in order. */
  missing: MissingLayer[];
}

export interface MissingLayer {
  readonly id: string;
  readonly bytes: number;
  /** Number of failed attempts. */
  failures: number;
  /** Id of the fetch in progress; 0 if none. */
  fetch: number;
  /** It waits for its next attempt. */
  resting: boolean;
}

/** A docker container, from `run` until `rm`. */
export interface Container {
  readonly id: number;
  readonly name: string;
  /** Unit whose process created it. */
  readonly unit: string;
  readonly image: string;
  readonly process: ContainerProcess;
  /** Present if the code of its image really runs, which then decides when it ends. */
  readonly launch?: Launch;
  /** Ports of the host that it answers on. */
  readonly ports: readonly number[];
  readonly policy: RestartPolicy;
  readonly remove: boolean;
  status: "created" | "running" | "restarting" | "exited";
  /** Whether it answers on its ports. */
  ready: boolean;
  /** Its app has stopped answering. Absent otherwise. */
  isHung?: true;
  /** `stop` or `kill` ended it, so its restart policy does not apply. */
  stopped: boolean;
  /** SIGTERM was delivered. */
  terminating: boolean;
  /** `docker restart`: start it again after it has ended. */
  restart: boolean;
  exitCode: number;
  startedAt: Micros;
  restarts: number;
  /** Delay before the next restart. */
  backoff: Micros;
}

/** A process of the docker client that waits for something. */
export interface DockerClient {
  readonly pid: number;
  readonly unit: string;
  readonly command: DockerCommand;
  /**
   * What it waits for: the daemon, an image, the containers of a command in turn, or a container's
   * end.
   */
  waits: "daemon" | "image" | "names" | "end";
  /** Name of the container that it is attached to, or whose end it waits for. */
  container: string;
  /** Containers that the command has yet to handle. */
  names: string[];
  failed: boolean;
  /** A container that it runs ends by itself. Absent otherwise. */
  readonly ends?: true;
}

/** A pod of rkt. The process that runs it is the pod. */
export interface Pod {
  readonly pid: number;
  readonly unit: string;
  readonly image: string;
  readonly ports: readonly number[];
  readonly hostNetwork: boolean;
  /** `rkt fetch`: the process runs no app. */
  readonly fetchOnly: boolean;
  /** Program and arguments that replace those of the image. Absent if there are none. */
  readonly argv?: readonly string[];
  /** Its app ends by itself. Absent otherwise. */
  readonly ends?: true;
  process: ContainerProcess | null;
  listens: readonly number[];
  ready: boolean;
  /** Its app has stopped answering. Absent otherwise. */
  isHung?: true;
  terminating: boolean;
}

/** State of the container engines of one host: docker with its daemon, and rkt. */
export interface ContainerState {
  readonly config: ContainerConfig;
  daemon: "down" | "starting" | "up" | "stopping";
  /** Subnet of docker's bridge, as set when the daemon started. */
  bip: string;
  /** Ports of the host that other programs have. Absent if there is none. */
  foreignPorts?: readonly number[];
  docker: ImageStore;
  /** By name. */
  containers: Map<string, Container>;
  clients: Map<number, DockerClient>;
  rkt: ImageStore;
  pods: Map<number, Pod>;
  /** Pods that have ended and are kept on disk until `rkt gc`. */
  deadPods: number;
  /** What each fetch is for, by its id. */
  fetches: Map<number, Fetch>;
  nextFetch: number;
  nextContainer: number;
  generator: Generator;
}

export interface Fetch {
  readonly engine: "docker" | "rkt";
  readonly image: string;
  /** Null for the manifest. */
  readonly layer: string | null;
}

/** The context of one step of the engines. */
export interface ContainerStep {
  readonly state: ContainerState;
  readonly now: Micros;
  readonly out: Out<ContainerFact, ContainerEffect>;
}

export function arm(step: ContainerStep, timer: string, delay: Micros): void {
  const effect: TimerEffect = { kind: "arm-timer", timer, delay };
  step.out.effects.push(effect);
}

export function disarm(step: ContainerStep, timer: string): void {
  step.out.effects.push({ kind: "cancel-timer", timer });
}

/** Whether docker has at least this version. */
export function isDocker(state: ContainerState, major: number, minor: number): boolean {
  const [first, second] = state.config.version;
  return first > major || (first === major && second >= minor);
}
