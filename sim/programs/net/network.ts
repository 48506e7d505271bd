import type { Packet } from "../../../core/host/index.js";
import {
  type Generator,
  type LogRecord,
  type Micros,
  type NodeIndex,
  SECOND,
} from "../../../core/kernel/index.js";
import { SLOW_START } from "../../scenario/index.js";
import { NO_ETCD } from "../../simulation/index.js";
import type { Extension, Process, ProgramRun } from "../runtime/index.js";
import { CLIENT_PORT, type EtcdServers, type EtcdServersClass } from "./etcd-servers.js";
import type { Frame } from "./grpc-frames.js";
import type { Immediate } from "./immediate.js";
import { GATEWAY, type NamedPort, Namespaces } from "./namespaces.js";
import {
  type Address,
  End,
  type Kernels,
  type Listener,
  type Receiver,
  type TcpError,
} from "./tcp.js";

/** Linux's ip_local_port_range. */
const EPHEMERAL_FIRST = 32_768;
const EPHEMERAL_COUNT = 28_232;

export const LOOPBACK = "127.0.0.1";
const LOCAL = /^(localhost|127(\.\d+){3}|0\.0\.0\.0|\[?::1?\]?|)$/;

/** A port that a program has opened. */
export interface OpenPort extends Listener<Buffer> {
  /** Only its own host can connect. */
  readonly isLocal: boolean;
  /** Of a published port: that of its container, whose loopback it does not reach. */
  readonly leadsTo?: OpenPort;
  /** Takes the channels of grpc-js, if it is the port of a gRPC server. */
  readonly grpc?: Listener<Frame>;
}

/** A TCP socket, as `ss` lists it. */
export interface SeenSocket {
  readonly local: Pick<Address, "ip" | "port">;
  readonly remote: Pick<Address, "ip" | "port">;
  readonly state: End<unknown>["phase"] | "listen";
}

/** How a connection is opened. */
export interface Dialling {
  /** The port that the client has bound. Default: a free one. */
  readonly port?: number | undefined;
  readonly immediate?: Immediate | undefined;
}

/** The addresses of pods and Services. */
export interface ClusterNetwork {
  /** Where the built-in client connects. */
  readonly servers: readonly NamedPort[];
  /** Undefined for a name or an address that is not the cluster's. */
  find(process: Process, name: string): Omit<Address, "port">[] | undefined;
  /** Replaces the address of a Service by that of a pod. */
  route(process: Process, to: Address, protocol: "TCP" | "UDP"): Address;
  /** Whether the pod that had this address is gone, so that nothing answers. */
  isGone(address: string): boolean;
  /** @param remote - as `route` has returned it */
  failed(remote: Address, error: TcpError): void;
}

const networks = new WeakMap<ProgramRun, ProgramNetwork>();

/** The names, ports and connections of one run. */
export class ProgramNetwork implements Extension, Kernels {
  readonly open: Kernels["open"] = new Set();
  readonly stalled: Kernels["stalled"] = new Set();
  readonly outages: number[] = [];
  readonly members: EtcdServers;
  readonly reads: Generator;
  onDelivery: Kernels["onDelivery"] = null;
  onSend: Kernels["onSend"] = null;
  watcher: Kernels["watcher"] = null;
  /** Leads a connection to another address, unless it gives null. The recorder of requests sets it. */
  divert: ((process: Process, to: Address) => Address | null) | null = null;
  /** Null without pods. */
  cluster: ClusterNetwork | null = null;
  readonly #namespaces: Namespaces;
  /** By `node:port`, and those inside containers by `node:port:address`. */
  readonly #ports = new Map<string, OpenPort>();
  /** Those that were ever open. */
  readonly #opened = new Map<string, NamedPort>();
  /** By port, the host that has opened it last. */
  readonly #owners = new Map<number, NodeIndex>();
  /** The hosts whose programs have reached a program on another host, or were reached by one. */
  readonly #paired = new Set<NodeIndex>();
  /** The ports that each host has dialled. */
  readonly #dialled = new Map<string, Set<number>>();
  /** As `node name`, the containers that a neighbour has ever found. */
  readonly #containerNames = new Set<string>();
  /** When each host has last connected to another one. */
  readonly #connectedAt = new Map<NodeIndex, Micros>();
  #ephemeral = 0;

