import { EXPLORER_CHECKS } from "../../clients/workload/index.js";
import type { HostFact, HostState } from "../../host/index.js";
import { type LogHeader, type Micros, type NodeIndex, SECOND } from "../../kernel/index.js";
import {
  checkInvariants,
  GroupHistory,
  lastIndex,
  type PastViolation,
  type RaftLog,
  termAt,
} from "../../models/raft/index.js";
import {
  type CheckedFact,
  CheckRunner,
  type SituationName,
  selfChecks,
  type Trials,
} from "../selfcheck/checks/index.js";
import { CommittedLog } from "./committed-log.js";
import { FactMonitor, type Invariant } from "./invariants/index.js";
import { type InvariantName, isSelfCheck } from "./names.js";
import { clusterIdOf, RaftChanges, raftStatesOf } from "./raft-states.js";

/**
 * How much a run checks. Violations are recorded in the log, so the mode is one of the inputs of a run.
 *
 * - `cluster`: the invariants.
 * - `events`: also the self-checks, which watch Orrery's models. With a deliberate bug it has the trials too.
 * - `trials`: also the trials, which test the models on their own when the run ends.
 * - `every-step`: also compares each call of a Raft member with a model of the rules, and runs `checkInvariants` over the
 *   states and disks of a cluster after each step that changes a raft log, a term or a disk.
 */
export type InvariantMode = "cluster" | "events" | "trials" | "every-step";

/** Whether a run ends with trials. */
export function hasTrials(mode: InvariantMode, hasBug: boolean): boolean {
  return mode === "events" ? hasBug : mode !== "cluster";
}

/** Options of an `InvariantMonitor`. */
export interface MonitorOptions {
  /** The header of the run's log, which has the groups and zones of hosts. */
  readonly header?: LogHeader;
  /** The trials, for runs that have them. */
  readonly trials?: Trials | undefined;
  /** Invariants of plugins, by name. */
  readonly more?: Readonly<Record<string, Invariant>>;
  /** Names that are never reported. */
  readonly skipped?: readonly string[];
  /** Self-checks and situations that the scenario names. They are watched in mode `cluster` too. */
  readonly requested?: readonly string[];
}

/** A violation, and the record of the log that shows it. */
export interface Violation {
  readonly invariant: InvariantName;
  readonly detail: string;
  readonly hosts: readonly NodeIndex[];
  readonly at: Micros;
  /** `seq` of the fact or stimulus that caused it. */
  readonly seq: number;
}

/**
 * Longest time after a partition in which a host registers, reads the registry and stops units that have
 * moved.
 */
const RECOVERY_MAX: Micros = 60 * SECOND;

/** How often the checks compare the states of all hosts when there is no news. With news it is every second. */
const CALM_INTERVAL: Micros = 5 * SECOND;

/** More hosts than this are compared less often, because that takes long. */
const HOSTS_A_SECOND = 200;

/** News is over after this time. */
const NEWS_MAX: Micros = 30 * SECOND;

/** The facts outside hosts that a view depends on. Those of clients are many, and change none. */
const IN_VIEW = /^(?:cluster\.quorum|fault\.|operator\.action)/;

/** Far more entries than one step can add to a log. */
const LOG_DEPTH = 2000;

/**
 * Checks a run: the invariants that need only facts, those of Raft that need the members' logs, and the self-checks of its
 * mode. Each violation is reported once.
 */
export class InvariantMonitor {
  readonly violations: Violation[] = [];

