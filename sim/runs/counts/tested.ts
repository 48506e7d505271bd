import type { Micros } from "../../../core/kernel/index.js";
import type { PropertyInput } from "../../../core/view/index.js";
import type { PropertyKind } from "../properties/property.js";
import type { TestedTransactions } from "./transactions.js";

/** What one run has tested, or many together. Each count is a sum over all `runs`. It is plain JSON, because it passes between threads and machines. */
export interface Tested {
  /** The number of runs. */
  readonly runs: number;
  /** Each kind that the plan or the budget asks for, also if none struck. */
  readonly faults: readonly TestedFault[];
  /** The runs with a moving outage, and how often it has moved in them. Absent if it never has. The outage's faults are in `faults`. */
  readonly moves?: {
    /** The runs in which it has moved. */
    readonly runs: number;
    /** The moves in all of them. */
    readonly count: number;
  };
  /** The kinds of steps that hosts took while a nemesis aimed at them. Absent without one. */
  readonly steps?: readonly TestedStep[];
  /** Each of the user's programs that has started. */
  readonly programs: readonly TestedProgram[];
  /** Each of the user's properties, in order. */
  readonly properties: readonly TestedProperty[];
  /** Null without clients whose history is checked for linearizability. */
  readonly histories: TestedHistories | null;
  /** Absent without the built-in client. */
  readonly workload?: TestedWorkload;
  /** Only with `--go-test`: each test. */
  readonly tests?: readonly TestedTest[];
  /** What such tests have left behind, in one sentence for each, which begins with its name. Absent if nothing. */
  readonly leaks?: readonly string[];
  /** Absent unless an OS rollout is rehearsed. */
  readonly rollouts?: TestedRollouts;
  /** The gates and hooks of a policy that could not be simulated, each with the reason. Absent if there is none. */
  readonly untestedGates?: readonly string[];
  /** Absent without manifests. */
  readonly pods?: TestedPods;
  /** The assertions that programs have reported as the SDKs of Antithesis do. Absent if there is none. */
  readonly assertions?: readonly TestedAssertion[];
  /** The beginning of the first such report that could not be read. Absent if there is none. */
  readonly unreadAssertion?: string;
  /** The OS releases that the update service offers. Absent if there is none, or if the scenario has `expect` and no properties. */
  readonly releases?: readonly TestedRelease[];
  /** Runs with properties in which fleet has stopped or moved a unit because of `agent_ttl`. Absent if 0. */
  readonly agentExpiries?: number;
  /** In a check with properties, each of your daemons that has started. Absent if there is none. */
  readonly daemons?: readonly TestedDaemon[];
  /** Runs with properties in which none of your daemons changed its state, or said or sent anything. Absent if 0. */
  readonly idleRuns?: number;
  /** Runs after which no unexpected harm has lasted. Absent if 0, as with the built-in client, which judges that itself. */
  readonly recoveries?: number;
}

/** A kind of step of hosts. */
export interface TestedStep {
  /** As in the key `when` of a fault, such as `lock.acquired`. */
  readonly fact: string;
  /** The faults that came right after such a step. */
  readonly struck: number;
}

/** All copies of a daemon of yours. */
export interface TestedDaemon {
  /** The `program` of its definition. */
  readonly program: string;
  /** The runs in which a copy has changed its state, said something, or had an effect other than a timer or `ready`. */
  readonly worked: number;
}

/** The runs in which a host has booted into a release from another one, and the hosts that have in any run. */
export interface TestedRelease {
  /** The release. */
  readonly version: string;
  /** The runs in which a host has booted into it. */
  readonly booted: number;
  /** The hosts that have, in any run. */
  readonly hosts: readonly string[];
}

export type AssertionType =
  "Always" | "AlwaysOrUnreachable" | "Sometimes" | "Reachable" | "Unreachable";

/** `declared` means that it exists, and was not reached. Only a `Sometimes` can be `false` without being `violated`. */
export type AssertionOutcome = "declared" | "true" | "false" | "violated";

/** All assertions with one type and message. */
export interface TestedAssertion {
  /** The type of the assertion. */
  readonly type: AssertionType;
  /** Its message. */
  readonly message: string;
  /** Of the first, such as `store.py:24`; "" if that is not known. */
  readonly place: string;
  /** Runs in which a program has reached it. */
  readonly reached: number;
  /** Runs in which it was true at least once. */
  readonly satisfied: number;
}

/** A change of a workload that may help. */
export type PodFix = {
  /** The name of the workload. */
  readonly workload: string;
} & (
  | {
      /** The hook or probe to add. */
      readonly kind: "preStop";
      /** Present if the container already has a preStop hook. */
      readonly replacesHook?: true;
    }
  | { readonly kind: "startupProbe" }
  | {
      readonly kind: "readinessProbe";
      /** The port to probe. */
      readonly port: number;
    }
);

