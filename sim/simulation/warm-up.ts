import { type HostState, slotRulesOf } from "../../core/host/index.js";
import { type Micros, type NodeIndex, SECOND } from "../../core/kernel/index.js";
import { viewUnit } from "../../core/models/systemd/index.js";
import {
  encodeSemaphore,
  type Semaphore,
  type Slot,
  semaphoreKey,
  slotWith,
} from "../../core/models/update/index.js";
import type { Operator } from "../actors/index.js";
import {
  type Action,
  type HostStart,
  type SlotStart,
  type StartSpec,
  writeDuration,
} from "../scenario/index.js";
import { EtcdView } from "../verdict/index.js";
import type { World } from "../world/index.js";

/** Something that `start` demands. */
interface Goal {
  /** What is wrong while it is not reached. */
  readonly lack: string;
  readonly isReached: () => boolean;
  /** What an operator does about it. */
  readonly actions: () => readonly Action[];
}

const FLEET_JOBS = "/_coreos.com/fleet/job";

/** The time that an action gets before it is repeated. */
const RETRY: Micros = 2 * SECOND;

/**
 * Brings a cluster into the state of `start` before time 0, as an operator would: boots the hosts, moves the
 * leadership, takes locks, places units, and switches hosts off. The update service is down meanwhile.
 */
export class WarmUp {
  readonly #world: World;
  readonly #operator: Operator;
  readonly #start: StartSpec;
  readonly #etcd: EtcdView;
  /** What was missing before hosts were switched off. */
  #lacks: readonly string[] = [];

  constructor(world: World, operator: Operator, start: StartSpec) {
    this.#world = world;
    this.#operator = operator;
    this.#start = start;
    this.#etcd = new EtcdView(world.hosts, world.network);
  }

  /** Schedules the warm-up. Call it at its beginning. */
  begin(): void {
    const world = this.#world;
    world.services.setUp("update", false);
    for (const { index, present } of world.scenario.hosts) if (present) world.powerOn(index);
    // Members need two election timeouts to notice that their quorum is gone.
    const offAt = Math.max(world.at, -3 * world.scenario.etcd.election);
    const goals = this.#goals();
    const pursue = () => {
      if (world.at >= offAt) return;
      for (const goal of goals) {
        if (!goal.isReached()) for (const action of goal.actions()) this.#operator.perform(action);
      }
      world.schedule(world.at + RETRY, pursue);
    };
    world.schedule(world.at + RETRY, pursue);
    world.schedule(offAt, () => {
      this.#lacks = goals.filter((goal) => !goal.isReached()).map(({ lack }) => lack);
      this.#switchOff();
    });
  }

