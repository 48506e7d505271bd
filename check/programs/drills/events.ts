/**
 * The ordinary events that the drills of a service stage, in their order.
 *
 * Your own server gets a kill only if it has no dependency. Replaced containers each start 3 s after those that they depend on. A
 * database starts 40 s late because many drivers wait only 30 s. After a failover the service has 130 s, because a timeout of 60 s
 * is a legitimate choice, and Linux gives up on a dead connection only after about 15 minutes. Connections within one host are not
 * followed.
 */
import { MILLISECOND, type Micros, SECOND } from "../../../core/kernel/index.js";
import type { Survey } from "../../../sim/runs/index.js";
import {
  API_HOST,
  distinctRolesOf,
  type Fault,
  type Role,
  type Scenario,
} from "../../../sim/scenario/index.js";

/** A fault of one server. All strikes of an event begin together. */
export interface Strike {
  readonly kind: Fault["kind"];
  readonly role: Role;
  readonly duration: Micros;
}

export interface DrillEvent {
  /** Such as `db loses power`. */
  readonly name: string;
  readonly kind:
    | "kill"
    | "power-loss"
    | "drop"
    | "failover"
    | "late"
    | "replacement"
    | "reboot"
    | "restart"
    | "node-loss"
    | "operator-kill";
  readonly strikes: readonly Strike[];
}

/** Long enough for several requests to meet the outage. */
const OUTAGE: Micros = 3 * SECOND;
/** Longer than the 30 s after which many drivers give up. */
const LATE: Micros = 40 * SECOND;
/** A kill that lasts would hit each new process, until systemd gives up on the unit. */
const ONCE: Micros = MILLISECOND;
/** The default of systemd, after which a reboot kills Docker and its containers. */
const SHUTDOWN_MAX: Micros = 90 * SECOND;

/** Kubernetes notices a lost node only after 50 s, and until then its stale endpoints can hide a deadlock. */
const NODE_LOSS: Micros = 70 * SECOND;

/** As when the only control plane reboots. It is longer than the usual leases of 15 and 30 s. */
const API_LOSS: Micros = 40 * SECOND;

const strikesOf = (kind: Strike["kind"], roles: readonly Role[], duration: Micros): Strike[] =>
  roles.map((role) => ({ kind, role, duration }));

export const killOf = (role: Role): DrillEvent => ({
  name: `${role.name} is killed`,
  kind: "kill",
  strikes: strikesOf("kill-process", [role], role.supervisor === "systemd" ? ONCE : OUTAGE),
});

const powerLossOf = (role: Role): DrillEvent => ({
  name: `${role.host} loses power`,
  kind: "power-loss",
  strikes: strikesOf("crash", [role], OUTAGE),
});

/** Requests use up stale connections while a database is down, so only these events show what an idle timeout or a failover costs. */
const connectionLossesOf = (role: Role): DrillEvent[] => [
  {
    name: `${role.name} drops connections`,
    kind: "drop",
    strikes: strikesOf("reset-connections", [role], ONCE),
  },
  {
    name: `${role.name} fails over`,
    kind: "failover",
    strikes: strikesOf("forget-connections", [role], ONCE),
  },
];

/** The hosts of the stores stay up and refuse connections. Silence would leave the time of the next try to the backoff of TCP. */
function lateStartOf(stores: readonly Role[], own: readonly Role[]): DrillEvent {
  const names = stores.map(({ name }) => name).join(" and ");
  return {
    name: `${names} ${stores.length === 1 ? "starts" : "start"} ${LATE / SECOND} s late`,
    kind: "late",
    strikes: [
      ...strikesOf("crash", own, SECOND),
      ...strikesOf("kill-process", stores, SECOND + LATE),
    ],
  };
}

/** Each container comes after those that it depends on, as with `docker compose up`. */
function replacementOf(containers: readonly Role[]): DrillEvent {
  const strikes = containers.flatMap((role) => {
    const rank = role.compose?.rank ?? 0;
    return strikesOf("recreate-container", [role], OUTAGE * (1 + rank));
  });
  return { name: "containers are replaced", kind: "replacement", strikes };
}

