import type { HostState } from "../../../../host/index.js";
import { type Micros, type NodeIndex, SECOND } from "../../../../kernel/index.js";
import { Calm, RECOVERY_MIN } from "./calm.js";
import type { Finding, INVARIANTS, Report } from "./findings.js";
import {
  broken,
  canRun,
  isCrowded,
  isFor,
  isReplaced,
  isTemplate,
  isWantedByOthers,
  misplaced,
  overloaded,
  runsElsewhere,
  unbalanced,
} from "./placement.js";
import { livePlaces, type Place } from "./places.js";
import { type Registry, readRegistry } from "./registry.js";

/** Longest time from a change to its effect on a machine: the agent's interval, and a slow pass. */
const AGENT_MAX: Micros = 12 * SECOND;
/** How long a reason to move a unit lasts, because an engine reads, decides and writes one after the other. */
const REASON_LASTS: Micros = 10 * SECOND;

/** A unit as one machine should run it, and since when. */
interface Order {
  readonly hash: string;
  readonly state: string;
  readonly fleetd: number;
  /** Time of the last look that found another file. */
  readonly fileSince: Micros;
  readonly since: Micros;
}

type Mistake = readonly [invariant: keyof typeof INVARIANTS, detail: string];

/** What an engine has to correct in a registry. */
function mistakesIn(registry: Registry, isFixed: boolean): Mistake[] {
  const mistakes: Mistake[] = [];
  if (isFixed && unbalanced(registry) !== null) {
    mistakes.push(["fleet-balance", "a machine has too many units"]);
  }
  for (const unit of registry.units.values()) {
    const { name, targetState, needs } = unit;
    if (needs.global || isTemplate(name) || isReplaced(registry, unit)) continue;
    if (targetState === "inactive") {
      if (unit.machine === null) continue;
      mistakes.push(["fleet-schedule", `${name} is inactive, but has a machine`]);
    } else if (targetState !== "loaded" && targetState !== "launched") {
    } else if (unit.machine === null) {
      const able = [...registry.machines.values()].find((one) => canRun(registry, unit, one));
      if (able === undefined) continue;
      mistakes.push(["fleet-schedule", `${name} has no machine, but one can run it`]);
    } else {
      const machine = registry.machines.get(unit.machine);
      if (machine === undefined) {
        mistakes.push(["fleet-schedule", `the machine of ${name} is gone`]);
        continue;
      }
      const reason = broken(registry, unit, machine);
      if (reason === null) continue;
      mistakes.push(["fleet-requirements", `${name} is on a machine ${reason}`]);
    }
  }
  return mistakes;
}

/** The fleetd process of a machine in this boot; undefined if it doesn't run. */
function processOn(places: readonly Place[], id: string | null): string | undefined {
  const place = places.find(({ machine }) => machine.id === id);
  return place === undefined ? undefined : `${place.fleetd} ${place.host.boots}`;
}