  readonly #hosts: readonly HostState[];
  readonly #mode: InvariantMode;
  readonly #clusters = new Map<string, GroupHistory>();
  readonly #appliedBy: Float64Array;
  /** The history of the cluster of each host's member, since it was started. */
  readonly #historyOf: (GroupHistory | null)[];
  readonly #facts: FactMonitor;
  readonly #isReported: (name: string) => boolean;
  readonly #excuses: Int32Array;
  readonly #excusedUntil: Float64Array;
  readonly #seen = new Set<string>();
  readonly #checks: CheckRunner;
  readonly #reached = new Set<SituationName>();
  readonly #raftChanges: RaftChanges;
  #committed: CommittedLog | null = null;
  /** `seq` of the fact that the checks observe. */
  #seq = 0;
  #at: Micros = 0;
  #reported = 0;
  /** When the checks compare the states of all hosts again. */
  #nextLook: Micros = 0;
  readonly #lookInterval: Micros;
  /** Time of the last fact. */
  #newsAt: Micros = 0;

  constructor(
    hosts: readonly HostState[],
    mode: InvariantMode = "events",
    options: MonitorOptions = {},
  ) {
    const { trials, more, skipped = [], requested = [] } = options;
    this.#hosts = hosts;
    this.#mode = mode;
    this.#lookInterval = SECOND * Math.max(1, Math.ceil(hosts.length / HOSTS_A_SECOND));
    this.#raftChanges = new RaftChanges(hosts.length);
    this.#excuses = new Int32Array(hosts.length);
    this.#excusedUntil = new Float64Array(hosts.length);
    this.#appliedBy = new Float64Array(hosts.length);
    this.#historyOf = hosts.map(() => null);
    // Explorers are clients that exist for their checks, so a scenario that has them requests these.
    const isRequested = (name: string) => requested.includes(name) || name in EXPLORER_CHECKS;
    this.#isReported = (name) =>
      !skipped.includes(name) && (mode !== "cluster" || !isSelfCheck(name) || isRequested(name));
    const nodes = new Map(hosts.map(({ config }, node) => [config.name, node]));
    const named = hosts.map(({ config: { name, machineId } }) => ({ name, machineId }));
    this.#facts = new FactMonitor(
      options.header ?? { orrery: 1, kind: "run", origin: { hosts: named } },
      {
        more,
        isExcused: (host, at) => this.#isExcused(nodes.get(host) ?? -1, at),
        violate: (invariant, detail, names) => {
          const involved = names.flatMap((name) => nodes.get(name) ?? []);
          this.#add(invariant as InvariantName, detail, involved, this.#at, this.#seq);
        },
      },
    );
    const isWatched = mode !== "cluster" || requested.length > 0;
    const checks = isWatched ? selfChecks({ everyStep: mode === "every-step", trials }) : [];
    // The runner's findings have the names that its definitions declare.
    this.#checks = new CheckRunner(checks, hosts, {
      violate: (invariant, detail, nodes) =>
        this.#add(invariant as InvariantName, detail, nodes, this.#at, this.#seq),
      reach: (situation) => this.#reached.add(situation as SituationName),
    });
  }

  /** The situations that the run has reached so far. */
  get reached(): ReadonlySet<SituationName> {
    return this.#reached;
  }

  /** Keeps all entries that etcd members apply from now on. The log grows until the run ends. */
  keepCommitted(): CommittedLog {
    this.#committed ??= new CommittedLog();
    return this.#committed;
  }

  /** Whether there are violations that `news` has not returned. */
  get hasNews(): boolean {
    return this.#reported < this.violations.length;
  }

  /** Whether an invariant has a deadline, which is looked at after each step. */
  get isWaiting(): boolean {
    return this.#facts.isWaiting;
  }

  /** The violations found since the last call. */
  news(): readonly Violation[] {
    const from = this.#reported;
    this.#reported = this.violations.length;
    return this.violations.slice(from);
  }

  /**
   * From now on the host may be cut off for longer than fleet's TTL. Copies of its units on other hosts are
   * then fleet's design, not a violation.
   */
  beginExcuse(node: NodeIndex): void {
    this.#excuses[node] = (this.#excuses[node] as number) + 1;
  }

  /** Ends the exemption. The host has `RECOVERY_MAX` to stop the units that have moved. */
  endExcuse(node: NodeIndex, at: Micros): void {
    this.#excuses[node] = (this.#excuses[node] as number) - 1;
    this.#excusedUntil[node] = at + RECOVERY_MAX;
  }

  /** Checks what a step may have changed without a fact. Call it after every step of a host. */
  afterStep(node: NodeIndex, at: Micros, seq: number): void {
    const host = this.#hosts[node];
    const run = host?.member?.run ?? null;
    let hasApplied = false;
    if (run !== null) {
      const { applied } = run.stores;
      hasApplied = applied.index !== this.#appliedBy[node];
      if (hasApplied) {
        this.#appliedBy[node] = applied.index;
        this.#committed?.read(run, at, node);
        this.#historyOf[node] ??= this.#history(run.clusterId);
        const history = this.#historyOf[node];
        const commit = run.node.role === "leader" ? history.recordCommit(node, run.node) : null;
        const differing = history.recordApplied(node, applied);
        if (differing !== null) this.#addBreach(differing, at, seq);
        if (commit !== null) this.#addBreach(commit, at, seq);
      }
    }
    if (this.#mode === "every-step") this.#checkRaftStates(node, at, seq);
    this.#at = at;
    this.#seq = seq;
    if (this.#facts.isWaiting) this.#facts.elapse(at);
    if (hasApplied || this.#mode === "every-step") this.#checks.afterStep(node, at);
    if (at < this.#nextLook) return;
    const isCalm = at - this.#newsAt > NEWS_MAX;
    this.#nextLook = at + Math.max(this.#lookInterval, isCalm ? CALM_INTERVAL : 0);
    this.#checks.everySecond(at);
  }

  /** The same after a step that has changed only counters of an idle etcd member. */
  afterQuietStep(node: NodeIndex, at: Micros, seq: number): void {
    if (at >= this.#nextLook || this.#facts.isWaiting || this.#mode === "every-step") {
      this.afterStep(node, at, seq);
    } else {
      this.#at = at;
      this.#seq = seq;
    }
  }

  /** Checks a fact of a service or a client. */
  observeService(kind: string, data: unknown, at: Micros, seq: number): void {
    if (this.#checks.needs(kind))
      this.#check({ ...(data as object), kind } as CheckedFact, -1, at, seq);
    if (IN_VIEW.test(kind)) this.#see("", kind, data, at, seq);
  }

  /** Completes the checks when a run ends. */
  finish(at: Micros): void {
    this.#at = at;
    this.#checks.finish(at);
  }

  #check(fact: CheckedFact, node: NodeIndex, at: Micros, seq: number): void {
    this.#at = at;
    this.#seq = seq;
    this.#newsAt = at;
    this.#nextLook = Math.min(this.#nextLook, at + this.#lookInterval);
    this.#checks.observe(fact, node, at);
  }

  #see(host: string, kind: string, data: unknown, at: Micros, seq: number): void {
    this.#at = at;
    this.#seq = seq;
    this.#facts.observe({ seq, at, host, type: "fact", kind, data });
  }

  /** Checks a fact of a host. */
  observe(node: NodeIndex, fact: HostFact, at: Micros, seq: number): void {
    this.#check(fact, node, at, seq);
    this.#see(this.#hosts[node]?.config.name ?? "", fact.kind, fact, at, seq);
    switch (fact.kind) {
      case "etcd.role":
        if (fact.role === "leader") this.#checkLeader(node, fact.term, at, seq);
        return;
      case "etcd.restored":
        this.#committed?.restores.push({ node, at });
        this.#appliedBy[node] = -1;
        this.#historyOf[node] = null;
        return;
      case "etcd.started":
        // --force-new-cluster drops entries that others may have committed, so a new history begins.
        if (this.#hosts[node]?.member?.config.forceNewCluster) this.#clusters.delete(fact.cluster);
        this.#appliedBy[node] = -1;
        this.#historyOf[node] = null;
        return;
      default:
        return;
    }
  }

  /** Hosts may run members of several clusters; each cluster is checked separately. */
  #history(clusterId: string): GroupHistory {
    let history = this.#clusters.get(clusterId);
    if (history === undefined) {
      history = new GroupHistory();
      this.#clusters.set(clusterId, history);
    }
    return history;
  }

  /** Runs `checkInvariants` for the cluster that a step may have changed. */
  #checkRaftStates(node: NodeIndex, at: Micros, seq: number): void {
    const host = this.#hosts[node];
    if (!this.#raftChanges.take(node, host)) return;
    const clusterId = clusterIdOf(host);
    if (clusterId === null) return;
    const members = raftStatesOf(this.#hosts, clusterId);
    const changed = members.find(({ host }) => host === node)?.id;
    const only = changed === undefined ? {} : { changed };
    for (const breach of checkInvariants(members, { ...only, depth: LOG_DEPTH })) {
      const hosts = breach.members.map((id) => members.find((one) => one.id === id)?.host ?? node);
      this.#add(`raft-${breach.invariant}`, breach.detail, hosts, at, seq);
    }
  }

  #checkLeader(node: NodeIndex, term: number, at: Micros, seq: number): void {
    const run = this.#hosts[node]?.member?.run ?? null;
    if (run === null) return;
    for (const breach of this.#history(run.clusterId).recordLeader(node, run.node, term)) {
      this.#addBreach(breach, at, seq);
    }
    const { log } = run.node;
    for (const [other, host] of this.#hosts.entries()) {
      const otherRun = host.member?.run ?? null;
      if (other === node || otherRun?.clusterId !== run.clusterId) continue;
      const mismatch = logMismatch(log, otherRun.node.log);
      if (mismatch === null) continue;
      const detail = `logs agree at ${mismatch.agreeAt} and differ at ${mismatch.differAt}`;
      this.#add("raft-log-matching", detail, [node, other], at, seq);
    }
  }

  #isExcused(node: NodeIndex, at: Micros): boolean {
    return (this.#excuses[node] as number) > 0 || (this.#excusedUntil[node] as number) > at;
  }

  /** Adds a violation that was found elsewhere. */
  report(
    invariant: InvariantName,
    detail: string,
    hosts: readonly NodeIndex[],
    at: Micros,
    seq: number,
  ): void {
    this.#add(invariant, detail, hosts, at, seq);
  }

  #addBreach({ invariant, detail, members }: PastViolation, at: Micros, seq: number): void {
    this.#add(`raft-${invariant}`, detail, members, at, seq);
  }

  /** Reports only the first violation of an invariant by the same hosts. */
  #add(
    invariant: InvariantName,
    detail: string,
    hosts: readonly NodeIndex[],
    at: Micros,
    seq: number,
  ): void {
    const key = `${invariant} ${hosts.join(",")}`;
    // A warm-up runs before time 0.
    if (at < 0 || this.#seen.has(key) || !this.#isReported(invariant)) return;
    this.#seen.add(key);
    this.violations.push({ invariant, detail, hosts, at, seq });
  }
}

/** Entries to compare below the last index at which two logs agree. */
const MATCH_DEPTH = 500;

function logMismatch(
  left: RaftLog<unknown, unknown>,
  right: RaftLog<unknown, unknown>,
): { readonly agreeAt: number; readonly differAt: number } | null {
  let index = Math.min(lastIndex(left), lastIndex(right));
  let agreeAt = 0;
  for (let depth = 0; depth < MATCH_DEPTH && index > 0; depth++, index--) {
    const l = termAt(left, index);
    const r = termAt(right, index);
    if (typeof l !== "number" || typeof r !== "number") return null;
    if (l === r) agreeAt = agreeAt === 0 ? index : agreeAt;
    else if (agreeAt > 0) return { agreeAt, differAt: index };
  }
  return null;
}
