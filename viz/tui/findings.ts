import type { Micros } from "../../core/kernel/index.js";
import {
  type ClusterView,
  isDaemonLog,
  isServiceLog,
  type MemberView,
} from "../../core/view/index.js";
import {
  isImported,
  type Problem,
  problemsIn,
  requestOutages,
  type Story,
  storyOf,
} from "../analysis/incident/index.js";
import { type Lane, lanesOf } from "../analysis/lanes/index.js";
import type { Indexes, Timeline } from "../analysis/timeline/index.js";
import { RareRecords } from "./rare-records.js";

/** The members of an etcd cluster at one time. */
export interface Membership {
  /** Voters that run. */
  readonly alive: number;
  readonly voters: number;
  /** How many voters a quorum needs. */
  readonly needed: number;
  /** False if too few of them run, or too few reach each other. */
  readonly hasQuorum: boolean;
  /** Number of clusters in the log. The members are those of the one that is worst off. */
  readonly clusters: number;
}

/** A run or recording with more records gets its problems and lanes only on request, because they take many seconds. */
const SEARCHED_AT_ONCE_MAX = 200_000;

/** The lanes of a log with more records are made after the first frame, and between later ones. */
const DRAWN_AT_ONCE_MAX = 50_000;

/** Records that say which links are cut, beside faults. */
const CUT_KINDS = ["operator.action"];

/** Records about updates that concern several hosts. */
const ROLLOUT_KINDS = [
  "service.",
  "lock.",
  "fleetlock.",
  "kubernetes.lock-taken",
  "kubernetes.lock-released",
  "rollout.started",
  "rollout.updated",
  "rollout.failed",
  "rollout.ended",
];

/**
 * What went wrong in a log, and why. Each answer is computed when it is first needed. There is one instance per
 * timeline, so that the reducer and the panels share it.
 */
export class Findings {
  static readonly #known = new WeakMap<Timeline, Findings>();
  readonly #timeline: Timeline;
  #awaitsSearch: boolean;
  #problems: readonly Problem[] | null = null;
  #failures: ReturnType<typeof requestOutages> | null = null;
  #allClear: string | null = null;
  #picture: { problem: Problem | null; length: number; lanes: readonly Lane[] } | null = null;
  readonly #stories = new Map<Problem, Story>();
  /** Faults are not among them: `timeline.marks` has those. */
  readonly #actions: RareRecords;
  readonly #rollout: RareRecords;

  private constructor(timeline: Timeline) {
    this.#timeline = timeline;
    this.#awaitsSearch = timeline.length > SEARCHED_AT_ONCE_MAX && !isImported(timeline);
    this.#actions = new RareRecords(timeline.store, CUT_KINDS);
    this.#rollout = new RareRecords(timeline.store, ROLLOUT_KINDS);
  }

  static of(timeline: Timeline): Findings {
    return Findings.#known.getOrInsertComputed(timeline, () => new Findings(timeline));
  }

  /** True for a large log until `search`. It has no `problems` meanwhile, which does not mean that all is well. */
  get awaitsSearch(): boolean {
    return this.#awaitsSearch;
  }

  /** Finds the problems of a large log. */
  search(): void {
    this.#awaitsSearch = false;
    this.#problems = problemsIn(this.#timeline);
  }

  /** What can be said of a log without problems. */
  get allClear(): string {
    const timeline = this.#timeline;
    const isTold =
      isServiceLog(timeline.header) || isDaemonLog(timeline.header) || isImported(timeline);
    if (this.#allClear === null) {
      const { sentence, rootCause } = storyOf(timeline, null);
      this.#allClear =
        isTold || rootCause.kind !== "none" ? sentence : "nothing went wrong in this log";
    }
    return this.#allClear;
  }

  /** The worst one first. */
  get problems(): readonly Problem[] {
    this.#problems ??= this.#awaitsSearch ? [] : problemsIn(this.#timeline);
    return this.#problems;
  }

  story(problem: Problem): Story {
    return this.#stories.getOrInsertComputed(problem, () => storyOf(this.#timeline, problem));
  }

  /** The lanes of a problem. A large log has those of the last `renewLanes`, or null before the first. */
  lanesOf(problem: Problem | null): readonly Lane[] | null {
    if (this.#timeline.length <= DRAWN_AT_ONCE_MAX) this.renewLanes(problem);
    return this.#picture?.lanes ?? null;
  }

  /** Whether the lanes are those of this problem, and of all records. */
  hasLanes(problem: Problem | null): boolean {
    return this.#picture?.problem === problem && this.#picture.length === this.#timeline.length;
  }

  renewLanes(problem: Problem | null): void {
    if (this.hasLanes(problem)) return;
    const { lanes } = lanesOf(this.#timeline, problem === null ? [] : [this.story(problem)]);
    this.#picture = { problem, length: this.#timeline.length, lanes };
  }

  /** The hosts and units in the story of a problem, those that matter most first. */
  namedIn(problem: Problem): string[] {
    const { rootCause, steps } = this.story(problem);
    return [...rootCause.hosts, ...problem.names, ...steps.map(({ host }) => host).reverse()];
  }

  /** When requests of users began to fail, if they fail at this time; else null. */
  failingSince(at: Micros): Micros | null {
    this.#failures ??= requestOutages(this.#timeline);
    const span = this.#failures.find(({ from, to }) => from <= at && (to === null || to > at));
    return span?.from ?? null;
  }

  /** Forgets what it found, because the log has grown. */
  refresh(): void {
    this.#problems = null;
    this.#failures = null;
    this.#allClear = null;
    this.#stories.clear();
  }

  /** The members of etcd; null before the first one started. */
  members(view: ClusterView): Membership | null {
    const clusters = new Map<string, MemberView[]>();
    // A member without a log of its own, or whose log lacks its start, names no cluster.
    const usual = view.members.find(({ cluster }) => cluster !== "")?.cluster ?? "";
    for (const member of view.members) {
      if (!member.votes || member.removed) continue;
      clusters.getOrInsert(member.cluster || usual, []).push(member);
    }
    let worst: Omit<Membership, "clusters"> | null = null;
    for (const [cluster, voters] of clusters) {
      const alive = voters.filter(({ host }) => runsEtcd(view, host)).length;
      const needed = Math.floor(voters.length / 2) + 1;
      const hasQuorum = alive >= needed && !view.withoutQuorum.includes(cluster);
      const found = { alive, voters: voters.length, needed, hasQuorum };
      if (worst === null || marginOf(found) < marginOf(worst)) worst = found;
    }
    return worst === null ? null : { ...worst, clusters: clusters.size };
  }

  /** Records of operators' actions. */
  get actions(): Indexes {
    return this.#actions.indexes;
  }

  /** Records of the update service and the reboot lock. */
  get rollout(): Indexes {
    return this.#rollout.indexes;
  }
}

function runsEtcd({ hosts }: ClusterView, name: string): boolean {
  const host = hosts.find((one) => one.name === name);
  return host?.power === "up" && host.etcd?.running === true;
}

/** How far a cluster is from losing its quorum; the lower, the worse. */
function marginOf({ alive, needed, hasQuorum }: Omit<Membership, "clusters">): number {
  return (hasQuorum ? 1_000 : 0) + alive - needed;
}
