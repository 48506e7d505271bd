import type { HostState } from "../../core/host/index.js";
import { type Micros, type NodeIndex, SECOND } from "../../core/kernel/index.js";
import { viewUnit } from "../../core/models/systemd/index.js";
import { outageOf } from "../faults/index.js";
import type { Fault, Scenario } from "../scenario/index.js";
import { actionRow } from "../scenario/index.js";
import type { World } from "../world/index.js";
import type { AvailabilityMonitor } from "./availability.js";

/** The parts of a completed run that the check of its progress needs. */
export interface QuietRun extends World {
  /** Time at which the last fault ended. */
  readonly faultsUntil: Micros;
  /** Faults that last beyond the end of the run. */
  readonly activeFaults: ReadonlyMap<number, Fault>;
}

/** Something that does not work, and since when. */
interface Trouble {
  readonly what: string;
  readonly since: Micros;
}

/** Entries that a member may be behind the most advanced one: more than clients write while a packet travels. */
const BEHIND_MAX = 200;

/** Time from the boot until a member serves, and for an operator to add it again. */
const START_MAX: Micros = 4 * SECOND;

/** An election fails if votes are split. Ten timeouts without a single success are no coincidence. */
const ELECTIONS_MAX = 10;

/**
 * Finds clusters that do not recover when their faults have ended. As in TigerBeetle's simulator, faults may also
 * last; then the hosts outside them must make progress.
 */
export class ProgressMonitor {
  readonly #hosts: readonly HostState[];
  readonly #troubles: (Trouble | null)[];

  constructor(hosts: readonly HostState[]) {
    this.#hosts = hosts;
    this.#troubles = hosts.map((host) => {
      const what = troubleOf(host);
      return what === null ? null : { what, since: 0 };
    });
  }

  /** Notes what has changed on a host. Call it after each step of the host that has facts. */
  observe(node: NodeIndex, at: Micros): void {
    const host = this.#hosts[node];
    if (host === undefined) return;
    const what = troubleOf(host);
    const before = this.#troubles[node] ?? null;
    if (before?.what === what) return;
    this.#troubles[node] = what === null ? null : { what, since: at };
  }

  /**
   * Checks at the end of a run that every host is up and its member serves, that each cluster has a leader, and
   * that all members have caught up. Runs without a quiet phase at their end pass.
   */
  conclude(run: QuietRun, availability: AvailabilityMonitor): void {
    const { scenario, at, faultsUntil } = run;
    const away = hostsAway(run);
    if (scenario.faults.kind !== "budget" || isExcused(run, away)) return;
    const elections = ELECTIONS_MAX * scenario.etcd.election;
    const quietFrom = Math.max(faultsUntil, ...scenario.timeline.map((entry) => entry.at));
    const stuck = (since: Micros, patience: Micros) => at - Math.max(since, quietFrom) > patience;
    const report = (detail: string, nodes: readonly NodeIndex[]) =>
      run.invariants.report("cluster-progress", detail, nodes, at, -1);

    for (const [node, trouble] of this.#troubles.entries()) {
      const host = scenario.hosts[node];
      if (trouble === null || host?.present !== true || away.has(node)) continue;
      if (!stuck(trouble.since, host.boot.high + START_MAX + elections)) continue;
      report(`${host.name} ${trouble.what}, long after the last fault`, [node]);
    }
    for (const { members, since } of availability.leaderless()) {
      if (stuck(since, elections)) report("a quorum of members has elected no leader", members);
    }
    if (stuck(0, elections)) this.#checkBehind(away, report);
  }

  #checkBehind(
    away: ReadonlySet<NodeIndex>,
    report: (detail: string, nodes: readonly NodeIndex[]) => void,
  ): void {
    const most = new Map<string, number>();
    const running = this.#hosts.flatMap(({ etcd, member }, node) => {
      const run = etcd?.serving === true ? (member?.run ?? null) : null;
      if (run === null || away.has(node)) return [];
      const { index } = run.stores.applied;
      most.set(run.clusterId, Math.max(index, most.get(run.clusterId) ?? 0));
      return [{ node, index, cluster: run.clusterId }];
    });
    for (const { node, index, cluster } of running) {
      const behind = (most.get(cluster) ?? 0) - index;
      if (behind > BEHIND_MAX) report(`a member is ${behind} entries behind`, [node]);
    }
  }
}

/** Returns the hosts that faults still affect. */
export function hostsAway({
  scenario,
  activeFaults,
}: Pick<QuietRun, "scenario" | "activeFaults">): ReadonlySet<NodeIndex> {
  const faults = [...activeFaults.values()];
  return new Set(faults.flatMap((fault) => outageOf(scenario, fault)?.hosts ?? []));
}

/** Says what is wrong with a host that should run; null if it works, or is on its way. */
function troubleOf({ power, member, etcd, systemd }: HostState): string | null {
  if (power !== "up") return "is not up";
  if (member === null || etcd?.serving === true) return null;
  const unit = viewUnit(systemd, "etcd2.service");
  // systemd gives up after too many starts, and waits between two. Both are as configured.
  if (unit?.activeState === "failed" || unit?.subState === "auto-restart") return null;
  return "has a member that does not serve";
}

/** Whether something else than a fault may keep the cluster from working. */
function isExcused({ scenario, network, hosts }: QuietRun, away: ReadonlySet<NodeIndex>): boolean {
  const core = hosts.flatMap((_, node) => (away.has(node) ? [] : [node]));
  const { timeline, releases, start } = scenario;
  return (
    (start?.down.length ?? 0) > 0 ||
    start?.hosts.some(({ isEtcdStopped }) => isEtcdStopped) === true ||
    timeline.some(({ action: { kind } }) => actionRow(kind).takesAway?.includes(kind)) ||
    releases.some(({ defects }) => defects.length > 0) ||
    losesDisks(scenario) ||
    core.some((from) => core.some((to) => from !== to && network.isDown(from, to)))
  );
}

/** Only an operator can replace members that have lost their disks. */
function losesDisks({ faults }: Scenario): boolean {
  return (
    faults.kind === "budget" && faults.budget.allowances.some(({ loseDiskPpm }) => loseDiskPpm > 0)
  );
}
