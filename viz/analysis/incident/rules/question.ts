import type { Micros } from "../../../../core/kernel/index.js";
import type { Timeline } from "../../timeline/index.js";
import type { Reason } from "./reason.js";

/** What can be asked of a log. `questions.ts` has the rules of each. */
export type Why =
  /** Why was this host down? */
  | "down"
  /** Why could these hosts reboot for an update at the same time? */
  | "together"
  /** Why was this host up, but out of everybody's reach? */
  | "stalled"
  /** Why did the etcd member of this host not run? */
  | "ended"
  /** How did these nodes of a program without rules end? */
  | "node"
  /** Why were these running members apart from the others, or stalled? */
  | "apart"
  /** Why did the etcd cluster of these hosts have no quorum? */
  | "quorum"
  /** Why did it have no leader, or hold election after election? */
  | "leader"
  /** Why did these members refuse writes, or serve them slowly? */
  | "writes"
  /** Why did this unit not run on this host? Without a host: on any host of fleet. */
  | "unit"
  /** Why has nothing started this unit again on this host? */
  | "stays"
  /** Why has this container not run since its host went down? */
  | "container"
  /** Why had this workload of Kubernetes no ready pod? */
  | "workload"
  /** Why did this unit run on several hosts? */
  | "copies"
  /** Why does the first of these hosts wait for its update, its drain or its reboot, as the others do? */
  | "waits"
  /** Why did the rollout of the record end before it was done? */
  | "rollout"
  /** Why did requests of users fail? */
  | "requests"
  /** Why did the lease of the record run out? */
  | "lease"
  /** Why did the harmful fact of the record happen? */
  | "error";

/** A question about a time of a log. */
export interface Question {
  readonly why: Why;
  /** The hosts that it is about; most questions have one. */
  readonly hosts: readonly string[];
  /** The unit, or the ID of the etcd cluster; "" if there is none. */
  readonly name: string;
  /** Index of the last record at `from`: rules search backwards from here. */
  readonly index: number;
  readonly from: Micros;
  /** Null if it lasts to the end of the log. */
  readonly to: Micros | null;
  /** For the records of faults, actions and defects that were tested: whether the problem needs them. */
  readonly tested?: ReadonlyMap<number, boolean>;
}

/** A question as a rule gets it. */
export interface Asked extends Question {
  /** The first of `hosts`, or "". */
  readonly host: string;
  /** Asks a further question, which is this one with some changes. A new `index` also sets `from`. Null if no rule answers. */
  ask(why: Why, changes?: Partial<Omit<Question, "why">>): Reason | null;
  /** Like `ask`, but without an answer the reason says that it is not known, and which log would tell. */
  explain(why: Why, changes?: Partial<Omit<Question, "why">>): Reason;
}

/** Answers a question with the facts that show the answer. Returns null if the log has no such facts. */
export type Rule = (timeline: Timeline, question: Asked) => Reason | null;
