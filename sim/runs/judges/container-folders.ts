import type { ContainerSpec } from "../../scenario/index.js";

/** Where a host's disk has the files of containers. Without its layer, a container is created anew at its next start. */
export const CONTAINER_FOLDERS = {
  layers: "/orrery-containers/layers",
  volumes: "/orrery-containers/volumes",
  memory: "/orrery-containers/tmpfs",
  /** An empty folder for each container whose command `prepare` has succeeded. */
  prepared: "/orrery-containers/prepared",
  /** The paths of the simulated host that its units mount. */
  host: "/orrery-containers/host",
} as const;

/** How the name of a volume begins that belongs to one container, and goes with it. */
export const ANONYMOUS_VOLUME = "orrery-anonymous-";

/** The path of a layer among the layers. A unit that starts another container, as in an upgrade, gets another one. */
export const containerLayerOf = (unit: string, { name }: ContainerSpec): string =>
  `${name}/${unit}`;