/** Compares fleet's registry with what the machines run. */
export class FleetWatch {
  readonly calm: Calm;
  readonly #hosts: readonly HostState[];
  readonly #findings: Finding;
  /** Active state of each unit of each host, and when it was last started. */
  readonly #active: Map<string, string>[];
  readonly #activeSince: Map<string, Micros>[];
  readonly #started: Map<string, Micros>[];
  readonly #orders: Map<string, Order>[];
  /** Differences that were found at each of the last looks, with the time of the first one. */
  #problems = new Map<string, Micros>();
  #lookedAt: Micros = 0;
  #leaderSince: Micros = 0;
  #registry: Registry | null = null;
  /** When fleet last changed something about a unit. */
  readonly #changedAt = new Map<string, Micros>();
  /** When an engine last scheduled or unscheduled a unit. */
  readonly #decidedAt = new Map<string, Micros>();
  /** For which order each machine's agent last started a unit. */
  readonly #startedFor: Map<string, Order>[];
  readonly #lastMachine = new Map<string, string>();
  /** The fleetd process with the engine's lease at the last look. */
  #leadingFleetd: string | undefined;
  /** What was wrong with the schedule in a registry, which is the same object until something changes. */
  #planned: {
    readonly registry: Registry;
    readonly isFixed: boolean;
    readonly mistakes: readonly Mistake[];
  } | null = null;
  /** For which registry and fleetd each machine's orders were last taken. */
  readonly #ordered: ({ readonly registry: Registry; readonly fleetd: number } | undefined)[] = [];
  /** The registry in which each machine's agent was last found to be right, if nothing has changed there since. */
  readonly #rightIn: (Registry | null)[] = [];
  /** The registry that was last found to show what each machine runs, if nothing has changed since. */
  readonly #shownIn: (Registry | null)[];
  readonly #presences = new Map<string, string>();
  readonly #names = new Set<string>();

  constructor(hosts: readonly HostState[], findings: Finding) {
    this.#hosts = hosts;
    this.calm = new Calm(hosts);
    this.#findings = findings;
    this.#active = hosts.map(() => new Map());
    this.#activeSince = hosts.map(() => new Map());
    this.#started = hosts.map(() => new Map());
    this.#orders = hosts.map(() => new Map());
    this.#startedFor = hosts.map(() => new Map());
    this.#shownIn = hosts.map(() => null);
  }

  #forget(node: NodeIndex): void {
    this.#rightIn[node] = null;
    this.#shownIn[node] = null;
  }

  #noteChange(unit: string, at: Micros): void {
    this.#changedAt.set(unit, at);
    this.#shownIn.fill(null);
  }

  hostDown(node: NodeIndex, at: Micros): void {
    this.calm.loseWrites(at);
    this.#active[node]?.clear();
    this.#activeSince[node]?.clear();
    this.#started[node]?.clear();
    this.#orders[node]?.clear();
    this.#ordered[node] = undefined;
    this.#forget(node);
  }

  unitIs(node: NodeIndex, unit: string, active: string, at: Micros): void {
    this.#forget(node);
    this.#active[node]?.set(unit, active);
    this.#activeSince[node]?.set(unit, at);
    if (active !== "inactive" && active !== "deactivating") this.attempted(node, unit, at);
  }

  attempted(node: NodeIndex, unit: string, at: Micros): void {
    this.#forget(node);
    this.#started[node]?.set(unit, at);
  }

  /** An agent has completed a task. */
  worked(task: string, unit: string, node: NodeIndex, at: Micros): void {
    if (unit === "") return;
    this.#noteChange(unit, at);
    const order = this.#orders[node]?.get(unit);
    // A fleetd that stops unloads its units.
    if (order === undefined || this.#hosts[node]?.fleet?.phase !== "running") return;
    const again = task === "StartUnit" && this.#startedFor[node]?.get(unit) === order;
    if (task === "StartUnit") this.#startedFor[node]?.set(unit, order);
    const stops = task === "StopUnit" || task === "UnloadUnit";
    if (!again && !(stops && order.state === "launched")) return;
    const changedAt = Math.max(order.since, this.calm.actedAt, this.#decidedAt.get(unit) ?? 0);
    if (this.calm.isDisturbed(at) || at - changedAt < AGENT_MAX) return;
    const detail = `${task} of ${unit}, which has been as it should be`;
    this.#findings.violate("fleet-agents-rest", detail, [node]);
  }

  scheduled(unit: string, machine: string, node: NodeIndex, at: Micros): void {
    this.#noteChange(unit, at);
    this.#decidedAt.set(unit, at);
    this.#checkPlacement(unit, machine, node, at);
    const last = this.#lastMachine.get(unit);
    if (last !== undefined && last !== machine) this.#findings.reach("fleet-unit-moved");
    this.#lastMachine.set(unit, machine);
  }

  /** The engine decides on what it has read a moment ago, so it may be right then or now. */
  #checkPlacement(unit: string, machine: string, node: NodeIndex, at: Micros): void {
    const last = this.#registry;
    const registry = readRegistry(this.#hosts);
    if (last === null || registry === null || this.calm.isDisturbed(at)) return;
    const [before, now] = [last, registry].map((each) => {
      const placed = each.units.get(unit);
      return placed === undefined ? null : runsElsewhere(placed, machine);
    });
    if (this.#isFixed() && now !== null && before === now) {
      this.#findings.violate("fleet-one-copy", `${unit} got a machine, but runs on another`, [
        node,
      ]);
    }
    const isWrong = misplaced(last, unit, machine) !== null;
    const found =
      (isWrong ? misplaced(registry, unit, machine) : null) ??
      overloaded(registry, last, unit, machine);
    if (found === null) return;
    this.#findings.violate("fleet-placement", `${unit} got a machine ${found}`, [node]);
  }

  /** An engine says that it leads. The registry must agree. */
  leads(machine: string, node: NodeIndex, at: Micros): void {
    const registry = readRegistry(this.#hosts);
    if (registry === null || this.calm.isDisturbed(at)) return;
    if (registry.leader === machine) return;
    const holder = registry.leader ?? "nobody";
    this.#findings.violate("fleet-engine", `it leads, but ${holder} has the lease`, [node]);
  }

  /** An engine has taken a unit from a machine. */
  unscheduled(name: string, id: string, node: NodeIndex, at: Micros): void {
    this.#noteChange(name, at);
    this.#decidedAt.set(name, at);
    const registry = readRegistry(this.#hosts);
    if (registry === null || this.calm.isDisturbed(at) || at - this.calm.actedAt < REASON_LASTS)
      return;
    if (this.#mayLeave(registry, name, id)) return;
    if (this.#registry !== null && this.#mayLeave(this.#registry, name, id)) return;
    const detail = `${name} had to leave a machine that can run it`;
    this.#findings.violate("fleet-units-stay", detail, [node]);
  }

  #mayLeave(registry: Registry, name: string, id: string): boolean {
    const unit = registry.units.get(name);
    const machine = registry.machines.get(id);
    if (unit === undefined || machine === undefined || unit.targetState === "inactive") return true;
    if (broken(registry, unit, machine) !== null || isReplaced(registry, unit)) return true;
    if (!this.#isFixed()) return false;
    // Units may move to a machine that has two fewer.
    const load = new Map([...registry.machines.keys()].map((key) => [key, 0]));
    for (const other of registry.units.values()) {
      const on = other.name === name ? id : other.machine;
      if (on !== null) load.set(on, (load.get(on) ?? 0) + 1);
    }
    return (load.get(id) ?? 0) - Math.min(...load.values()) >= 2;
  }

  #isFixed(): boolean {
    return this.#hosts.some(({ fleet }) => fleet?.config.profile === "fixed");
  }

  /** Compares the registry with the machines. */
  look(at: Micros): void {
    const last = this.#registry;
    const registry = readRegistry(this.#hosts, last);
    this.#registry = registry;
    if (registry === null) return;
    if (registry.leader !== last?.leader) {
      this.#leaderSince = at;
      if (last?.leader && registry.leader) this.#findings.reach("fleet-engine-changed");
    }
    for (const name of registry.units.keys()) {
      // A unit that is submitted again finds the heartbeat of an agent that hasn't noticed its end.
      if (this.#names.has(name) && last?.units.has(name) === false) this.#noteChange(name, at);
      this.#names.add(name);
    }
    const places = livePlaces(this.#hosts, registry);
    for (const place of places) this.#takeOrders(registry, place);
    const before = this.#problems;
    this.#problems = new Map();
    const leading = this.#leadingFleetd;
    this.#leadingFleetd = processOn(places, registry.leader);
    if (this.calm.isDisturbed(at)) this.#presences.clear();
    else {
      if (last !== null) this.#compareLead(registry, last, places, leading, at);
      const report = (
        invariant: keyof typeof INVARIANTS,
        detail: string,
        nodes: readonly NodeIndex[],
        patience: Micros,
      ): void => {
        const since = before.get(detail) ?? at;
        this.#problems.set(detail, since);
        if (at - since >= patience) this.#findings.violate(invariant, detail, nodes);
      };
      this.#compareEngine(registry, places, at, report);
      for (const place of places) {
        this.#compareAgent(registry, place, report);
        this.#compareReports(registry, place, at, report);
      }
    }
    this.#lookedAt = at;
  }

  /** Notes since when each machine should run a unit as it should now. */
  #takeOrders(registry: Registry, { node, machine, fleetd }: Place): void {
    const orders = this.#orders[node];
    if (orders === undefined) return;
    const last = this.#ordered[node];
    if (last?.registry === registry && last.fleetd === fleetd) return;
    this.#ordered[node] = { registry, fleetd };
    this.#forget(node);
    for (const unit of registry.units.values()) {
      const { name, hash, targetState: state } = unit;
      if (!isFor(unit, machine)) {
        orders.delete(name);
        continue;
      }
      const order = orders.get(name);
      if (order?.hash === hash && order.state === state && order.fleetd === fleetd) continue;
      const since = this.#lookedAt;
      const isNewFile = order !== undefined && order.hash !== hash;
      if (isNewFile) this.#findings.reach("fleet-unit-replaced");
      const fileSince = isNewFile ? since : (order?.fileSince ?? Number.NEGATIVE_INFINITY);
      orders.set(name, { hash, state, fleetd, fileSince, since });
    }
    for (const name of orders.keys()) if (!registry.units.has(name)) orders.delete(name);
  }

  /** The lease must not pass to another engine, or expire, while its holder runs. */
  #compareLead(
    registry: Registry,
    last: Registry,
    places: readonly Place[],
    leading: string | undefined,
    at: Micros,
  ): void {
    const { leader, leaseIndex } = last;
    if (leader === null || registry.leaseIndex === leaseIndex) return;
    if (leading === undefined || leading !== processOn(places, leader)) return;
    const node = this.#hosts.findIndex(({ fleet }) => fleet?.config.machineId === leader);
    // The lease lasts five intervals. Its holder can't renew it if the etcd member there has stopped.
    const interval = this.#hosts[node]?.fleet?.config.engineReconcileInterval ?? 0;
    if (at - this.calm.lostWritesAt < 7 * interval + RECOVERY_MIN) return;
    this.#findings.violate("fleet-lead-stays", "it lost the engine's lease", [node]);
  }

  #compareEngine(registry: Registry, places: readonly Place[], at: Micros, report: Report): void {
    const engines = places.filter(({ host }) => host.fleet?.config.disableEngine === false);
    const config = engines[0]?.host.fleet?.config;
    if (config === undefined) return;
    const interval = config.engineReconcileInterval;
    const nodes = engines.map(({ node }) => node);
    const leader = registry.leader === null ? undefined : registry.machines.get(registry.leader);
    if (leader === undefined) {
      // The lease lasts five intervals.
      report("fleet-engine", "no engine leads", nodes, 9 * interval + 6 * SECOND);
      return;
    }
    const wait = config.profile === "fixed" ? config.agentTtl : 0;
    const patience = 3 * interval + 4 * SECOND + wait;
    for (const name of registry.withoutFile) {
      report("fleet-files", `the file of ${name} is missing`, nodes, patience);
    }
    if (at - this.#leaderSince < patience) return;
    const isFixed = config.profile === "fixed";
    if (this.#planned?.registry !== registry || this.#planned.isFixed !== isFixed) {
      this.#planned = { registry, isFixed, mistakes: mistakesIn(registry, isFixed) };
    }
    for (const [invariant, detail] of this.#planned.mistakes) {
      report(invariant, detail, nodes, invariant === "fleet-balance" ? 2 * patience : patience);
    }
  }

  #compareAgent(registry: Registry, place: Place, report: Report): void {
    const { node, host, machine } = place;
    const { fleet } = host;
    if (this.#rightIn[node] === registry) return;
    if (fleet === null || (fleet.config.profile !== "fixed" && fleet.agent.failure !== "")) return;
    const active = this.#active[node];
    const started = this.#started[node];
    const orders = this.#orders[node];
    let isRight = true;
    for (const name of orders?.keys() ?? []) if (isTemplate(name)) return;
    for (const [name, order] of orders ?? []) {
      const unit = registry.units.get(name);
      if (unit === undefined || order.state !== "launched") continue;
      const startedAt = started?.get(name) ?? Number.NEGATIVE_INFINITY;
      const runs = active?.get(name) === "active" || active?.get(name) === "activating";
      const endsOnce = fleet.config.profile === "fixed" && startedAt > Number.NEGATIVE_INFINITY;
      const isOld = startedAt < order.fileSince;
      if (!isOld && (runs || startedAt >= order.since || endsOnce)) continue;
      if (isCrowded(registry, unit, machine)) continue;
      const detail = isOld ? "runs with an old file" : "was not started on its machine";
      isRight = false;
      report("fleet-agents", `${name} ${detail}`, [node], AGENT_MAX);
    }
    for (const [name, state] of active ?? []) {
      if (state !== "active" || !this.#names.has(name)) continue;
      const order = orders?.get(name);
      if (order !== undefined && order.state === "launched") continue;
      if (order?.state === "loaded" && isWantedByOthers(registry, name)) continue;
      isRight = false;
      report("fleet-agents", `${name} runs where it should not`, [node], AGENT_MAX);
    }
    if (isRight) this.#rightIn[node] = registry;
  }

  #compareReports(registry: Registry, place: Place, at: Micros, report: Report): void {
    const { node, host, machine, fleetd } = place;
    const config = host.fleet?.config;
    if (config === undefined) return;
    const presence = `${fleetd} ${host.boots}`;
    const known = this.#presences.get(machine.id);
    const now = `${presence} ${machine.createdIndex}`;
    if (known !== now) this.#presences.set(machine.id, now);
    const isCalm = at - this.calm.lostWritesAt >= 2 * config.agentTtl;
    if (isCalm && known?.startsWith(`${presence} `) && known !== now) {
      report("fleet-reports", "the presence of a live machine expired", [node], 0);
    }
    if (config.enableGrpc || !isCalm) return;
    // Before profile `fixed`, a unit's last machine deletes the new reports too, up to a TTL later.
    const quiet = (config.profile === "fixed" ? 1 : 2) * config.agentTtl + 5 * SECOND;
    if (this.#shownIn[node] === registry) return;
    let isShown = this.#compareStates(registry, place, at - quiet, report);
    for (const [name, order] of this.#orders[node] ?? []) {
      const unit = registry.units.get(name);
      if (unit === undefined || order.state !== "launched") continue;
      if (this.#active[node]?.get(name) !== "active") continue;
      const startedAt = this.#started[node]?.get(name);
      if (startedAt === undefined) continue;
      if (at - Math.max(order.since, startedAt, this.#changedAt.get(name) ?? 0) < quiet) {
        isShown = false;
        continue;
      }
      if (unit.reports.get(machine.id) !== "active") {
        report("fleet-reports", `${name} runs, but the registry doesn't show it`, [node], 0);
      }
      if (!unit.needs.global && unit.heartbeat !== machine.id) {
        report("fleet-reports", `${name} runs without a heartbeat`, [node], 0);
      }
    }
    if (isShown) this.#shownIn[node] = registry;
  }

  /** The registry must not show what was no longer true at `until`. False if something has changed since then. */
  #compareStates(registry: Registry, place: Place, until: Micros, report: Report): boolean {
    const { node, machine } = place;
    let isOld = true;
    for (const { name, reports, heartbeat, needs } of registry.units.values()) {
      const shown = reports.get(machine.id);
      const beats = !needs.global && heartbeat === machine.id;
      if (shown === undefined && !beats) continue;
      const order = this.#orders[node]?.get(name);
      const changedAt = Math.max(
        order?.since ?? 0,
        this.#changedAt.get(name) ?? 0,
        this.#activeSince[node]?.get(name) ?? 0,
      );
      if (changedAt > until) {
        isOld = false;
        continue;
      }
      const active = this.#active[node]?.get(name) ?? "inactive";
      if (shown !== undefined && shown !== active) {
        report("fleet-reports", `${name} is ${active}, but shown as ${shown}`, [node], 0);
      }
      if (beats && order?.state !== "launched") {
        report("fleet-reports", `${name} has a heartbeat, but isn't launched`, [node], 0);
      }
    }
    return isOld;
  }
}
