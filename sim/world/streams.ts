/**
 * Links that carry TCP streams, with the timers of Linux. Nothing is duplicated or reordered. A lost segment holds up all
 * that follow until it is sent again, and the time between attempts doubles. So a link that has been cut for a while
 * stays silent after it heals, for up to as long again.
 *
 * Each direction between two nodes has two streams: one for the messages of etcd's members, one for all calls. Windows and
 * send buffers are not modelled.
 */
import type { Packet } from "../../core/host/index.js";
import {
  type Bytes,
  type Generator,
  MILLISECOND,
  type Micros,
  type NodeIndex,
  nextBelow,
  SECOND,
} from "../../core/kernel/index.js";
import { LOST, type Network } from "./network.js";

/** The retransmission timeout on a fast link: TCP_RTO_MIN and one tick of the kernel. */
const RTO_MIN: Micros = 204 * MILLISECOND;
const RTO_MAX: Micros = 120 * SECOND;

/** Time between two attempts to connect. */
const SYN_INTERVAL: Micros = SECOND;

const SEGMENT_BYTES: Bytes = 1448;

/** A caller gives up a connection that is silent for this long, and opens another for its next call. */
const CALL_SILENCE_MAX: Micros = 5 * SECOND;

/** Shorter stalls of etcd's streams are not reported. */
const REPORTED_AFTER: Micros = SECOND;

/** What streams need from the simulator. */
export interface StreamPort {
  readonly network: Network;
  now(): Micros;
  schedule(at: Micros, task: () => void): void;
  /** Delivers a packet after `delay`. */
  arrive(from: NodeIndex, to: NodeIndex, packet: Packet, delay: Micros, cause: number): void;
  /** Reports a packet that will never arrive. */
  lose(from: NodeIndex, to: NodeIndex, packet: Packet): void;
  /** Reports that a stream between members is stuck, or flows again. */
  report(from: NodeIndex, to: NodeIndex, isStalled: boolean): void;
}

interface Unsent {
  readonly packet: Packet;
  readonly bytes: Bytes;
  readonly cause: number;
}

/** A stream that does not flow. All others have no state. */
interface Stall {
  readonly key: number;
  readonly from: NodeIndex;
  readonly to: NodeIndex;
  readonly isPeer: boolean;
  /** When it last made progress. */
  since: Micros;
  /** Oldest first. Null if the connection is closed, and being opened again. */
  unsent: Unsent[] | null;
  /** Timeouts since then. */
  timeouts: number;
  /** Increases when the pending timer is replaced. */
  timer: number;
  isReported: boolean;
}

/** All TCP streams of a run. */
export class Streams {
  readonly #port: StreamPort;
  readonly #draws: Generator;
  readonly #peerSilenceMax: Micros;
  readonly #stalls = new Map<number, Stall>();

  /** @param peerSilenceMax - after how long a member closes a silent stream */
  constructor(port: StreamPort, draws: Generator, peerSilenceMax: Micros) {
    this.#port = port;
    this.#draws = draws;
    this.#peerSilenceMax = peerSilenceMax;
  }

