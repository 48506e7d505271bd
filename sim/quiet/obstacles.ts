import type { HostState } from "../../core/host/index.js";
import type { NodeIndex } from "../../core/kernel/index.js";
import { FLEET_DEFAULTS } from "../../core/models/fleet/index.js";
import type { Scenario } from "../scenario/index.js";
import type { SleepingRun } from "./run.js";

/** Says why there can be no sleep; false if this is no obstacle. */
type Row<Subject> = (subject: Subject) => string | false;

/** Faults that change nothing for etcd and fleet while they last. A partition is judged by the links that it cuts. */
const STEADY_FAULTS = new Set([
  "partition",
  "crash",
  "clock-step",
  "update-down",
  "discovery-down",
  "registry-down",
  "boot-full",
  "finalize-fails",
]);

/** Daemons that neither watch etcd nor depend on its clock. */
const CALM_DAEMONS = new Set([
  "etcd",
  "fleetd",
  "coreos-cloudinit",
  "dockerd",
  "update_engine",
  "update-agent",
  "locksmithd",
  "package-updates",
]);

/** What rules out sleep for a whole run. */
const OF_SCENARIO: readonly Row<Scenario>[] = [
  ({ programs }) => programs !== undefined && "the scenario has programs",
  ({ clients }) => clients.length > 0 && "the scenario has clients of etcd",
  ({ probe }) => probe !== null && "the scenario has a probe",
  ({ expect }) =>
    expect.some(({ kind }) => kind === "requests") && "an expectation counts requests to etcd",
  ({ expect }) =>
    expect.some((each) => each.kind === "facts" && each.fact === "etcd.snapshot") &&
    "an expectation counts snapshots of etcd",
  (scenario) =>
    linksOf(scenario).some(({ lossPpm }) => lossPpm > 0) && "links between hosts lose packets",
  (scenario) =>
    mayTimeOut(scenario) && "links or disks are so slow that requests may time out by chance",
];

/** What keeps all hosts awake while it lasts. */
const OF_RUN: readonly Row<SleepingRun>[] = [
  ({ activeFaults }) => {
    const fault = activeFaults.values().find(({ kind }) => !STEADY_FAULTS.has(kind));
    return fault !== undefined && `a fault of the kind ${fault.kind} lasts`;
  },
  ({ isAiming }) => isAiming && "a fault waits for its moment",
  (run) => run.network.isImpairedApartFrom(cutOffIn(run)) && "links are cut or disturbed",
  ({ invariants }) => invariants.isWaiting && "an invariant waits for its deadline",
];

/** The same on any host. */
const OF_ANY_HOST: readonly Row<HostState>[] = [
  (host) => {
    const name = restlessDaemon(host);
    return name !== null && `${name} runs`;
  },
  ({ member }) => member?.run?.node.lead === 0 && "its member has no leader",
  ({ fleet }) => fleet?.grpc != null && "fleet uses gRPC",
];

/** What keeps a host awake, and with it the cluster. Other hosts may sleep alone. */
const OF_HOST: readonly Row<HostState>[] = [
  ({ halting }) => halting !== null && "it shuts down",
  ({ etcd }) =>
    etcd !== null && (etcd.joining || etcd.discovery !== null) && "etcd looks for its cluster",
  (host) => waitsForEtcd(host) && "a program waits for etcd",
  ({ fleet }) => fleet?.server.reload != null && "fleetd is fenced or reloads",
  ({ fleet }) =>
    fleet !== null &&
    (fleet.engine.missing.size + fleet.engine.garbage.size > 0 ||
      fleet.engine.step === "steal-wait") &&
    "fleet's engine waits for a deadline",
  ({ member }) =>
    member?.run != null &&
    (!member.run.ready || member.run.stopsAt !== null) &&
    "its member starts or stops",
  ({ member }) => member?.run?.compactor !== undefined && "etcd compacts its history regularly",
  ({ member }) => (member?.run?.stores.lessor.leases.size ?? 0) > 0 && "etcd has leases",
  (host) => {
    const key = expiringKey(host);
    return key !== null && `the key ${key} has a TTL`;
  },
];

