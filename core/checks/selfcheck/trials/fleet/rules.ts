import { type Micros, SECOND } from "../../../../kernel/index.js";
import type { EtcdReply, V2Request } from "../../../../models/etcd/index.js";
import type { FleetFact } from "../../../../models/fleet/index.js";
import type { UnitStatus } from "../../../../models/systemd/index.js";
import { conflict, isCrowded, isFor, registryIn } from "../../checks/index.js";
import { Difference } from "../difference.js";
import { ReportRules } from "./report-rules.js";
import type { TrialHost, TrialWorld } from "./world.js";

/** More than an engine or agent needs from its first read to the end of a task. */
const TASK_MAX: Micros = 5 * SECOND;

/** How long it takes until the registry shows that a unit has started. */
const REPORT_MAX: Micros = 2 * SECOND;

/** Rules that hold at any time, whatever fails. */
export class TrialRules {
  readonly #world: TrialWorld;
  readonly #isFixed: boolean;
  readonly #reports: ReportRules;
  /** When the registry got a machine, or lost it. */
  readonly #appeared = new Map<string, Micros>();
  readonly #gone = new Map<string, Micros>();
  /** When the file, the state or the machine of a unit last changed in the registry. */
  readonly #changed = new Map<string, Micros>();
  /** When a machine last wrote the state of a unit, and when anybody last wrote its heartbeat. */
  readonly #reportedAt = new Map<string, Micros>();
  readonly #beatAt = new Map<string, Micros>();
  /** The last heartbeat that a machine has sent for a unit, and those after which it has sent a removal. */
  readonly #lastBeat = new Map<string, V2Request>();
  readonly #withdrawnBeats = new Set<V2Request>();
  /** The machines that have removed themselves from the registry, and have not returned. */
  readonly #left = new Set<string>();
  /** When the engine's lease was last written. */
  #leasedAt: Micros = 0;
  /** When a unit last started on a machine. */
  readonly #started = new Map<string, Micros>();
  /** The last placement of a unit, for each machine that had no report of it then, and whether a write may have failed. */
  readonly #unreported = new Map<string, { readonly at: Micros; readonly isLost: boolean }>();
  /** The reports that were created after the last read of all reports. An engine that is about to act does not know them. */
  readonly #unread = new Set<string>();
  /** The boot in which a fleetd has last registered. */
  readonly #registered = new Map<TrialHost, number>();
  /** When an agent missed its own machine. fleet 1.0 then unloads all units. */
  readonly #missedItself = new Map<TrialHost, Micros>();

  constructor(world: TrialWorld) {
    this.#world = world;
    this.#reports = new ReportRules(world);
    this.#isFixed = world.hosts[0]?.config.profile === "fixed";
  }

