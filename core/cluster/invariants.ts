import {
  CHECKED_INVARIANTS,
  type CheckedFact,
  CheckRunner,
  type SituationName,
  selfChecks,
  type Trials,
} from "../checks/index.js";
import type { HostFact, HostState } from "../host/index.js";
import { type Micros, type NodeIndex, SECOND } from "../kernel/index.js";
import {
  checkInvariants,
  GroupHistory,
  lastIndex,
  type PastViolation,
  RAFT_INVARIANTS,
  type RaftLog,
  termAt,
} from "../raft/index.js";
import { isEligible, nextBoot, SLOT_ORDER } from "../update/index.js";
import { EXPLORER_CHECKS, HISTORY_CHECKS } from "../workload/index.js";
import { CommittedLog } from "./committed-log.js";
import { clusterIdOf, RaftChanges, raftStatesOf } from "./raft-states.js";

/** Invariants of a cluster, by name, which every run checks. */
export const INVARIANTS = {
  "no-event-storm": "less than a million events happen within a second",
  "raft-election-safety": RAFT_INVARIANTS["election-safety"],
  "raft-log-matching": RAFT_INVARIANTS["log-matching"],
  "raft-leader-completeness": RAFT_INVARIANTS["leader-completeness"],
  "raft-state-machine-safety": RAFT_INVARIANTS["state-machine-safety"],
  "raft-commit-of-own-term": RAFT_INVARIANTS["commit-of-own-term"],
  "reboot-lock-bound": "the reboot lock has no more holders than its maximum",
  "update-running-slot": "the running slot is never written",
  "update-bootable-slot": "one of the root slots can always boot",
  "fleet-single-copy":
    "a non-global unit runs at most once, unless a fault lasts longer than fleet's TTL",
  "flannel-unique-subnet": "every host has its own subnet of the overlay network",
  "etcd-equal-stores": "after a run with clients all etcd members have the same data",
  "cluster-progress":
    "after the faults of a budget hosts are up and etcd elects, serves and catches up",
  ...HISTORY_CHECKS,
  ...EXPLORER_CHECKS,
  ...CHECKED_INVARIANTS,
} as const;

/** The other `RAFT_INVARIANTS` are checked only with `every-step`. */
export type InvariantName = keyof typeof INVARIANTS | `raft-${keyof typeof RAFT_INVARIANTS}`;

/**
 * How much a monitor checks. `events` checks at events that can break an invariant, which is cheap enough for
 * every run. `trials` also tests the machines on their own when the run ends. That can find only mistakes in the
 * machines, so `events` does it only if a bug is switched on. `every-step` has the trials too, compares each call of
 * a Raft member with a model of the rules, and runs `checkInvariants` over the states and disks of a cluster after
 * each step that changes a raft log, a term or a disk. Violations are recorded in the log, so the mode is one of the
 * inputs that a run depends on.
 */
export type InvariantMode = "events" | "trials" | "every-step";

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
 * Longest overlap of two copies of a unit while one is being stopped: one pass of the agent, plus the stop.
 */
const HANDOVER_MAX: Micros = 20 * SECOND;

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

/** Far more entries than one step can add to a log. */
const LOG_DEPTH = 2000;

/** Checks the named invariants over the states and facts of all hosts. Each violation is reported once. */
export class InvariantMonitor {
  readonly violations: Violation[] = [];

  readonly #hosts: readonly HostState[];
  readonly #mode: InvariantMode;
  readonly #clusters = new Map<string, GroupHistory>();
  readonly #appliedBy: Float64Array;
  /** The history of the cluster of each host's member, since it was started. */
  readonly #historyOf: (GroupHistory | null)[];
  /** Holders of the reboot lock, as last written. */
  #holders: ReadonlySet<string> = new Set();
  readonly #copies = new Map<string, Map<NodeIndex, Micros>>();
  /** Units that an engine has scheduled, which excludes global ones. */
  readonly #scheduled = new Set<string>();
  /** Overlay subnet of each host, from its lease until the next one or until the host ends. */
  readonly #subnets = new Map<NodeIndex, string>();
  readonly #excuses: Int32Array;
  readonly #excusedUntil: Float64Array;
  readonly #overlapSince = new Map<string, Micros>();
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

