import type { RAFT_INVARIANTS } from "../../../models/raft/index.js";
import type { CheckDefinition } from "./check.js";
import { discoveryCheck } from "./discovery.js";
import {
  etcdChangesCheck,
  etcdCheck,
  etcdConsistencyCheck,
  etcdDutiesCheck,
  etcdLogCheck,
} from "./etcd/index.js";
import { fleetCheck } from "./fleet/index.js";
import { raftCheck } from "./raft/elections.js";
import { raftRulesCheck } from "./raft/rules.js";
import { rebootLockCheck } from "./reboot-lock/index.js";
import { rolloutCheck } from "./rollout/index.js";
import { systemdCheck, systemdPromisesCheck } from "./systemd/index.js";
import { RETIRED_INVARIANTS, TRIAL_INVARIANTS, type Trials } from "./trial-names.js";
import { updateCheck } from "./update/index.js";

/**
 * Returns the self-checks of a run. Their order is that of the violations in its log.
 *
 * @param options.everyStep - adds the check that looks at every call of each Raft member, which takes more time
 */
export function selfChecks(options: {
  readonly everyStep: boolean;
  readonly trials?: Trials | undefined;
}): readonly CheckDefinition[] {
  const { everyStep, trials } = options;
  return [
    raftCheck,
    trials?.raft,
    etcdCheck,
    etcdLogCheck,
    etcdChangesCheck,
    etcdDutiesCheck,
    etcdConsistencyCheck,
    trials?.etcd,
    fleetCheck,
    trials?.fleet,
    discoveryCheck,
    systemdCheck,
    systemdPromisesCheck,
    updateCheck,
    rolloutCheck,
    rebootLockCheck,
    everyStep ? raftRulesCheck : undefined,
  ].filter((check) => check !== undefined);
}

/** Invariants of all checks, by name. */
export const CHECKED_INVARIANTS = {
  ...raftCheck.invariants,
  ...raftRulesCheck.invariants,
  ...etcdCheck.invariants,
  ...etcdLogCheck.invariants,
  ...etcdChangesCheck.invariants,
  ...etcdDutiesCheck.invariants,
  ...etcdConsistencyCheck.invariants,
  ...fleetCheck.invariants,
  ...discoveryCheck.invariants,
  ...systemdCheck.invariants,
  ...systemdPromisesCheck.invariants,
  ...updateCheck.invariants,
  ...rolloutCheck.invariants,
  ...rebootLockCheck.invariants,
  ...TRIAL_INVARIANTS,
  ...RETIRED_INVARIANTS,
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
  "raft-trial",
  "etcd-trial",
  ...selfChecks({ everyStep: true }).flatMap((check) =>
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
