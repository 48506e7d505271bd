/**
 * Runs fleet on real hosts, for `orrery drive`: one fleetd per host, in this process.
 *
 * A `HostSession` keeps the SSH connection to a host and runs its fleetd, whose effects go to a real etcd and
 * to the host's systemd. In a dry run an `EtcdShadow` and a `SystemdShadow` take their place: they read the
 * real state and keep all changes to themselves. A `Fence` on each host and the `Custody` here keep the units
 * of a lost host from running twice.
 *
 *     const registry = await client.ask({ op: "get", key: "/_coreos.com/fleet", recursive: true }, 5_000_000);
 *     const etcd: EtcdPort = new EtcdShadow(registry.ok ? registry.node : null, () => clock.now());
 *     new HostSession(host, { world, etcd, ...setting }, () => console.log("stopped"));
 *
 * The fence does not stop global units. A unit can still run twice if its host is suspended, if systemd hangs, if a real fleetd
 * leads, or if its processes are outside its cgroup and its `ExecStop=` takes over 10 s. The gRPC registry is unsupported.
 */

export { withChanges } from "./changes.js";
export type { OpenSshHost } from "./connection.js";
export { Custody, type HeldUnit, LOST_HOST_POLICIES, type LostHostPolicy } from "./custody.js";
export { EtcdShadow } from "./etcd-shadow.js";
export { StartGate } from "./gate.js";
export { type DriveSetting, HostSession } from "./host.js";
export { DriverLock, driverKey } from "./lock.js";
export { DriveOutcome } from "./outcome.js";
export type { EtcdPort } from "./ports.js";
export { changesSchedule, isRoutine } from "./routine.js";
export { SystemdShadow } from "./systemd-shadow.js";
