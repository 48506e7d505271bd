import type { HostEffect } from "../../core/host/index.js";
import {
  type Generator,
  type Micros,
  type NodeIndex,
  permutation,
  SECOND,
  unreachable,
} from "../../core/kernel/index.js";
import { bootTimeOf } from "../../core/models/update/index.js";
import { type Agenda, SYNCED, TIMER, type TimerSlot, Timers } from "../agenda/index.js";
import { defectsOf } from "../scenario/index.js";
import {
  type Clock,
  drawSpan,
  type ImageRegistry,
  ProcessTable,
  type Services,
  type World,
} from "../world/index.js";
import type { PowerSupply } from "./power.js";

/** Boots before time 0 are short, because nobody sees them. Members must not tick in step, so they differ. */
const WARM_UP_BOOT = { low: 0, high: SECOND };

/** The world as the hardware needs it. */
export interface HardwareWorld extends World {
  readonly services: Services;
  readonly registry: ImageRegistry | null;
}

/** The parts of a run that the hardware works with. */
export interface HardwareParts {
  readonly agenda: Agenda;
  readonly power: PowerSupply;
  /** By node, a number that increases with each power loss. */
  readonly life: Int32Array;
  readonly draws: Readonly<Record<"disk" | "process" | "order" | "boot", Generator>>;
  /** Returns how much longer the next sync of a disk takes because of faults. */
  readonly syncDelay: (node: NodeIndex) => Micros;
  /** Drops what a host without power was doing. */
  readonly forget: (node: NodeIndex) => void;
}

/**
 * The hardware of the hosts: timers, disks, processes and firmware. It carries out what a host's step requests, and
 * delivers the results as new events.
 */
export class Hardware {
  readonly #world: HardwareWorld;
  readonly #parts: HardwareParts;
  readonly #timers: readonly Timers[];
  readonly #processes: ProcessTable;
  readonly #syncBusyUntil: Float64Array;

  constructor(world: HardwareWorld, parts: HardwareParts) {
    this.#world = world;
    this.#parts = parts;
    this.#timers = world.hosts.map(() => new Timers());
    const { processes, procfile, hosts } = world.scenario;
    const lines = hosts
      .filter(({ name }) => procfile?.hosts.includes(name) || procfile?.next?.hosts.includes(name))
      .map(({ index }) => index);
    this.#processes = new ProcessTable(processes, parts.draws.process, lines);
    this.#syncBusyUntil = new Float64Array(world.hosts.length).fill(-Infinity);
  }

  /** Called when a timer fires. */
  fired(node: NodeIndex, timer: TimerSlot): void {
    (this.#timers[node] as Timers).fired(timer);
  }

  /** Arms a timer to fire when the host's clock has advanced by `delay`. */
  arm(node: NodeIndex, timer: TimerSlot, delay: Micros, cause: number): void {
    const trueDelay = (this.#world.clocks[node] as Clock).trueDelay(delay);
    this.#parts.agenda.add(trueDelay, TIMER, node, timer, cause, ++timer.generation);
  }

  /** Carries out an effect of a host's step. `cause` is the `seq` of the step. */
  perform(node: NodeIndex, effect: HostEffect, cause: number): void {
    const world = this.#world;
    switch (effect.kind) {
      case "send":
        world.send(node, effect.to, effect.packet, effect.bytes, cause);
        return;
      case "arm-timer": {
        const timer = (this.#timers[node] as Timers).slot(effect.owner, effect.timer);
        this.arm(node, timer, effect.delay, cause);
        return;
      }
      case "cancel-timer":
        this.#timers[node]?.cancel(effect.owner, effect.timer);
        return;
      case "fsync":
        this.sync(node, effect.token, cause);
        return;
      case "exec":
        this.#processes.exec(node, effect, (delay, stimulus) =>
          world.answer(node, delay, stimulus, cause),
        );
        return;
      case "kill":
        this.#processes.kill(node, effect, (delay, stimulus) =>
          world.answer(node, delay, stimulus, cause),
        );
        return;
      case "order": {
        const orders = effect.counts.map((count) => permutation(this.#parts.draws.order, count));
        world.answer(node, 0, { kind: "ordered", id: effect.id, orders }, cause);
        return;
      }
      case "booting":
        this.#boot(node, effect, cause);
        return;
      case "reset":
        this.#parts.forget(node);
        world.answer(node, effect.method === undefined ? SECOND : 0, { kind: "power-on" }, cause);
        return;
      case "switched-off":
        this.#parts.forget(node);
        this.#parts.power.turn(node, false);
        return;
      case "download":
        world.services.download(node, effect, cause);
        return;
      case "fetch-manifest":
      case "fetch-layer":
      case "cancel-fetch":
        world.registry?.perform(node, effect, cause);
        return;
      case "slot-write": {
        const bandwidth = world.scenario.hosts[node]?.disk.bandwidth ?? 1;
        const delay = Math.ceil((effect.sizeBytes * 1_000_000) / bandwidth);
        world.answer(node, delay, { kind: "slot-written", id: effect.id, verdict: "good" }, cause);
        return;
      }
      default:
        unreachable(effect);
    }
  }

  /** Drops the timers, syncs and processes of a host that has lost power. */
  forget(node: NodeIndex): void {
    this.#timers[node]?.cancelAll();
    this.#processes.clear(node);
    this.#syncBusyUntil[node] = -Infinity;
  }

  /** Starts a disk sync after all earlier ones of the host. */
  sync(node: NodeIndex, token: number, cause: number): void {
    const { at, scenario } = this.#world;
    const spec = scenario.hosts[node]?.disk.fsync ?? { low: 0, high: 0 };
    const start = Math.max(at, this.#syncBusyUntil[node] as number);
    const { agenda, draws, life, syncDelay } = this.#parts;
    const done = start + drawSpan(draws.disk, spec) + syncDelay(node);
    this.#syncBusyUntil[node] = done;
    agenda.add(done - at, SYNCED, node, token, cause, life[node] as number);
  }

  #boot(
    node: NodeIndex,
    { version, method = "reboot" }: HostEffect & { kind: "booting" },
    cause: number,
  ): void {
    const { at, scenario } = this.#world;
    const release = scenario.releases.find((candidate) => candidate.version === version);
    const hangs = defectsOf(release, node).some(
      ({ kind, from = 0 }) => kind === "hang-on-boot" && at >= from,
    );
    if (hangs) return;
    const host = scenario.hosts[node];
    const rehearsed = at > 0 ? scenario.rehearsal?.boot : undefined;
    const full = rehearsed ?? (at < 0 ? null : host?.boot) ?? WARM_UP_BOOT;
    const span = bootTimeOf(method, host?.reboot ?? { method }, full);
    this.#world.answer(node, drawSpan(this.#parts.draws.boot, span), { kind: "booted" }, cause);
  }
}