export interface TestedPods {
  /** What has gone wrong with containers during the rollouts, such as a SIGKILL or a hook that failed. Each is a sentence. */
  readonly harms: readonly string[];
  /** Changes of workloads that may help. */
  readonly fixes: readonly PodFix[];
  /** Present if a pod has looked up a headless Service. */
  readonly usesHeadless?: true;
  /** A workload that has dialled the API of Kubernetes in a run without it. */
  readonly diallerOfApi?: string;
  /** A sentence for each kind of request that the API has forbidden. */
  readonly refusals?: readonly string[];
  /** The loops in which the real API spins. */
  readonly spins?: readonly string[];
  /** What kubelets have met in the runs and could not simulate. Each is a noun phrase. Absent if there is none. */
  readonly untested?: readonly string[];
  /** Of the first run in which an operator has written to the API during the rollout. */
  readonly operators?: TestedOperators;
}

/** The writes of operators in one drain, after which a check kills them. */
export interface TestedOperators {
  /** The seed of that run. */
  readonly seed: number;
  /** When the drain began. */
  readonly since: Micros;
  /** The first write of each kind, such as `patch pods`, in their order. */
  readonly writes: readonly {
    /** The operator. */
    readonly workload: string;
    /** The kind of the write. */
    readonly write: string;
    /** When it came. */
    readonly at: Micros;
  }[];
}

