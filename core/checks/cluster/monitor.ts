import type { HostFact, HostState } from "../../host/index.js";
import { type LogHeader, type Micros, type NodeIndex, SECOND } from "../../kernel/index.js";
import {
  GroupHistory,
  lastIndex,
  type PastViolation,
  type RaftLog,
  termAt,
} from "../../models/raft/index.js";
import { FactMonitor, type Invariant } from "./invariants/index.js";
import type { InvariantName } from "./names.js";
import { type SituationFact, SituationMonitor, type SituationName } from "./situations/index.js";

/** Options of an `InvariantMonitor`. */
export interface MonitorOptions {
  /** The header of the run's log, which has the groups and zones of hosts. */
  readonly header?: LogHeader;
  /** Invariants of plugins, by name. */
  readonly more?: Readonly<Record<string, Invariant>>;
  /** Names that are never reported. */
  readonly skipped?: readonly string[];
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

/** The facts outside hosts that a view depends on. Those of clients are many, and change none. */
const IN_VIEW = /^(?:cluster\.quorum|fault\.|operator\.action)/;

/**
 * Checks a run: the invariants that need only facts, and those of Raft that need the members' logs. Each violation is
 * reported once. It also notices the situations that the run reaches.
 */
export class InvariantMonitor {
  readonly violations: Violation[] = [];

  readonly #hosts: readonly HostState[];
  readonly #clusters = new Map<string, GroupHistory>();
  readonly #appliedBy: Float64Array;
  /** The history of the cluster of each host's member, since it was started. */
  readonly #historyOf: (GroupHistory | null)[];
  readonly #facts: FactMonitor;
  readonly #skipped: readonly string[];
  readonly #excuses: Int32Array;
  readonly #excusedUntil: Float64Array;
  readonly #seen = new Set<string>();
  readonly #situations: SituationMonitor;
  /** `seq` of the fact that the invariants observe. */
  #seq = 0;
  #at: Micros = 0;
  #reported = 0;

  constructor(hosts: readonly HostState[], options: MonitorOptions = {}) {
    const { more, skipped = [] } = options;
    this.#hosts = hosts;
    this.#skipped = skipped;
    this.#situations = new SituationMonitor(hosts);
    this.#excuses = new Int32Array(hosts.length);
    this.#excusedUntil = new Float64Array(hosts.length);
    this.#appliedBy = new Float64Array(hosts.length);
    this.#historyOf = hosts.map(() => null);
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
  }

  /** The situations that the run has reached so far. */
  get reached(): ReadonlySet<SituationName> {
    return this.#situations.reached;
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
    this.#checkApplied(node, at, seq);
    this.afterQuietStep(at, seq);
  }

  /** The same after a step that has changed only counters of an idle etcd member. */
  afterQuietStep(at: Micros, seq: number): void {
    if (!this.#facts.isWaiting) return;
    this.#at = at;
    this.#seq = seq;
    this.#facts.elapse(at);
  }

  #checkApplied(node: NodeIndex, at: Micros, seq: number): void {
    const run = this.#hosts[node]?.member?.run ?? null;
    if (run === null || run.stores.applied.index === this.#appliedBy[node]) return;
    const { applied } = run.stores;
    this.#appliedBy[node] = applied.index;
    this.#historyOf[node] ??= this.#history(run.clusterId);
    const differing = this.#historyOf[node].recordApplied(node, applied);
    if (differing !== null) this.#addBreach(differing, at, seq);
  }

  /** Checks a fact of a service or a client. */
  observeService(kind: string, data: unknown, at: Micros, seq: number): void {
    // Situations ignore the kinds that they don't know.
    this.#situations.observe({ ...(data as object), kind } as SituationFact, null);
    if (IN_VIEW.test(kind)) this.#see("", kind, data, at, seq);
  }

  #see(host: string, kind: string, data: unknown, at: Micros, seq: number): void {
    this.#at = at;
    this.#seq = seq;
    this.#facts.observe({ seq, at, host, type: "fact", kind, data });
  }

  /** Checks a fact of a host. */
  observe(node: NodeIndex, fact: HostFact, at: Micros, seq: number): void {
    this.#situations.observe(fact, node);
    this.#see(this.#hosts[node]?.config.name ?? "", fact.kind, fact, at, seq);
    switch (fact.kind) {
      case "etcd.role":
        if (fact.role === "leader") this.#checkLeader(node, fact.term, at, seq);
        return;
      case "etcd.restored":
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
    return this.#clusters.getOrInsertComputed(clusterId, () => new GroupHistory());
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
    if (at < 0 || this.#seen.has(key) || this.#skipped.includes(invariant)) return;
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