  /** Appends a packet to its stream. */
  send(from: NodeIndex, to: NodeIndex, packet: Packet, bytes: Bytes, cause: number): void {
    const port = this.#port;
    const isPeer = packet.kind === "peer";
    const stall = this.#stalls.size === 0 ? undefined : this.#stalls.get(keyOf(from, to, isPeer));
    if (stall === undefined) {
      const delay = port.network.delay(from, to, bytes, port.now(), true);
      if (delay !== LOST) port.arrive(from, to, packet, delay, cause);
      else this.#wait(this.#stall(from, to, isPeer, [{ packet, bytes, cause }]));
    } else if (stall.unsent === null) {
      port.lose(from, to, packet);
    } else {
      stall.unsent.push({ packet, bytes, cause });
      // Until the first timeout, a later segment that arrives shows the gap, which is filled at once.
      if (stall.timeouts === 0 && this.#passes(from, to)) this.#retransmit(stall, stall.unsent);
    }
  }

  /** Closes the streams from and to a node, with all that they have not delivered. Members connect again at once. */
  close(node: NodeIndex, which: "peers" | "all"): void {
    for (const stall of [...this.#stalls.values()]) {
      if (stall.from !== node && stall.to !== node) continue;
      if (stall.isPeer || which === "all") this.#giveUp(stall);
    }
  }

  /** Opens the stream from one member to another that has no connection yet. */
  open(from: NodeIndex, to: NodeIndex): void {
    if (this.#stalls.has(keyOf(from, to, true)) || this.#passes(from, to)) return;
    this.#wait(this.#stall(from, to, true, null));
  }

  #stall(from: NodeIndex, to: NodeIndex, isPeer: boolean, unsent: Stall["unsent"]): Stall {
    const key = keyOf(from, to, isPeer);
    const since = this.#port.now();
    const stall = {
      key,
      from,
      to,
      isPeer,
      since,
      unsent,
      timeouts: 0,
      timer: 0,
      isReported: false,
    };
    this.#stalls.set(key, stall);
    return stall;
  }

  #passes(from: NodeIndex, to: NodeIndex): boolean {
    const { network } = this.#port;
    return !network.isCut(from, to) && !network.loses(from, to);
  }

  /** Arms the timer of the next attempt. */
  #wait(stall: Stall): void {
    const now = this.#port.now();
    const timer = ++stall.timer;
    const after = (at: Micros, task: () => void): void =>
      this.#port.schedule(at, () => {
        if (stall.timer === timer) task();
      });
    const { unsent } = stall;
    if (unsent === null) {
      after(now + SYN_INTERVAL, () => this.#connect(stall));
      return;
    }
    const retryAt = now + this.#timeout(stall.timeouts);
    const closeAt = stall.since + (stall.isPeer ? this.#peerSilenceMax : CALL_SILENCE_MAX);
    if (closeAt <= retryAt) {
      after(closeAt, () => this.#giveUp(stall));
      return;
    }
    after(retryAt, () => {
      stall.timeouts++;
      this.#retransmit(stall, unsent);
    });
  }

  /** The first attempt is the tail loss probe, which does not count for the backoff. */
  #timeout(timeouts: number): Micros {
    const timeout = Math.min(RTO_MIN * 2 ** Math.max(0, timeouts - 1), RTO_MAX);
    // The kernel's timer wheel rounds up to a step that grows with the timeout: 4 ms, 32 ms, 256 ms, 2 s.
    let step = 4 * MILLISECOND;
    while (timeout >= 63 * step) step *= 8;
    return timeout + nextBelow(this.#draws, step);
  }

  /** Sends segment after segment, until one is lost or its acknowledgement is. */
  #retransmit(stall: Stall, unsent: Unsent[]): void {
    const port = this.#port;
    const { from, to } = stall;
    do {
      const { count, bytes } = firstSegment(unsent);
      const delay = port.network.delay(from, to, bytes, port.now(), true);
      if (delay === LOST) break;
      for (const { packet, cause } of unsent.splice(0, count)) {
        port.arrive(from, to, packet, delay, cause);
      }
      stall.since = port.now();
      if (port.network.loses(to, from)) break;
      stall.timeouts = 0;
      if (unsent.length === 0) {
        this.#resume(stall);
        return;
      }
    } while (unsent.length > 0);
    this.#report(stall);
    this.#wait(stall);
  }

  #giveUp(stall: Stall): void {
    for (const { packet } of stall.unsent ?? []) this.#port.lose(stall.from, stall.to, packet);
    stall.unsent = null;
    if (stall.isPeer) this.#connect(stall);
    else this.#resume(stall);
  }

  #connect(stall: Stall): void {
    if (this.#passes(stall.from, stall.to)) {
      this.#resume(stall);
      return;
    }
    this.#report(stall);
    this.#wait(stall);
  }

  #report(stall: Stall): void {
    const { from, to, isPeer, since } = stall;
    if (!isPeer || stall.isReported || this.#port.now() - since < REPORTED_AFTER) return;
    stall.isReported = true;
    this.#port.report(from, to, true);
  }

  #resume(stall: Stall): void {
    stall.timer++;
    this.#stalls.delete(stall.key);
    if (stall.isReported) this.#port.report(stall.from, stall.to, false);
  }
}

function keyOf(from: NodeIndex, to: NodeIndex, isPeer: boolean): number {
  return (from * 2 ** 20 + to) * 2 + (isPeer ? 1 : 0);
}

/** The packets that fit into one segment. A larger packet counts as one segment. */
function firstSegment(unsent: readonly Unsent[]): { count: number; bytes: Bytes } {
  let count = 0;
  let bytes = 0;
  for (const next of unsent) {
    if (count > 0 && bytes + next.bytes > SEGMENT_BYTES) break;
    count++;
    bytes += next.bytes;
  }
  return { count, bytes };
}
