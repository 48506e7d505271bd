/** Deliberate bugs of the docker daemon, with descriptions. */
export const CONTAINER_BUGS = {
  "docker-port-taken-twice": "two containers can publish the same port",
  "docker-restart-after-stop": "a container with a restart policy starts again after docker stop",
  "docker-stop-without-kill": "docker stop waits forever for a container that ignores SIGTERM",
} as const;

export type ContainerBug = keyof typeof CONTAINER_BUGS;