  constructor(
    readonly run: ProgramRun,
    Members: EtcdServersClass,
  ) {
    this.members = new Members(run, (server) => this.ended(server, false));
    this.#namespaces = new Namespaces(run);
    this.reads = run.generator("reads");
    networks.set(run, this);
    run.simulation.connections.resetPrograms = (node) => {
      for (const end of [...this.open]) {
        if (end.owner.node === node && end.remote.node !== node) end.interrupt("reset");
      }
    };
    run.simulation.connections.forgetPrograms = (node) => {
      for (const end of [...this.open])
        if (end.owner.node === node && end.remote.node !== node) end.forget();
    };
    // A packet is an act of the programs, and those follow the events of their time.
    run.simulation.connections.resendPrograms = (from, to) =>
      run.schedule(run.at, () => {
        for (const end of [...this.stalled])
          if (end.local.node === from && end.remote.node === to) end.resend();
      });
  }

  static of({ run }: Process): ProgramNetwork {
    const network = networks.get(run);
    if (network === undefined) throw new Error("the network of the run has not begun");
    return network;
  }

  /** Finds a host by its name or address. One that serves a port for all also has the name of its group, as in Compose. */
  find(process: Process, name: string): Omit<Address, "port"> | undefined {
    return this.findAll(process, name)[0];
  }

  /** The name of a service leads to all its replicas. */
  findAll(process: Process, name: string): Omit<Address, "port">[] {
    const wanted = name.toLowerCase().replace(/\.$/, "");
    const { hosts, localhost = {}, procfile } = this.run.simulation.scenario;
    if (LOCAL.test(wanted) || procfile?.local_names?.includes(wanted))
      return [{ node: process.node, ip: LOOPBACK }];
    const ofCluster = this.cluster?.find(process, wanted);
    if (ofCluster !== undefined) return ofCluster;
    const host =
      hosts.find((one) => one.address === wanted || one.name.toLowerCase() === wanted) ??
      hosts.find((one) => one.group === wanted && Object.values(localhost).includes(one.name));
    if (host === undefined && process.container && GATEWAY.test(wanted))
      return [{ node: process.node, ip: process.address }];
    const ip = host?.address === wanted ? undefined : this.#namespaces.find(process, wanted);
    if (ip !== undefined) {
      this.#containerNames.add(`${process.node} ${wanted}`);
      return [{ node: process.node, ip, inside: ip }];
    }
    const named = this.#namespaces.services
      .filter(({ names }) => names.includes(wanted))
      .flatMap((service) => hosts.filter((one) => one.name === service.host));
    return (host ? [host] : named).map(({ index, address }) => ({ node: index, ip: address }));
  }

  /** Whether the name has led to a container of this host. The engine knows it only while that container runs. */
  wasContainer({ node }: Process, name: string): boolean {
    return this.#containerNames.has(`${node} ${name.toLowerCase()}`);
  }

  /** `openedPorts` as a client outside of all containers sees them. */
  get outerPorts(): readonly NamedPort[] {
    return this.cluster?.servers ?? this.#namespaces.fromOutside(this.openedPorts);
  }

  isGone({ inside }: Address): boolean {
    return inside !== undefined && this.cluster?.isGone(inside) === true;
  }

  /** The address of a port on a host. Fails the run and throws if the simulation has no such host. */
  resolve(process: Process, name: string, port: number): Address {
    const host = this.find(process, name);
    if (host !== undefined) return { ...host, port };
    throw process.refuse(`the address ${name}:${port}`);
  }

  /** `resolve` for a client, whose `localhost` may lead elsewhere. It also fails the run if that wants etcd, and the run has none. */
  dial(process: Process, name: string, port: number): Address {
    const address = this.#addressFor(process, name, port);
    return this.divert?.(process, address) ?? address;
  }

  #addressFor(process: Process, name: string, port: number): Address {
    const { localhost, withoutEtcd, procfile, workload } = this.run.simulation.scenario;
    if (this.cluster !== null)
      return this.cluster.route(process, this.resolve(process, name, port), "TCP");
    const host = this.find(process, name);
    const inside = host?.inside ?? this.#namespaces.addressOf(process);
    if (inside !== undefined && host?.node === process.node) {
      // A container's own name leads to the address of its host.
      const isOfHost =
        host.ip === process.address && !this.#ports.has(`${host.node}:${port}:${inside}`);
      return isOfHost ? { ...host, port } : { ...host, port, inside };
    }
    const isOfGate = process.unit === "" && host?.ip === LOOPBACK;
    const counterpart = isOfGate ? this.counterpartOf(process.host, port) : undefined;
    if (counterpart !== undefined) return { node: process.node, ip: LOOPBACK, port: counterpart };
    const isOwn = this.#opened.has(`${process.node}:${port}`);
    const server = localhost?.[port];
    if (server !== undefined && host?.ip === LOOPBACK && !isOwn)
      return this.resolve(process, server, port);
    const forwarded = host && !isOwn && this.#namespaces.forwarded(process, host.node, port);
    if (forwarded) return this.resolve(process, forwarded.host, forwarded.port);
    // The built-in client stands for one on the server's own machine.
    if (host !== undefined && process.host === workload?.host) {
      // A server may have told its module of a peer at `localhost`.
      const peer = host.node === process.node ? this.#owners.get(port) : undefined;
      return { node: peer ?? host.node, ip: LOOPBACK, port };
    }
    const sharesLoopback = procfile !== undefined && procfile.services === undefined;
    const owner =
      sharesLoopback && host?.ip === LOOPBACK && !isOwn ? this.#owners.get(port) : undefined;
    if (host !== undefined)
      this.#dialled.set(process.host, (this.#dialled.get(process.host) ?? new Set()).add(port));
    if (host !== undefined && this.#opened.has(`${owner ?? host.node}:${port}`))
      this.notePeers(process.node, owner ?? host.node);
    if (owner !== undefined) return { node: owner, ip: LOOPBACK, port };
    // On another host, a real etcd may be down or yet to start.
    const mayBeServed = host !== undefined && (isOwn || host.node !== process.node);
    if (port === CLIENT_PORT && withoutEtcd && !mayBeServed && procfile === undefined)
      throw process.refuse(`etcd (${name}:${port})`, `but ${NO_ETCD}`);
    return this.resolve(process, name, port);
  }

