/**
 * fleetctl's commands for a single unit: submit, load, start, stop, unload and destroy. A command is a
 * generator that yields requests, receives the replies and returns the line that fleetctl prints.
 *
 * ```ts
 * const session = fleetctl("/_coreos.com/fleet", "start", "web.service", unitFile);
 * let step = session.next();
 * while (step.done !== true) step = session.next(send(step.value));
 * ```
 *
 * `fleetctl` writes the registry in etcd directly. `fleetctlApi` sends requests to a fleetd's HTTP API instead.
 * Neither waits until the unit has reached its state (`--no-block`).
 */

export { fleetctlApi } from "./api.js";
export { type FleetctlCommand, fleetctl } from "./fleetctl.js";
