/**
 * TCP connections over the simulated network, with the timers of Linux. Messages arrive in order or not at all. A lost
 * segment holds up all that follow until it is sent again, and the time between attempts doubles. Streams of bytes are
 * read in other pieces than they were written, and have a window. The messages of gRPC stay whole.
 */
import { AsyncResource } from "node:async_hooks";
import {
  type Generator,
  MILLISECOND,
  type Micros,
  type NodeIndex,
  SECOND,
} from "../../../core/kernel/index.js";
import type { Process, ProgramRun } from "../runtime/index.js";
import type { Immediate } from "./immediate.js";
import { Inbox } from "./inbox.js";

const RTO_MIN: Micros = 204 * MILLISECOND;
const RTO_MAX: Micros = 120 * SECOND;
const SYN_RTO: Micros = SECOND;
/** tcp_syn_retries and tcp_retries2: about 2 and 15 minutes. */
const SYN_RETRIES = 6;
const RETRIES = 15;
/** libuv asks for ten keepalive probes, a second apart. */
const PROBES = 10;
const LOOPBACK_DELAY: Micros = 30;
const HEADER_BYTES = 66;
/** What the buffers of both kernels hold together. Linux lets them grow to a few times this. */
const BUFFERED_BYTES = 1 << 20;
/** What a kernel takes beyond the last read of its process, without SO_RCVBUF. Together they are about the default of tcp_rmem. */
const WINDOW_BYTES = 64 << 10;

export type TcpError = "ECONNREFUSED" | "ECONNRESET" | "ETIMEDOUT";

/** The events of one end of a connection. Each is called in a turn of its process. */
export interface Receiver<Message> {
  connected?(): void;
  received(message: Message): void;
  /** The peer sends nothing more. */
  ended(): void;
  failed(error: TcpError): void;
}

/** An open port. */
export interface Listener<Message> {
  readonly owner: Process;
  /** The asynchronous context of `listen`, in which `accept` is called. */
  readonly context?: AsyncResource;
  /** Called in a turn of the owner. */
  accept(end: End<Message>): Receiver<Message>;
}

/** What the ends of a run share. */
export interface Kernels {
  readonly run: ProgramRun;
  /** Decides where reads end. */
  readonly reads: Generator;
  /** The ends that a process has open. */
  readonly open: Set<
    Pick<End<unknown>, "owner" | "local" | "remote" | "phase" | "close" | "interrupt" | "forget">
  >;
  /** The ends that wait for a retransmission, also closed ones. */
  readonly stalled: Set<Pick<End<unknown>, "local" | "remote" | "resend">>;
  /** How often each host went down. A host forgets its connections then. */
  readonly outages: number[];
  /** Whether nothing has this address any more, so that packets to it are dropped. */
  isGone(address: Address): boolean;
  /** Sees all data that arrives. It must not change the run. */
  readonly onDelivery: ((delivery: Delivery) => void) | null;
  /** Sees the bytes of each write, in the turn of their sender and in time to `hold` them. */
  readonly onSend: ((sender: End<unknown>, bytes: Buffer) => void) | null;
  readonly watcher: ConnectionWatcher | null;
}

/** Follows all connections, in the turns of their processes. It must not change the run. */
export interface ConnectionWatcher {
  dialled(client: End<unknown>): void;
  /** @param message - bytes, or a frame of gRPC */
  sent(sender: End<unknown>, message: unknown): void;
}

/** Bytes, a frame of gRPC or a datagram that has reached an open socket. */
export interface Delivery {
  readonly from: Omit<Address, "ip">;
  readonly to: Omit<Address, "ip">;
  readonly message: unknown;
}

export interface Address {
  /** The address of the container whose own port it is. Absent for a port of the host. */
  readonly inside?: string;
  readonly node: NodeIndex;
  readonly ip: string;
  readonly port: number;
}

type Segment<Message> =
  | { readonly kind: "syn"; readonly find: () => Listener<Message> | null }
  | { readonly kind: "syn-ack" | "fin" }
  | { readonly kind: "data"; readonly message: Message };

/** Segments that travel together. */
interface Flight<Message> {
  readonly segments: Segment<Message>[];
  bytes: number;
  readonly sent: Micros;
}

