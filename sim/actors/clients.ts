import {
  type ClientState,
  type Endpoint,
  HistoryBuilder,
  trafficClient,
  type WatcherState,
  type WorkloadEffect,
  type WorkloadFact,
  type WorkloadStimulus,
  watchClient,
} from "../../core/clients/workload/index.js";
import { type Packet, packetBytes } from "../../core/host/index.js";
import {
  createGenerator,
  type Generator,
  type NodeIndex,
  nextBelow,
  type Outcome,
  unreachable,
} from "../../core/kernel/index.js";
import type { ClientSpec } from "../scenario/index.js";
import type { World } from "../world/index.js";

/** One client: the state of its machine, its random stream, and the generation of each timer. */
interface Client {
  readonly spec: ClientSpec;
  readonly machine:
    | { readonly does: "requests"; readonly state: ClientState }
    | { readonly does: "watches"; readonly state: WatcherState };
  /** A stream of its own, so that delays of other clients do not change its choices. */
  readonly draws: Generator;
  readonly timers: Map<string, number>;
}

/** The etcd clients outside the hosts, each on its own node with an exact clock, and their history. */
export class Clients {
  readonly history = new HistoryBuilder();
  readonly #world: World;
  readonly #clients = new Map<NodeIndex, Client>();
  /** Connections on which a packet to the client was lost, by node and call. */
  readonly #lost = new Set<string>();
  /** Connections on which a packet of the client was lost. */
  readonly #unheard = new Set<string>();

  constructor(world: World, seed: number) {
    this.#world = world;
    for (const spec of world.scenario.clients) {
      const client = createClient(world, spec, seed);
      this.#clients.set(spec.node, client);
      if (spec.idle === true) continue;
      world.schedule(spec.from, () => this.#step(client, { kind: "start" }, -1));
      world.schedule(spec.until, () => this.#step(client, { kind: "stop" }, -1));
    }
  }

  /** Whether there is a client on this node. */
  has(node: NodeIndex): boolean {
    return this.#clients.has(node);
  }

  /** Returns the states and random streams of all clients, for the state hash. */
  states(): unknown {
    return [...this.#clients.values()].map(({ machine, draws }) => ({ ...machine, draws }));
  }

  /** Handles a reply. */
  receive(node: NodeIndex, packet: Packet, cause: number): void {
    const client = this.#clients.get(node);
    if (client === undefined || packet.kind !== "etcd-response") return;
    if (this.#lost.has(`${node} ${packet.call}`)) return;
    this.#step(client, { kind: "reply", call: packet.call, reply: packet.reply }, cause);
  }

  /**
   * Handles the loss of a packet from or to a client. Nothing that follows in this direction arrives either, because
   * the connection is a TCP stream.
   */
  lose(from: NodeIndex, to: NodeIndex, packet: Packet): void {
    if (packet.kind === "etcd-response" && this.has(to)) this.#lost.add(`${to} ${packet.call}`);
    const asks =
      packet.kind === "etcd-request" ||
      packet.kind === "etcd-message" ||
      packet.kind === "etcd-flow";
    if (asks && this.has(from)) this.#unheard.add(`${from} ${packet.call}`);
  }

  #step(client: Client, stimulus: WorkloadStimulus, cause: number): void {
    const world = this.#world;
    const { machine, spec } = client;
    const out: Outcome<WorkloadFact, WorkloadEffect> = { facts: [], effects: [] };
    if (machine.does === "requests") trafficClient.step(machine.state, stimulus, world.at, out);
    else watchClient.step(machine.state, stimulus, world.at, out);
    for (const fact of out.facts) this.history.add(spec.name, world.at, fact);
    for (const { kind, ...data } of out.facts) {
      world.record(spec.name, kind, data, cause < 0 ? null : cause);
    }
    for (const effect of out.effects) this.#perform(client, effect, cause);
  }

  #perform(client: Client, effect: WorkloadEffect, cause: number): void {
    const world = this.#world;
    const { draws, timers } = client;
    switch (effect.kind) {
      case "choose": {
        const values = effect.bounds.map((bound) => nextBelow(draws, bound));
        const stimulus: WorkloadStimulus = { kind: "chosen", id: effect.id, values };
        world.schedule(world.at, () => this.#step(client, stimulus, cause));
        return;
      }
      case "arm-timer": {
        const { timer, delay } = effect;
        const arming = (timers.get(timer) ?? 0) + 1;
        timers.set(timer, arming);
        world.schedule(world.at + delay, () => {
          if (timers.get(timer) === arming) this.#step(client, { kind: "timer", timer }, cause);
        });
        return;
      }
      case "cancel-timer":
        timers.set(effect.timer, (timers.get(effect.timer) ?? 0) + 1);
        return;
      case "request": {
        const { kind: _, to, ...sent } = effect;
        this.#send(client, to, { kind: "etcd-request", ...sent }, cause);
        return;
      }
      case "message": {
        const { call, message } = effect;
        if (this.#unheard.has(`${client.spec.node} ${call}`)) return;
        this.#send(client, effect.to, { kind: "etcd-message", call, message }, cause);
        return;
      }
      case "flow": {
        const { call, blocked } = effect;
        if (this.#unheard.has(`${client.spec.node} ${call}`)) return;
        this.#send(client, effect.to, { kind: "etcd-flow", call, blocked }, cause);
        return;
      }
      case "hang-up":
        this.#send(client, effect.to, { kind: "etcd-cancel", call: effect.call }, cause);
        return;
      default:
        unreachable(effect);
    }
  }

  #send({ spec }: Client, to: NodeIndex, packet: Packet, cause: number): void {
    this.#world.send(spec.node, to, packet, packetBytes(packet), cause);
  }
}

function createClient(world: World, spec: ClientSpec, seed: number): Client {
  const members = spec.members.map((node): Endpoint => ({ node, name: world.name(node) }));
  const machine = machineFor(spec, members);
  return { spec, machine, draws: createGenerator(seed, `client ${spec.name}`), timers: new Map() };
}

function machineFor(spec: ClientSpec, members: readonly Endpoint[]): Client["machine"] {
  const { name, keys, timeout, does, valueBytes } = spec;
  switch (does.kind) {
    case "requests":
      return {
        does: "requests",
        state: trafficClient.create({
          name,
          members,
          mix: does.mix,
          keys,
          pause: [does.pause.low, does.pause.high],
          timeout,
          ...(valueBytes === undefined ? {} : { valueBytes }),
        }),
      };
    case "watches":
      return {
        does: "watches",
        state: watchClient.create({
          name,
          members,
          keys,
          from: does.from,
          offset: [-does.before, does.after],
          lasts: [does.lasts.low, does.lasts.high],
          progressEvery: does.progressEvery,
          patience: timeout,
          ...(does.stalls === true ? { stalls: true } : {}),
        }),
      };
    default:
      return unreachable(does);
  }
}
