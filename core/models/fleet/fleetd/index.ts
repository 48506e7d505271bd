/**
 * The machine of one fleetd process. It registers its host in etcd, keeps the registration alive with
 * heartbeats, and runs the agent, the engine and the HTTP API.
 *
 * ```ts
 * const state = fleetd.create({ ...FLEET_DEFAULTS, machineId: "0123456789abcdef0123456789abcdef" });
 * stepInPlace(fleetd, state, { kind: "start" }, 0).effects; // the first call, to read its unit files
 * ```
 *
 * If the heartbeats fail for too long, the components stop and the process registers again. SIGTERM removes
 * the machine and its units from the cluster; SIGKILL leaves both as they are.
 */

export { fleetd } from "./fleetd.js";
export { renewalsOf } from "./renewals.js";
