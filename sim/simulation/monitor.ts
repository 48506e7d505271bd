import type { InvariantMonitor } from "../../core/checks/cluster/index.js";
import type { HostFact } from "../../core/host/index.js";
import type { Micros, NodeIndex } from "../../core/kernel/index.js";
import type { QuietTime } from "../quiet/index.js";
import {
  AvailabilityMonitor,
  type ConcludedRun,
  concludeHistory,
  EtcdView,
  type ExpectationMonitor,
  ProgressMonitor,
} from "../verdict/index.js";
import type { Journal } from "./journal.js";
import type { RunSummary } from "./run.js";

/** What the monitor of a run passes on. */
export interface MonitorParts {
  readonly journal: Journal;
  readonly invariants: InvariantMonitor;
  readonly expectations: ExpectationMonitor;
  readonly etcdNodes: readonly NodeIndex[];
  readonly quiet: QuietTime | null;
}

/**
 * Watches a run: writes its facts to the journal, passes them to all that check them, and records what these find.
 */
export class RunMonitor {
  readonly #run: ConcludedRun;
  readonly #journal: Journal;
  readonly #invariants: InvariantMonitor;
  readonly #expectations: ExpectationMonitor;
  readonly #quiet: QuietTime | null;
  readonly #availability: AvailabilityMonitor;
  readonly #progress: ProgressMonitor;
  readonly #hasHadMember = new Set<NodeIndex>();
  /** Time of the next scheduled check of availability. */
  #availabilityCheckAt: Micros = 0;

  constructor(
    run: ConcludedRun,
    { journal, invariants, expectations, etcdNodes, quiet }: MonitorParts,
  ) {
    this.#run = run;
    this.#journal = journal;
    this.#invariants = invariants;
    this.#expectations = expectations;
    this.#quiet = quiet;
    this.#availability = new AvailabilityMonitor(new EtcdView(run.hosts, run.network, etcdNodes));
    this.#progress = new ProgressMonitor(run.hosts);
  }

  /** Records a fact of the simulator, a service or a client. Returns its `seq`. */
  record(host: string, kind: string, data: unknown, cause: number | null): number {
    const { at } = this.#run;
    this.#quiet?.note(-1, kind, data);
    const seq = this.#journal.fact(at, host, kind, data, cause);
    this.#expectations.noteWorldFact(kind, at);
    this.#invariants.observeService(kind, data, at, seq);
    if (kind === "operator.done" && this.#expectations.watchesLocks) this.observeExpectations();
    return seq;
  }

  /** Records the facts of a step of a host. `observe` is called with each. */
  recordStep(
    node: NodeIndex,
    facts: readonly HostFact[],
    cause: number,
    observe: (node: NodeIndex, fact: HostFact) => void,
  ): void {
    const { at } = this.#run;
    const host = this.#run.name(node);
    for (const fact of facts) {
      // No check may read these, because only a run that is logged has their content.
      if (fact.kind === "host.daemon-stepped") {
        this.#journal.daemonStep(at, host, fact, cause);
        if (facts.length === 1) return;
        continue;
      }
      if (fact.kind === "raft.trace") {
        this.#journal.trace(node, fact.event);
        continue;
      }
      this.#quiet?.note(node, fact.kind, fact);
      const seq = this.#journal.hostFact(at, host, fact, cause);
      this.#invariants.observe(node, fact, at, seq);
      this.#expectations.note(node, fact, at);
      observe(node, fact);
    }
    this.#progress.observe(node, at);
    if (facts.some(({ kind }) => kind.startsWith("etcd.") || kind.startsWith("host."))) {
      // Most hosts of a large cluster never have a member.
      if (this.#run.hosts[node]?.member !== null) this.#hasHadMember.add(node);
      if (this.#hasHadMember.has(node)) this.observeAvailability();
    }
    this.observeExpectations();
  }

  /** Records when an etcd cluster loses or regains its quorum or its leader. */
  observeAvailability(): void {
    const run = this.#run;
    for (const { what, is, since, cluster, members } of this.#availability.observe(run.at)) {
      const names = members.map((node) => run.name(node));
      const data = { is, since: Math.max(0, since), cluster, members: names };
      this.record("", `cluster.${what}`, data, null);
    }
    const { checkAt } = this.#availability;
    if (checkAt === null || checkAt <= this.#availabilityCheckAt) return;
    this.#availabilityCheckAt = checkAt;
    run.schedule(checkAt, () => this.observeAvailability());
  }

  /** Records the expectations whose result is known by now. */
  observeExpectations(): void {
    const { at } = this.#run;
    // Expectations are not about the warm-up.
    if (at >= 0) this.#recordOutcomes(this.#expectations.observe(at));
  }

  /** Records the violations of invariants that are new. */
  reportViolations(): void {
    if (!this.#invariants.hasNews) return;
    for (const { invariant, detail, hosts, seq } of this.#invariants.news()) {
      const names = hosts.map((node) => this.#run.name(node));
      const data = { invariant, detail, hosts: names };
      this.record("", "invariant.violated", data, seq < 0 ? null : seq);
    }
  }

  /**
   * Checks histories and the remaining expectations when the run ends.
   *
   * @param complete - whether the run has reached the end of the scenario
   */
  conclude(complete: boolean): Pick<RunSummary, "verdict" | "violations" | "failedExpectations"> {
    concludeHistory(this.#run, complete);
    if (complete) this.#progress.conclude(this.#run, this.#availability);
    this.reportViolations();
    const { violations } = this.#invariants;
    if (complete) {
      this.observeExpectations();
      this.#recordOutcomes(this.#expectations.finish(violations));
    }
    const failed = this.#expectations.failed;
    const broken = this.#expectations.unexpectedViolations(violations).length > 0 || failed > 0;
    const verdict = broken ? "violated" : complete ? "held" : "stopped";
    return { verdict, violations, failedExpectations: failed };
  }

  #recordOutcomes(outcomes: ReturnType<ExpectationMonitor["observe"]>): void {
    for (const { met, data } of outcomes) {
      this.record("", met ? "expectation.met" : "expectation.failed", data, null);
    }
  }
}