  /** The TCP ports that were ever open, the oldest first. */
  get openedPorts(): NamedPort[] {
    return [...this.#opened.values()];
  }

  /** The ports that a host has ever opened, in ascending order, without those that the kernel chose. */
  servicePortsOf(host: string): number[] {
    const isChosen = (port: number): boolean =>
      port >= EPHEMERAL_FIRST &&
      port < EPHEMERAL_FIRST + this.#ephemeral &&
      !this.run.simulation.scenario.workload?.ports.includes(port);
    return this.openedPorts
      .flatMap((each) => (each.host === host && !isChosen(each.port) ? each.port : []))
      .sort((a, b) => a - b);
  }

  /** Real replicas all have the port that a gate names, but the lines of a Procfile each have their own. */
  counterpartOf(host: string, port: number): number | undefined {
    const { ports: served = [] } = this.run.simulation.scenario.workload ?? {};
    const own = this.servicePortsOf(host);
    if (own.includes(port)) return port;
    if (served.includes(port)) return own.find((each) => served.includes(each));
    const owner = this.#owners.get(port);
    const others = owner === undefined ? [] : this.servicePortsOf(this.run.simulation.name(owner));
    const areReplicas =
      own.length === others.length &&
      [own, others].every((ports) => ports.some((each) => served.includes(each)));
    return areReplicas ? own[others.indexOf(port)] : undefined;
  }

  /** The listening ports and the connections in the network namespace of a process. */
  socketsSeenBy(process: Process): SeenSocket[] {
    const inside = this.#namespaces.addressOf(process);
    const anywhere = { ip: "0.0.0.0", port: 0 };
    const listening = [...this.#ports].flatMap(([key, { isLocal }]): SeenSocket[] => {
      const [node, port, address] = key.split(":");
      if (Number(node) !== process.node || address !== inside) return [];
      const local = { ip: isLocal ? LOOPBACK : anywhere.ip, port: Number(port) };
      return [{ local, remote: anywhere, state: "listen" }];
    });
    const connected = [...this.open]
      .filter(
        ({ owner }) => owner.node === process.node && this.#namespaces.addressOf(owner) === inside,
      )
      .map(({ local, remote, phase }) => ({ local, remote, state: phase }));
    return [...listening, ...connected];
  }

  notePeers(one: NodeIndex, other: NodeIndex): void {
    if (one !== other) this.#paired.add(one).add(other);
  }

  hasPeer(host: string): boolean {
    return this.#paired.has(this.run.simulation.nodeNamed(host));
  }

