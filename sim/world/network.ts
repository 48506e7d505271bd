import { chance, type Generator, type Micros, nextBelow } from "../../core/kernel/index.js";
import type { LinkDisturbance } from "../scenario/index.js";

/** One direction of a link. Probabilities are in parts per million. */
export interface LinkModel {
  readonly latencyMin: Micros;
  readonly latencyMax: Micros;
  readonly lossPpm: number;
  readonly duplicatePpm: number;
  /** Bytes per second; null if unlimited. */
  readonly bandwidth: number | null;
}

/** The delay of a lost packet. */
export const LOST = -1;

/** One direction between two nodes that has been used. */
interface Link {
  readonly model: LinkModel;
  /** Number of faults that cut it now. */
  cuts: number;
  /** Whether the TCP stream of etcd's messages on it has been stuck for a while. */
  isStalled: boolean;
  /** Whether the members at its ends refuse each other's connections. */
  isRefused: boolean;
  /** Those that affect it now; null if there are none. */
  disturbances: readonly LinkDisturbance[] | null;
  /** When the last packet has left a link with limited bandwidth. */
  busyUntil: Micros;
  /** When the last packet that stays in order arrives. */
  lastArrival: Micros;
}

/**
 * The links between nodes. A link keeps packets in order, as the TCP streams between real peers do. During a
 * disturbance that is not `ordered`, each packet has a delay of its own and packets may overtake each
 * other. Cutting a link also drops the packets in flight.
 *
 * Most pairs of hosts in a large cluster never talk to each other, so a link exists from its first use.
 */
export class Network {
  /** Called before a link is cut, disturbed or restored. */
  onImpair: (() => void) | null = null;
  /** Grows whenever `isDown` may have changed for a link, or one is disturbed. */
  changes = 0;

  readonly #nodes: number;
  readonly #modelOf: (from: number, to: number) => LinkModel;
  readonly #services: number;
  /** By sender and receiver, counted from the first service. All hosts talk to services, and few to the last host. */
  readonly #links: (Link | undefined)[][];
  /** The directions that are cut now. */
  readonly #cuts = new Map<Link, readonly [from: number, to: number]>();
  /** Disturbances and stalled streams now. */
  #troubles = 0;
  /** Whether any link in use has ever duplicated packets, which is rare. */
  #duplicating = false;
  readonly #generator: Generator;

  /** @param services - the first node that is no host */
  constructor(
    nodes: number,
    link: (from: number, to: number) => LinkModel,
    generator: Generator,
    services = 0,
  ) {
    this.#nodes = nodes;
    this.#services = services;
    this.#links = Array.from({ length: nodes }, () => []);
    this.#modelOf = link;
    this.#generator = generator;
  }

