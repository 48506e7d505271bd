/**
 * Checks that observe the facts of a run. Each file defines one with `defineCheck`, and `CHECKS` lists them.
 * `CheckRunner` gives every fact to the checks that need it.
 */
import type { RAFT_INVARIANTS } from "../../raft/index.js";
import { agentsCheck } from "./agents/index.js";
import type { CheckDefinition } from "./check.js";
import { discoveryCheck } from "./discovery.js";
import {
  etcdChangesCheck,
  etcdCheck,
  etcdConsistencyCheck,
  etcdDutiesCheck,
  etcdLogCheck,
  etcdTrialsCheck,
} from "./etcd/index.js";
import { fleetCheck } from "./fleet/index.js";
import { networkCheck } from "./network/index.js";
import { raftCheck } from "./raft/elections.js";
import { raftRulesCheck } from "./raft/rules.js";
import { raftTrialsCheck } from "./raft/trials.js";
import { rebootLockCheck } from "./reboot-lock/index.js";
import { rolloutCheck } from "./rollout/index.js";
import { systemdCheck, systemdPromisesCheck } from "./systemd/index.js";
import { updateCheck } from "./update/index.js";

export type {
  Check,
  CheckDefinition,
  CheckedFact,
  Findings,
  Place,
  RolloutOrder,
} from "./check.js";
export {
  ACCESS_TRIALS,
  ETCD_TRIALS,
  RACE_TRIALS,
  tryAccess,
  tryEtcd,
  tryRace,
} from "./etcd/index.js";
export { FLEET_RACES, FLEET_TRIALS, tryFleet, tryFleetRace } from "./fleet/index.js";
export { RAFT_TRIALS, tryRaft } from "./raft/trial/index.js";
export { CheckRunner } from "./runner.js";

/** The checks of every run. */
export const CHECKS = [
  raftCheck,
  raftTrialsCheck,
  etcdCheck,
  etcdLogCheck,
  etcdChangesCheck,
  etcdDutiesCheck,
  etcdConsistencyCheck,
  etcdTrialsCheck,
  fleetCheck,
  discoveryCheck,
  networkCheck,
  systemdCheck,
  systemdPromisesCheck,
  updateCheck,
  rolloutCheck,
  rebootLockCheck,
  agentsCheck,
] as const;

/** These also look at every call of each member, which takes more time. */
export const THOROUGH_CHECKS = [...CHECKS, raftRulesCheck] as const;

/** Invariants of all checks, by name. */
export const CHECKED_INVARIANTS = {
  ...raftCheck.invariants,
  ...raftRulesCheck.invariants,
  ...raftTrialsCheck.invariants,
  ...etcdCheck.invariants,
  ...etcdLogCheck.invariants,
  ...etcdChangesCheck.invariants,
  ...etcdDutiesCheck.invariants,
  ...etcdConsistencyCheck.invariants,
  ...etcdTrialsCheck.invariants,
  ...fleetCheck.invariants,
  ...discoveryCheck.invariants,
  ...networkCheck.invariants,
  ...systemdCheck.invariants,
  ...systemdPromisesCheck.invariants,
  ...updateCheck.invariants,
  ...rolloutCheck.invariants,
  ...rebootLockCheck.invariants,
  ...agentsCheck.invariants,
} as const;

/** Rules of Raft that protect what is committed. They can be broken without any loss. */
const PROTECTIVE = [
  "leader-holds-its-term",
  "quorum-holds-committed",
  "electable-holds-committed",
  "leader-committed-is-durable",
  "committed-is-durable",
  "acknowledged-is-durable",
  "one-change-at-a-time",
  "commit-of-own-term",
] as const satisfies readonly (keyof typeof RAFT_INVARIANTS)[];

const EARLY_WARNINGS: ReadonlySet<string> = new Set([
  ...PROTECTIVE.map((name) => `raft-${name}`),
  ...THOROUGH_CHECKS.flatMap((check: CheckDefinition) =>
    check.early === true ? Object.keys(check.invariants) : [],
  ),
]);

/**
 * Whether the violation of an invariant is only an early warning: a program broke one of its rules, but users see no damage
 * yet. Any other name, such as that of a failed expectation, means damage.
 */
export function isEarlyWarning(invariant: string): boolean {
  return EARLY_WARNINGS.has(invariant);
}

/** Situations that runs should reach, by name. */
export const SITUATIONS = {
  ...raftCheck.situations,
  ...etcdCheck.situations,
  ...etcdLogCheck.situations,
  ...etcdChangesCheck.situations,
  ...etcdDutiesCheck.situations,
  ...etcdConsistencyCheck.situations,
  ...fleetCheck.situations,
  ...discoveryCheck.situations,
  ...systemdCheck.situations,
  ...systemdPromisesCheck.situations,
  ...updateCheck.situations,
  ...rolloutCheck.situations,
  ...rebootLockCheck.situations,
} as const;

export type SituationName = keyof typeof SITUATIONS;
