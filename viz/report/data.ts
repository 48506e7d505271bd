import type { Judgement, Micros } from "../../core/kernel/index.js";

/** Facts about a run that its log does not contain. */
export interface ReportContext {
  /** What the user wrote about records. */
  readonly notes?: readonly { readonly seq: number; readonly text: string }[];
  /** Path of the log. */
  readonly path?: string;
  /** The options with which real logs were read. Another command needs them to find the same records. */
  readonly readWith?: readonly string[];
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
  /** The text of the note. */
  readonly text: string;
  /** What it is about, in real logs with its file and line; null if that record was not found. */
  readonly record: {
    /** The number of the record. */
    readonly seq: number;
    /** Its time. */
    readonly at: Micros;
    /** The record in words. */
    readonly text: string;
    /** In real logs, the file of its line. */
    readonly file?: string;
    /** In real logs, the number of its line. */
    readonly line?: number;
  } | null;
}

/** An interval of time. */
export interface ReportInterval {
  /** When it began. */
  readonly from: Micros;
  /** Null if it lasts to the end. */
  readonly to: Micros | null;
  /** Its length, up to the end of the log at most. */
  readonly duration: Micros;
}

/** The time in which an etcd member was leader. */
export interface ReportLeader extends ReportInterval {
  /** The host of the leader. */
  readonly host: string;
  /** Its term of Raft. */
  readonly term: number;
}

/** A fault. */
export interface ReportFault extends ReportInterval {
  /** The ID of the fault. */
  readonly id: string;
  /** Its kind, such as `crash`. */
  readonly kind: string;
  /** The fault in words. */
  readonly text: string;
  /** What it did, in the past tense. */
  readonly sentence: string;
}

/** A unit that fleet manages. */
export interface ReportUnit {
  /** The name of the unit. */
  readonly unit: string;
  /** Hosts on which it is active at the end. */
  readonly activeOn: readonly string[];
  /** Whether it should be active. */
  readonly wanted: boolean;
  /** Whether it has ended successfully, so that it is not down. */
  readonly completed: boolean;
  /** The total time for which it was down. */
  readonly downtime: Micros;
  /** How often it was down. */
  readonly outages: number;
  /** The longest time for which it was down. */
  readonly longestOutage: Micros;
  /** How often it was moved to another host. */
  readonly moves: number;
  /** Null if it was never active. */
  readonly firstActive: Micros | null;
}

/** A host, at the end of the log. */
export interface ReportHost {
  /** The name of the host. */
  readonly host: string;
  /** Its zone. */
  readonly zone: string;
  /** `up`, `down`, `rebooting` or `terminated`; `unknown` if real logs do not show it. */
  readonly power: string;
  /** How often it has booted. */
  readonly boots: number;
  /** The time for which it was not up, from its first boot on. */
  readonly downtime: Micros;
  /** The OS release that it runs. */
  readonly version: string;
  /** The root slot that it has booted. */
  readonly slot: string;
  /** Release of the next boot; "" if it is the same. */
  readonly staged: string;
  /** The role of its etcd member, or `stopped`, `down` or `none`. */
  readonly role: string;
  /** The term of that member; 0 without one. */
  readonly term: number;
}

/** A record of the log, in words. */
export interface ReportEvent {
  /** The number of the record. */
  readonly seq: number;
  /** Its time. */
  readonly at: Micros;
  /** Its host. */
  readonly host: string;
  /** The kind of the fact. */
  readonly kind: string;
  /** The record in words. */
  readonly text: string;
  /** For an action of an operator: what was done, in the past tense. */
  readonly sentence?: string;
  /** The hosts that it concerns. */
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
   * `recovered`: nothing is lost at the end. `recovering`: something is, but it ends soon after the run. `unhealthy`: something stays lost, or a cloud-config or a unit of a
   * host has failed. `unknown`: the log is that of an update service, which sees no cluster, real logs leave it open,
   * or a service that matters is only a stand-in.
   */
  readonly state: "healthy" | "recovered" | "recovering" | "unhealthy" | "unknown";
  /** What the cluster has lost, for a time or until the end. */
  readonly losses: readonly ReportLoss[];
  /** Why the state is unknown, for real logs without a loss and for runs with a stand-in. */
  readonly doubt?: string;
}

/** A problem that no expectation covers, such as a cloud-config that failed. */
export interface ReportProblem {
  /** The kind of the problem. */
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
  /** The problem in words. */
  readonly text: string;
}