/** The same, unless the host is cut off. Its retries then fail in the same way until the cut ends, which wakes it. */
const OF_CONNECTED_HOST: readonly Row<HostState>[] = [
  ({ fleet }) => fleet !== null && fleet.phase !== "running" && "fleetd is not registered",
  ({ fleet }) => fleet?.server.fenced === true && "fleetd is fenced or reloads",
];

/** Returns a test for hosts without a member that are cut off from all members, in both directions. */
function cutOffIn({ hosts, network }: SleepingRun): (node: NodeIndex) => boolean {
  let members: NodeIndex[] | undefined;
  return (node) => {
    if (hosts[node]?.member !== null) return false;
    members ??= hosts.flatMap(({ member }, index) => (member === null ? [] : index));
    const isCut = (other: NodeIndex) => network.isCut(node, other) && network.isCut(other, node);
    return members.length > 0 && members.every(isCut);
  };
}

/** Why there is no sleep now. */
export interface Obstacle {
  readonly reason: string;
  /** The host that it is about; -1 for the cluster. */
  readonly node: NodeIndex;
}

/** Says why no run of a scenario can sleep; null if one may. */
export function whyNeverQuiet(scenario: Scenario): string | null {
  return firstOf(OF_SCENARIO, scenario);
}

/** Returns what keeps all hosts awake. Only the hosts in `awake` can have an obstacle. */
export function obstacleForAll(run: SleepingRun, awake: Iterable<NodeIndex>): Obstacle | null {
  const reason = firstOf(OF_RUN, run);
  return reason === null ? firstOn(OF_ANY_HOST, run, awake) : { reason, node: -1 };
}

/** Returns what keeps one of these hosts awake. */
export function obstacleOn(run: SleepingRun, nodes: Iterable<NodeIndex>): Obstacle | null {
  const own = firstOn(OF_HOST, run, nodes);
  if (own !== null) return own;
  const isCutOff = cutOffIn(run);
  for (const node of nodes) {
    const obstacle = firstOn(OF_CONNECTED_HOST, run, [node]);
    if (obstacle !== null && !isCutOff(node)) return obstacle;
  }
  return null;
}

/** Whether a program other than fleetd has a call to etcd under way. */
export function waitsForEtcd({ calls }: HostState): boolean {
  for (const { owner } of calls.values()) if (owner !== "fleet") return true;
  return false;
}

/** The name of a daemon of the host that rules out sleep; null if it has none. */
export function restlessDaemon({ daemons }: HostState): string | null {
  for (const { name } of daemons.values()) if (!CALM_DAEMONS.has(name)) return name;
  return null;
}

function firstOn(
  rows: readonly Row<HostState>[],
  run: SleepingRun,
  nodes: Iterable<NodeIndex>,
): Obstacle | null {
  for (const node of nodes) {
    const host = run.hosts[node];
    const reason = host?.power === "up" ? firstOf(rows, host) : null;
    if (reason !== null) return { reason, node };
  }
  return null;
}

function firstOf<Subject>(rows: readonly Row<Subject>[], subject: Subject): string | null {
  for (const row of rows) {
    const reason = row(subject);
    if (reason !== false) return reason;
  }
  return null;
}

function linksOf({ network, zones }: Scenario) {
  const between = [network.betweenZones, ...network.links.map(({ link }) => link)];
  return [network.default, ...(zones.length > 1 ? between : [])];
}

/** A write through a proxy and a follower crosses six links, and waits for up to three syncs. */
function mayTimeOut(scenario: Scenario): boolean {
  const latency = Math.max(...linksOf(scenario).map((link) => link.latency.high));
  const sync = scenario.hosts.reduce((most, { disk }) => Math.max(most, disk.fsync.high), 0);
  return (
    6 * latency + 3 * sync >= Math.min(scenario.etcd.election, scenario.fleet.etcdRequestTimeout)
  );
}

/** A key with a TTL that is not fleet's, in the store of a leader. It would outlive its TTL in a sleep. */
function expiringKey({ member }: HostState): string | null {
  if (member?.run?.node.role !== "leader") return null;
  const { heap, live } = member.run.stores.v2.expiry;
  return (
    heap.find(({ seq, key }) => !key.startsWith(FLEET_DEFAULTS.keyPrefix) && live.has(seq))?.key ??
    null
  );
}