/** One end of a connection. */
export class End<Message> {
  /** Null until the server's host has taken the connection. */
  peer: End<Message> | null = null;
  /** Called if its process closes it before any more arrives. */
  onGiveUp: (() => void) | null = null;
  isClient = false;
  readonly #kernels: Kernels;
  readonly #outages: number;
  /** As in Node, events have the stores of `AsyncLocalStorage` from where the connection was opened. */
  readonly #context = new AsyncResource("TCPWRAP");
  #receiver: Receiver<Message> | null = null;
  /** `closed`: the process is done with it, but the kernel still sends what it wrote. */
  #state: "open" | "closed" | "gone" = "open";
  #isEstablished = false;
  #hasSentFin = false;
  #latest: Flight<Message> | null = null;
  /** Those that are on their way, oldest first. */
  readonly #flying = new Set<Flight<Message>>();
  /** What waits for the next retransmission; null while the connection flows. */
  #stalled: Flight<Message> | null = null;
  #timeouts = 0;
  /** When the first of those was, or when the connection was opened. */
  #retryingSince: Micros;
  /** TCP_USER_TIMEOUT; 0 for none. */
  #userTimeout: Micros = 0;
  /** Since when the peer's window has not opened; null unless the user's time-out is running for that. */
  #shutOutSince: Micros | null = null;
  /** SO_SNDBUF; null while the kernel chooses. */
  #sendBufferBytes: number | null = null;
  /** The room in a buffer that SO_RCVBUF has limited; null while the kernel chooses. */
  #windowBytes: number | null = null;
  #silentUntil: Micros = -Infinity;
  #heard: Micros;
  #keepAlives = 0;
  readonly #inbox = new Inbox();
  /** Whether the peer's close waits behind the inbox. */
  #hasFin = false;
  #isReading = true;
  /** Bytes that were sent, and that the peer's process has not read. */
  #unread = 0;
  /** Waits for room in the buffers. */
  #writer: (() => void) | null = null;
  /** What waits for `release`; null while nothing is held. */
  #held: [segment: Segment<Message>, bytes: number][] | null = null;

  private constructor(
    kernels: Kernels,
    readonly owner: Process,
    readonly local: Address,
    readonly remote: Address,
    private readonly immediate: Immediate | undefined,
  ) {
    this.#kernels = kernels;
    this.#outages = kernels.outages[local.node] ?? 0;
    this.#heard = kernels.run.at;
    this.#retryingSince = kernels.run.at;
    kernels.open.add(this);
  }

  /**
   * Opens a connection.
   *
   * @param find - gives the listener when the first segment arrives
   * @param immediate - only if no other process has that listener
   */
  static connect<Message>(
    kernels: Kernels,
    owner: Process,
    [local, remote]: readonly [Address, Address],
    find: () => Listener<Message> | null,
    receiver: Receiver<Message>,
    immediate?: Immediate,
  ): End<Message> {
    const end = new End<Message>(kernels, owner, local, remote, immediate);
    end.#receiver = receiver;
    end.isClient = true;
    kernels.watcher?.dialled(end as End<unknown>);
    end.#push({ kind: "syn", find }, 0);
    return end;
  }

