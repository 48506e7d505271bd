/**
 * `orrery/core` contains the models of all programs, as pure state machines without clock, randomness or I/O. Each folder is
 * exported under its own name. `kernel` runs the machines, and docs/guides/properties.md shows how to write one:
 *
 * ```ts
 * import { kernel } from "orrery/core";
 *
 * const alarm: kernel.Machine<null, { set: number }, "set", never, kernel.TimerEffect> = {
 *   name: "alarm",
 *   create: () => ({ set: 0 }),
 *   step(state, _stimulus, _now, out) {
 *     state.set++;
 *     out.effects.push({ kind: "arm-timer", timer: "ring", delay: kernel.MINUTE });
 *   },
 * };
 * console.log(kernel.stepInPlace(alarm, alarm.create(null), "set", 0).effects);
 * ```
 *
 * docs/reference/library.md lists the stable exports. The build marks all others as internal.
 *
 * @module orrery/core
 */

export * as capacity from "./capacity-exports.js";
export * as linearizability from "./clients/linearizability/index.js";
export * as transactions from "./clients/transactions/index.js";
export * as workload from "./clients/workload/index.js";
export * as cluster from "./cluster-exports.js";
export * as container from "./container-exports.js";
export * as host from "./host-exports.js";
export * as kernel from "./kernel/index.js";
export * as balancer from "./models/balancer/index.js";
export * as cloudconfig from "./models/cloudconfig/index.js";
export * as discovery from "./models/discovery/index.js";
export * as etcd from "./models/etcd/index.js";
export * as flannel from "./models/flannel/index.js";
export * as fleet from "./models/fleet/index.js";
export * as raft from "./models/raft/index.js";
export * as shell from "./models/shell/index.js";
export * as systemd from "./models/systemd/index.js";
export * as update from "./models/update/index.js";
export * as observe from "./operate/observe/index.js";
export * as plan from "./operate/plan/index.js";
