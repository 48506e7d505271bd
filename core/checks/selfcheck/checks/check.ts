import type { WorkloadFact } from "../../../clients/workload/index.js";
import type { HostFact, HostState } from "../../../host/index.js";
import type { Micros, NodeIndex } from "../../../kernel/index.js";
import type { RegistryFact } from "../../../models/discovery/index.js";
import type {
  HaltRules,
  ServiceFact,
  ServiceProfile,
  Throttle,
  Wave,
  ZoneTable,
} from "../../../models/update/index.js";

/** An action of an operator, as the log has it. */
export interface OperatorFact {
  readonly kind: "operator.action";
  readonly do: string;
  /** Name of the host that it is for, if it is for one. */
  readonly host?: string | null;
  /** Names of the hosts that it is for, if it is for several. */
  readonly hosts?: readonly string[];
  /** The command and unit of systemctl. */
  readonly verb?: string;
  readonly unit?: string;
  /** The channel and release of the update service that it is for. */
  readonly channel?: string;
  readonly version?: string;
}

/**
 * What the operators have set for an update group: when the run begins, and after each change of its policy. It is
 * not in the log, which has the scenario and the operators' actions.
 */
export interface RolloutOrder {
  readonly kind: "operator.rollout";
  readonly profile: ServiceProfile;
  readonly group: string;
  /** The channel that the update group follows. */
  readonly channel: string;
  /** The release of the channel, and since when it has it. */
  readonly version: string;
  readonly since: Micros;
  readonly policy: RolloutRules;
  /** Whether an operator has just enabled or disabled updates; null if neither. */
  readonly enabled: boolean | null;
  /** How an operator has just steered the rollout. It holds until the group gets another channel, or that another release. */
  readonly steering?: {
    readonly isPaused: boolean;
    /** The waves count from this time. */
    readonly since: Micros;
    /** The version that is offered instead of the channel's; "" for none, and null for the channel's. */
    readonly pinned: string | null;
  };
  /** Releases that no host may skip. */
  readonly floors?: readonly string[];
  /** What the clock of the service shows when the run begins, in µs since 1970. */
  readonly epoch: Micros;
}

/** The update service's policy for a group of hosts. */
export interface RolloutRules {
  /** How many updates may begin within `period`, and how many may be in progress. */
  readonly maxUpdatesPerPeriod: number;
  readonly period: Micros;
  readonly updateTimeout: Micros;
  readonly safeMode: boolean;
  readonly officeHours: boolean;
  /** Time zone of the office hours. Absent for UTC; null for one that the service doesn't know. */
  readonly zone?: ZoneTable | null;
  readonly waves?: readonly Wave[];
  readonly throttle?: Throttle;
  readonly halt?: HaltRules;
  readonly remembersFailures?: boolean;
}

/** What a check can observe: the facts of hosts, services and clients, what operators do, and faults. */
export type CheckedFact =
  HostFact | ServiceFact | RegistryFact | WorkloadFact | OperatorFact | RolloutOrder | WorldFact;

/** What checks need to know of a fault. */
export interface CheckedFault {
  readonly kind: string;
  /** The host, if the fault affects a single one. */
  readonly host?: NodeIndex;
  /** What `clock-drift` adds to the drift of the host's clock. */
  readonly ppm?: number;
}

/** Faults, and changes of an etcd cluster's availability. */
export type WorldFact =
  | { readonly kind: "fault.begin"; readonly id: number; readonly fault: CheckedFault }
  | { readonly kind: "fault.end"; readonly id: number }
  /** A link has dropped a request, its reply, or a proposal on its way to the leader. Only checks are told; logs don't have it. */
  | { readonly kind: "network.request-lost" }
  | { readonly kind: "cluster.quorum" | "cluster.leader"; readonly is: "held" | "lost" };

/** Where and when something happened. */
export interface Place {
  /** The host; -1 for services and clients. */
  readonly node: NodeIndex;
  readonly at: Micros;
}

/** What a check reports to. */
export interface Findings<Invariant extends string, Situation extends string> {
  /** Reports a violation. Only the first violation of an invariant by the same hosts counts. */
  violate(invariant: Invariant, detail: string, hosts: readonly NodeIndex[]): void;
  /** Notes that the run has reached a situation. */
  reach(situation: Situation): void;
}

/** A check in one run. */
export interface Check {
  /** A function for each kind of fact that the check needs. */
  readonly on: {
    readonly [Kind in CheckedFact["kind"]]?: (
      fact: Extract<CheckedFact, { readonly kind: Kind }>,
      place: Place,
    ) => void;
  };
  /**
   * Called after each step in which a host's etcd member has applied entries. With `every-step` it is called after
   * every step.
   */
  afterStep?(place: Place): void;
  /**
   * Called after the step of a host, about once per simulated second. When there have been no facts for a while, it is
   * called every five seconds.
   */
  everySecond?(at: Micros): void;
  /** Called when the run ends, if it was not stopped early. */
  finish?(at: Micros): void;
}

/**
 * A check: what it can find, and how it begins. A violated invariant is a bug. A situation is something that a
 * campaign should have seen at least once, because bugs hide there; `orrery check` lists those it never reached.
 */
export interface CheckDefinition<
  Invariant extends string = string,
  Situation extends string = string,
> {
  /** Invariants by name, with descriptions. */
  readonly invariants: Readonly<Record<Invariant, string>>;
  /**
   * True if the invariants are rules inside a program. Breaking one is an early warning: it says why something will go
   * wrong, before users notice any damage.
   */
  readonly early?: true;
  /** Situations by name, with descriptions. */
  readonly situations: Readonly<Record<Situation, string>>;
  /** Begins the check of a run. The states of `hosts` change as the run proceeds. */
  create(hosts: readonly HostState[], findings: Findings<Invariant, Situation>): Check;
}

/** Defines a check, with the types of its names. */
export function defineCheck<const Invariant extends string, const Situation extends string>(
  definition: CheckDefinition<Invariant, Situation>,
): CheckDefinition<Invariant, Situation> {
  return definition;
}