  /** A fleetd sends a request to etcd: it writes only its own records, and others under a condition. */
  sent(host: TrialHost, request: V2Request): void {
    if (request.op !== "put" && request.op !== "delete") return;
    const { keyPrefix, machineId } = host.config;
    const [kind, name, field] = request.key.slice(keyPrefix.length + 1).split("/");
    if (kind === "state" && request.op === "put")
      this.#reports.begun(host, name ?? "", request.value ?? "");
    if (field === "job-state" && !this.#isFixed) this.#noteBeat(`${name} ${machineId}`, request);
    const { prevValue, prevIndex } = request;
    const isCreation = request.op === "put" && request.prevExist === false;
    const isGuarded = isCreation || prevValue !== undefined || prevIndex !== undefined;
    const isShared =
      field === "target" || kind === "lease" || kind === "engine" || request.op === "delete";
    const isOwn = kind === "machines" ? name === machineId : field === machineId;
    if (kind === "machines" && request.op === "put" && !isGuarded && request.prevExist !== true) {
      throw new Difference("a machine overwrites the record of another one");
    }
    if (kind === "machines" && request.op === "delete") this.#checkLeaving(host);
    if (field === "target" && request.op === "put" && this.#isFixed) this.#placed(name ?? "");
    if (kind === "machines" || kind === "states") {
      if (isOwn || (kind === "states" && !this.#isFixed)) return;
      throw new Difference(`a machine writes ${request.key}`);
    }
    if (kind === "state" || (field === "job-state" && !this.#isFixed)) return;
    if (isShared && !isGuarded)
      throw new Difference(`${request.op} of ${kind}/${name}/${field} without a condition`);
  }

  /**
   * fleet 1.0 doesn't wait for a periodic heartbeat (agent/agent.go, heartbeatJobs). If the unit is unloaded meanwhile, the
   * removal can arrive first. The heartbeat then stays until it expires, because the agent has forgotten the unit.
   */
  #noteBeat(key: string, request: V2Request): void {
    const last = this.#lastBeat.get(key);
    if (request.op === "put") this.#lastBeat.set(key, request);
    else if (last !== undefined) this.#withdrawnBeats.add(last);
  }

  /** An engine that could not read the registry doesn't know where units run, so it must not move any. */
  sentAfterFailedRead(read: V2Request, { op, key }: V2Request): void {
    if (!this.#isFixed || op === "get" || !key.endsWith("/target")) return;
    throw new Difference(`an engine changes ${key}, although it could not read ${read.key}`);
  }

  /** A machine removes itself from the registry, after which others may start its units. */
  #checkLeaving(host: TrialHost): void {
    const { systemd } = host;
    if (this.#forgets(host)) return;
    for (const unit of systemd.running().keys()) {
      const isStopping = systemd.status(unit).activeState === "deactivating";
      if (isStopping && !this.#isFixed) continue;
      throw new Difference(`a machine leaves the registry before ${unit} has stopped`);
    }
  }

  /** fleetd doesn't know what it did before a crash. */
  #forgets({ config, crashedAt }: TrialHost): boolean {
    return this.#world.now - crashedAt < 2 * config.agentTtl;
  }

  /** A fleetd that stops in order leaves nothing behind. */
  #checkLeft(host: TrialHost): void {
    const { config, disturbedUntil, stoppedAt } = host;
    const { machineId } = config;
    const registry = registryIn(this.#world.store);
    if (registry === null || disturbedUntil >= stoppedAt) return;
    if (registry.machines.has(machineId)) {
      throw new Difference("a stopped machine stays registered");
    }
    if (this.#forgets(host)) return;
    // An engine without the reply to its last renewal can't release the lease.
    const isSure =
      this.#leasedAt < stoppedAt - SECOND / 10 && disturbedUntil < stoppedAt - TASK_MAX;
    if (registry.leader === machineId && isSure) {
      throw new Difference("a stopped engine keeps the lease");
    }
    // A removal that was lost is not repeated, and in fleet 1.0 a write that is under way can overtake it.
    const isRemovable = (writtenAt: Micros = 0) =>
      writtenAt > disturbedUntil && (this.#isFixed || writtenAt < stoppedAt);
    for (const { name, reports, heartbeat } of registry.units.values()) {
      const isReported =
        reports.has(machineId) && isRemovable(this.#reportedAt.get(`${name} ${machineId}`));
      const beats = heartbeat === machineId && isRemovable(this.#beatAt.get(name));
      if (!isReported && !beats) continue;
      throw new Difference(`${name} is shown on a machine whose fleetd was stopped`);
    }
  }

  /** The registry has changed. */
  written(request: V2Request, reply: EtcdReply): void {
    const { op, key } = request;
    if (op === "get" && /\/states\/?$/.test(key)) this.#unread.clear();
    if (!reply.ok || (op !== "put" && op !== "delete")) return;
    if (this.#isFixed) for (const host of this.#world.hosts) this.#checkAbsent(host);
    const { now } = this.#world;
    const [kind, name = "", field] = key.split("/").slice(3);
    if (kind === "states" && this.#isFixed) this.#reports.written(name, field, op);
    if (kind === "states" && op === "put") this.#reportedAt.set(`${name} ${field}`, now);
    if (kind === "states" && op === "put" && !reply.prevNode) this.#unread.add(`${name} ${field}`);
    if (field === "job-state" && op === "put") this.#beatAt.set(name, now);
    if (this.#withdrawnBeats.has(request)) this.#beatAt.delete(name);
    if (kind === "lease") this.#leasedAt = now;
    if (kind === "job" && field !== "job-state" && field !== "ended") this.#changed.set(name, now);
    if (kind !== "machines") return;
    if (field === "metadata") this.#appeared.set(name, now);
    else if (op === "delete") {
      this.#gone.set(name, now);
      this.#left.add(name);
    } else {
      this.#left.delete(name);
      if (reply.action === "create") this.#appeared.set(name, now);
      this.#gone.set(name, reply.node.expiration ?? now);
    }
  }

  /** Others may start the units of a machine whose presence has expired. */
  #checkAbsent(host: TrialHost): void {
    const { now } = this.#world;
    const { config, systemd } = host;
    if ((this.#gone.get(config.machineId) ?? now) >= now || this.#forgets(host)) return;
    for (const unit of systemd.running().keys()) {
      if (systemd.status(unit).activeState === "deactivating") continue;
      throw new Difference(`${unit} runs on a machine whose presence has expired`);
    }
  }

  /** systemd announces that a unit has changed. */
  changed(host: TrialHost, { name, activeState }: UnitStatus): void {
    this.#reports.changed(host, name);
    if (activeState.startsWith("activ")) this.#checkStart(host, name);
  }

  #checkStart(host: TrialHost, unit: string): void {
    const { hosts, now, store } = this.#world;
    const key = `${unit} ${host.config.machineId}`;
    // A unit that takes time to start is active at most two seconds later.
    if (now - (this.#started.get(key) ?? Number.NEGATIVE_INFINITY) <= REPORT_MAX) return;
    this.#started.set(key, now);
    const registered = registryIn(store)?.units.get(unit);
    if (!this.#isFixed || registered?.needs.global !== false) return;
    for (const other of hosts) {
      if (other === host || !other.systemd.running().has(unit)) continue;
      if (this.#wasUnseen(`${unit} ${other.config.machineId}`)) continue;
      throw new Difference(`${unit} starts while it still runs on another machine`);
    }
  }

  /** An engine places a unit. */
  #placed(unit: string): void {
    const { hosts, now, store } = this.#world;
    const reports = registryIn(store)?.units.get(unit)?.reports;
    for (const { config, disturbedUntil } of hosts) {
      const key = `${unit} ${config.machineId}`;
      const dueSince = Math.max(this.#reportedAt.get(key) ?? 0, this.#started.get(key) ?? 0);
      if (reports?.has(config.machineId) && !this.#unread.has(key)) this.#unreported.delete(key);
      else this.#unreported.set(key, { at: now, isLost: disturbedUntil > dueSince });
    }
  }

  /**
   * The limit of profile `fixed`: an engine knows of a unit's old copy only from its report. That is missing if its
   * machine could not write it, or was just starting the copy (scenarios/fleet/cases/unreported-copy.yaml).
   */
  #wasUnseen(key: string): boolean {
    const placed = this.#unreported.get(key);
    if (placed === undefined) return false;
    const age = placed.at - (this.#started.get(key) ?? 0);
    return placed.isLost || (age < REPORT_MAX && age > -TASK_MAX);
  }

  told(host: TrialHost, fact: FleetFact): void {
    const { now } = this.#world;
    if (fact.kind === "fleet.registered") this.#registered.set(host, host.boot);
    else if (fact.kind === "fleet.exited") {
      // Before fleetd has registered, a signal ends it at once.
      const hasRegistered = this.#registered.get(host) === host.boot;
      this.#registered.delete(host);
      if (hasRegistered && fact.code === 0) this.#checkLeft(host);
    } else if (fact.kind === "fleet.fenced") this.#checkFence(host);
    else if (fact.kind === "fleet.unloaded-all") this.#missedItself.set(host, now);
    else if (fact.kind === "fleet.unscheduled" && fact.reason.endsWith("went away")) {
      this.#checkGone(fact.unit, fact.machine, host);
    } else if (fact.kind === "fleet.task" && host.state.phase === "running") {
      if (fact.task === "LoadUnit") this.#reports.loaded(host, fact.unit);
      if (fact.task === "StopUnit" || fact.task === "UnloadUnit") this.#checkStop(host, fact.unit);
    }
  }

  /** A machine without etcd stops its units while a sixth of its presence is left, so that they have time to end. */
  #checkFence({ config, state }: TrialHost): void {
    const left = (this.#gone.get(config.machineId) ?? 0) - this.#world.now;
    if (state.phase !== "running" || left >= Math.floor(config.agentTtl / 6)) return;
    throw new Difference(`a machine stops its units only ${left} µs before its presence expires`);
  }

  #checkGone(unit: string, machine: string, { config, disturbedUntil }: TrialHost): void {
    const { now } = this.#world;
    const since = this.#gone.get(machine) ?? 0;
    // Engines may not notice a machine that is there only for a moment.
    const appeared = this.#appeared.get(machine) ?? 0;
    if (Math.min(now, since) - appeared <= TASK_MAX) return;
    if (since > now) throw new Difference(`${unit} has to leave a live machine as if it were gone`);
    // An engine whose reads fail may miss a short stay. A machine that has left in order runs nothing, so that is safe.
    if (disturbedUntil > appeared && this.#left.has(machine) && since - appeared < config.agentTtl)
      return;
    const wait = this.#isFixed ? Math.floor(config.agentTtl / 2) : 0;
    if (now - since < wait) {
      throw new Difference(`${unit} has to leave a machine that may return`);
    }
  }

  /** An agent has stopped a unit. The registry must have had a reason a short while ago. */
  #checkStop(host: TrialHost, name: string): void {
    const { now } = this.#world;
    const { machineId } = host.config;
    const registry = registryIn(this.#world.store);
    const unit = registry?.units.get(name);
    const machine = registry?.machines.get(machineId);
    if (registry === null || unit === undefined || machine === undefined) return;
    const changedAt = Math.max(
      this.#changed.get(name) ?? 0,
      this.#appeared.get(machineId) ?? 0,
      this.#missedItself.get(host) ?? 0,
    );
    if (now - changedAt < TASK_MAX || unit.targetState !== "launched") return;
    const definition = host.systemd.running().get(name);
    if (definition !== unit.text || !isFor(unit, machine)) return;
    if (isCrowded(registry, unit, machine)) return;
    for (const other of registry.units.values()) {
      const isNew = now - (this.#changed.get(other.name) ?? 0) < TASK_MAX;
      if (isNew && conflict(unit, other)) return;
    }
    throw new Difference(`an agent stops ${name}, which should run there`);
  }
}
