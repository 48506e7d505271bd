import type { Micros } from "../../../../core/kernel/index.js";
import type { Span } from "../../timeline/index.js";
import type { Course } from "../real/course.js";
import type { Source } from "../real/imported.js";
import type { Question } from "../rules/question.js";
import type { Basis } from "../rules/root-cause.js";

/** What kind of problem a cluster has. `harm.ts` says how much each matters. */
export const PROBLEM_KINDS = [
  /** A property of the user was violated. */
  "property",
  /** An invariant was violated. */
  "invariant",
  /** Requests of users failed. */
  "requests",
  /** Requests of programs that used a served cluster failed. */
  "clients",
  /** A lease that a client kept alive ran out. */
  "lease",
  /** A unit was active nowhere, or never ran. */
  "unit",
  /** An etcd cluster had no quorum. */
  "quorum",
  /** An etcd cluster had no leader although it had a quorum. */
  "leader",
  /** etcd refused writes, or served them slowly. */
  "writes",
  /** An etcd member did not run, or was apart from the others. */
  "member",
  /** A node of a program without rules was down. */
  "node",
  /** A fact shows harm, such as a fatal error, but the log shows no outage. */
  "error",
  /** Several hosts were down at the same time. */
  "hosts",
  /** A unit ran on several hosts at a time. */
  "copies",
  /** A release or an update does not work: hosts panic, hang or go back. */
  "release",
  /** `orrery rollout` halted, or a rollout of an update service halted or stalled. */
  "rollout",
  /** Hosts wait for an update or for their reboot. */
  "update",
  /** Members stood for election again and again. */
  "elections",
  /** Something is set up wrongly: a cloud-config failed, a unit has no file, … */
  "setup",
  /** What the scenario expected did not happen. */
  "expectation",
  /** A host was down. */
  "host",
] as const;

export type ProblemKind = (typeof PROBLEM_KINDS)[number];

/** Something that went wrong, with its beginning and its end. */
export interface Problem {
  /** The kind of the problem. */
  readonly kind: ProblemKind;
  /** The units, hosts or members that had it; empty for the cluster as a whole. */
  readonly names: readonly string[];
  /** When it began. */
  readonly from: Micros;
  /** Null if it lasts to the end of the log. */
  readonly to: Micros | null;
  /** Index of the record at which it began; of the longest time, if it came and went. */
  readonly index: number;
  /** The times of a problem that came and went. */
  readonly spans: readonly Span[];
  /** The times of each host or copy, if they differ from `spans`. */
  readonly parts?: readonly Span[];
  /** No other copy did the work of its units. */
  readonly isTotal?: true;
  /** Its units were active, but did not work. */
  readonly isHang?: true;
  /** Tells it from other problems with the same kind and names, also in another run. */
  readonly what?: string;
  /** What was wrong, as a main clause: `etcd had no quorum for 20.0 s`. */
  readonly text: string;
  /** Unlike others of its kind, `text` does not begin with `names`. */
  readonly hasOtherSubject?: boolean;
  /** Default: `seen`. */
  readonly basis?: Basis;
  /** The questions whose answers explain it. */
  readonly asks?: readonly Question[];
  /** The same questions about its other times, the longest first; not all of them if there are many. */
  readonly otherTimes?: readonly (readonly Question[])[];
}

/** A moment of a story. */
export interface StoryStep {
  /** Index of its record in the log. */
  readonly index: number;
  /** The number of its record. */
  readonly seq: number;
  /** When it happened. */
  readonly at: Micros;
  /** "" if it concerns no host in particular. */
  readonly host: string;
  /** What happened, in words. */
  readonly text: string;
  /** `origin`: a fault or an operator began it. `loss`: the problem itself. */
  readonly role: "origin" | "step" | "loss";
  /** Whether the log states it, or it is inferred. */
  readonly basis: Basis;
  /** The line of a real log that shows it. */
  readonly source?: Source;
}

/** What running a scenario again has shown about a cause. */
export interface ToldTest {
  /** False if the runs were not possible, or decided nothing. `text` says why. */
  readonly isTested: boolean;
  /** The result in words. */
  readonly text: string;
  readonly runs: number;
  /** Those that it needs. Each list is enough by itself. */
  readonly needed: readonly (readonly string[])[];
  /** Faults, actions and defects without which the problem happens all the same. */
  readonly refuted: readonly string[];
}

/** A root cause as data. */
export interface ToldCause {
  /** `unknown` if the evidence ends before a cause; `none` if nothing went wrong. */
  readonly kind: string;
  /** The hosts on which the cause lay. */
  readonly hosts: readonly string[];
  /** Absent for `none` and `unknown`, which name no cause. */
  readonly basis?: Basis;
  /** With `one-of`: the causes that the evidence allows, in words. */
  readonly oneOf?: readonly string[];
  /** Absent if nobody has tried. */
  readonly test?: ToldTest;
  /** Lines of real logs, or records of a run or recording. */
  readonly evidence: readonly {
    /** The number of the record. */
    readonly seq: number;
    /** In real logs, the file of the line. */
    readonly file?: string;
    /** In real logs, the number of the line. */
    readonly line?: number;
  }[];
}

/** A line of real logs that reports trouble, and stands for all of its template. */
export interface StoryLine extends Source {
  /** The host that logged it. */
  readonly host: string;
  /** How many lines have this template. */
  readonly count: number;
  /** How many of them may be about something else than this line, such as another address. Absent if none is. */
  readonly similar?: number;
  /** More lines may say the same as this one than `count` and `similar` show. */
  readonly isLowerBound?: true;
  /** When the first of them was logged. */
  readonly from: Micros;
  /** When the last of them was logged. */
  readonly to: Micros;
  /** Absent if the line is no complaint, but only among the last of its log or process. */
  readonly course?: Course;
  /** Who wrote nothing between `from` and `to`, if the line stands for that. */
  readonly silent?: string;
}

/** Why something broke. */
export interface Story {
  /** What is explained; null if nothing went wrong. */
  readonly problem: Problem | null;
  /** One sentence with the problem and its cause, without a full stop. */
  readonly sentence: string;
  /** The part of `sentence` that gives the cause. */
  readonly because?: string;
  /** Of real logs: the last part of `sentence`, if it says that the problem has passed. */
  readonly ending?: string;
  /** What led to the problem, in order of time: at most nine moments, or more with the steps of daemons. */
  readonly steps: readonly StoryStep[];
  /** The cause as data, for scripts. */
  readonly rootCause: ToldCause;
  /** Of real logs: the most telling complaints of that time, whether they belong to the story or not, then the last lines of a failed process. */
  readonly lines?: readonly StoryLine[];
  /** What the operator should do; "" if nothing is known. */
  readonly next: string;
  /** What the log does not show, each with the log that would. */
  readonly notKnown: readonly string[];
}
