import { daemonsWork } from "./daemons.js";
import type { Invariant } from "./invariant.js";
import { oneLeader } from "./one-leader.js";
import { rebootLockBound } from "./reboot-lock.js";
import { singleCopy } from "./single-copy.js";
import { bootableSlot, runningSlot } from "./slots.js";
import { uniqueSubnet } from "./subnets.js";

/** The invariants that need only facts, by name. Their order is that of the violations in a log. */
export const FACT_INVARIANTS = {
  "raft-election-safety": oneLeader,
  "reboot-lock-bound": rebootLockBound,
  "update-bootable-slot": bootableSlot,
  "update-running-slot": runningSlot,
  "fleet-single-copy": singleCopy,
  "flannel-unique-subnet": uniqueSubnet,
  "plugin-no-error": daemonsWork,
} as const satisfies Record<string, Invariant>;
