/**
 * The namespace `container` of `orrery/core`: Docker and rkt on a host. It leaves out what only real containers need.
 *
 * @module
 */
export {
  afterPowerLoss,
  answersOn,
  CONTAINER_BUGS,
  type ContainerBug,
  type ContainerConfig,
  type ContainerEffect,
  type ContainerFact,
  type ContainerProcess,
  type ContainerSetup,
  type ContainerState,
  type ContainerStimulus,
  containerEngine,
  type DockerCommand,
  type DockerLine,
  type DockerRun,
  type EngineCommand,
  type Image,
  imageReference,
  isDaemon,
  isModelled,
  type Layer,
  parseDocker,
  parseEngine,
  parseRkt,
  type Range,
  type RktCommand,
  runningContainers,
} from "./models/container/index.js";