  /** Completes the state at time 0, in the log. Returns what was not reached. */
  end(operator: NodeIndex): readonly string[] {
    const world = this.#world;
    const { leaders, locks, unreachable } = this.#start;
    world.services.setUp("update", true);
    // Updaters start again with their slots, so that their first checks count from now.
    for (const node of world.hosts.keys()) this.#setSlots(node);
    for (const { holders } of locks) {
      world.record("", "lock.semaphore", this.#semaphore(holders), null);
    }
    if (unreachable.length > 0) world.cut([operator], unreachable, false, 1);
    const deposed = leaders.filter((node) => !this.#etcd.leaders().includes(node));
    const lost = deposed.map((node) => `${world.name(node)} has no quorum to lead`);
    return this.#lacks.length > 0 ? this.#lacks : lost;
  }

  #goals(): readonly Goal[] {
    const { leaders, locks, units } = this.#start;
    const { hosts } = this.#world.scenario;
    const none = () => [];
    const booted = hosts
      .filter(({ present }) => present)
      .map(({ index, name }) => ({
        lack: `${name} has not booted`,
        isReached: () => this.#host(index).power === "up",
        actions: none,
      }));
    return [
      ...booted,
      ...(leaders.length > 0 ? leaders.map((node) => this.#leads(node)) : [this.#leaderStays()]),
      ...locks.map(({ group, holders }) => this.#locked(group, holders)),
      ...units.map(({ unit, host }) => this.#placed(unit, host)),
    ];
  }

  #leads(to: NodeIndex): Goal {
    return {
      lack: `${this.#world.name(to)} does not lead etcd`,
      isReached: () => this.#etcd.leaders().includes(to),
      actions: () => (this.#etcd.leaders().length > 0 ? [{ kind: "move-leader", to }] : []),
    };
  }

  /** Without this, a run that names no leader might begin with an election. */
  #leaderStays(): Goal {
    const { down, hosts } = this.#start;
    const away = [...down, ...hosts.filter((each) => each.isEtcdStopped).map(({ host }) => host)];
    const heir = () =>
      this.#etcd.leaders().some((node) => away.includes(node))
        ? this.#etcd.voters().find((node) => node >= 0 && !away.includes(node))
        : undefined;
    const hasEtcd = () => this.#world.hosts.some(({ member }) => member !== null);
    return {
      lack: "etcd has no leader",
      isReached: () => !hasEtcd() || (this.#etcd.leaders().length > 0 && heir() === undefined),
      actions: () => {
        const to = heir();
        return to === undefined ? [] : [{ kind: "move-leader", to }];
      },
    };
  }

  #locked(group: string, holders: readonly string[]): Goal {
    const key = semaphoreKey(group);
    const value = encodeSemaphore(this.#semaphore(holders));
    // locksmithd releases its host's lock soon after it starts, so the value may have to be written again.
    return {
      lack: "the reboot lock was not taken",
      isReached: () => this.#etcd.valueOf(key) === value,
      actions: () =>
        this.#etcd.leaders().length > 0 ? [{ kind: "etcd-set", key, value, via: null }] : [],
    };
  }

  #semaphore(holders: readonly string[]): Semaphore {
    const max = this.#world.scenario.safeguards.maxReboots;
    return { semaphore: max - holders.length, max, holders: holders.toSorted() };
  }

  /** fleet has no command that moves a unit, so this overwrites the engine's decision. */
  #placed(unit: string, node: NodeIndex): Goal {
    const { hosts } = this.#world;
    const key = `${FLEET_JOBS}/${unit}/target`;
    const value = this.#host(node).config.machineId;
    const runs = ({ systemd }: HostState) => viewUnit(systemd, unit)?.activeState === "active";
    let isStarted = false;
    return {
      lack: `${unit} does not run on ${this.#world.name(node)} alone`,
      isReached: () => hosts.every((host, index) => runs(host) === (index === node)),
      actions: () => {
        if (this.#etcd.leaders().length === 0) return [];
        if (!isStarted) {
          isStarted = true;
          return [{ kind: "fleet-start", units: [unit], via: null }];
        }
        const target = this.#etcd.valueOf(key);
        return target === null || target === value
          ? []
          : [{ kind: "etcd-set", key, value, via: null }];
      },
    };
  }

  #switchOff(): void {
    const world = this.#world;
    for (const node of this.#start.down) {
      this.#setSlots(node);
      world.powerOff(node, 0, false);
    }
    for (const { host, isEtcdStopped } of this.#start.hosts) {
      const daemons = isEtcdStopped ? [...this.#host(host).daemons.values()] : [];
      const unit = daemons.find(({ name }) => name === "etcd")?.unit;
      if (unit !== undefined) world.deliver(host, { kind: "systemctl", verb: "stop", unit }, -1);
    }
  }

  #setSlots(node: NodeIndex): void {
    const host = this.#host(node);
    const start = this.#start.hosts.find((each) => each.host === node);
    const command = { do: "set", ...slotsOf(host, start) } as const;
    if (host.power === "up") this.#world.deliver(node, { kind: "slot-command", command }, -1);
  }

  #host(node: NodeIndex): HostState {
    const host = this.#world.hosts[node];
    if (host === undefined) throw new RangeError(`no host ${node}`);
    return host;
  }
}

/** Says what a warm-up has not reached, and what may help. */
export function describeLacks(lacks: readonly string[], { warmUp }: StartSpec): string {
  const more = lacks.length > 3 ? ` (and ${lacks.length - 3} more)` : "";
  const advice = "Correct `start`, or give it more time with `start.warm_up`";
  return `after a warm-up of ${writeDuration(warmUp)}, ${lacks.slice(0, 3).join(", ")}${more}. ${advice}`;
}

function slotsOf({ config }: HostState, start: HostStart | undefined) {
  const usual = { name: null, isBooted: true, isNext: true, state: "good" } as const;
  const [first, second] = start?.slots ?? [{ ...usual, version: config.osVersion }];
  const slotOf = (slot: SlotStart | undefined): Slot => {
    const { name = null, version = null, state = "bad" } = slot ?? {};
    const place = { isRunning: slot?.isBooted === true, isNext: slot?.isNext === true };
    const flags = slotWith(version, state, place, slotRulesOf(config));
    return name === null ? flags : { ...flags, label: name };
  };
  const slots = { "USR-A": slotOf(first), "USR-B": slotOf(second) };
  return { slots, needsReboot: start?.needsReboot === true };
}
