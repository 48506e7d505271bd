/** `node:dgram` over the simulator's links. A datagram that a link loses is not sent again. */
import { AsyncResource } from "node:async_hooks";
import dgram from "node:dgram";
import { EventEmitter } from "node:events";
import type { Micros } from "../../../core/kernel/index.js";
import { NO_SITE, type Process, type ProgramRun, swap } from "../runtime/index.js";
import { LOOPBACK, ProgramNetwork } from "./network.js";
import { addressInfo, reference, systemError } from "./socket.js";
import type { Address } from "./tcp.js";

const HEADER_BYTES = 42;
const PAYLOAD_BYTES_MAX = 65_507;
const LOOPBACK_DELAY: Micros = 30;
const ANY = "0.0.0.0";

const isBroadcast = (ip: string): boolean => /^(?:\d+\.){3}255$/.test(ip);
const isMulticast = (ip: string): boolean => /^2(?:2[4-9]|3\d)(?:\.\d+){3}$/.test(ip);

/** Options of a socket that change nothing here. */
const IGNORED = "setTTL setMulticastTTL setMulticastInterface setRecvBufferSize setSendBufferSize";

/** The sockets of a run that have a port. */
const bound = new WeakMap<ProgramRun, Set<DatagramSocket>>();

type Callback = (error: Error | null, bytes?: number) => void;
const callbackIn = (given: readonly unknown[]): Callback | undefined =>
  given.find((each): each is Callback => typeof each === "function");

const failure = (code: string, message: string): Error =>
  Object.assign(new Error(message), { code });

class DatagramSocket extends EventEmitter {
  readonly #owner: Process;
  readonly #sharesPort: boolean;
  readonly #context = new AsyncResource("UDPWRAP");
  readonly #groups = new Set<string>();
  #local: Address | null = null;
  #remote: Address | null = null;
  #alive: ReturnType<typeof reference> | null = null;
  #isReferenced = true;
  #isClosed = false;
  #mayBroadcast = false;
  #loopsBack = true;