  /** Its state, roughly as `ss` names it. */
  get phase(): "syn-sent" | "established" | "fin-wait" | "close-wait" {
    if (this.#hasSentFin) return "fin-wait";
    if (this.#hasFin) return "close-wait";
    return this.isClient && !this.#isEstablished ? "syn-sent" : "established";
  }

  send(message: Message, bytes: number): void {
    if (this.#hasSentFin) return;
    const { tap, simulation } = this.#kernels.run;
    if (!this.owner.isCutOff)
      tap?.sent(this.owner, simulation.name(this.remote.node), message, [this, this.peer]);
    if (message instanceof Uint8Array) this.#unread += bytes;
    if (Buffer.isBuffer(message) && !this.owner.isCutOff)
      this.#kernels.onSend?.(this as End<unknown>, message);
    const { run, node, unit, isCutOff } = this.owner;
    if (!isCutOff) this.#kernels.watcher?.sent(this as End<unknown>, message);
    if (!isCutOff) run.reportActivity({ kind: "message", node, unit, to: this.remote.node, bytes });
    this.#push({ kind: "data", message }, bytes);
  }

  /** A fault: what this end sends from now on is delayed until `release`. */
  hold(): void {
    this.#held ??= [];
  }

  release(): void {
    const held = this.#held ?? [];
    this.#held = null;
    for (const [segment, bytes] of held) this.#push(segment, bytes);
  }

  /** A fault: sends at once what waits for the next retransmission. */
  resend(): void {
    const { run, stalled: ends } = this.#kernels;
    const stalled = this.#stalled;
    if (stalled === null || run.simulation.isPaused(this.local.node)) return;
    [this.#stalled, this.#timeouts] = [null, 0];
    ends.delete(this);
    if (this.#isThere()) this.#transmit({ ...stalled, sent: run.at });
  }

  /** How much the next write may take. Without SO_SNDBUF it is all or nothing. */
  get room(): number {
    if (this.#sendBufferBytes === null) return this.#unread <= BUFFERED_BYTES ? Infinity : 0;
    const ofPeer = this.peer !== null && this.peer.#windowBytes === null ? WINDOW_BYTES : 0;
    return Math.max(0, this.#sendBufferBytes + ofPeer - this.#unread);
  }

  /** Limits what waits to be sent, as SO_SNDBUF does. */
  setSendBuffer(bytes: number): void {
    this.#sendBufferBytes = bytes;
    this.#wakeWriter();
  }

  /** Takes the place of `setReading` for a reader with SO_RCVBUF, which gets no more than it has room for. */
  setWindow(bytes: number): void {
    this.#windowBytes = bytes;
    this.setReading(bytes > 0);
  }

  /** Fails the connection if data stays unacknowledged or unsent for so long. See TCP_USER_TIMEOUT in tcp(7). */
  setUserTimeout(timeout: Micros): void {
    this.#userTimeout = timeout;
    this.#watchWindow();
  }

  /** Calls `task` at once if the buffers have room, and otherwise in a turn after the peer has read enough. */
  whenWritable(task: () => void): void {
    if (this.room > 0) {
      task();
      return;
    }
    const { run } = this.#kernels;
    this.#writer = task;
    // The probes of a closed window find a peer that is gone.
    const probe = (): void => {
      if (this.#writer !== task || this.#state !== "open" || !this.#isThere()) return;
      const { peer } = this;
      const isGone = peer !== null && (peer.#state !== "open" || !peer.#isThere());
      if (isGone && this.#isReachable()) this.#fail("ECONNRESET");
      else run.schedule(run.at + SECOND, probe);
    };
    run.schedule(run.at + RTO_MIN, probe);
  }

  /** Stops or resumes the reads of a stream of bytes. */
  setReading(isReading: boolean): void {
    const resumes = isReading && !this.#isReading;
    this.#isReading = isReading;
    if (resumes) this.#deliver(() => this.#read());
  }

  /** Tells the peer that nothing more follows. This end still receives. */
  shutdown(): void {
    if (!this.#hasSentFin) this.#push({ kind: "fin" }, 0);
    this.#hasSentFin = true;
  }

  /** Closes this end. What it has sent still arrives; more data from the peer is answered with a reset. */
  close(): void {
    if (this.#state !== "open") return;
    if (this.owner.isAlive) this.onGiveUp?.();
    this.#trace("closed");
    if (this.#isEstablished) this.shutdown();
    this.#state = this.#isEstablished ? "closed" : "gone";
    this.#kernels.open.delete(this);
  }

  /** Closes this end with a reset, and drops what is unsent. */
  abort(): void {
    if (this.owner.struckBy !== null) return;
    const { peer } = this;
    if (this.#state === "open") this.#trace("closed");
    if (peer !== null && this.#isThere()) peer.#bounce("ECONNRESET");
    this.#state = "gone";
    this.#kernels.open.delete(this);
  }

  /** A fault: resets both ends at once, or loses all segments for a time. */
  interrupt(how: "reset" | Micros): void {
    for (const end of [this, this.peer]) {
      if (end === null) continue;
      if (how === "reset") end.#fail("ECONNRESET");
      else end.#silentUntil = Math.max(end.#silentUntil, this.#kernels.run.at + how);
    }
  }

  /** A fault: this end is reset, so that a database frees its locks, and the peer never hears of it. */
  forget(): void {
    this.interrupt(Number.POSITIVE_INFINITY);
    this.#fail("ECONNRESET");
  }

  /** Probes the peer after it was silent for `idle`, as SO_KEEPALIVE does. Null turns that off. */
  keepAlive(idle: Micros | null, interval: Micros = SECOND, probes: number = PROBES): void {
    const { run } = this.#kernels;
    const setting = ++this.#keepAlives;
    if (idle === null) return;
    const probe = (unanswered: number): void => {
      if (setting !== this.#keepAlives || this.#state !== "open" || !this.#isThere()) return;
      const { peer } = this;
      if (peer === null || this.#stalled !== null) this.#heard = run.at;
      else if (run.at >= this.#heard + idle) {
        // The user's time-out replaces the number of probes, but one must have been sent: see `tcp_keepalive_timer`.
        const isOver =
          this.#userTimeout === 0
            ? unanswered === probes
            : unanswered > 0 && run.at >= this.#heard + this.#userTimeout;
        if (isOver) {
          this.#fail("ETIMEDOUT");
          return;
        }
        if (!this.#isReachable()) {
          run.schedule(run.at + interval, () => probe(unanswered + 1));
          return;
        }
        if (!peer.#isThere()) {
          this.#fail("ECONNRESET");
          return;
        }
        this.#heard = run.at;
      }
      run.schedule(this.#heard + idle, () => probe(0));
    };
    run.schedule(run.at + idle, () => probe(0));
  }

  /** As `tcp_probe_timer`, the user's time-out counts from the first probe of a closed window, even if the peer answers it. */
  #watchWindow(): void {
    if (this.#shutOutSince !== null || !this.#isShutOut()) return;
    const { run } = this.#kernels;
    const probe = (): void => {
      const since = this.#shutOutSince;
      if (since === null || !this.#isShutOut()) this.#shutOutSince = null;
      else if (run.at >= since + RTO_MIN + this.#userTimeout) this.#fail("ETIMEDOUT");
      else run.schedule(since + RTO_MIN + this.#userTimeout, probe);
    };
    this.#shutOutSince = run.at;
    probe();
  }

  /** Whether it has a time-out, and more to send than the peer's kernel takes. */
  #isShutOut(): boolean {
    const { peer } = this;
    if (this.#userTimeout === 0 || peer === null || !this.#isThere()) return false;
    return peer.#state !== "closed" && peer.#inbox.bytes > (peer.#windowBytes ?? WINDOW_BYTES);
  }

  #isThere(): boolean {
    return (
      this.#state !== "gone" && this.#outages === (this.#kernels.outages[this.local.node] ?? 0)
    );
  }

  #isReachable(): boolean {
    const { simulation, at } = this.#kernels.run;
    const [here, there] = [this.local.node, this.remote.node];
    if (simulation.hosts[there]?.power !== "up" || at < this.#silentUntil) return false;
    return !simulation.network.isCut(here, there) && !simulation.network.isCut(there, here);
  }

  /** The travel time of a packet; negative if it is lost. */
  #delay(from: NodeIndex, to: NodeIndex, bytes: number): Micros {
    const { run } = this.#kernels;
    if (run.at < this.#silentUntil) return -1;
    return from === to ? LOOPBACK_DELAY : run.delay(from, to, bytes + HEADER_BYTES);
  }

  #push(segment: Segment<Message>, bytes: number): void {
    if (!this.#isThere()) return;
    if (this.#held !== null) return void this.#held.push([segment, bytes]);
    // The kernel still closes the connections of a killed process, unless the power is gone.
    const { struckBy, isCutOff } = this.owner;
    if (struckBy === "crash-at-call" || (isCutOff && segment.kind !== "fin")) return;
    const { at } = this.#kernels.run;
    const isFresh = this.#latest?.sent === at && at >= this.#silentUntil;
    const joined = this.#stalled ?? (isFresh ? this.#latest : null);
    if (joined === null) {
      this.#transmit({ segments: [segment], bytes, sent: at });
      return;
    }
    joined.segments.push(segment);
    joined.bytes += bytes;
  }

  #transmit(flight: Flight<Message>): void {
    const { run } = this.#kernels;
    const delay = this.#delay(this.local.node, this.remote.node, flight.bytes);
    if (delay < 0) {
      this.#stall(flight.segments, flight.bytes);
      return;
    }
    this.#latest = flight;
    this.#flying.add(flight);
    this.#travel(delay, () => this.#land(flight));
    // The data passes, but its acknowledgement does not, so later data waits.
    if (run.simulation.network.isCut(this.remote.node, this.local.node)) this.#stall([], 0);
  }

  /** A packet must not overtake one that was sent outside of a turn. */
  #travel(delay: Micros, arrive: () => void): void {
    const { run } = this.#kernels;
    if (this.immediate?.isPossible && this.#flying.size <= 1) this.immediate.run(arrive);
    else run.schedule(run.at + delay, arrive);
  }

  #stall(segments: Segment<Message>[], bytes: number): void {
    const { run } = this.#kernels;
    if (this.#stalled !== null) return void this.#stalled.segments.unshift(...segments);
    const stalled = { segments, bytes, sent: run.at };
    this.#stalled = stalled;
    this.#kernels.stalled.add(this);
    // The user's time-out replaces tcp_retries2, but not tcp_syn_retries.
    const ofData = this.#userTimeout === 0 ? RETRIES : Infinity;
    const retries = this.#isEstablished ? ofData : SYN_RETRIES;
    run.schedule(this.#nextRetry(), () => {
      if (this.#stalled !== stalled) return;
      this.#stalled = null;
      this.#kernels.stalled.delete(this);
      if (!this.#isThere()) return;
      const isPaused = run.simulation.isPaused(this.local.node);
      if (isPaused || (this.#timeouts === 0 && this.#isEstablished)) this.#retryingSince = run.at;
      if (!isPaused && !this.#isEstablished) this.#trace("unanswered");
      if (isPaused) this.#stall(stalled.segments, stalled.bytes);
      else if (++this.#timeouts > retries || run.at >= this.#deadline) this.#fail("ETIMEDOUT");
      else this.#transmit({ ...stalled, sent: run.at });
    });
  }

  /** The user's time-out counts from the first retransmission, or from the first SYN: see `retransmits_timed_out`. */
  get #deadline(): Micros {
    return this.#userTimeout === 0 ? Infinity : this.#retryingSince + this.#userTimeout;
  }

  /** The backoff ends early at the deadline, as in `tcp_clamp_rto_to_user_timeout`. */
  #nextRetry(): Micros {
    const { at } = this.#kernels.run;
    const first = this.#isEstablished ? RTO_MIN : SYN_RTO;
    const backoff = at + Math.min(first * 2 ** this.#timeouts, RTO_MAX);
    return this.#timeouts === 0 ? backoff : Math.min(backoff, Math.max(at, this.#deadline));
  }

  /** A cut also takes what is on its way. The later flights could not be read before that, so they wait with it. */
  #land(flight: Flight<Message>): void {
    if (!this.#flying.has(flight)) return;
    const { network } = this.#kernels.run.simulation;
    const isCut = network.isCut(this.local.node, this.remote.node);
    if (!isCut) {
      this.#flying.delete(flight);
      this.#arrive(flight);
      return;
    }
    const lost = [...this.#flying];
    this.#flying.clear();
    this.#latest = null;
    this.#stall(
      lost.flatMap(({ segments }) => segments),
      lost.reduce((sum, { bytes }) => sum + bytes, 0),
    );
  }

  #arrive({ segments, bytes }: Flight<Message>): void {
    const { simulation } = this.#kernels.run;
    if (this.#latest?.segments === segments) this.#latest = null;
    if (simulation.hosts[this.remote.node]?.power !== "up" || this.#kernels.isGone(this.remote)) {
      this.#stall(segments, bytes);
      return;
    }
    const [first] = segments;
    if (first?.kind === "syn" && this.peer === null) this.#meet(first.find());
    const { peer } = this;
    if (peer === null || peer.#state !== "open" || !peer.#isThere()) {
      // A closed end still takes the peer's own close.
      const isKnown = peer === null ? false : peer.#isThere();
      if (isKnown && segments.every(({ kind }) => kind === "fin")) return;
      const error = this.#isEstablished ? "ECONNRESET" : "ECONNREFUSED";
      if (!this.#bounce(error)) this.#stall(segments, bytes);
      return;
    }
    if (this.#stalled === null) this.#timeouts = 0;
    // Frames of gRPC are left to its server, because an idle channel has some too.
    if (segments.some((each) => each.kind === "data" && each.message instanceof Uint8Array)) {
      for (const { owner } of [this, peer]) owner.run.communicated(owner);
    }
    for (const segment of segments) {
      if (segment.kind !== "data") continue;
      this.#kernels.run.tap?.arrived(segment.message, peer);
      this.#kernels.onDelivery?.({ from: this.local, to: this.remote, message: segment.message });
    }
    peer.#take(segments);
    this.#watchWindow();
  }

  #meet(listener: Listener<Message> | null): void {
    if (listener === null) return;
    const { immediate, local, remote } = this;
    const peer = new End<Message>(this.#kernels, listener.owner, remote, local, immediate);
    this.peer = peer;
    peer.peer = this;
    peer.#isEstablished = true;
    peer.#push({ kind: "syn-ack" }, 0);
    const accept = (): void => {
      peer.#receiver = listener.accept(peer);
    };
    if (immediate?.isPossible) immediate.run(accept);
    else listener.owner.enter(accept, this.#kernels.run.at, listener.context);
  }

  #deliver(event: () => void): void {
    if (this.immediate?.isPossible) this.immediate.run(event);
    else this.owner.enter(event, this.#kernels.run.at, this.#context);
  }

  #take(segments: readonly Segment<Message>[]): void {
    this.#heard = this.#kernels.run.at;
    if (segments[0]?.kind === "syn-ack") this.#isEstablished = true;
    if (segments.every(({ kind }) => kind === "syn")) return;
    this.onGiveUp = null;
    const whole: Segment<Message>[] = [];
    for (const segment of segments) {
      if (segment.kind === "fin") this.#hasFin = true;
      else if (segment.kind === "data" && segment.message instanceof Uint8Array)
        this.#inbox.add(segment.message);
      else whole.push(segment);
    }
    if (whole.length > 0) {
      this.#deliver(() => {
        for (const segment of whole) {
          if (this.#state === "closed") return;
          if (segment.kind === "data") this.#receiver?.received(segment.message);
          else if (segment.kind === "syn-ack") this.#receiver?.connected?.();
        }
      });
    }
    if (this.#hasFin || !this.#inbox.isEmpty) this.#deliver(() => this.#read());
  }

  /** One read, which has all that has arrived by now. The end of a stream is a read of its own. */
  #read(): void {
    if (this.#state === "closed") return;
    if (this.#inbox.isEmpty) {
      const hasFin = this.#hasFin;
      this.#hasFin = false;
      if (hasFin) this.#receiver?.ended();
      return;
    }
    if (!this.#isReading) return;
    const bytes = this.#inbox.read(
      this.local.node === this.remote.node ? null : this.#kernels.reads,
      this.#windowBytes ?? undefined,
    );
    if (this.peer !== null) this.peer.#wasRead(bytes.length);
    if (this.#hasFin || !this.#inbox.isEmpty) this.#deliver(() => this.#read());
    this.#receiver?.received(bytes as Message);
  }

  #wasRead(bytes: number): void {
    this.#unread -= bytes;
    if (this.#shutOutSince !== null) this.#shutOutSince = this.#kernels.run.at;
    this.#wakeWriter();
  }

  /** As in `sk_stream_write_space`, a third of the buffer must be free. */
  get #wakesWriter(): boolean {
    if (this.#sendBufferBytes !== null) return this.room > this.#sendBufferBytes / 3;
    return BUFFERED_BYTES - this.#unread >= BUFFERED_BYTES / 3;
  }

  #wakeWriter(): void {
    const writer = this.#writer;
    if (writer === null || !this.#wakesWriter) return;
    this.#writer = null;
    this.#deliver(writer);
  }

  /** The other host answers with a reset, which is sent only once. False if it is lost. */
  #bounce(error: TcpError): boolean {
    const delay = this.#delay(this.remote.node, this.local.node, 0);
    if (delay >= 0) this.#travel(delay, () => this.#fail(error));
    return delay >= 0;
  }

  #fail(error: TcpError): void {
    const isWanted = this.#state === "open" && this.#isThere();
    this.#state = "gone";
    this.#kernels.open.delete(this);
    if (!isWanted) return;
    this.#trace(error);
    this.#deliver(() => this.#receiver?.failed(error));
  }

  /** Tells the tap of a repeated run what has become of a client's connection. */
  #trace(what: TcpError | "unanswered" | "closed"): void {
    const { tap, simulation } = this.#kernels.run;
    if (tap === null || !this.isClient || !this.owner.isAlive) return;
    const peer = simulation.name(this.remote.node);
    if (what !== "closed") tap.failed(this, peer, what);
    else if (this.#isEstablished) tap.closed(this, peer);
    else tap.failed(this, peer, "unanswered");
  }
}
