import { RETIRED_CHECKS, type Violation } from "../../core/checks/cluster/index.js";
import type { HostFact, HostState } from "../../core/host/index.js";
import type { Micros } from "../../core/kernel/index.js";
import { globMatches, nameMatches } from "../../core/kernel/index.js";
import { runningContainers } from "../../core/models/container/index.js";
import type { V2Store } from "../../core/models/etcd/index.js";
import type { Expectation, MeasureKind, Scenario, Span } from "../scenario/index.js";
import type { Network } from "../world/index.js";
import { EtcdView } from "./etcd-view.js";
import { describe, showValue } from "./expectation-text.js";
import { Measure, type Measurement } from "./measures.js";
import { UnitSteps } from "./unit-steps.js";

/** The result of an expectation. */
export interface ExpectationOutcome {
  readonly met: boolean;
  readonly data: {
    readonly line: number;
    readonly expectation: string;
    /** Actual value when the result was determined. */
    readonly found: string;
    /** For expectations that are measured over an interval. */
    readonly measured?: Measurement;
  };
}

type Measured = Expectation & MeasureKind;
type Counted = Exclude<
  Expectation,
  { readonly kind: "quorum" | "invariant" | "leads" | "unit-steps" } | MeasureKind
>;
type Tallied = Expectation & { readonly kind: "facts" };

type ExpectationStatus = "open" | "met" | "failed";

/** Checks the scenario's expectations during a run. */
export class ExpectationMonitor {
  readonly #scenario: Scenario;
  readonly #hosts: readonly HostState[];
  readonly #etcd: EtcdView;
  readonly #probe: { readonly writtenAt: Micros } | null;
  readonly #measures: ReadonlyMap<Expectation, Measure>;
  readonly #tallies: readonly (readonly [Tallied, Measure])[];
  readonly #steps: ReadonlyMap<Expectation, UnitSteps>;
  readonly #keys = new Map<Expectation, { store: V2Store; index: number; count: number }>();
  readonly #verdicts: ExpectationStatus[];
  readonly #units = new Map<string, Set<number>>();
  /** Holders of the reboot lock that was written last, for clusters whose store is not visible. */
  readonly #holders: Set<string> = new Set();
  /** Number of holders in each etcd cluster, when a member of it was last running. */
  readonly #lockHolders = new Map<string, number>();
  readonly #terminated = new Set<number>();
  /** Highest term of any member so far. */
  #term = 0;