  constructor(owner: Process, options: Partial<dgram.SocketOptions>) {
    super();
    this.#owner = owner;
    this.#sharesPort = options.reuseAddr === true;
    options.signal?.addEventListener("abort", () => this.#isClosed || this.close());
    for (const name of IGNORED.split(" ")) Reflect.set(this, name, () => {});
  }

  bind(...given: unknown[]): this {
    this.#assertOpen();
    if (this.#local !== null) throw failure("ERR_SOCKET_ALREADY_BOUND", "Socket is already bound");
    const [first, second] = given.filter((each) => typeof each !== "function");
    const { port, address } =
      typeof first === "object" && first !== null
        ? Object(first)
        : { port: first, address: second };
    const network = ProgramNetwork.of(this.#owner);
    const isAny = !address || address === ANY || isBroadcast(address) || isMulticast(address);
    const ip = isAny ? ANY : network.resolve(this.#owner, address, 0).ip;
    const local = {
      node: this.#owner.node,
      ip,
      port: Number(port ?? 0) || network.freePort(),
      ...(this.#owner.pod && { inside: this.#owner.address }),
    };
    const callback = callbackIn(given);
    if (callback !== undefined) this.once("listening", callback);
    if (this.#socketsAt(local).some((other) => !(other.#sharesPort && this.#sharesPort))) {
      this.#later(() => this.emit("error", systemError("bind", "EADDRINUSE", local)));
      return this;
    }
    this.#local = local;
    this.#alive = reference(this.#owner);
    if (!this.#isReferenced) this.#alive.unref();
    bound.set(this.#owner.run, (bound.get(this.#owner.run) ?? new Set()).add(this));
    this.#later(() => this.emit("listening"));
    return this;
  }

  connect(port: number, ...given: unknown[]): void {
    if (this.#local === null) this.bind();
    this.#remote = this.#destination(port, given[0]);
    const callback = callbackIn(given);
    if (callback !== undefined) this.once("connect", callback);
    this.#later(() => this.emit("connect"));
  }

  disconnect(): void {
    this.#remote = null;
  }

  /** `send(message, [offset, length,] [port, [address,]] [callback])`. */
  send(message: string | Uint8Array | readonly (string | Uint8Array)[], ...given: unknown[]): void {
    this.#assertOpen();
    const values = given.filter((each) => typeof each !== "function");
    const hasRange =
      this.#remote === null ? values.length > 2 && values[2] !== undefined : values.length > 1;
    const [offset = 0, length] = (hasRange ? values.splice(0, 2) : []) as number[];
    const whole = Buffer.concat([message].flat().map((part) => Buffer.from(part)));
    const bytes = whole.subarray(offset, length === undefined ? undefined : offset + length);
    const to = this.#remote ?? this.#destination(values[0], values[1]);
    if (this.#local === null) this.bind();
    // Node sends in a later tick, so that `setBroadcast` in the callback of `bind` comes first.
    this.#later(() => {
      const code =
        bytes.length > PAYLOAD_BYTES_MAX
          ? "EMSGSIZE"
          : isBroadcast(to.ip) && !this.#mayBroadcast
            ? "EACCES"
            : null;
      if (code === null) this.#transmit(bytes, to);
      callbackIn(given)?.(code && systemError("send", code, to), bytes.length);
    });
  }

  close(callback?: () => void): this {
    this.#assertOpen();
    if (callback !== undefined) this.once("close", callback);
    // What was sent before goes out first.
    this.#later(() => {
      this.#isClosed = true;
      this.#alive?.close();
      this.emit("close");
    });
    bound.get(this.#owner.run)?.delete(this);
    return this;
  }

  address(): object {
    if (this.#local === null) throw systemError("getsockname", "EBADF");
    return addressInfo(this.#local);
  }

  remoteAddress(): object {
    if (this.#remote === null) throw failure("ERR_SOCKET_DGRAM_NOT_CONNECTED", "Not connected");
    return addressInfo(this.#remote);
  }

  setBroadcast(isOn: boolean): void {
    this.#mayBroadcast = isOn;
  }

  setMulticastLoopback(isOn: boolean): void {
    this.#loopsBack = isOn;
  }

  addMembership(group: string): void {
    this.#groups.add(group);
  }

  dropMembership(group: string): void {
    this.#groups.delete(group);
  }

  ref(): this {
    this.#isReferenced = true;
    this.#alive?.ref();
    return this;
  }

  unref(): this {
    this.#isReferenced = false;
    this.#alive?.unref();
    return this;
  }

  hasPort(port: number): boolean {
    return this.#owner.isAlive && this.#local?.port === port;
  }

  #assertOpen(): void {
    if (this.#isClosed) throw failure("ERR_SOCKET_DGRAM_NOT_RUNNING", "Not running");
  }

  #later(task: () => void): void {
    const release = this.#owner.keepAlive();
    this.#owner.enter(() => {
      release();
      if (!this.#isClosed) task();
    });
  }

  /** A group or a broadcast has the node -1. */
  #destination(port: unknown, address: unknown): Address {
    const name = typeof address === "string" && address !== "" ? address : LOOPBACK;
    if (isBroadcast(name) || isMulticast(name)) return { node: -1, ip: name, port: Number(port) };
    return ProgramNetwork.of(this.#owner).resolve(this.#owner, name, Number(port));
  }

  /** Only pods have ports of their own for UDP. */
  #socketsAt({ node, port, inside }: Omit<Address, "ip">): DatagramSocket[] {
    const all = bound.get(this.#owner.run) ?? new Set<DatagramSocket>();
    for (const socket of all) if (!socket.#owner.isAlive) all.delete(socket);
    return [...all].filter(
      (each) =>
        each.#local?.node === node &&
        each.#local.port === port &&
        (!each.#owner.pod || each.#local.inside === inside),
    );
  }

  #transmit(bytes: Buffer, given: Address): void {
    const owner = this.#owner;
    if (!owner.survives("send", "datagram")) return;
    const to = ProgramNetwork.of(owner).cluster?.route(owner, given, "UDP") ?? given;
    const { run } = owner;
    const ip = to.ip === LOOPBACK ? LOOPBACK : owner.address;
    const port = this.#local?.port ?? 0;
    const from = { ...addressInfo({ ip, port }), size: bytes.length };
    const nodes =
      to.node < 0 ? run.simulation.scenario.hosts.map(({ index }) => index) : [this.#nodeOf(to)];
    for (const node of nodes) {
      const isOwn = node === owner.node;
      if (isOwn && isMulticast(to.ip) && !this.#loopsBack) continue;
      const delay = isOwn
        ? LOOPBACK_DELAY
        : run.delay(owner.node, node, bytes.length + HEADER_BYTES);
      if (delay < 0) continue;
      run.schedule(run.at + delay, () => {
        const sockets = this.#socketsAt({ ...to, node });
        if (sockets.length === 0 && to.node >= 0) this.#refuse({ ...to, node }, given, bytes);
        const takers = sockets.filter((each) => each.#takes(to.ip, ip));
        // Of several sockets on one port, Linux gives a unicast to the last.
        for (const taker of to.node < 0 ? takers : takers.slice(-1)) {
          for (const process of [owner, taker.#owner]) run.communicated(process);
          const network = ProgramNetwork.of(owner);
          network.notePeers(owner.node, node);
          run.tap?.sent(
            { host: owner.host, unit: "", siteOfCall: () => NO_SITE },
            taker.#owner.host,
            bytes,
            [{}, null],
          );
          run.tap?.arrived(bytes);
          network.onDelivery?.({
            from: { node: owner.node, port },
            to: { node, port: to.port },
            message: bytes,
          });
          const receive = (): unknown =>
            taker.#isClosed || taker.emit("message", Buffer.from(bytes), { ...from });
          taker.#owner.enter(receive, run.at, taker.#context);
        }
      });
    }
  }

  /** A host answers for a closed port by ICMP. Only the sockets of Go and native programs listen for `refused`. */
  #refuse(by: Address, dialled: Address, bytes: Buffer): void {
    const owner = this.#owner;
    const { run, node } = owner;
    if (this.listenerCount("refused") === 0) return;
    if (run.simulation.hosts[by.node]?.power !== "up" || ProgramNetwork.of(owner).isGone(by))
      return;
    const delay = by.node === node ? LOOPBACK_DELAY : run.delay(by.node, node, HEADER_BYTES);
    if (delay < 0) return;
    const report = (): unknown => this.#isClosed || this.emit("refused", dialled, bytes);
    run.schedule(run.at + delay, () => owner.enter(report, run.at, this.#context));
  }

  /** Among the lines of a Procfile, a port of the loopback address leads to the host that has opened it. */
  #nodeOf(to: Address): number {
    const { procfile, hosts } = this.#owner.run.simulation.scenario;
    if (procfile === undefined || to.ip !== LOOPBACK) return to.node;
    const nodes = [to.node, ...hosts.map(({ index }) => index)];
    return nodes.find((node) => this.#socketsAt({ node, port: to.port }).length > 0) ?? to.node;
  }

  #takes(to: string, from: string): boolean {
    if (this.#owner.frozenAt !== null || (this.#remote?.ip ?? from) !== from) return false;
    if (isMulticast(to) && !this.#groups.has(to)) return false;
    return this.#local?.ip === ANY || this.#local?.ip === to;
  }
}

/** Whether any host has this UDP port open. The loopback address may lead to each of them. */
export const isDatagramPortOpen = (run: ProgramRun, port: number): boolean =>
  [...(bound.get(run) ?? [])].some((socket) => socket.hasPort(port));

/** Puts `dgram.createSocket` on the simulated network, which has only IPv4. */
export function installDgram(): void {
  swap<[string | dgram.SocketOptions, (() => void) | undefined]>(
    dgram,
    "createSocket",
    (owner, given, onMessage) => {
      const options = typeof given === "string" ? { type: given as dgram.SocketType } : given;
      if (options.type !== "udp4") throw owner.refuse(`a socket of the type ${options.type}`);
      const socket = new DatagramSocket(owner, options);
      return onMessage === undefined ? socket : socket.on("message", onMessage);
    },
    () => true,
  );
}
