import {
  type HostStimulus,
  isClientTraffic,
  isNeverDuplicated,
  type Packet,
} from "../../core/host/index.js";
import type { NodeIndex } from "../../core/kernel/index.js";
import type { Clients } from "../actors/index.js";
import { type Agenda, PACKET, STIMULUS, SYNCED, TIMER, type TimerSlot } from "../agenda/index.js";
import type { ExpectationMonitor } from "../verdict/index.js";
import { type Connections, LOST, type World } from "../world/index.js";
import type { Hardware } from "./hardware.js";
import type { Journal } from "./journal.js";
import type { RunMonitor } from "./monitor.js";
import type { HostSteps } from "./steps.js";
import { StormWatch } from "./storm.js";

/** More events than this within a simulated second are a storm, in which time hardly advances. */
const STORM_EVENTS = 1_000_000;

/** A run, as its dispatcher needs it. */
export interface DispatchedRun extends World {
  readonly connections: Connections;
  readonly clients: Clients;
  readonly expectations: ExpectationMonitor;
  stop(): void;
}

/** The parts of a run that the dispatcher works with. */
export interface DispatcherParts {
  readonly agenda: Agenda;
  readonly journal: Journal;
  readonly monitor: RunMonitor;
  readonly hardware: Hardware;
  readonly steps: HostSteps;
  /** By node, a number that increases with each power loss. */
  readonly life: Int32Array;
  /** Delivers a packet to a node that is no host. */
  readonly receive: (node: NodeIndex, from: NodeIndex, packet: Packet, cause: number) => void;
}

/**
 * Takes events to their nodes. It drops stale timers, packets on a cut link, and replies to a host that has lost power
 * since. Events for a paused host wait until it resumes.
 */
export class Dispatcher {
  /** Packets delivered to nodes that are not hosts. */
  packets = 0;