  constructor(
    scenario: Scenario,
    hosts: readonly HostState[],
    network: Network,
    probe: { readonly writtenAt: Micros } | null = null,
    etcdNodes?: readonly number[],
  ) {
    this.#scenario = scenario;
    this.#hosts = hosts;
    this.#etcd = new EtcdView(hosts, network, etcdNodes);
    this.#probe = probe;
    this.#measures = new Map(
      scenario.expect.flatMap((expectation): [Expectation, Measure][] =>
        isMeasured(expectation) && expectation.when.kind === "throughout"
          ? [[expectation, new Measure(expectation.kind, expectation.when)]]
          : [],
      ),
    );
    this.#tallies = [...this.#measures].flatMap(([expectation, measure]) =>
      expectation.kind === "facts" ? [[expectation, measure] as const] : [],
    );
    this.#steps = new Map(
      scenario.expect.flatMap((expectation): [Expectation, UnitSteps][] =>
        expectation.kind === "unit-steps"
          ? [[expectation, new UnitSteps(expectation, hosts.length)]]
          : [],
      ),
    );
    this.#verdicts = scenario.expect.map((): ExpectationStatus => "open");
  }

  /** Number of failed expectations. */
  get failed(): number {
    return this.#verdicts.filter((verdict) => verdict === "failed").length;
  }

  /** Returns the violations of invariants that no expectation requires. */
  unexpectedViolations(violations: readonly Violation[]): readonly Violation[] {
    const asked = new Set(
      this.#scenario.expect.flatMap((e) =>
        e.kind === "invariant" && e.is === "violated" ? [e.name] : [],
      ),
    );
    return violations.filter((violation) => !asked.has(violation.invariant));
  }

  /** Records that a host was removed for good, or with `false` that it exists again. */
  terminate(node: number, terminated = true): void {
    if (terminated) this.#terminated.add(node);
    else this.#terminated.delete(node);
  }

  /** Whether any expectation is about reboot locks, which operators change without a fact of a host. */
  get watchesLocks(): boolean {
    return this.#scenario.expect.some(({ kind }) => kind === "lock-holders");
  }

  /** Counts a fact of the simulator, a service or a client. */
  noteWorldFact(kind: string, at: Micros): void {
    for (const [{ fact, of }, measure] of this.#tallies) {
      if (fact === kind && of === null) measure.count(at);
    }
  }

  /** Records a fact that is not visible in the hosts' states. */
  note(node: number, fact: HostFact, at: Micros): void {
    for (const [expectation, measure] of this.#tallies) {
      if (isAbout(fact, expectation)) measure.count(at);
    }
    for (const steps of this.#steps.values()) steps.note(node, fact, at);
    switch (fact.kind) {
      case "systemd.unit": {
        const hosts = this.#units.getOrInsert(fact.unit, new Set<number>());
        if (fact.active === "active") hosts.add(node);
        else hosts.delete(node);
        return;
      }
      case "host.down":
        for (const hosts of this.#units.values()) hosts.delete(node);
        return;
      case "lock.semaphore":
        this.#holders.clear();
        for (const holder of fact.holders) this.#holders.add(holder);
        return;
      default:
        return;
    }
  }

  /** Counts a failed request of a user, or a request that a member received. */
  noteOne(kind: "errors" | "requests", at: Micros): void {
    for (const [expectation, measure] of this.#measures) {
      if (expectation.kind === kind) measure.count(at);
    }
  }

  /** Returns the expectations whose result is known at time `at`, each once. */
  observe(at: Micros): ExpectationOutcome[] {
    if (this.#measures.size > 0) this.#read(at);
    return this.#decide((expectation) => this.#verdictAt(expectation, at));
  }

  /** Returns the results of all remaining expectations at the end of the run. */
  finish(violations: readonly Violation[]): ExpectationOutcome[] {
    const broken = new Set<string>(violations.map((violation) => violation.invariant));
    return this.#decide((expectation) => {
      if (expectation.kind === "invariant") {
        // Nothing has looked, so neither `held` nor `violated` is known.
        if (RETIRED_CHECKS.has(expectation.name)) return "failed";
        return broken.has(expectation.name) === (expectation.is === "violated") ? "met" : "failed";
      }
      const { when } = expectation;
      if (isMeasured(expectation) || expectation.kind === "unit-steps") {
        return this.#holds(expectation) ? "met" : "failed";
      }
      if (when.kind === "throughout") return "met";
      if (when.kind === "end") return this.#holds(expectation) ? "met" : "failed";
      return "failed";
    });
  }

  #read(at: Micros): void {
    const term = Math.max(this.#term, this.#etcd.term());
    this.#term = term;
    const led = this.#etcd.leaders().length > 0;
    const reading = { term, led, writtenAt: this.#probe?.writtenAt ?? 0 };
    for (const measure of this.#measures.values()) measure.read(at, reading);
  }

  #decide(verdictOf: (expectation: Expectation) => ExpectationStatus): ExpectationOutcome[] {
    const outcomes: ExpectationOutcome[] = [];
    for (const [index, expectation] of this.#scenario.expect.entries()) {
      if (this.#verdicts[index] !== "open") continue;
      const verdict = verdictOf(expectation);
      if (verdict === "open") continue;
      this.#verdicts[index] = verdict;
      const { line } = expectation;
      const measured = isMeasured(expectation)
        ? { line, kind: expectation.kind, value: this.#measured(expectation) }
        : undefined;
      outcomes.push({
        met: verdict === "met",
        data: {
          line,
          expectation: describe(expectation, this.#scenario),
          found: this.#found(expectation),
          ...(measured === undefined ? {} : { measured }),
        },
      });
    }
    return outcomes;
  }

  #verdictAt(expectation: Expectation, at: Micros): ExpectationStatus {
    const { when } = expectation;
    if (expectation.kind === "invariant") return "open";
    if (isMeasured(expectation) || expectation.kind === "unit-steps") {
      if (when.kind !== "throughout" || at < when.until) return "open";
      return this.#holds(expectation) ? "met" : "failed";
    }
    switch (when.kind) {
      case "by":
        if (at > when.time) return "failed";
        if (this.#holds(expectation)) return "met";
        return at < when.time ? "open" : "failed";
      case "at":
        if (at < when.time) return "open";
        return this.#holds(expectation) ? "met" : "failed";
      case "throughout":
        if (at < when.from) return "open";
        if (!this.#holds(expectation)) return at <= when.until ? "failed" : "met";
        return at >= when.until ? "met" : "open";
      case "sometime":
        if (at < when.from) return "open";
        if (at <= when.until && this.#holds(expectation)) return "met";
        return at >= when.until ? "failed" : "open";
      case "end":
        return "open";
    }
  }

  #holds(expectation: Expectation): boolean {
    switch (expectation.kind) {
      case "quorum":
        return (this.#etcd.hasQuorum() ? "held" : "lost") === expectation.is;
      case "invariant":
        return true;
      case "leads": {
        const leaders = this.#etcd.leaders();
        return leaders.length === 1 && leaders[0] === expectation.host;
      }
      case "unit-steps":
        return this.#steps.get(expectation)?.hold === true;
      case "terms":
      case "led":
      case "outage":
      case "errors":
      case "requests":
      case "facts": {
        const { low, high } = expectation.value;
        const measured = this.#measured(expectation);
        return measured >= low && measured <= high;
      }
      default: {
        const count = this.#count(expectation);
        const { low, high } = this.#wanted(expectation);
        return count >= low && count <= high;
      }
    }
  }

  #measured(expectation: Measured): number {
    return this.#measures.get(expectation)?.value() ?? 0;
  }

  /** Returns the expected count. `all` is the number of hosts that exist. */
  #wanted(expectation: Counted): Span {
    if (expectation.count !== "all") return expectation.count;
    const { hosts } = this.#scenario;
    const all = this.#hosts.filter(
      ({ boots }, node) =>
        !this.#terminated.has(node) && (boots > 0 || hosts[node]?.present === true),
    ).length;
    return { low: all, high: all };
  }

  #found(expectation: Expectation): string {
    switch (expectation.kind) {
      case "quorum":
        return this.#etcd.hasQuorum() ? "held" : "lost";
      case "invariant":
        return RETIRED_CHECKS.has(expectation.name)
          ? "that it is no longer checked"
          : expectation.is;
      case "leads": {
        const leaders = this.#etcd.leaders().map((node) => this.#scenario.hosts[node]?.name ?? "");
        return leaders.length === 0 ? "none" : leaders.join(", ");
      }
      case "unit-steps":
        return this.#steps.get(expectation)?.found ?? "none";
      case "terms":
      case "led":
      case "outage":
      case "errors":
      case "requests":
      case "facts":
        return showValue(expectation.kind, this.#measured(expectation));
      default:
        return String(this.#count(expectation));
    }
  }

  #count(expectation: Counted): number {
    switch (expectation.kind) {
      case "leaders":
        return this.#etcd.leaders().length;
      case "unit-active": {
        const { on } = expectation;
        return this.#activeOn(expectation.unit).reduce(
          (count, hosts) => count + (on?.filter((host) => hosts.has(host)).length ?? hosts.size),
          0,
        );
      }
      case "unit-copies":
        return Math.max(0, ...this.#activeOn(expectation.unit).map(({ size }) => size));
      case "unit-spread":
        return new Set(this.#activeOn(expectation.unit).flatMap((hosts) => [...hosts])).size;
      case "containers":
        return this.#countContainers(expectation);
      case "keys":
        return this.#countKeys(expectation);
      case "hosts-on":
        return this.#hosts.filter(
          (host) =>
            host.power === "up" &&
            host.running !== null &&
            host.slots[host.running].version === expectation.version,
        ).length;
      case "hosts-down":
        return this.#hosts.filter(
          (host, node) => host.boots > 0 && host.power !== "up" && !this.#terminated.has(node),
        ).length;
      case "members":
        return this.#etcd.voters().length;
      case "lock-holders":
        return this.#countLockHolders();
    }
  }

  /** Counts the hosts that hold a reboot lock, of any group in any cluster. */
  #countLockHolders(): number {
    for (const [cluster, count] of this.#etcd.lockHolders()) this.#lockHolders.set(cluster, count);
    if (this.#lockHolders.size === 0) return this.#holders.size;
    return [...this.#lockHolders.values()].reduce((sum, count) => sum + count, 0);
  }

  /** The units in expectations, by name or glob, that no host has had so far. */
  get unseenUnits(): string[] {
    const globs = new Set(
      this.#scenario.expect.flatMap((each) => ("unit" in each ? each.unit : [])),
    );
    return [...globs].filter((glob) => this.#activeOn(glob).length === 0);
  }

  /** Returns the hosts of each active unit that matches. */
  #activeOn(glob: string): readonly ReadonlySet<number>[] {
    return [...this.#units].flatMap(([unit, hosts]) => (nameMatches(glob, unit) ? [hosts] : []));
  }

  /** Counts the running containers that match. */
  #countContainers({ containers, on }: Expectation & { readonly kind: "containers" }): number {
    return this.#hosts.reduce((count, { containers: own }, node) => {
      if (own === undefined || (on !== null && !on.includes(node))) return count;
      const running = [own.engine, own.podman ?? []].flat().flatMap(runningContainers);
      return count + running.filter((name) => nameMatches(containers, name)).length;
    }, 0);
  }

  /** Counts the keys that match. Walks the store only if it has changed. */
  #countKeys(expectation: Expectation & { readonly kind: "keys" }): number {
    const store = this.#hosts[this.#etcd.mostAdvanced()]?.member?.run?.stores.v2;
    if (store === undefined) return 0;
    const known = this.#keys.get(expectation);
    if (known?.store === store && known.index === store.index) return known.count;
    const { keys, holding } = expectation;
    const count = countNodes(store.root, ({ shown }) => {
      if (shown.dir === true || !globMatches(keys, shown.key)) return false;
      return holding === null || globMatches(holding, shown.value ?? "");
    });
    this.#keys.set(expectation, { store, index: store.index, count });
    return count;
  }
}

/** Whether an expectation counts this fact. */
function isAbout(fact: HostFact, { fact: kind, of }: Tallied): boolean {
  if (fact.kind !== kind) return false;
  return of === null || ("unit" in fact && nameMatches(of, fact.unit));
}

function countNodes(node: V2Store["root"], matches: (node: V2Store["root"]) => boolean): number {
  let count = matches(node) ? 1 : 0;
  for (const child of node.children?.values() ?? []) count += countNodes(child, matches);
  return count;
}

function isMeasured(expectation: Expectation): expectation is Measured {
  return "value" in expectation;
}