/** Docker waits for the slowest container, and then starts all at once. */
function rebootOf(containers: readonly Role[]): DrillEvent {
  const stopMs = Math.max(...containers.map(({ compose }) => compose?.stopMs ?? 0));
  const duration = Math.min(Math.ceil(stopMs * MILLISECOND), SHUTDOWN_MAX) + SECOND;
  return {
    name: "the host reboots",
    kind: "reboot",
    strikes: strikesOf("restart-engine", containers, duration),
  };
}

/** The names have no node in them, so that `accept` survives a change of the cluster. */
export function nodeLossesOf(
  { kubernetes, hosts, pods }: Scenario,
  { lastNode }: Survey,
): DrillEvent[] {
  const nodes = (kubernetes?.hosts ?? []).flatMap((index) => hosts[index]?.name ?? []);
  const lossOf = (name: string, lost: readonly string[], duration = NODE_LOSS): DrillEvent => {
    const roles = lost.map(
      (host): Role => ({
        name: host,
        host,
        unit: "kubelet.service",
        kind: "application",
        supervisor: "systemd",
        restarts: true,
      }),
    );
    return { name, kind: "node-loss", strikes: strikesOf("crash", roles, duration) };
  };
  const one = lossOf("a node loses power", lastNode ? [lastNode] : nodes.slice(0, 1));
  return [
    ...(nodes.length > 1 ? [one] : []),
    lossOf("all nodes lose power", nodes),
    ...(pods?.api
      ? [lossOf(`the API is down for ${API_LOSS / SECOND} s`, [API_HOST], API_LOSS)]
      : []),
  ];
}

export function eventsOf(scenario: Scenario, { serving = [], unused = [] }: Survey): DrillEvent[] {
  const servers = distinctRolesOf(scenario).filter(
    ({ kind }) => kind === "application" || kind === "dependency",
  );
  const stores = servers.filter(
    ({ kind, host }) => kind === "dependency" && !unused.includes(host),
  );
  const own = servers.filter(({ kind }) => kind === "application");
  const remote = stores.filter((store) => own.every(({ host }) => host !== store.host));
  const events: DrillEvent[] = [];
  for (const store of stores) {
    if (store.restarts) events.push(killOf(store));
    if (remote.includes(store)) events.push(powerLossOf(store), ...connectionLossesOf(store));
  }
  const oneOfEachHost = [...new Map(own.map((role) => [role.host, role])).values()];
  // One member of a cluster may fail without harm, so the seeds test those better. The copies of a host count as one.
  if (serving.length <= 1 || own.every(({ supervisor }) => supervisor === "systemd")) {
    // A power loss may take the last commit of an embedded database, which would hide a reply before the commit.
    // The units of a config are left to the sweep, so that the drills do not depend on their names.
    if (stores.length === 0)
      events.push(...own.filter(({ supervisor }) => supervisor !== "systemd").map(killOf));
    events.push(...oneOfEachHost.map(powerLossOf));
  }
  if (remote.length > 0) events.push(lateStartOf(remote, oneOfEachHost));
  if (servers.some(({ supervisor }) => supervisor === "compose")) {
    if (events.length > 0) events.push(replacementOf(servers));
    events.push(rebootOf(servers));
  }
  return events;
}

/** What an operator does to a service that has stayed down. A stop would not start a container that has exited. */
export function restartOf(scenario: Scenario): DrillEvent {
  const own = distinctRolesOf(scenario).filter(({ kind }) => kind === "application");
  return {
    name: `${own.map(({ name }) => name).join(" and ")} ${own.length === 1 ? "restarts" : "restart"}`,
    kind: "restart",
    strikes: own.flatMap((role) => strikesOf(role.compose ? "crash" : "stop-unit", [role], SECOND)),
  };
}
