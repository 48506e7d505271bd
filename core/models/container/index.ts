/**
 * The container engines of one host: docker, whose daemon owns the containers, and rkt, whose process
 * is the pod.
 *
 * `containerEngine` is a machine. It receives the command lines of units as stimuli and reports when
 * their processes end. Its world pulls images, delivers timers and starts the daemon:
 *
 * ```ts
 * const docker = { version: [1, 12], liveRestore: false, startTakes: [0, 0] } as const;
 * const engine = containerEngine.create({ ...docker, images: {}, seed: 1 });
 * const out = { facts: [] as ContainerFact[], effects: [] as ContainerEffect[] };
 * containerEngine.step(engine, { kind: "daemon-start", bip: "" }, 0, out);
 * const run = { kind: "docker", pid: 1, unit: "web.service", args: ["run", "nginx"] } as const;
 * containerEngine.step(engine, run, 0, out);
 * ```
 */
export {
  type ContainerSetup,
  type DockerCommand,
  type DockerRun,
  type EngineCommand,
  type ModernLine,
  parseDocker,
  parseEngine,
  parseModern,
  STOP_GRACE,
} from "./docker-command.js";
export {
  afterPowerLoss,
  answersOn,
  containerEngine,
  isDaemon,
  isModelled,
  runningContainers,
} from "./engine.js";
export type { ContainerEffect, ContainerFact, ContainerStimulus, ProcessEffect } from "./events.js";
export {
  type Image,
  imageReference,
  shortImageName,
} from "./image.js";
export { type Launch, type RealContainer, readLaunch } from "./launch.js";
export { parseRkt } from "./rkt-command.js";
export type { Container, ContainerConfig, ContainerState } from "./state.js";