/** The report of a log, which `--json` prints. Times are in µs. */
export interface Report {
  /** The answer of the command or test that wrote the log, with the properties that decide it. Absent if it has judged nothing. */
  readonly judgement?: Judgement;
  /** Of real logs: the sentence with which `orrery explain` begins. */
  readonly answer?: string;
  /** Only for the log of an update service. */
  readonly service?: ReportService;
  /** Says that the log ends before its run did; absent if it is whole. */
  readonly cutShort?: string;
  /** The kind of the log. */
  readonly log: "run" | "recording";
  /** The file of the log; null if it has none. */
  readonly path: string | null;
  /** The name of the scenario, or of the program that made the recording. */
  readonly scenario: string;
  /** The seed of the run; null if the log has none. */
  readonly seed: string | null;
  /**
   * Whether the run went as its scenario expected: `held`, `violated`, `stopped` (before its end), or
   * `incomplete` for a log without its end record. It says nothing about the health of the cluster.
   */
  readonly verdict: string;
  /** Health of the cluster, whatever the scenario expected. */
  readonly cluster: ReportHealth;
  /** Problems that no expectation covers. */
  readonly problems: readonly ReportProblem[];
  /** Absent if there are none. */
  readonly notes?: readonly ReportNote[];
  /** Checksum of the log; null if it is unknown. */
  readonly sum: string | null;
  /** Hash of the final state; null if the log does not contain it. */
  readonly state: string | null;
  /** The number of records in the log. */
  readonly records: number;
  /** The number of simulated events; null if it is unknown. */
  readonly events: number | null;
  /** The time that the log covers. */
  readonly duration: Micros;
  /** The part of it in which a recording looked at no host. Absent if there is none. */
  readonly unobserved?: Micros;
  /** The real time that the run took; null if it is unknown. */
  readonly wall: Micros | null;
  /** Ratio of simulated to real time, in thousandths; null if the real time is unknown. */
  readonly speed: number | null;
  /** The number of elections of etcd. */
  readonly elections: number;
  /** Total time without a leader after the first election. */
  readonly leaderless: Micros;
  /** Leaders, in order of time. */
  readonly reigns: readonly ReportLeader[];
  /** The units that fleet manages. */
  readonly units: readonly ReportUnit[];
  /** The hosts, at the end of the log. */
  readonly hosts: readonly ReportHost[];
  /** Number of hosts on each OS release, the most frequent release first. */
  readonly versions: readonly {
    /** The release. */
    readonly version: string;
    /** The number of hosts that run it. */
    readonly hosts: number;
  }[];
  /** The number of reboots of all hosts. */
  readonly reboots: number;
  /** How often a host went down without a shutdown. */
  readonly crashes: number;
  /** The faults that were injected. */
  readonly faults: readonly ReportFault[];
  /** The actions of operators. */
  readonly operations: readonly ReportEvent[];
  /** Facts of the daemons of plugins; missing if the run had no such daemons. */
  readonly daemons?: readonly ReportEvent[];
  /** In a recording, those of the invariants that facts can decide. */
  readonly violations: readonly ReportEvent[];
  /** The violated property of programs, with its story. Missing if the log names none. */
  readonly failure?: {
    /** The name of the property. */
    readonly property: string;
    /** What broke and why, in one sentence. */
    readonly sentence: string;
    /** The story of the failure. */
    readonly steps: readonly {
      /** When it happened. */
      readonly at: Micros;
      /** What happened. */
      readonly text: string;
    }[];
  };
  /** The run only has servers of the user's, and neither expects anything nor updates a host. Missing otherwise. */
  readonly hasOnlyServers?: true;
  /** The log has users' daemons, and nothing about etcd, fleet or updates. */
  readonly hasOnlyDaemons?: true;
  /** Invariants that were switched off; missing if none was. */
  readonly skippedInvariants?: readonly string[];
  /** Missing unless the scenario skips or audits quiet time. */
  readonly quiet?: ReportQuiet;
  /** The result of each expectation of the scenario. */
  readonly expectations: readonly (ReportEvent & {
    /** Whether the run has met it. */
    readonly met: boolean;
  })[];
  /** Command that replays the log; null if its path is unknown. */
  readonly replay: string | null;
  /** Number of entries that are missing in the lists because there were too many. */
  readonly dropped: number;
}

/** The sleeps of the whole cluster. In an audit, those that it would have had. */
export interface ReportQuiet {
  /** The scenario's `quiet_time`. */
  readonly mode: "skip" | "audit";
  /** How often the cluster slept. */
  readonly sleeps: number;
  /** Their total time. */
  readonly slept: Micros;
  /** What kept the cluster awake, each reason with its first time. `host` is "" for the cluster. */
  readonly prevented: readonly {
    /** When the reason first applied. */
    readonly at: Micros;
    /** The host that it applied to. */
    readonly host: string;
    /** The reason in words. */
    readonly reason: string;
  }[];
}

/** What the log of an update service says. Rollouts and changes have the newest first. */
export interface ReportService {
  /** A sentence for each problem, the worst first, or one that says that there is none. */
  readonly answers: readonly string[];
  /** Null stands for what the log lacks. A start before the log's has a negative time. */
  readonly rollouts: readonly {
    /** The ID of the rollout. */
    readonly id: number;
    /** The group that it updates. */
    readonly group: string;
    /** The release. */
    readonly version: string;
    /** Who started it. */
    readonly author: string | null;
    /** When it started. */
    readonly startedAt: Micros | null;
    /** Its last status. */
    readonly status: string;
    /** When it got that status. */
    readonly statusAt: Micros;
    /** Its hosts, by their progress. */
    readonly counts: {
      /** Hosts that run the release. */
      readonly done: number;
      /** Hosts whose update is under way. */
      readonly updating: number;
      /** Hosts whose update has failed. */
      readonly failed: number;
      /** Hosts that have not begun. */
      readonly waiting: number;
    } | null;
  }[];
  /** The hosts at the end, by what they do or wait for. */
  readonly hosts: readonly {
    /** What they do or wait for, in words. */
    readonly state: string;
    /** The names of the hosts. */
    readonly names: readonly string[];
  }[];
  /** The changes that have an author. */
  readonly changes: readonly {
    /** The number of the record. */
    readonly seq: number;
    /** Its time. */
    readonly at: Micros;
    /** Who made the change. */
    readonly author: string;
    /** The change in words. */
    readonly text: string;
  }[];
  /** What the log does not show. */
  readonly notKnown: readonly string[];
}