/** Harms are the same if they differ only in what they quote. */
export const harmKeyOf = (text: string): string => text.replace(/".*/s, "");

/** How long something took, the hosts that rebooted then, and the seed. */
export interface TestedTime {
  /** How long it took. */
  readonly time: Micros;
  /** The hosts that rebooted then. */
  readonly hosts: readonly string[];
  /** The seed of the run. */
  readonly seed: number;
  /** Present if an outage had not ended when its run did. */
  readonly isOpen?: true;
}

/** The rollouts of a rehearsal. */
export interface TestedRollouts {
  /** The rollouts that have finished. */
  readonly done: number;
  /** The rollouts that have halted. */
  readonly halted: number;
  /** The longest time without a confirmed write: in the worst run, and in the best. Null without the built-in client. */
  readonly outage: TestedTime | null;
  /** The longest such time in the best run. */
  readonly leastOutage: TestedTime | null;
  /** The longest time that a program took to stop for a reboot. */
  readonly stop: TestedTime | null;
  /** Of each host, the first stop that ended with SIGKILL. */
  readonly killed: readonly TestedTime[];
  /** Absent without the built-in client. */
  readonly requests?: TestedRequests;
}

/** The requests that the built-in client has sent from the start of each rollout on. */
export interface TestedRequests {
  /** The requests of all runs. */
  readonly sent: number;
  /** Those that have failed. */
  readonly failed: number;
  /** The first of the runs in which the most have failed. Its largest group comes first. */
  readonly worst: {
    /** The seed of that run. */
    readonly seed: number;
    /** Its requests. */
    readonly sent: number;
    /** Those that have failed. */
    readonly failed: number;
    /** The failed requests, in groups by their cause. */
    readonly groups: readonly FailureGroup[];
  };
}

/** The requests that failed in one step of a rollout, for one reason. */
export interface FailureGroup {
  /** Null before the first step. */
  readonly step: "draining" | "rebooting" | null;
  readonly hosts: readonly string[];
  readonly failed: number;
  /** A clause that follows "because"; null if the cause is not known. */
  readonly cause: string | null;
  /** The most common reply or error, in quotes, and how many of them got it. */
  readonly got: string;
  readonly gotBy: number;
}

/** A test of Go, and the runs in which it passed and failed. */
export interface TestedTest {
  /** The name of the test. */
  readonly name: string;
  /** The runs in which it passed. */
  readonly passed: number;
  /** The runs in which it failed. */
  readonly failed: number;
  /** Why some run has no result for it. */
  readonly unsimulated?: string;
}

/** The writes of the built-in client. */
export interface TestedWorkload {
  /** Present if it has made no writes. Then nothing is confirmed or audited. */
  readonly onlyReads?: true;
  /** The writes that the servers confirmed. */
  readonly confirmed: number;
  /** Runs that had confirmed writes, and in which all were read back. */
  readonly audited: number;
  /** The hosts that gave no reply at the end of some run, while others served. */
  readonly silent: readonly string[];
  /** The first absent write whose reply was neither that of a success nor a failure. */
  readonly unclear?: string;
  /** The first limit, of rate or size, that kept a run from being audited. */
  readonly limit?: string;
  /** The servers that took no part in some run. Absent if there is none. */
  readonly idle?: readonly TestedIdleServer[];
  /** Absent unless its module's `operate` was called. */
  readonly commands?: TestedCommands;
  /** Absent unless it has sent transactions for `isolated`. */
  readonly transactions?: TestedTransactions;
}

/** The calls of `operate`. */
export interface TestedCommands {
  /** The number of calls. */
  readonly calls: number;
  /** Those that have succeeded. */
  readonly succeeded: number;
  /** Of the first call that has failed; "" if none has. */
  readonly error: string;
}

interface TestedIdleServer {
  /** The host of the server. */
  readonly host: string;
  /** From the earliest such run. */
  readonly evidence: string;
  /** Runs at whose end it took no part. */
  readonly runs: number;
  /** Whether it took no part in the run without faults that precedes them. */
  readonly inFirstRun: boolean;
}

/** The faults of one kind. Each count is a part of the one before it. */
export interface TestedFault {
  /** The kind, such as `crash`. */
  readonly kind: string;
  /** Faults that the seeds chose to have. It can be 0 by chance. */
  readonly wanted: number;
  /** Those that fit the hosts and the limits of the budget. */
  readonly planned: number;
  /** Those that began and found their target. */
  readonly struck: number;
  /** The units and globs that it names, and that matched no unit in any run. Absent if there is none. */
  readonly unknownUnits?: readonly string[];
}

/** The processes of one program. */
export interface TestedProgram {
  /** The name of its file, or its command. */
  readonly name: string;
  /** The processes that started. */
  readonly started: number;
  /** Its claims, which are calls of `say`. */
  readonly said: number;
  /** Its writes, serializable reads, watches and HTTP requests that a server accepted. Logs have no other requests. */
  readonly requests: number;
  /** Simulated processes that had a reply from etcd, or exchanged data over TCP. */
  readonly communicated: number;
  /** Times that it started in place of another program of the same unit and host, for the first time. Absent if 0. */
  readonly upgrades?: number;
  /** Times that it returned there after another program. Absent if 0. */
  readonly rollbacks?: number;
  /** Present if it has reached an assertion of the SDKs of Antithesis, which counts as a sign of work. */
  readonly hasAsserted?: true;
  /** Present if its default export was not called, because it has several parameters. */
  readonly hasUncalledExport?: true;
  /** Present if the real machine has kept ASLR on for it. */
  readonly hasRandomAddresses?: true;
  /** The CPU on which it ran natively, if the engine is experimental there. */
  readonly experimentalCpu?: string;
  /** Present if it could read the real counter of the CPU. */
  readonly hasRealCounter?: true;
  /** Up to 10 calls, with their places, that packages made while they loaded and that are not simulated. Absent if there is none. */
  readonly ioAtLoad?: readonly string[];
  /** The same for the unsupported calls of a Go or native program. */
  readonly refused?: readonly string[];
  /** The limit beyond which its output was not recorded. Absent if no run has reached it. */
  readonly outputLimit?: string;
  /** The same for the calls, files and options that a native program has asked for in vain, but usually does without. Absent if there is nothing. */
  readonly lacked?: readonly string[];
  /** The loops in which a native program has reached the limit of CPU time. Absent if there is none. */
  readonly spins?: readonly string[];
  /** The addons of Node that it has loaded. Absent if there is none. */
  readonly addons?: readonly string[];
  /** Those addons that could reach real files or servers. Absent if there is none. */
  readonly fileAddons?: readonly string[];
  /** The addons that were kept from loading. Absent if there is none. */
  readonly stoppedAddons?: readonly string[];
  /** Of a shell: the hosts on which it has started. Reports name the shell by these hosts. */
  readonly shellHosts?: readonly string[];
  /** The real files that a line of a Procfile has opened for writing. It changes only its own copy. Absent if there is none. */
  readonly realFiles?: readonly string[];
  /** Up to 1,000 points at which it changed a file or sent, such as `write log-*`, and how often a fault struck there. Absent if there is none. */
  readonly points?: readonly {
    /** The name of the point. */
    readonly name: string;
    /** How often a fault struck there. */
    readonly struck: number;
  }[];
  /** The errors, such as `ENOSPC`, that faults of the disk gave its file calls. Absent if there is none. */
  readonly diskErrors?: readonly string[];
  /** Present if it made a claim or did I/O during a fault, or both before and after one. */
  readonly hasMetFault?: true;
  /** Its copies that failed at each start through the calm end of a run: the first for each way of failing. Absent if there is none. */
  readonly crashLoops?: readonly TestedCrashLoop[];
  /** How its processes ended. A process that lives until the end of its run is not among them. */
  readonly endings: readonly TestedEnding[];
}

/** The first of the copies that kept failing in the same way. */
export interface TestedCrashLoop {
  /** The host of the copy. */
  readonly host: string;
  /** When it began to fail. */
  readonly since: Micros;
  /** How its last process ended. */
  readonly ending: TestedEnding;
  /** Whether all copies of the program kept failing. */
  readonly isTotal: boolean;
  /** Whether the program also failed in this way before the first fault, as a standby does that exits if a lock is taken. */
  readonly needsNoFault: boolean;
}

/** Processes that ended in the same way. `seed`, `error` and `lastLine` are those of the first. */
export interface TestedEnding {
  /** `exit`, `error`, `signal`, `killed` or `host-down`. */
  readonly reason: string;
  /** The exit status, the signal or the class of the uncaught error; else "". */
  readonly detail: string;
  /** Where the error was thrown, such as `app.mjs:6`; "" if that is not known. */
  readonly place: string;
  /** The number of such processes. */
  readonly count: number;
  /** The seed of the first. */
  readonly seed: number;
  /** The uncaught error with its message and place; else "". */
  readonly error: string;
  /** The last line that the process printed; else "". */
  readonly lastLine: string;
}

/** What one property had to judge. */
export interface TestedProperty {
  /** The kind, such as `always`. */
  readonly kind: PropertyKind;
  /** The name of the property. */
  readonly name: string;
  /** Runs in which its inputs gave it something to judge. */
  readonly judged: number;
  /** Runs in which it had the wanted answer at least once. */
  readonly satisfied: number;
  /** Runs that ended during an exception: one that failed them, or one whose `within` is too long to wait for. */
  readonly pending: number;
  /** Of an `eventually`: the runs in which it became true only after their end, and the longest such wait. */
  readonly late?: { readonly runs: number; readonly by: Micros };
  /** Up to 100 things that it has read. */
  readonly inputs: readonly TestedInput[];
}

/** Something that a property has read, such as `said("sold")`. */
export interface TestedInput {
  /** What kind of thing it has read. */
  readonly kind: PropertyInput;
  /** The word, unit, field or prefix; else "". */
  readonly name: string;
  /** Runs in which it was not always empty. */
  readonly found: number;
  /** For how long it was not empty, from read to read. A unit that exits at once is active, but only for a moment. */
  readonly foundFor: Micros;
  /** The most items that it had at one time. */
  readonly most: number;
}

/** The histories of a scenario's clients. A run without any request has none. */
export interface TestedHistories {
  /** Histories whose check came to a result. */
  readonly decided: number;
  /** Histories whose check reached its search limit. */
  readonly undecided: number;
  /** The requests in all histories. */
  readonly requests: number;
  /** Requests that succeeded. */
  readonly succeeded: number;
  /** Those of them that read keys: ranges and transactions. */
  readonly reads: number;
}

/** The counts before the first run. */
export const NOTHING_TESTED: Tested = {
  runs: 0,
  faults: [],
  programs: [],
  properties: [],
  histories: null,
};

/** Most inputs that are listed for a property. It may compute their names, so that each run has new ones. */
export const INPUTS_MAX = 100;

/** What makes a check of programs worthless, in sentences. */
export interface ProgramDoubts {
  /** The first difference between two runs of the same seed; null if there is none. */
  readonly difference: string | null;
  /** The seed in which a program has reached a limit of the simulation. */
  readonly limitedSeed?: number;
  /** An exception of Orrery itself has ended that seed. `untested` has its stack. */
  readonly isCrash?: true;
  /** The seed whose rollout did not begin, because a gate never passed. */
  readonly gatedSeed?: number;
  /** The seed that has failed on a worker of a queue, but not on this machine. */
  readonly unrepeatedSeed?: number;
  /** Programs that never run, or only crash. */
  readonly untested: readonly string[];
}

/** Whether the client has judged all runs. Without writes there is nothing to audit. */
export const isAudited = ({ runs, workload }: Tested): boolean =>
  workload === undefined || workload.onlyReads === true || workload.audited === runs;

/** Equal for failures that differ only in words with digits, such as the names of hosts. */
export function failureOf({ reason, detail, place, lastLine }: TestedEnding): string {
  return `${detail} ${reason === "error" ? place : lastLine.replace(/\S*\d\S*/g, "")}`;
}

/** `exited with 1 after "no such file"`, for a process that has failed. */
export function howEnded({ reason, detail, error, lastLine }: TestedEnding): string {
  const after = lastLine === "" ? "" : ` after "${lastLine}"`;
  return reason === "error" ? `ended with ${error}` : `exited with ${detail}${after}`;
}
