import type { InvariantMonitor } from "../../core/checks/cluster/index.js";
import {
  completeStep,
  type DaemonTable,
  type HostEffect,
  type HostFact,
  type HostState,
  type HostStimulus,
  isOfStore,
  MemberOutput,
  noteRemovedPeer,
  type Packet,
  peerPacket,
  receiveAlone,
  receiveIfQuiet,
  refusesPeer,
  stepFully,
  syncAlone,
  tickIfQuiet,
  tickOf,
} from "../../core/host/index.js";
import type { Bytes, Micros, NodeIndex } from "../../core/kernel/index.js";
import {
  type EtcdEffect,
  messageBytes,
  type PeerMessage,
  type RaftMessage,
} from "../../core/models/etcd/index.js";
import type { RaftId } from "../../core/models/raft/index.js";
import type { Agenda, TimerSlot } from "../agenda/index.js";
import type { QuietTime } from "../quiet/index.js";
import type { Clock, FaultInjector, World } from "../world/index.js";
import type { Hardware } from "./hardware.js";
import type { Journal } from "./journal.js";
import type { Lockstep } from "./lockstep.js";
import type { RunMonitor } from "./monitor.js";
import { PeerNodes } from "./peer-nodes.js";
import type { StepFaults } from "./step-faults.js";

/** The parts of a run that take part in a step. */
export interface StepParts {
  readonly agenda: Agenda;
  readonly journal: Journal;
  readonly monitor: RunMonitor;
  readonly hardware: Hardware;
  readonly faults: FaultInjector;
  readonly stepFaults: StepFaults;
  readonly daemons: DaemonTable;
  readonly quiet: QuietTime | null;
  /** Called after a step that may have changed more than the Raft state of a host, before its facts. */
  readonly changed: (node: NodeIndex) => void;
  /** Called with each fact of a host. */
  readonly observe: (node: NodeIndex, fact: HostFact) => void;
}

/**
 * Steps the hosts of a run: numbers the stimulus, records the facts, runs the checks and carries out the effects. Most
 * events concern only an etcd member, and take a shorter way with the same result.
 */
export class HostSteps {
  /** Number of steps so far. */
  count = 0;
  /** Null unless the scenario allows it. */
  lockstep: Lockstep | null = null;

  readonly #world: World;
  readonly #hosts: readonly HostState[];
  readonly #clocks: readonly Clock[];
  readonly #invariants: InvariantMonitor;
  readonly #agenda: Agenda;
  readonly #journal: Journal;
  readonly #monitor: RunMonitor;
  readonly #hardware: Hardware;
  readonly #faults: FaultInjector;
  readonly #stepFaults: StepFaults;
  readonly #daemons: DaemonTable;
  readonly #quiet: QuietTime | null;
  readonly #changed: StepParts["changed"];
  readonly #observe: StepParts["observe"];
  readonly #peers: readonly PeerNodes[];
  /** By host: 1 if its last step was a quiet one. */
  readonly #wasQuiet: Uint8Array;

  constructor(world: World & { readonly invariants: InvariantMonitor }, parts: StepParts) {
    this.#world = world;
    this.#hosts = world.hosts;
    this.#clocks = world.clocks;
    this.#invariants = world.invariants;
    this.#agenda = parts.agenda;
    this.#journal = parts.journal;
    this.#monitor = parts.monitor;
    this.#hardware = parts.hardware;
    this.#faults = parts.faults;
    this.#stepFaults = parts.stepFaults;
    this.#daemons = parts.daemons;
    this.#quiet = parts.quiet;
    this.#changed = parts.changed;
    this.#observe = parts.observe;
    this.#peers = world.hosts.map(() => new PeerNodes());
    this.#wasQuiet = new Uint8Array(world.hosts.length);
  }

