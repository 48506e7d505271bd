/** Deliberate bugs of fleetd, with descriptions. */
export const FLEET_BUGS = {
  "fleet-conflict-one-way":
    "the engine checks the Conflicts= of the unit that it places, not those of the units on the machine",
  "fleet-peer-checked-once": "the engine checks MachineOf= only when it places a unit",
  "fleet-metadata-checked-once": "the engine checks MachineMetadata= only when it places a unit",
  "fleet-metadata-first-only": "of several keys in MachineMetadata= only the first one counts",
  "fleet-pass-forgets-placements":
    "the engine doesn't count units that it has placed in the same pass",
  "fleet-unloaded-stays-scheduled": "a unit that is no longer wanted keeps its machine",
  "fleet-balance-off-by-one":
    "units move to a machine with one unit fewer, not only with two (profile `fixed`)",
  "fleet-absence-remembered":
    "a machine that has been missing before counts as gone at once (profile `fixed`)",
  "fleet-lease-in-milliseconds":
    "the engine's lease lasts a thousand times too long, so nobody takes over from an engine that died",
  "fleet-lost-race-leads": "an engine that fails to take the free lease leads for one pass",
  "fleet-old-process-stays":
    "an agent loads the changed file of a unit without stopping the old process",
  "fleet-static-metadata":
    "an agent compares global units with the metadata of fleet.conf, not with the current metadata",
  "fleet-restart-trusts-files":
    "after a restart an agent takes units whose files exist for running ones",
  "fleet-heartbeat-after-expiry":
    "heartbeats and states of units are written again after 5/4 of their TTL, not after 4/5",
  "fleet-states-once": "unit states that don't change are not written again",
  "fleet-target-state-unwatched": "a change of a unit's target state doesn't wake the agents",
  "fleet-presence-at-expiry":
    "the presence of a machine is written again when it expires, not before",
  "fleet-impatient-monitor": "the first failed heartbeat of a machine ends its presence",
  "fleet-registers-over-others": "a machine registers even if another one has its machine ID",
  "fleet-presence-stays": "a fleetd that stops leaves its machine in the registry",
  "fleet-stays-fenced":
    "an agent that has stopped its units never starts them again (profile `fixed`)",
  "fleet-ended-forever":
    "a unit that has ended doesn't run again, even if it is started again (profile `fixed`)",
  "fleet-grpc-schedule-kept":
    "with `enable_grpc`, the engine's memory keeps the machine of a destroyed unit",
} as const;

export type FleetBug = keyof typeof FLEET_BUGS;
