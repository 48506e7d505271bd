/**
 * `orrery/core` contains the models of all programs, as pure state machines without clock, randomness or I/O, and the
 * checks on them. Each folder is exported under its own name. `kernel` runs the machines:
 *
 * ```ts
 * import { kernel, systemd } from "orrery/core";
 *
 * const machine = systemd.systemd;
 * const host = machine.create({ hostname: "h1", machineId: "0123456789abcdef0123456789abcdef" });
 * const vendorUnits = [{ name: "web.service", text: "[Service]\nExecStart=/bin/web\n" }];
 * const boot = { kind: "boot", defaultTarget: "web.service", bootId: "b1", vendorUnits } as const;
 * const { effects } = kernel.stepInPlace(machine, host, boot, 0);
 * console.log(effects.find(({ kind }) => kind === "exec")); // the world starts /bin/web
 * ```
 *
 * `host` combines the machines of one host, `cluster` checks invariants over all hosts, and `linearizability` checks
 * histories of clients. docs/machines.md shows how to write a machine.
 *
 * @module
 */

export * as balancer from "./balancer/index.js";
export * as capacity from "./capacity/index.js";
export * as cloudconfig from "./cloudconfig/index.js";
export * as cluster from "./cluster-exports.js";
export * as container from "./container/index.js";
export * as discovery from "./discovery/index.js";
export * as etcd from "./etcd/index.js";
export * as flannel from "./flannel/index.js";
export * as fleet from "./fleet/index.js";
export * as host from "./host/index.js";
export * as kernel from "./kernel/index.js";
export * as linearizability from "./linearizability/index.js";
export * as observe from "./observe/index.js";
export * as plan from "./plan/index.js";
export * as raft from "./raft/index.js";
export * as shell from "./shell/index.js";
export * as systemd from "./systemd/index.js";
export * as update from "./update/index.js";
export * as workload from "./workload/index.js";
