import { type HostFact, lastRaftId, type Packet, packetBytes } from "../../core/host/index.js";
import { type Generator, type Micros, type NodeIndex, SECOND } from "../../core/kernel/index.js";
import { type Interceptor, isAtLeast, type Traffic } from "../scenario/index.js";
import { Certificates } from "./certificates.js";
import { LostSetup } from "./lost-setup.js";
import { type StreamPort, Streams } from "./streams.js";
import type { World } from "./world.js";

/** Before 3.5, etcd closes a stream that has been silent for rafthttp's ConnReadTimeout. */
const READ_TIMEOUT: Micros = 5 * SECOND;

/**
 * Since 3.5 that timeout has no effect, because the transport's DialContext hides the dialer that sets it (client/pkg/
 * transport, 3.5.16 and 3.6.4). TCP's keepalive ends the stream instead: 30 s and nine probes of 30 s.
 */
const KEEPALIVE_TIMEOUT: Micros = 300 * SECOND;

/** What connections need from the simulator, besides its `World`. */
export interface ConnectionParts extends Pick<StreamPort, "arrive" | "lose"> {
  /** Called when a stream between members has got stuck or a host has lost links by itself, and when that is over. */
  stalled(isStalled: boolean): void;
}

/** The connections of etcd's members: who may open one, and who notices that one is closed. */
export class Connections {
  /** Null unless the scenario's links carry TCP. */
  readonly streams: Streams | null;
  /** Whether members of different clusters have started. Until then `admit` changes nothing. */
  hasSeveralClusters = false;
  /** Resets the connections of users' programs from and to a host. Null in a run without programs. */
  resetPrograms: ((node: NodeIndex) => void) | null = null;
  /** Lets the open connections of a host's programs go silent for ever. */
  forgetPrograms: ((node: NodeIndex) => void) | null = null;
  /** Lets their connections in one direction skip the backoff of TCP. Null without programs too. */
  resendPrograms: ((from: NodeIndex, to: NodeIndex) => void) | null = null;

  readonly certificates: Certificates;

  readonly #world: World;
  readonly #lostSetup: LostSetup;
  readonly #interceptors = new Set<{ readonly node: NodeIndex; readonly decide: Interceptor }>();
  #firstCluster = "";

  constructor(world: World, draws: Generator, { arrive, lose, stalled }: ConnectionParts) {
    this.#world = world;
    this.certificates = new Certificates(world, stalled);
    this.#lostSetup = new LostSetup(world, stalled);
    const { network, etcd } = world.scenario;
    const port: StreamPort = {
      network: world.network,
      now: () => world.at,
      schedule: (at, task) => world.schedule(at, task),
      arrive,
      lose,
      report: (from, to, isStalled) => {
        this.#report(from, to, isStalled);
        stalled(isStalled);
      },
    };
    const silenceMax = isAtLeast(etcd.version, 3, 5) ? KEEPALIVE_TIMEOUT : READ_TIMEOUT;
    this.streams = network.transport === "tcp" ? new Streams(port, draws, silenceMax) : null;
  }

  /** Returns what a host gets for a packet. Members compare their cluster ids when they connect. */
  admit(from: NodeIndex, to: NodeIndex, packet: Packet): Packet {
    if (packet.kind !== "peer" || packet.message.type === "link-closed") return packet;
    const { hosts } = this.#world;
    const cluster = hosts[from]?.member?.disk.durable.identity?.clusterId;
    if (cluster === undefined || cluster === hosts[to]?.member?.run?.clusterId) return packet;
    return { ...packet, message: { type: "other-cluster", cluster } };
  }

