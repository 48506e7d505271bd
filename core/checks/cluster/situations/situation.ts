import type { WorkloadFact } from "../../../clients/workload/index.js";
import type { HostFact, HostState } from "../../../host/index.js";
import type { ServiceFact } from "../../../models/update/index.js";

/** The facts in which a situation can show: those of hosts, services and clients, actions of operators, and faults. */
export type SituationFact =
  | HostFact
  | ServiceFact
  | WorkloadFact
  | { readonly kind: "operator.action"; readonly do: string }
  | { readonly kind: "fault.begin" | "fault.end"; readonly id: number };

/** What the earlier facts have said about a host. */
export interface HostPast {
  isUp: boolean;
  /** The version of its last boot. */
  version: string;
  /** The cluster of its last etcd member; "" if it never had one. */
  cluster: string;
  member: "none" | "stopped" | "follows" | "leads";
  /** The number of voters that its member knows. */
  voters: number;
  /** Whether its last check for updates found one. */
  hasFoundUpdate: boolean;
  /** Whether update_engine is writing the other slot. */
  isWriting: boolean;
  holdsRebootLock: boolean;
}

/** What the earlier facts of a run have said. */
export interface Past {
  readonly hosts: readonly Readonly<HostPast>[];
  /** The clusters that have had a leader. */
  readonly ledClusters: ReadonlySet<string>;
  /** The terms in which a member has campaigned, as `CLUSTER TERM`. */
  readonly campaigns: ReadonlySet<string>;
  /** The machine whose fleet engine led last; null before the first. */
  readonly engineLeader: string | null;
  /** The machine to which each unit was scheduled last. */
  readonly machineOfUnit: ReadonlyMap<string, string>;
  /** The version that each host was granted last. */
  readonly grants: ReadonlyMap<string, string>;
  readonly activeFaults: ReadonlySet<number>;
}

/** What a predicate knows besides its fact. */
export interface Circumstances {
  readonly past: Past;
  /** The past of the fact's host. Undefined for facts of services and clients, as is `state`. */
  readonly host: Readonly<HostPast> | undefined;
  readonly state: HostState | undefined;
}

/** A case that a run can reach. */
export interface Situation {
  /** What has happened, as a sentence without a full stop. */
  readonly about: string;
  readonly kind: SituationFact["kind"];
  /** Called only with facts of that kind. */
  shows(fact: SituationFact, circumstances: Circumstances): boolean;
}

/** Defines a situation that shows in facts of one kind: in all of them, or in those that `shows` accepts. */
export function when<Kind extends SituationFact["kind"]>(
  kind: Kind,
  about: string,
  shows: (
    fact: SituationFact & { readonly kind: Kind },
    circumstances: Circumstances,
  ) => boolean = () => true,
): Situation {
  return { about, kind, shows };
}
