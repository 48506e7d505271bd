import type { Micros } from "../../core/kernel/index.js";

/** Facts about a run that its log does not contain. */
export interface ReportContext {
  /** What the user wrote about records. */
  readonly notes?: readonly { readonly seq: number; readonly text: string }[];
  /** Path of the log. */
  readonly path?: string;
  /** Real time that the run took, in µs. */
  readonly wall?: Micros;
  /** Checksum of the last line of the log, which depends on all lines. */
  readonly sum?: string;
  /** Number of stimuli. The log of a run contains only some of them. */
  readonly events?: number;
  /** Writes a command of the program so that it can be copied; by default `orrery WORDS…`. */
  readonly commandLine?: (...words: readonly string[]) => string;
}

/** A note that the user wrote in the replay. */
export interface ReportNote {
  readonly text: string;
  /** What it is about, in real logs with its file and line; null if that record was not found. */
  readonly record: {
    readonly seq: number;
    readonly at: Micros;
    readonly text: string;
    readonly file?: string;
    readonly line?: number;
  } | null;
}

/** An interval of time. */
export interface ReportInterval {
  readonly from: Micros;
  /** Null if it lasts to the end. */
  readonly to: Micros | null;
  readonly duration: Micros;
}

/** The time in which an etcd member was leader. */
export interface ReportLeader extends ReportInterval {
  readonly host: string;
  readonly term: number;
}

/** A fault. */
export interface ReportFault extends ReportInterval {
  readonly id: string;
  readonly kind: string;
  readonly text: string;
  /** What it did, in the past tense. */
  readonly sentence: string;
}

/** A unit that fleet manages. */
export interface ReportUnit {
  readonly unit: string;
  /** Hosts on which it is active at the end. */
  readonly activeOn: readonly string[];
  /** Whether it should be active. */
  readonly wanted: boolean;
  /** Whether it has ended successfully, so that it is not down. */
  readonly completed: boolean;
  readonly downtime: Micros;
  readonly outages: number;
  readonly longestOutage: Micros;
  /** How often it was moved to another host. */
  readonly moves: number;
  /** Null if it was never active. */
  readonly firstActive: Micros | null;
}

/** A host, at the end of the log. */
export interface ReportHost {
  readonly host: string;
  readonly zone: string;
  /** `up`, `down`, `rebooting` or `terminated`; `unknown` if real logs do not show it. */
  readonly power: string;
  readonly boots: number;
  readonly downtime: Micros;
  readonly version: string;
  readonly slot: string;
  /** Release of the next boot; "" if it is the same. */
  readonly staged: string;
  readonly role: string;
  readonly term: number;
}

/** A record of the log, in words. */
export interface ReportEvent {
  readonly seq: number;
  readonly at: Micros;
  readonly host: string;
  readonly kind: string;
  readonly text: string;
  /** For an action of an operator: what was done, in the past tense. */
  readonly sentence?: string;
  readonly hosts: readonly string[];
}

/** Something that the cluster lost during the run. */
export interface ReportLoss {
  /**
   * `requests`: requests of users failed. `clients`: programs that use a served cluster got errors or no reply. `lease`: a
   * lease ran out that such a program had renewed.
   */
  readonly what: "quorum" | "leader" | "unit" | "requests" | "clients" | "lease" | "other";
  /** What was lost, in words. Only `other` and the units that fleet does not manage have it. */
  readonly text?: string;
  /**
   * Name of the unit; for `quorum` the members if there are several clusters; for `clients` the members that they use; for
   * `lease` its keys; otherwise "".
   */
  readonly name: string;
  /** How often it was lost. */
  readonly times: number;
  /** Total time; 0 for a unit that never ran, and for a cluster that never had a leader. */
  readonly duration: Micros;
  readonly longest: Micros;
  /** Since when it has been lost at the end; null if it was restored. */
  readonly since: Micros | null;
}

/** The state of the cluster at the end, and everything that it lost before. */
export interface ReportHealth {
  /**
   * `recovered`: nothing is lost at the end. `unhealthy`: something is, or a cloud-config or a unit of a
   * host has failed. `unknown`: the log is that of an update service, which sees no cluster, real logs leave it open,
   * or a service that matters is only a stand-in.
   */
  readonly state: "healthy" | "recovered" | "unhealthy" | "unknown";
  readonly losses: readonly ReportLoss[];
  /** Why the state is unknown, for real logs without a loss and for runs with a stand-in. */
  readonly doubt?: string;
}

/** A problem that no expectation covers, such as a cloud-config that failed. */
export interface ReportProblem {
  readonly kind:
    | "cloud-config"
    | "settings"
    | "data-damaged"
    | "unit"
    | "image"
    | "not-modelled"
    | "operator"
    | "update"
    | "nothing-started";
  /** Hosts that have the problem; empty if it concerns none in particular. */
  readonly hosts: readonly string[];
  readonly text: string;
}