  #link(from: number, to: number): Link {
    return this.#links[from]?.[this.#position(to)] ?? this.#create(from, to);
  }

  #position(to: number): number {
    return to < this.#services ? to + this.#nodes - this.#services : to - this.#services;
  }

  #create(from: number, to: number): Link {
    if (!(from >= 0 && from < this.#nodes && to >= 0 && to < this.#nodes)) {
      throw new RangeError(`no link ${from} -> ${to}`);
    }
    const model = this.#modelOf(from, to);
    if (model.duplicatePpm > 0) this.#duplicating = true;
    const link = {
      model,
      cuts: 0,
      isStalled: false,
      isRefused: false,
      disturbances: null,
      // A warm-up runs before time 0.
      busyUntil: -Infinity,
      lastArrival: -Infinity,
    };
    const links = this.#links[from] as (Link | undefined)[];
    const position = this.#position(to);
    while (links.length <= position) links.push(undefined);
    links[position] = link;
    return link;
  }

  /**
   * Draws the delay of a packet that is sent at time `at`, or returns `LOST`.
   *
   * @param stream - whether the packet stays in order even on a disturbed link, as part of a TCP stream
   */
  delay(from: number, to: number, bytes: number, at: Micros, stream = false): number {
    const link = this.#link(from, to);
    if (link.cuts > 0) return LOST;
    const { model, disturbances } = link;
    if (disturbances !== null) {
      return this.#disturbedDelay(link, disturbances, bytes, at, stream);
    }
    if (chance(this.#generator, model.lossPpm)) return LOST;
    const arrival = at + this.#latency(model) + queueing(link, bytes, at);
    return inOrder(link, arrival) - at;
  }

  #disturbedDelay(
    link: Link,
    disturbances: readonly LinkDisturbance[],
    bytes: number,
    at: Micros,
    stream: boolean,
  ): number {
    const { model } = link;
    let loss = model.lossPpm;
    let extra = 0;
    let ordersAll = true;
    for (const { lossPpm, delayLow, delayHigh, ordered } of disturbances) {
      if (!ordered && !stream) ordersAll = false;
      loss += lossPpm;
      extra +=
        delayLow +
        (delayHigh > delayLow ? nextBelow(this.#generator, delayHigh - delayLow + 1) : 0);
    }
    if (chance(this.#generator, loss)) return LOST;
    const arrival = at + this.#latency(model) + extra + queueing(link, bytes, at);
    return ordersAll ? inOrder(link, arrival) - at : arrival - at;
  }

  /** Draws the latency of a link that is not disturbed, from a generator of the caller's. */
  drawLatency(from: number, to: number, generator: Generator): Micros {
    return this.#latency(this.#link(from, to).model, generator);
  }

  #latency(model: LinkModel, generator: Generator = this.#generator): Micros {
    const spread = model.latencyMax - model.latencyMin;
    return model.latencyMin + (spread > 0 ? nextBelow(generator, spread + 1) : 0);
  }

  /** Draws whether a packet arrives twice. */
  duplicates(from: number, to: number): boolean {
    if (!this.#duplicating) return false;
    const { model, disturbances } = this.#link(from, to);
    let ppm = model.duplicatePpm;
    for (const { duplicatePpm } of disturbances ?? []) ppm += duplicatePpm;
    return chance(this.#generator, ppm);
  }

  /** The same, but the cuts to and from `excused` nodes don't count. */
  isImpairedApartFrom(excused: (node: number) => boolean): boolean {
    if (this.#troubles > 0) return true;
    for (const [from, to] of this.#cuts.values()) if (!excused(from) && !excused(to)) return true;
    return false;
  }

  /** Whether no packets pass from one node to another. */
  isCut(from: number, to: number): boolean {
    if (this.#cuts.size === 0) return false;
    return (this.#links[from]?.[this.#position(to)]?.cuts ?? 0) > 0;
  }

  /** Whether etcd's messages do not pass: the link is cut, or their stream has not recovered yet or is refused. */
  isDown(from: number, to: number): boolean {
    const link = this.#links[from]?.[this.#position(to)];
    return link !== undefined && (link.cuts > 0 || link.isStalled || link.isRefused);
  }

  /** Whether a link passes etcd's messages, and no fault disturbs it. */
  isPlain(from: number, to: number): boolean {
    return !this.isDown(from, to) && this.#link(from, to).disturbances === null;
  }

  /** The least time that a message of etcd would take if it were sent at `at`. It draws nothing. */
  leastDelay(from: number, to: number, at: Micros): Micros {
    if (this.isDown(from, to)) return Infinity;
    const { model, disturbances, lastArrival } = this.#link(from, to);
    const extra = (disturbances ?? []).reduce((sum, { delayLow }) => sum + delayLow, 0);
    return Math.max(model.latencyMin + extra, lastArrival - at);
  }

  /** Notes whether the stream of etcd's messages in one direction is stuck. */
  setStalled(from: number, to: number, isStalled: boolean): void {
    this.changes++;
    const link = this.#link(from, to);
    this.#troubles += Number(isStalled) - Number(link.isStalled);
    link.isStalled = isStalled;
  }

  /** Notes whether the member at one end refuses the other's connections. */
  setRefused(from: number, to: number, isRefused: boolean): void {
    this.changes++;
    this.#link(from, to).isRefused = isRefused;
  }

  /** Draws whether a packet without content, such as an acknowledgement, is lost. Cuts do not count. */
  loses(from: number, to: number): boolean {
    const { model, disturbances } = this.#link(from, to);
    let ppm = model.lossPpm;
    for (const { lossPpm } of disturbances ?? []) ppm += lossPpm;
    return chance(this.#generator, ppm);
  }

  /** Cuts (`by` 1) or restores (`by` -1) one direction. Cuts are counted, so faults may overlap. */
  cut(from: number, to: number, by: 1 | -1): void {
    this.onImpair?.();
    const link = this.#link(from, to);
    this.changes++;
    link.cuts += by;
    if (link.cuts > 0) this.#cuts.set(link, [from, to]);
    else this.#cuts.delete(link);
    if (link.cuts < 0) throw new RangeError(`restored link ${from} -> ${to}, which is not cut`);
  }

  /** Adds a disturbance to one direction. */
  disturb(from: number, to: number, disturbance: LinkDisturbance): void {
    this.onImpair?.();
    const link = this.#link(from, to);
    this.changes++;
    link.disturbances = [...(link.disturbances ?? []), disturbance];
    this.#troubles++;
    if (disturbance.duplicatePpm > 0) this.#duplicating = true;
  }

  /** Removes a disturbance from one direction. */
  calm(from: number, to: number, disturbance: LinkDisturbance): void {
    this.onImpair?.();
    const link = this.#link(from, to);
    const left = link.disturbances?.filter((other) => other !== disturbance) ?? [];
    this.#troubles -= (link.disturbances?.length ?? 0) - left.length;
    link.disturbances = left.length === 0 ? null : left;
  }
}

/** Delays an arrival until that of the packet before. */
function inOrder(link: Link, arrival: Micros): Micros {
  link.lastArrival = Math.max(arrival, link.lastArrival);
  return link.lastArrival;
}

/** Returns the transmission time of a packet on a link with limited bandwidth, including its time in the queue. */
function queueing(link: Link, bytes: number, at: Micros): Micros {
  const { bandwidth } = link.model;
  if (bandwidth === null) return 0;
  const start = Math.max(at, link.busyUntil);
  link.busyUntil = start + Math.ceil((bytes * 1_000_000) / bandwidth);
  return link.busyUntil - at;
}
