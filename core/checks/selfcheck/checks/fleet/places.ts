import type { HostState } from "../../../../host/index.js";
import type { NodeIndex } from "../../../../kernel/index.js";
import type { RegisteredMachine, Registry } from "./registry.js";

/** A live machine, its host and its fleetd. */
export interface Place {
  readonly node: NodeIndex;
  readonly host: HostState;
  readonly machine: RegisteredMachine;
  readonly fleetd: number;
}

/** The live machines whose fleetd runs. Machines with the same ID are left out. */
export function livePlaces(hosts: readonly HostState[], registry: Registry): Place[] {
  const ids = new Set<string>();
  const shared = new Set<string>();
  for (const { fleet } of hosts) {
    if (fleet === null) continue;
    const { machineId } = fleet.config;
    if (ids.has(machineId)) shared.add(machineId);
    else ids.add(machineId);
  }
  const places: Place[] = [];
  for (const [node, host] of hosts.entries()) {
    const { fleet, power } = host;
    if (power !== "up" || fleet?.phase !== "running" || fleet.server.reload !== null) continue;
    const machine = registry.machines.get(fleet.config.machineId);
    const fleetd = pidOfFleetd(host);
    if (machine === undefined || fleetd === undefined || shared.has(machine.id)) continue;
    places.push({ node, host, machine, fleetd });
  }
  return places;
}

function pidOfFleetd({ daemons }: HostState): number | undefined {
  for (const { name, pid } of daemons.values()) if (name === "fleetd") return pid;
  return undefined;
}