  /** Delivers any stimulus. `cause` is the `seq` of its cause, or negative. */
  step(node: NodeIndex, stimulus: HostStimulus, cause: number): void {
    const host = this.#hosts[node];
    if (host === undefined) throw new RangeError(`no host ${node}`);
    const seq = this.#journal.stimulus(this.#agenda.at, this.#world.name(node), stimulus, cause);
    const out = { facts: [] as HostFact[], effects: [] as HostEffect[] };
    stepFully(host, stimulus, this.#now(node), out, this.#daemons);
    this.#carryOut(node, out.facts, out.effects, seq);
  }

  /** Delivers a timer. Most are ticks of idle etcd members. */
  fire(node: NodeIndex, timer: TimerSlot, cause: number): void {
    const host = this.#hosts[node] as HostState;
    const { stimulus } = timer;
    if (
      this.lockstep !== null &&
      isTick(host, stimulus) &&
      this.lockstep.tick(node, stimulus, cause)
    )
      return;
    const messages = tickIfQuiet(host, stimulus, this.#now(node), this.#wasQuiet[node] === 1);
    if (messages === null) {
      this.step(node, stimulus, cause);
      return;
    }
    const { at } = this.#agenda;
    const seq = this.#journal.stimulus(at, this.#world.name(node), stimulus, cause);
    this.count++;
    this.#wasQuiet[node] = 1;
    this.#invariants.afterQuietStep(at, seq);
    this.#hardware.arm(node, timer, tickOf(host), seq);
    this.#sendAll(node, host, messages, seq);
    this.#conclude();
  }

  /** Delivers a message of another etcd member. Most are heartbeats and acknowledgements. */
  receive(
    node: NodeIndex,
    from: NodeIndex,
    packet: Packet & { readonly kind: "peer" },
    cause: number,
  ): void {
    const host = this.#hosts[node] as HostState;
    const { at } = this.#agenda;
    const now = this.#now(node);
    if (this.lockstep?.isOn && packet.message.type !== "link-heartbeat") this.lockstep.end();
    const seq = this.#journal.packet(at, this.#world.name(node), from, packet, cause);
    const messages = receiveIfQuiet(host, packet, now, this.#wasQuiet[node] === 1);
    if (messages === null) {
      if (refusesPeer(host, packet)) {
        this.#complete(node, host, new MemberOutput(), seq);
        return;
      }
      noteRemovedPeer(host, from, packet.from);
      this.#complete(node, host, receiveAlone(host, packet.from, packet.message, now), seq);
      return;
    }
    this.count++;
    this.#wasQuiet[node] = 1;
    this.#invariants.afterQuietStep(at, seq);
    this.#sendAll(node, host, messages, seq);
    this.#conclude();
  }

  /** Tells a host that its disk has synced everything up to `token`. */
  synced(node: NodeIndex, token: number, cause: number): void {
    const host = this.#hosts[node] as HostState;
    const stimulus = { kind: "disk-synced", token } as const;
    if (host.troubles !== undefined || isOfStore(token)) {
      this.step(node, stimulus, cause);
      return;
    }
    const seq = this.#journal.stimulus(this.#agenda.at, this.#world.name(node), stimulus, cause);
    this.#complete(node, host, syncAlone(host, token, this.#now(node)), seq);
  }

  /** The time on the clock of a host's member. */
  memberTime(node: NodeIndex): Micros {
    return this.#now(node) - (this.#hosts[node]?.slept ?? 0);
  }

  /** Numbers and completes a step that a host's member has taken in lockstep. */
  completeInStep(
    node: NodeIndex,
    stimulus: HostStimulus,
    cause: number,
    output: MemberOutput,
  ): void {
    const seq = this.#journal.stimulus(this.#agenda.at, this.#world.name(node), stimulus, cause);
    this.#complete(node, this.#hosts[node] as HostState, output, seq);
  }

  /** The time on a host's own clock. Every step asks for it, so this also sets the clocks that stop in quiet time. */
  #now(node: NodeIndex): Micros {
    if (this.#quiet !== null) this.#quiet.beforeStep(node);
    return (this.#clocks[node] as Clock).read(this.#agenda.at);
  }

  /** Completes a step of a host's member. */
  #complete(node: NodeIndex, host: HostState, output: MemberOutput, seq: number): void {
    if (!output.isPlain) {
      const out = { facts: [] as HostFact[], effects: [] as HostEffect[] };
      completeStep(host, output, this.#now(node), out, this.#daemons);
      this.#carryOut(node, out.facts, out.effects, seq);
      return;
    }
    this.count++;
    this.#wasQuiet[node] = 0;
    this.#invariants.afterStep(node, this.#agenda.at, seq);
    this.lockstep?.afterStep(node, seq);
    const { first, rest } = output;
    if (first !== null) this.#performPlain(node, host, first, seq);
    if (rest !== null) for (const effect of rest) this.#performPlain(node, host, effect, seq);
    this.#conclude();
  }

  #performPlain(node: NodeIndex, host: HostState, effect: EtcdEffect, seq: number): void {
    if (effect.kind === "send") {
      const from = host.member?.run?.id ?? 0;
      this.#send(node, host, from, effect.to, effect.message, effect.sizeBytes, seq);
    } else if (effect.kind === "fsync") this.#hardware.sync(node, effect.token, seq);
  }

  #sendAll(node: NodeIndex, host: HostState, messages: readonly RaftMessage[], seq: number): void {
    for (let i = 0; i < messages.length; i++) {
      const message = messages[i] as RaftMessage;
      this.#send(node, host, message.from, message.to, message, messageBytes(message), seq);
    }
  }

  #send(
    node: NodeIndex,
    host: HostState,
    from: RaftId,
    to: RaftId,
    message: PeerMessage,
    bytes: Bytes,
    seq: number,
  ): void {
    const peer = (this.#peers[node] as PeerNodes).of(host, to);
    if (peer !== null) this.#world.send(node, peer, peerPacket(host, from, message), bytes, seq);
  }

  #carryOut(
    node: NodeIndex,
    facts: readonly HostFact[],
    effects: readonly HostEffect[],
    seq: number,
  ): void {
    this.count++;
    this.#wasQuiet[node] = 0;
    this.#changed(node);
    if (facts.length > 0) this.#monitor.recordStep(node, facts, seq, this.#observe);
    this.#invariants.afterStep(node, this.#agenda.at, seq);
    for (const effect of effects) this.#hardware.perform(node, effect, seq);
    this.lockstep?.afterStep(node, seq);
    if (facts.length > 0) this.#stepFaults.afterStep(node, facts);
    this.#conclude();
  }

  #conclude(): void {
    if (this.#invariants.hasNews) this.#monitor.reportViolations();
    if (this.#faults.isAiming) this.#faults.aimAgain();
  }
}

const isTick = ({ member }: HostState, { owner, timer }: TimerSlot["stimulus"]): boolean =>
  owner === "etcd" && timer === member?.run?.tickTimer.timer;
