import { HOUR, MINUTE, type Micros, SECOND } from "../../kernel/index.js";
import { type Policy, UTC_TABLE } from "../../rules/policy/index.js";

/** Something that must work on a host before its slot is marked good. Its etcd member always must. */
export type Gate =
  | { readonly kind: "unit"; readonly unit: string }
  | { readonly kind: "port"; readonly port: number }
  | { readonly kind: "url"; readonly url: string }
  | { readonly kind: "command"; readonly command: string };

/** A gate of a policy. `machines` are the hosts that have it; absent for all. */
export type PolicyGate = Gate & { readonly machines?: readonly string[] };

/** A command before or after the reboot of a host. It runs there as root, or `local`ly. It may be repeated. */
export interface Hook {
  readonly command: string;
  readonly where: "host" | "local";
}

/** The keys of a policy that have hooks. */
export type HookTime = "before" | "booted" | "after";

/** A policy, with the rules that only a driver can obey. */
export interface DriverPolicy extends Policy {
  /** They take a host out of service, and back into it. */
  readonly before?: readonly Hook[];
  readonly after?: readonly Hook[];
  /** They run between a boot and the gates. */
  readonly booted?: readonly Hook[];
  readonly gates: readonly PolicyGate[];
  /** Patterns of the names in a baseline that may disappear. */
  readonly ignored?: readonly string[];
  /** A command that succeeds on the hosts that go last. */
  readonly last?: string;
  /** How long the gates must pass without a break. */
  readonly healthyFor: Micros;
  /** How long after its boot was seen a host may be unhealthy. */
  readonly healthyWithin: Micros;
  /** How many probes of a gate must fail in a row. Absent: 3. */
  readonly healthyTries?: number;
  readonly otherwise: "rollback" | "halt";
  /** How long after its boot a host with the guard unit waits for a driver. Absent: a little longer than the gates may take. */
  readonly confirmWithin?: Micros;
  /** How long a host may not answer, or not finish a step, before it counts as silent. */
  readonly silentAfter: Micros;
  /** How long the rollout waits for the quorum or a host before it halts. */
  readonly blockedAfter: Micros;
  /** How long a claim lasts without a renewal. */
  readonly claimExpires: Micros;
  /** The pause between two looks at a host that is awaited. */
  readonly poll: Micros;
}

/** One host at a time, and the first failure halts the rollout. */
export const DEFAULT_DRIVER_POLICY: DriverPolicy = {
  waves: [],
  throttle: null,
  maxPerPeriod: null,
  period: HOUR,
  maxReboots: 1,
  window: null,
  zone: UTC_TABLE,
  keepsQuorum: true,
  gates: [],
  healthyFor: 0,
  healthyWithin: 5 * MINUTE,
  otherwise: "rollback",
  halt: { failures: 1, silent: 1 },
  silentAfter: 15 * MINUTE,
  blockedAfter: 10 * MINUTE,
  claimExpires: 30 * SECOND,
  poll: SECOND,
};

/** How the nodes of Kubernetes are drained. */
export interface DrainPolicy {
  /** Null: a blocked host keeps its place for ever. */
  readonly timeout: Micros | null;
  /** With `retry` the host keeps its place. With `skip` it is left out of this run. */
  readonly afterTimeout: "retry" | "reboot" | "skip" | "stop";
  /** Whether pods without a controller, and pods with an emptyDir, may be evicted. */
  readonly force: boolean;
  readonly deleteEmptyDirData: boolean;
  /** A cordon waits while its drain would hang. Absent in scenarios that don't ask for it. */
  readonly forecasts?: true;
  /** Globs of budgets that an operator lifts during a drain, so that they block no forecast. */
  readonly released?: readonly { readonly name: string; readonly after: Micros }[];
}

/** What one driver is to do. It is plain JSON, because recordings store it. */
export interface RolloutConfig {
  /** Names this run of the driver. No two runs may have the same name. */
  readonly driver: string;
  readonly hosts: readonly string[];
  /** The release to install. "": only reboot the hosts that need it. */
  readonly version: string;
  /** Only without a version: a command that first patches each host in place. Nothing takes that back. */
  readonly patch?: string;
  /** Hosts on which `patch` would install nothing. They are left alone, unless they need a reboot. */
  readonly upToDate?: readonly string[];
  readonly policy: DriverPolicy;
  /** UTC in µs since 1970 at time 0 of the machine's clock. */
  readonly epoch: Micros;
  /** Whether to try again on hosts on which the release failed under another driver. */
  readonly retry: boolean;
  /** The `fingerprint` of hosts when they were rehearsed. The driver refuses if one differs. */
  readonly rehearsed: readonly { readonly host: string; readonly fingerprint: string }[];
  /** Those of `hosts` that are only looked at, because `--only` leaves them out. */
  readonly observed?: readonly string[];
  /** Those of `observed` that were to be updated, but did not answer. The rollout is not done without them. */
  readonly unreachable?: readonly string[];
  /** Also installs the release on hosts that run a newer one. */
  readonly allowsDowngrade?: true;
  /** Also updates hosts whose gates fail before their update, and so may overwrite their last good slot. */
  readonly acceptsUnhealthy?: true;
  /** Hosts that run `version` boot the slot that they have kept. Nothing is installed. */
  readonly back?: true;
  /** Hosts that are done are not examined during long waits, only after them. Rehearsals skip those waits. */
  readonly skipsWatch?: true;
  /** Absent if the driver leaves Kubernetes alone. */
  readonly drain?: DrainPolicy;
  /** Hosts whose drain is tried whatever its forecast is, because the operator has accepted that it may hang. */
  readonly acceptedDrains?: readonly string[];
}

export function gatesOf({ gates }: DriverPolicy, host: string): Gate[] {
  return gates.flatMap(({ machines, ...gate }) => ((machines?.includes(host) ?? true) ? gate : []));
}

/** What the first and the last fact of a rollout say of its kind. */
export function kindOf({ back, patch }: RolloutConfig): { back?: true; patches?: true } {
  return { ...(back && { back }), ...(patch !== undefined && { patches: true }) };
}