  /** The ports that a host has dialled, and that nobody has ever served. */
  vainPortsOf(host: string): number[] {
    const isOfEtcd = (port: number): boolean =>
      port === CLIENT_PORT && !this.run.simulation.scenario.withoutEtcd;
    return [...(this.#dialled.get(host) ?? [])].filter(
      (port) => !this.#owners.has(port) && !isOfEtcd(port),
    );
  }

  /** Opens a connection to whatever `find` gives when its first segment arrives. */
  connect<Message>(
    process: Process,
    remote: Address,
    find: () => Listener<Message> | null,
    receiver: Receiver<Message>,
    { port = this.freePort(), immediate }: Dialling = {},
  ): End<Message> {
    const ip = remote.ip === LOOPBACK ? LOOPBACK : process.address;
    const local = {
      node: process.node,
      ip,
      port,
      ...(process.pod && { inside: process.address }),
    };
    const reporting: Receiver<Message> = {
      ...receiver,
      connected: () => {
        if (remote.node !== process.node) this.#connectedAt.set(process.node, this.run.at);
        receiver.connected?.();
      },
      failed: (error) => {
        const peer = this.run.simulation.name(remote.node);
        const why = { ECONNREFUSED: "refused", ECONNRESET: "reset", ETIMEDOUT: "timeout" }[error];
        // A kubelet tells of its failed probes itself.
        if (this.cluster === null || process.pod)
          this.run.record(process.host, "program.disconnected", { unit: process.unit, peer, why });
        this.cluster?.failed(remote, error);
        receiver.failed(error);
      },
    };
    return End.connect(this, process, [local, remote], find, reporting, immediate);
  }

  /**
   * How long a program that starts now takes to load. The fault `slow-start` delays only what follows a successful probe, because
   * a script that counts its tries must not wait longer for that.
   */
  loadTimeOn(node: NodeIndex): Micros {
    const { at, simulation } = this.run;
    if (at - (this.#connectedAt.get(node) ?? -Infinity) > SECOND) return 0;
    const faults = [...simulation.activeFaults.values()];
    return faults.some((each) => each.kind === "slow-start" && each.host === node) ? SLOW_START : 0;
  }

  freePort(): number {
    return EPHEMERAL_FIRST + (this.#ephemeral++ % EPHEMERAL_COUNT);
  }

  /** The program or member that takes a stream of bytes at an address. */
  listenerAt(address: Address): Listener<Buffer> | null {
    const port = this.#portAt(address);
    return port === undefined ? (this.members.at(address)?.http ?? null) : port;
  }

  /** The program or member that serves gRPC at an address. */
  grpcAt(address: Address): Listener<Frame> | null {
    const port = this.#portAt(address);
    return (port === undefined ? this.members.at(address) : port)?.grpc ?? null;
  }

  /** Undefined if no program has the port, and null if it takes no connection to this address now. */
  #portAt({ node, ip, port: number, inside }: Address): OpenPort | null | undefined {
    const port = this.#ports.get(
      inside === undefined ? `${node}:${number}` : `${node}:${number}:${inside}`,
    );
    if (port === undefined) return inside === undefined ? undefined : null;
    if (port.leadsTo?.isLocal) return null;
    const isShared = this.run.simulation.scenario.localhost?.[number] === port.owner.host;
    return port.owner.frozenAt !== null || (port.isLocal && ip !== LOOPBACK && !isShared)
      ? null
      : port;
  }

  /** Opens a port. Returns the function that closes it, or null if it is in use. */
  listen(port: number, listener: OpenPort): (() => void) | null {
    const { owner } = listener;
    const inside = this.#namespaces.addressOf(owner);
    if (inside === undefined) return this.#listenOnHost(port, listener);
    const key = `${owner.node}:${port}:${inside}`;
    if (this.#ports.has(key)) return null;
    this.#ports.set(key, listener);
    const outer = this.#namespaces
      .publishedFor(owner, port)
      .map(({ published, isLocal }) =>
        this.#listenOnHost(published, { ...listener, isLocal, leadsTo: listener }),
      );
    const close = (): void => {
      this.#ports.delete(key);
      for (const closeOuter of outer) closeOuter?.();
    };
    if (!outer.includes(null)) return close;
    close();
    return null;
  }

  #listenOnHost(port: number, listener: OpenPort): (() => void) | null {
    const { node } = listener.owner;
    if (this.listenerAt({ node, ip: LOOPBACK, port }) !== null) return null;
    const key = `${node}:${port}`;
    this.#ports.set(key, listener);
    this.#opened.set(key, { host: listener.owner.host, port });
    this.#owners.set(port, node);
    return () => void this.#ports.delete(key);
  }

  ended(process: Process, isSilent: boolean): void {
    for (const [key, { owner }] of this.#ports) if (owner === process) this.#ports.delete(key);
    if (isSilent) this.#forget(process.node);
    else for (const end of [...this.open]) if (end.owner === process) end.close();
  }

  /** A checkpoint keeps the ports of a process, but not its connections. It learns of that when it goes on. */
  frozen(process: Process): void {
    for (const end of [...this.open]) if (end.owner === process) end.interrupt("reset");
  }

  fact({ kind, host }: LogRecord): void {
    if (kind !== "host.down" && kind !== "etcd.stopped") return;
    const node = this.run.simulation.nodeNamed(host);
    if (kind === "host.down") this.#forget(node);
    this.members.stopped(node);
  }

  packet(_from: NodeIndex, packet: Packet): void {
    if (packet.kind === "etcd-response") this.members.replied(packet.call, packet.reply);
  }

  #forget(node: NodeIndex): void {
    this.outages[node] = (this.outages[node] ?? 0) + 1;
    for (const end of this.open) if (end.owner.node === node) this.open.delete(end);
  }
}
