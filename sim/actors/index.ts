/**
 * Everyone who uses a cluster from outside: operators, etcd clients, the probe, and users of a website.
 * Each has a node of its own, and reaches the hosts over the simulated network.
 *
 * ```ts
 * const operator = new Operator(world, node);
 * operator.perform({ kind: "reboot", hosts: [0] });
 * ```
 *
 * The simulator passes replies to them with `receive`.
 */

export { Clients } from "./clients.js";
export { describeAction } from "./describe-action.js";
export type { Drivers } from "./drivers.js";
export { Kubernetes, type NewPod } from "./kubernetes.js";
export { NodeOperator } from "./node-operator.js";
export { Operator } from "./operator.js";
export { Probe } from "./probe.js";
export type { GateAnswer, GateQuestion } from "./program-gates.js";
export { type ApiQuestion, RealApi } from "./real-api.js";
export { RebootGates } from "./reboot-gates.js";
export { Rehearser } from "./rehearser.js";
export { Users } from "./users.js";
