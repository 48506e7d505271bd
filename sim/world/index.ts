/**
 * The simulated environment of the hosts: network, clocks, processes, the update and discovery services,
 * the image registry, and the faults that affect them. Each part draws from random streams of its own.
 *
 * ```ts
 * const network = new Network(nodeCount, linkModels(scenario), createGenerator(seed, "network"));
 * const delay = network.delay(from, to, bytes, at);
 * if (delay !== LOST) schedule(at + delay, deliver);
 * ```
 *
 * `World` is the interface through which these parts, operators and clients act on a run.
 */

export { drawSpan } from "../scenario/index.js";
export { ActivityFeed } from "./activity.js";
export { Clock } from "./clock.js";
export { createClocks, syncClocks } from "./clocks.js";
export { Connections } from "./connections.js";
export { Disks } from "./disks.js";
export { FaultInjector } from "./faults.js";
export { hostConfig } from "./hostconfig.js";
export { linkModels } from "./links.js";
export { LOST, Network } from "./network.js";
export { BANDWIDTH } from "./os-images.js";
export { ProcessTable } from "./processes.js";
export { ImageRegistry } from "./registry.js";
export { Services } from "./services.js";
export { simulatedRelease } from "./update-changes.js";
export type { World } from "./world.js";
