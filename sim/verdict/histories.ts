import {
  type ClientHistory,
  type ClockError,
  checkHistory,
  overdueLeases,
} from "../../core/clients/workload/index.js";
import type { HostState } from "../../core/host/index.js";
import { hashState, type Micros, type NodeIndex, SECOND } from "../../core/kernel/index.js";
import { rowsSince, v2Digest } from "../../core/models/etcd/index.js";
import { type ConcludedRun, clockErrorOf } from "./concluded-run.js";
import { leasesRunSince } from "./leases.js";
import { hostsAway } from "./progress.js";

/** Data of the record `history.checked`. */
export interface HistorySummary {
  readonly linearizable: "linearizable" | "not-linearizable" | "unknown";
  /** Requests of clients; operations that the search had to order; those with an unknown outcome. */
  readonly requests: number;
  readonly operations: number;
  readonly open: number;
  readonly watches: number;
  readonly events: number;
  /** Number of steps of the search. */
  readonly steps: number;
}

/**
 * Checks the history of a run's clients, and that the members of each cluster end with the same data. Does nothing if no
 * client has made a request.
 */
export function concludeHistory(run: ConcludedRun, complete: boolean): void {
  const seq = run.clients.history.isEmpty ? -1 : concludeCalls(run, complete);
  if (complete && run.scenario.clients.length > 0) reportUnequalStores(run, seq);
}

/** Returns the `seq` of the record with the summary. */
function concludeCalls(run: ConcludedRun, complete: boolean): number {
  const { clients, invariants, at } = run;
  const history = clients.history.history();
  const clocks = clockErrorOf(run.plan);
  const { findings, linearizability, operations, open } = checkHistory(history, { clocks });
  const summary: HistorySummary = {
    linearizable: linearizability.verdict,
    requests: history.calls.length,
    operations: operations.length,
    open,
    watches: history.watches.length,
    events: history.watches.reduce(
      (sum, { told }) => sum + told.reduce((count, each) => count + each.told.events.length, 0),
      0,
    ),
    steps: linearizability.steps,
  };
  const seq = run.record("", "history.checked", summary, null);
  for (const { check, detail, member } of findings) {
    const hosts = member === "" ? [] : [run.nodeNamed(member)];
    invariants.report(check, detail, hosts, at, seq);
  }
  if (complete) reportOverdueLease(run, history, clocks, seq);
  return seq;
}

function reportUnequalStores(run: ConcludedRun, seq: number): void {
  const unequal = unequalStores(run);
  if (unequal === null) return;
  run.invariants.report("etcd-equal-stores", unequal.detail, unequal.hosts, run.at, seq);
}

/** Reports a lease that should have expired but still exists on a member. */
function reportOverdueLease(
  concluded: ConcludedRun,
  { calls }: ClientHistory,
  clocks: ClockError,
  seq: number,
): void {
  const { hosts, invariants, at } = concluded;
  for (const [node, host] of hosts.entries()) {
    const run = host.etcd?.serving === true ? (host.member?.run ?? null) : null;
    if (run === null || run.stores.lessor.leases.size === 0) continue;
    const overdue = overdueLeases(calls, clocks, leasesRunSince(concluded, run.clusterId), at);
    const id = overdue.find((lease) => run.stores.lessor.leases.has(lease));
    if (id === undefined) continue;
    const detail = `lease ${id} still exists, although nobody has renewed it for longer than it lasts`;
    invariants.report("etcd-lease-expiry", detail, [node], at, seq);
    return;
  }
}

/** Entries that members write by themselves and that may be under way at any time. */
const IN_FLIGHT_MAX = 5;

interface Unequal {
  readonly detail: string;
  readonly hosts: readonly NodeIndex[];
}

/** After this time without requests and faults, every healthy member has applied all entries. */
const QUIET: Micros = 5 * SECOND;

/**
 * Finds two members of a cluster that differ. Members with the same applied index must have the same data. If clients
 * and faults ended some time before the run, all members must have the same applied index.
 */
function unequalStores(concluded: ConcludedRun): Unequal | null {
  const { scenario, hosts, faultsUntil } = concluded;
  const away = hostsAway(concluded);
  const writers = scenario.clients.filter(({ does }) => does.kind !== "watches");
  const quietFrom = Math.max(faultsUntil, ...writers.map(({ until }) => until));
  const isQuiet = scenario.duration - quietFrom >= QUIET;
  // Clients take all that they ask for one cluster, so a member that has founded its own is still compared.
  const asked = new Set(
    scenario.clients.flatMap(({ members }) =>
      members.map((node) => hosts[node]?.member?.run?.clusterId),
    ),
  );
  const firsts = new Map<string, { node: NodeIndex; index: number; hash: string }>();
  for (const [node, host] of hosts.entries()) {
    const run = host.etcd?.serving === true ? (host.member?.run ?? null) : null;
    if (run === null || away.has(node)) continue;
    const { index } = run.stores.applied;
    const cluster = asked.has(run.clusterId) ? "asked" : run.clusterId;
    const first = firsts.get(cluster);
    if (first === undefined) {
      firsts.set(cluster, { node, index, hash: contentOf(run.stores) });
    } else if (index !== first.index) {
      if (!isQuiet || Math.abs(index - first.index) <= IN_FLIGHT_MAX) continue;
      const other = hosts[first.node]?.config.name ?? "";
      const detail = `${host.config.name} has applied entry ${index} and ${other} ${first.index}`;
      return { detail, hosts: [first.node, node] };
    } else if (contentOf(run.stores) !== first.hash) {
      return { detail: `stores differ at index ${index}`, hosts: [first.node, node] };
    }
  }
  return null;
}

type StoresOf = NonNullable<NonNullable<HostState["member"]>["run"]>["stores"];

/** Hashes the data that is equal on all members: not the leader's own state, and no watches. */
function contentOf({ mvcc, lessor, membership, v2 }: StoresOf): string {
  const { revision, compactRevision } = mvcc;
  return hashState({
    v3: { revision, compactRevision, rows: rowsSince(mvcc, 0) },
    leases: [...lessor.leases.keys()].sort(),
    membership,
    v2: v2Digest(v2),
  });
}