  /** Follows the processes of etcd. The kernel resets the connections of one that ends, unless the host goes down too. */
  observe(node: NodeIndex, fact: HostFact): void {
    const { streams } = this;
    this.#lostSetup.observe(node, fact);
    if (fact.kind === "etcd.started") {
      this.#shakeHands(node);
      this.#firstCluster ||= fact.cluster;
      if (fact.cluster !== this.#firstCluster) this.hasSeveralClusters = true;
      if (streams === null) return;
      streams.close(node, "peers");
      for (const peer of this.#peersOf(node)) {
        streams.open(node, peer);
        streams.open(peer, node);
      }
    } else if (streams === null) {
      return;
    } else if (fact.kind === "host.down") {
      streams.close(node, "all");
    } else if (fact.kind === "etcd.stopped" && this.#world.hosts[node]?.power === "up") {
      streams.close(node, "peers");
      // A member that stops in order has closed them itself.
      if (fact.reason === "stopped") return;
      for (const peer of this.#peersOf(node)) this.#tellClosed(node, peer);
    }
  }

  /** Resets the connections of a host to etcd's members, and those to its own member. Both ends notice it. */
  reset(node: NodeIndex): void {
    const world = this.#world;
    if (world.hosts[node]?.power !== "up") return;
    this.streams?.close(node, "all");
    this.resetPrograms?.(node);
    this.#shakeHands(node);
    for (const peer of this.#peersOf(node)) {
      this.#tellClosed(node, peer);
      this.#tellClosed(peer, node);
    }
    for (const [server, { clients }] of world.hosts.entries()) {
      for (const { node: client, call } of [...clients.values()]) {
        if (client === server || (server !== node && client !== node)) continue;
        const cancel = { kind: "etcd-cancel", call } as const;
        world.deliver(server, { kind: "packet", from: client, packet: cancel }, -1);
        const reply = { ok: false, unreachable: "closed" } as const;
        this.#send(server, client, { kind: "etcd-response", call, reply });
      }
    }
  }

  /** Lets a fault decide on the requests of users' programs from and to a host. Returns the function that ends this. */
  intercept(node: NodeIndex, decide: Interceptor): () => void {
    const entry = { node, decide };
    this.#interceptors.add(entry);
    return () => void this.#interceptors.delete(entry);
  }

  /** Returns the decision of the first fault that does not let a request pass. */
  decide(traffic: Traffic): ReturnType<Interceptor> {
    for (const { node, decide } of this.#interceptors) {
      const decision =
        node === traffic.client || node === traffic.server ? decide(traffic) : "pass";
      if (decision !== "pass") return decision;
    }
    return "pass";
  }

  #shakeHands(node: NodeIndex): void {
    if (!this.certificates.isAnyBad) return;
    for (const peer of this.#peersOf(node)) this.certificates.shakeHands(node, peer);
  }

  /** The other hosts with a running member of the same cluster. */
  #peersOf(node: NodeIndex): NodeIndex[] {
    const { hosts } = this.#world;
    const cluster = hosts[node]?.member?.disk.durable.identity?.clusterId;
    if (cluster === undefined) return [];
    return hosts.flatMap(({ member }, peer) =>
      peer !== node && member?.run?.clusterId === cluster ? [peer] : [],
    );
  }

  #tellClosed(from: NodeIndex, to: NodeIndex): void {
    const host = this.#world.hosts[from];
    if (host === undefined) return;
    this.#send(from, to, {
      kind: "peer",
      from: lastRaftId(host),
      message: { type: "link-closed" },
    });
  }

  #send(from: NodeIndex, to: NodeIndex, packet: Packet): void {
    this.#world.send(from, to, packet, packetBytes(packet), -1);
  }

  #report(from: NodeIndex, to: NodeIndex, isStalled: boolean): void {
    const world = this.#world;
    world.network.setStalled(from, to, isStalled);
    const kind = isStalled ? "network.stalled" : "network.resumed";
    world.record(world.name(from), kind, { to: world.name(to) }, null);
    // Either host may lose its presence in fleet, although it runs.
    for (const node of [from, to]) {
      if (isStalled) world.invariants.beginExcuse(node);
      else world.invariants.endExcuse(node, world.at);
    }
  }
}