  constructor(hosts: readonly HostState[], mode: InvariantMode = "events", trials?: Trials) {
    this.#hosts = hosts;
    this.#mode = mode;
    this.#lookInterval = SECOND * Math.max(1, Math.ceil(hosts.length / HOSTS_A_SECOND));
    this.#raftChanges = new RaftChanges(hosts.length);
    this.#excuses = new Int32Array(hosts.length);
    this.#excusedUntil = new Float64Array(hosts.length);
    this.#appliedBy = new Float64Array(hosts.length);
    this.#historyOf = hosts.map(() => null);
    const hasBug = hosts.some(({ config }) => config.plantedBugs !== undefined);
    const checks = selfChecks({
      everyStep: mode === "every-step",
      trials: mode !== "events" || hasBug ? trials : undefined,
    });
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
        this.#committed?.read(run, at);
        this.#historyOf[node] ??= this.#history(run.clusterId);
        const history = this.#historyOf[node];
        const commit = run.node.role === "leader" ? history.recordCommit(node, run.node) : null;
        const differing = history.recordApplied(node, applied);
        if (differing !== null) this.#addBreach(differing, at, seq);
        if (commit !== null) this.#addBreach(commit, at, seq);
      }
    }
    if (this.#mode === "every-step") this.#checkRaftStates(node, at, seq);
    if (this.#overlapSince.size > 0) this.#checkOverlaps(at, seq);
    this.#at = at;
    this.#seq = seq;
    if (hasApplied || this.#mode === "every-step") this.#checks.afterStep(node, at);
    if (at < this.#nextLook) return;
    const isCalm = at - this.#newsAt > NEWS_MAX;
    this.#nextLook = at + Math.max(this.#lookInterval, isCalm ? CALM_INTERVAL : 0);
    this.#checks.everySecond(at);
  }

  /** The same after a step that has changed only counters of an idle etcd member. */
  afterQuietStep(node: NodeIndex, at: Micros, seq: number): void {
    if (at >= this.#nextLook || this.#overlapSince.size > 0 || this.#mode === "every-step") {
      this.afterStep(node, at, seq);
    } else {
      this.#at = at;
      this.#seq = seq;
    }
  }

  /** Checks a fact of a service or a client. */
  observeService(kind: string, data: unknown, at: Micros, seq: number): void {
    if (!this.#checks.needs(kind)) return;
    this.#check({ ...(data as object), kind } as CheckedFact, -1, at, seq);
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

  /** Checks a fact of a host. */
  observe(node: NodeIndex, fact: HostFact, at: Micros, seq: number): void {
    this.#check(fact, node, at, seq);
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
        this.#appliedBy[node] = -1;
        this.#historyOf[node] = null;
        return;
      case "lock.semaphore":
        this.#checkLock(node, fact, at, seq);
        return;
      case "update.slots":
        this.#checkSlots(node, at, seq);
        return;
      case "fleet.scheduled":
        this.#scheduled.add(fact.unit);
        return;
      case "systemd.unit":
        this.#noteUnit(
          node,
          fact.unit,
          fact.active === "active" || fact.active === "deactivating",
          at,
        );
        return;
      case "flannel.leased":
        this.#checkSubnet(node, fact.subnet, at, seq);
        return;
      case "host.down":
        this.#subnets.delete(node);
        for (const copies of this.#copies.values()) copies.delete(node);
        if (fact.reason === "no-bootable-slot" || fact.reason === "broken-image") {
          this.#add("update-bootable-slot", `the loader found: ${fact.reason}`, [node], at, seq);
        }
        return;
      default:
        return;
    }
  }

  /** A host that lost its lease still uses its subnet, because docker's bridge has it. */
  #checkSubnet(node: NodeIndex, subnet: string, at: Micros, seq: number): void {
    this.#subnets.set(node, subnet);
    for (const [other, used] of this.#subnets) {
      if (other === node || used !== subnet) continue;
      this.#add("flannel-unique-subnet", `two hosts have ${subnet}`, [other, node], at, seq);
    }
  }

  /** Setting the maximum below the current number of holders is allowed; taking the lock beyond it is not. */
  #checkLock(
    node: NodeIndex,
    fact: HostFact & { readonly kind: "lock.semaphore" },
    at: Micros,
    seq: number,
  ): void {
    const before = this.#holders;
    this.#holders = new Set(fact.holders);
    const taken = fact.holders.some((holder) => !before.has(holder));
    if (!taken || fact.holders.length <= Math.max(fact.max, 0)) return;
    const detail = `${fact.holders.length} hosts hold the reboot lock, whose maximum is ${fact.max}`;
    this.#add("reboot-lock-bound", detail, [node], at, seq);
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

  #checkSlots(node: NodeIndex, at: Micros, seq: number): void {
    const host = this.#hosts[node];
    if (host === undefined) return;
    const choice = nextBoot(host.slots);
    if (choice === null || !host.slots[choice.slot].complete) {
      const eligible = SLOT_ORDER.filter((slot) => isEligible(host.slots[slot]));
      const detail = `no slot can boot (eligible: ${eligible.join(", ") || "none"})`;
      this.#add("update-bootable-slot", detail, [node], at, seq);
    }
    if (host.running !== null && !host.slots[host.running].complete) {
      this.#add(
        "update-running-slot",
        `${host.running} was written while it was running`,
        [node],
        at,
        seq,
      );
    }
  }

  #noteUnit(node: NodeIndex, unit: string, active: boolean, at: Micros): void {
    if (!this.#scheduled.has(unit)) return;
    const copies = this.#copies.get(unit) ?? new Map<NodeIndex, Micros>();
    this.#copies.set(unit, copies);
    if (active) copies.set(node, at);
    else copies.delete(node);
    if (copies.size > 1 && !this.#overlapSince.has(unit)) this.#overlapSince.set(unit, at);
    if (copies.size < 2) this.#overlapSince.delete(unit);
  }

  #checkOverlaps(at: Micros, seq: number): void {
    for (const [unit, since] of this.#overlapSince) {
      const copies = this.#copies.get(unit);
      if (copies === undefined || copies.size < 2) {
        this.#overlapSince.delete(unit);
        continue;
      }
      const nodes = [...copies.keys()];
      if (nodes.some((node) => this.#isExcused(node, at))) {
        this.#overlapSince.set(unit, at);
      } else if (at - since > HANDOVER_MAX) {
        this.#overlapSince.delete(unit);
        this.#add("fleet-single-copy", `${nodes.length} copies of ${unit}`, nodes, at, seq);
      }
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
    if (this.#seen.has(key)) return;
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
