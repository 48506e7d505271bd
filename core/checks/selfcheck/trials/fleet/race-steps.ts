import { type Micros, SECOND } from "../../../../kernel/index.js";
import { FLEET_DEFAULTS, type FleetctlCommand, fleetctl } from "../../../../models/fleet/index.js";
import { Difference } from "../difference.js";
import type { TrialHost, TrialWorld } from "./world.js";

export const AGENT_TTL: Micros = 6 * SECOND;

/** More than fleet needs to carry out a command. */
export const SETTLE: Micros = 8 * SECOND;

export const PREFIX = FLEET_DEFAULTS.keyPrefix;
export const JOB = "job.service";
export const SERVICE = "[Service]\nExecStart=/opt/program\n";

export function wait(world: TrialWorld, time: Micros): void {
  world.run(world.now + time);
}

export function runners(world: TrialWorld, unit: string): TrialHost[] {
  return world.hosts.filter(({ systemd }) => systemd.running().has(unit));
}

export function command(world: TrialWorld, verb: FleetctlCommand, unit: string): void {
  world.converse(fleetctl(PREFIX, verb, unit, SERVICE, "fixed"));
}

/** Lets time pass until something has happened, which must take less than a minute. */
export function waitUntil(world: TrialWorld, what: string, hasHappened: () => boolean): void {
  const deadline = world.now + 60 * SECOND;
  while (!hasHappened()) {
    if (world.now > deadline) throw new Difference(`a minute has passed before ${what}`);
    wait(world, SECOND / 100);
  }
}

/** Starts many units, and returns their names. */
export function startMany(world: TrialWorld, count: number): readonly string[] {
  const units = Array.from({ length: count }, (_, index) => `web@${index}.service`);
  for (const unit of units) command(world, "start", unit);
  return units;
}
