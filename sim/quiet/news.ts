import type { HostState } from "../../core/host/index.js";
import { type Micros, type NodeIndex, SECOND } from "../../core/kernel/index.js";
import type { V2Store } from "../../core/models/etcd/index.js";
import { FLEET_DEFAULTS } from "../../core/models/fleet/index.js";
import { fieldsOf, textOf } from "../../core/view/index.js";

/**
 * What a fact means to etcd and fleet.
 *
 * - `none`: nothing. If its step calls them or arms one of their timers, that is `contact`.
 * - `contact`: they have something to do at once.
 * - `unit`: the agent of its host has something to do in its next pass.
 * - `placement`: a countdown may have begun on its host, or on the machine that it names.
 * - `host`: the same, and for all hosts if its host is a member or the lead engine.
 * - `all`: a countdown may have begun anywhere.
 */
export type News = "none" | "contact" | "unit" | "placement" | "host" | "all";

/** News by the kind of a fact, or by its first word. Any other fact is news for all. */
const FACTS = byNews({
  none: `systemd update service graph zincati bottlerocket brupop fleetlock locksmith lock gate rollout driver container
    image docker kubernetes users expectation invariant quiet etcd.snapshot operator.done`,
  unit: "fleet.unit-state",
  placement: "fleet.scheduled fleet.unscheduled fleet.task fleet.task-failed fleet.registered",
  host: "host cloudinit discovery etcd raft fleet",
  all: "fleet.engine-leader fleet.engine-lost host.setup-lost host.setup-restored",
});

/** Actions that reach etcd and fleet only through the facts of hosts. Any other action is news for all. */
const ACTIONS = byNews({
  none: "publish publish-package skip set-policy pin unpin attempt-update mark login logout reboot rollback",
});

function byNews(table: Partial<Record<News, string>>): ReadonlyMap<string, News> {
  return new Map(
    Object.entries(table).flatMap(([news, names]) =>
      names.split(/\s+/).map((name) => [name, news as News]),
    ),
  );
}

/** Returns what a fact means. `host` is undefined for facts of the simulator and of services. */
export function newsOf(kind: string, data: unknown, host: HostState | undefined): News {
  // fleetd may have armed its timer for the next look at its units already, so that there is no contact.
  if (
    kind === "systemd.unit" &&
    host?.fleet?.generator.subscribed.has(textOf(fieldsOf(data), "unit"))
  )
    return "contact";
  if (kind === "operator.action") return ACTIONS.get(textOf(fieldsOf(data), "do")) ?? "all";
  return FACTS.get(kind) ?? FACTS.get(kind.slice(0, kind.indexOf("."))) ?? "all";
}

/** fleet publishes the state of a unit within a second, and its watch pauses for a second. */
export const CONTACT_SETTLES: Micros = 2 * SECOND;

/** An agent makes a pass every 5 s. */
export const UNIT_SETTLES: Micros = 6 * SECOND;

/** The longest time in which the member and the fleetd of a host may prepare something without a fact. */
export function countdownOf({ member, fleet }: HostState): Micros {
  const elections = member === null ? 0 : 10 * member.config.electionTicks * member.config.tick;
  if (fleet === null) return elections;
  // A key or the lease of five passes expires, and the engine needs two passes to notice.
  const { agentTtl, engineReconcileInterval: pass } = fleet.config;
  return Math.max(elections, Math.max(agentTtl, 5 * pass, UNIT_SETTLES) + 2 * pass + SECOND);
}

/** The longest time in which the engine and an agent may react to a machine that has come or gone. */
export function reactionOf({ fleet }: HostState): Micros {
  return Math.max(UNIT_SETTLES, 2 * (fleet?.config.engineReconcileInterval ?? 0) + SECOND);
}

/**
 * Whether a host can come and go without a countdown anywhere. It has no member and no units, and has left no key behind
 * that must expire, as it does when it crashes. The caller must rule out the lead engine.
 */
export function isBystander(host: HostState, leader: HostState | undefined): boolean {
  const { member, fleet, config } = host;
  const store = leader?.member?.run?.stores.v2;
  if (member !== null || store === undefined) return false;
  if (fleet !== null) return fleet.agent.cache.size + fleet.publisher.cache.size === 0;
  return inRegistry(store, "machines", config.machineId, "object") === undefined;
}

const REGISTRY = FLEET_DEFAULTS.keyPrefix.split("/").filter((name) => name !== "");

function inRegistry(store: V2Store, ...path: readonly string[]): V2Store["root"] | undefined {
  return [...REGISTRY, ...path].reduce<V2Store["root"] | undefined>(
    (directory, name) => directory?.children?.get(name),
    store.root,
  );
}

/** Finds news that no fact reports, by comparing the state of hosts with the last look. */
export class SilentNews {
  /** Number of units in fleet's registry. */
  jobs = 0;

  readonly #hosts: readonly HostState[];
  readonly #processes: { etcd: unknown; fleet: unknown }[];
  readonly #expired: Float64Array;
  readonly #orders: Float64Array;

  constructor(hosts: readonly HostState[]) {
    this.#hosts = hosts;
    this.#processes = hosts.map(() => ({ etcd: null, fleet: null }));
    this.#expired = new Float64Array(hosts.length);
    this.#orders = new Float64Array(hosts.length);
  }

  /** Whether etcd or fleetd has started or ended on a host. A process that is killed reports nothing itself. */
  hasOtherProcess(node: NodeIndex): boolean {
    const { etcd, fleet } = this.#hosts[node] as HostState;
    const seen = this.#processes[node];
    if (seen?.etcd === etcd && seen.fleet === fleet) return false;
    this.#processes[node] = { etcd, fleet };
    return true;
  }

  /** Whether keys have expired in the store of a host's member. */
  hasExpired(node: NodeIndex): boolean {
    const store = this.#hosts[node]?.member?.run?.stores.v2;
    return store !== undefined && changes(this.#expired, node, store.stats.expired);
  }

  /** Whether somebody has added or removed a unit of fleet in that store, or has changed its target state. */
  hasOtherOrders(node: NodeIndex): boolean {
    const store = this.#hosts[node]?.member?.run?.stores.v2;
    if (store === undefined) return false;
    const jobs = inRegistry(store, "job");
    let sum = 0;
    for (const { children } of jobs?.children?.values() ?? []) {
      for (const key of ORDERS) sum += children?.get(key)?.shown.modifiedIndex ?? 0;
    }
    this.jobs = jobs?.children?.size ?? 0;
    return changes(this.#orders, node, sum);
  }
}

const ORDERS = ["object", "target-state"];

function changes(values: Float64Array, index: number, value: number): boolean {
  const differs = values[index] !== value;
  values[index] = value;
  return differs;
}