  readonly #run: DispatchedRun;
  readonly #agenda: Agenda;
  readonly #journal: Journal;
  readonly #monitor: RunMonitor;
  readonly #hardware: Hardware;
  readonly #steps: HostSteps;
  readonly #life: Int32Array;
  readonly #receive: DispatcherParts["receive"];
  readonly #paused: Int32Array;
  readonly #deferred: (() => void)[][];
  readonly #eventStorm = new StormWatch(
    STORM_EVENTS,
    (span) => `${STORM_EVENTS} events within ${span} µs`,
  );
  readonly #daemonStorm: StormWatch;
  /** The steps of daemons that it has counted. */
  #daemonSteps = 0;

  constructor(run: DispatchedRun, parts: DispatcherParts) {
    this.#run = run;
    this.#agenda = parts.agenda;
    this.#journal = parts.journal;
    this.#monitor = parts.monitor;
    this.#hardware = parts.hardware;
    this.#steps = parts.steps;
    this.#life = parts.life;
    this.#receive = parts.receive;
    this.#daemonStorm = StormWatch.ofDaemons(run.hosts.length);
    this.#paused = new Int32Array(run.nodeCount);
    this.#deferred = run.hosts.map(() => []);
  }

  /** Carries out the event that was just taken from the agenda. */
  next(payload: unknown): void {
    this.#checkPace();
    this.#journal.endAction();
    const { what, node, cause, guard } = this.#agenda;
    switch (what) {
      case TIMER: {
        const timer = payload as TimerSlot;
        if (timer.generation !== guard) return;
        if ((this.#paused[node] as number) === 0) {
          this.#hardware.fired(node, timer);
          this.#steps.fire(node, timer, cause);
        } else this.#defer(node, timer.stimulus, cause, () => timer.generation === guard);
        return;
      }
      case PACKET: {
        const packet = payload as Packet;
        // A stream must have no gap, so its packets in flight count as being past the cut.
        const isDatagram = this.#run.connections.streams === null || packet.kind === "daemon";
        if (isDatagram && this.#run.network.isCut(guard, node)) {
          this.#run.clients.lose(guard, node, packet);
        } else this.handPacket(node, guard, packet, cause);
        return;
      }
      case SYNCED: {
        if (this.#life[node] !== guard) return;
        const token = payload as number;
        if (!this.isPaused(node)) this.#steps.synced(node, token, cause);
        else this.#defer(node, { kind: "disk-synced", token }, cause, () => true);
        return;
      }
      case STIMULUS:
        if (this.#life[node] !== guard) return;
        if ((this.#paused[node] as number) === 0)
          this.#steps.step(node, payload as HostStimulus, cause);
        else this.#defer(node, payload as HostStimulus, cause, () => true);
        return;
      default:
        (payload as () => void)();
    }
  }

  /** Ends the run if so much happens in so little time that it might never end. */
  #checkPace(): void {
    const { at } = this.#agenda;
    const steps = this.#journal.daemonSteps - this.#daemonSteps;
    this.#daemonSteps += steps;
    const storm = this.#eventStorm.add(1, at) ?? this.#daemonStorm.add(steps, at);
    if (storm === null) return;
    this.#run.invariants.report("no-event-storm", storm, [], at, -1);
    this.#monitor.reportViolations();
    this.#run.stop();
  }

  /** Delivers a packet that has arrived. */
  handPacket(node: NodeIndex, from: NodeIndex, sent: Packet, cause: number): void {
    const { certificates } = this.#run.connections;
    if (certificates.isAnyBad && certificates.refuses(from, node, sent)) return;
    const packet = this.#run.connections.hasSeveralClusters
      ? this.#run.connections.admit(from, node, sent)
      : sent;
    const host = this.#run.hosts[node];
    if (host !== undefined) {
      if (host.power !== "up") return;
      if (host.member !== null && packet.kind === "etcd-request") {
        this.#run.expectations.noteOne("requests", this.#agenda.at);
      }
      if (this.isPaused(node))
        this.#defer(node, { kind: "packet", from, packet }, cause, () => true);
      else if (packet.kind === "peer") this.#steps.receive(node, from, packet, cause);
      else this.#steps.step(node, { kind: "packet", from, packet }, cause);
      return;
    }
    this.packets++;
    this.#receive(node, from, packet, cause);
  }

  /** Sends a packet. The network may lose, duplicate and delay it. */
  send(from: NodeIndex, to: NodeIndex, packet: Packet, bytes: number, cause: number): void {
    const { streams } = this.#run.connections;
    if (streams !== null && packet.kind !== "daemon") {
      streams.send(from, to, packet, bytes, cause < 0 ? this.#journal.action : cause);
      return;
    }
    const stream = packet.kind !== "peer" && isClientTraffic(packet);
    const delay = this.#run.network.delay(from, to, bytes, this.#agenda.at, stream);
    if (delay === LOST) {
      this.#run.clients.lose(from, to, packet);
      return;
    }
    this.#agenda.add(delay, PACKET, to, packet, cause < 0 ? this.#journal.action : cause, from);
    if (this.#run.network.duplicates(from, to) && !isNeverDuplicated(packet)) {
      const again = this.#run.network.delay(from, to, bytes, this.#agenda.at);
      // A daemon may change the message that it gets.
      const twin = packet.kind === "daemon" ? structuredClone(packet) : packet;
      if (again !== LOST) this.#agenda.add(again, PACKET, to, twin, cause, from);
    }
  }

  /** Delivers a stimulus immediately, also to a host without power. A paused host receives it when it resumes. */
  deliver(node: NodeIndex, stimulus: HostStimulus, cause: number): void {
    if (this.isPaused(node) && this.#run.hosts[node]?.power === "up") {
      this.#defer(node, stimulus, cause, () => true);
    } else this.#steps.step(node, stimulus, cause);
  }

  /** Stops the execution of a host until `resume`. Pauses may overlap. */
  pause(node: NodeIndex): void {
    this.#paused[node] = (this.#paused[node] as number) + 1;
  }

  /** Resumes a paused host, which now receives all deferred stimuli in order. */
  resume(node: NodeIndex): void {
    this.#paused[node] = (this.#paused[node] as number) - 1;
    if ((this.#paused[node] as number) > 0) return;
    for (const task of this.#deferred[node]?.splice(0) ?? []) task();
  }

  isPaused(node: NodeIndex): boolean {
    return (this.#paused[node] as number) > 0;
  }

  /** Drops what waits for a host that has lost power. */
  forget(node: NodeIndex): void {
    this.#deferred[node]?.splice(0);
  }

  /** Begins to count the events of a second again. */
  countFromNow(): void {
    this.#eventStorm.countFrom(this.#agenda.at);
    this.#daemonStorm.countFrom(this.#agenda.at);
  }

  /** Keeps a stimulus until the host resumes, unless the host loses power first. */
  #defer(node: number, stimulus: HostStimulus, cause: number, stillDue: () => boolean): void {
    const life = this.#life[node];
    this.#deferred[node]?.push(() => {
      if (this.#life[node] === life && stillDue()) this.#steps.step(node, stimulus, cause);
    });
  }
}