/** The report of a log, which `--json` prints. Times are in µs. */
export interface Report {
  /** Only for the log of an update service. */
  readonly service?: ReportService;
  /** Says that the log ends before its run did; absent if it is whole. */
  readonly cutShort?: string;
  readonly log: "run" | "recording";
  readonly path: string | null;
  readonly scenario: string;
  readonly seed: string | null;
  /**
   * Whether the run went as its scenario expected: `held`, `violated`, `stopped` (before its end), or
   * `incomplete` for a log without its end record. It says nothing about the health of the cluster.
   */
  readonly verdict: string;
  /** Health of the cluster, whatever the scenario expected. */
  readonly cluster: ReportHealth;
  readonly problems: readonly ReportProblem[];
  /** Absent if there are none. */
  readonly notes?: readonly ReportNote[];
  /** Checksum of the log; null if it is unknown. */
  readonly sum: string | null;
  /** Hash of the final state; null if the log does not contain it. */
  readonly state: string | null;
  readonly records: number;
  readonly events: number | null;
  readonly duration: Micros;
  /** The part of it in which a recording looked at no host. Absent if there is none. */
  readonly unobserved?: Micros;
  readonly wall: Micros | null;
  /** Ratio of simulated to real time, in thousandths; null if the real time is unknown. */
  readonly speed: number | null;
  readonly elections: number;
  /** Total time without a leader after the first election. */
  readonly leaderless: Micros;
  /** Leaders, in order of time. */
  readonly reigns: readonly ReportLeader[];
  readonly units: readonly ReportUnit[];
  readonly hosts: readonly ReportHost[];
  /** Number of hosts on each OS release, the most frequent release first. */
  readonly versions: readonly { readonly version: string; readonly hosts: number }[];
  readonly reboots: number;
  readonly crashes: number;
  readonly faults: readonly ReportFault[];
  readonly operations: readonly ReportEvent[];
  /** Facts of the daemons of plugins; missing if the run had no such daemons. */
  readonly daemons?: readonly ReportEvent[];
  /** In a recording, those of the invariants that facts can decide. */
  readonly violations: readonly ReportEvent[];
  /** The violated property of programs, with its story. Missing if the log names none. */
  readonly failure?: {
    readonly property: string;
    readonly sentence: string;
    readonly steps: readonly { readonly at: Micros; readonly text: string }[];
  };
  /** The run only has servers of the user's, and neither expects anything nor updates a host. Missing otherwise. */
  readonly hasOnlyServers?: true;
  /** The log has users' daemons, and nothing about etcd, fleet or updates. */
  readonly hasOnlyDaemons?: true;
  /** Invariants that were switched off; missing if none was. */
  readonly skippedInvariants?: readonly string[];
  /** Missing unless the scenario skips or audits quiet time. */
  readonly quiet?: ReportQuiet;
  /** Only self-checks failed, and no deliberate bug or expectation explains it: the mistake is in Orrery. Missing otherwise. */
  readonly isOrrerysFault?: true;
  readonly expectations: readonly (ReportEvent & { readonly met: boolean })[];
  /** Command that replays the log; null if its path is unknown. */
  readonly replay: string | null;
  /** Number of entries that are missing in the lists because there were too many. */
  readonly dropped: number;
}

/** The sleeps of the whole cluster. In an audit, those that it would have had. */
export interface ReportQuiet {
  readonly mode: "skip" | "audit";
  readonly sleeps: number;
  /** Their total time. */
  readonly slept: Micros;
  /** What kept the cluster awake, each reason with its first time. `host` is "" for the cluster. */
  readonly prevented: readonly {
    readonly at: Micros;
    readonly host: string;
    readonly reason: string;
  }[];
}

/** What the log of an update service says. Rollouts and changes have the newest first. */
export interface ReportService {
  /** A sentence for each problem, the worst first, or one that says that there is none. */
  readonly answers: readonly string[];
  /** Null stands for what the log lacks. A start before the log's has a negative time. */
  readonly rollouts: readonly {
    readonly id: number;
    readonly group: string;
    readonly version: string;
    readonly author: string | null;
    readonly startedAt: Micros | null;
    readonly status: string;
    readonly statusAt: Micros;
    readonly counts: Readonly<Record<"done" | "updating" | "failed" | "waiting", number>> | null;
  }[];
  /** The hosts at the end, by what they do or wait for. */
  readonly hosts: readonly { readonly state: string; readonly names: readonly string[] }[];
  readonly changes: readonly {
    readonly seq: number;
    readonly at: Micros;
    readonly author: string;
    readonly text: string;
  }[];
  readonly notKnown: readonly string[];
}
