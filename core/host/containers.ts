import { afterPowerLoss, answersOn, containerEngine } from "../models/container/index.js";
import type { ContainerHost } from "./container-state.js";
import type { HostConfig } from "./state.js";

/** Returns the initial container state of a host, or undefined for a host without engines. */
export function newContainers(host: HostConfig): ContainerHost | undefined {
  const config = host.containers;
  if (config === undefined) return undefined;
  const images =
    config.realImages &&
    Object.fromEntries(config.realImages.map(({ name, image }) => [name, image]));
  return {
    engine: containerEngine.create({ ...config.engine }),
    ...(images && {
      podman: { ...containerEngine.create({ ...config.engine, images }), daemon: "up" },
    }),
    flannel: null,
    flannelSubnet: "",
    confd: null,
    backends: [],
    turn: 0,
    requests: new Map(),
    failing: new Set(),
    programs: new Map(),
    nextChild: 0,
  };
}

/** Resets the state when the host goes down: processes are gone, data on disk stays. */
export function containersDown(containers: ContainerHost | undefined): void {
  if (containers === undefined) return;
  afterPowerLoss(containers.engine);
  if (containers.podman !== undefined) {
    afterPowerLoss(containers.podman);
    containers.podman.daemon = "up";
  }
  containers.flannel = null;
  containers.flannelSubnet = "";
  containers.confd = null;
  containers.requests.clear();
  containers.failing.clear();
  containers.programs.clear();
}

/** Whether a container of any engine answers on a port. For a real one, its description decides that too. */
export const hasServerOn = ({ engine, podman }: ContainerHost, port: number): boolean =>
  answersOn(engine, port) || (podman !== undefined && answersOn(podman, port));
